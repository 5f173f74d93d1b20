package io.pharos.spring.autoconfigure;

import io.pharos.client.internal.ClientProperties;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.JdbcTransactionChecker;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.protocol.frame.Quoted;
import io.pharos.spring.internal.CommitPhase;
import io.pharos.spring.internal.RecordedMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

/** Records each half message in the thread's Spring transaction, and maintains the table. Thread-safe. */
final class JdbcTransactionTable implements TransactionChecker, SmartInitializingSingleton, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcTransactionTable.class);
    private static final long CLEANUP_MINUTES = 10;

    /** A database that is down blocks a thread for its pool's timeout. */
    private static final int MAX_THREADS = 8;

    private final DataSource database;
    private final String name;
    private final Duration retention;
    private final JdbcTransactionChecker table;
    private final TableTransactions transactions;
    private final TableDatabases databases;

    /** The databases that this instance maintains. The router's other targets may be replicas, which it must not change. */
    private final Set<String> used = ConcurrentHashMap.newKeySet();

    private final ScheduledThreadPoolExecutor background = new ScheduledThreadPoolExecutor(MAX_THREADS, task -> {
        Thread thread = new Thread(null, task, "pharos-transaction-table", 0, false);
        thread.setDaemon(true);
        return thread;
    });

    private interface Work<T> {
        T run(Connection connection) throws SQLException;
    }

    JdbcTransactionTable(DataSource database, String name, Duration retention, TableTransactions transactions) {
        this.transactions = transactions;
        this.database = database;
        this.name = name;
        this.retention = retention;
        table = new JdbcTransactionChecker(database, name, retention);
        databases = new TableDatabases(database, name, background);
    }

    /** By now, the application's own migrations have had their chance to create the table. */
    @Override
    public void afterSingletonsInstantiated() {
        try {
            table.createTableIfMissing();
            maintain(TableDatabases.DEFAULT);
        } catch (SQLException failure) {
            throw new IllegalStateException("pharos.producer.transaction-table: " + failure.getMessage(), failure);
        } catch (IllegalStateException noDefault) {
            // A router without a default target serves only threads that have chosen one.
            if (databases.targets().isEmpty()) {
                throw noDefault;
            }
        }
        databases.prepare();
        transactions.watchManagers();
    }

    /** Starts the cleanup of a database, unless it runs. */
    private void maintain(String databaseName) {
        if (used.add(databaseName)) {
            Future<?> unused = background.scheduleWithFixedDelay(
                    () -> deleteExpired(databaseName), 0, CLEANUP_MINUTES, TimeUnit.MINUTES);
        }
    }

    private void deleteExpired(String databaseName) {
        try {
            if (!databaseName.equals(TableDatabases.DEFAULT)) {
                // The table exists, so this only verifies its index.
                tableIn(databaseName).createTableIfMissing();
            }
            LOG.debug(
                    "expired transactions deleted rows=[{}]",
                    tableIn(databaseName).deleteExpired());
        } catch (SQLException | RuntimeException failure) {
            LOG.warn("expired transactions not deleted database=[{}] reason=[{}]", databaseName, failure.getMessage());
        }
    }

    private JdbcTransactionChecker tableIn(String databaseName) {
        DataSource target = databases.find(databaseName);
        if (target == null) {
            throw new IllegalStateException("the routing DataSource has no target [" + Quoted.bounded(databaseName)
                    + "]; give all instances the same targets, under keys whose toString() is stable");
        }
        return new JdbcTransactionChecker(target, name, retention);
    }

    @Override
    public Message beginning(Message message) {
        Assert.state(
                TransactionSynchronizationManager.isActualTransactionActive(),
                "the transaction table needs a Spring transaction; send in a @Transactional method");
        // Nothing would commit the row, so a check after a crash would roll back the message of a committed
        // transaction.
        Assert.state(
                transactions.isCurrent(),
                "the Spring transaction does not use the database of pharos.producer.transaction-table; name that"
                        + " database's transaction manager in @Transactional, or mark the right DataSource as @Primary");
        String databaseName = inTransaction(
                        "finding the table " + name + ", which every database that sends messages needs",
                        databases::nameOf)
                .orElseThrow(() -> new IllegalStateException("transaction checks cannot reach the table " + name
                        + " that this transaction uses, because other threads get another database or schema; route with"
                        + " Spring's AbstractRoutingDataSource, or put a shared schema before the name in"
                        + " pharos.producer.transaction-table"));
        maintain(databaseName);
        return table.beginning(
                databaseName.equals(TableDatabases.DEFAULT)
                        ? message
                        : message.withProperty(ClientProperties.TRANSACTION_DATABASE, databaseName));
    }

    @Override
    public void begun(String transactionId) {
        boolean unused = inTransaction("recording a message in pharos.producer.transaction-table", connection -> {
            table.record(connection, transactionId);
            return true;
        });
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            boolean isLocal = transactions.hasLocalTransaction();
            RecordedMessage.register(
                    transactionId,
                    () -> inTransaction(
                            "verifying before the commit that no caught SQL error has aborted the transaction",
                            connection -> table.isRecorded(connection, transactionId)),
                    () -> inTransaction(
                            "identifying the database",
                            connection -> !"PostgreSQL"
                                    .equals(connection.getMetaData().getDatabaseProductName())),
                    () -> isLocal ? decide(transactionId) : outcomeWithJta());
        }
    }

    /** The connection is gone. But only the transaction manager can commit, so a rollback without an attempt is certain. */
    private static Outcome outcomeWithJta() {
        return CommitPhase.mayHaveBegun() ? Outcome.UNKNOWN : Outcome.ROLLBACK;
    }

    /** The transaction that has ended still holds its connection, and the pool may have no other one. */
    private Outcome decide(String transactionId) {
        try {
            return inTransaction("deciding a transaction", connection -> {
                if (!connection.getAutoCommit()) {
                    // Whatever the transaction manager has left must not be committed with the decision.
                    connection.rollback();
                }
                return table.decide(connection, transactionId);
            });
        } catch (RuntimeException failure) {
            LOG.debug("transaction not decided on its own connection id=[{}]", transactionId, failure);
            return Outcome.UNKNOWN;
        }
    }

    private <T> T inTransaction(String task, Work<T> work) {
        Connection connection = DataSourceUtils.getConnection(database);
        try {
            return work.run(connection);
        } catch (SQLException failure) {
            DataAccessException translated = new SQLExceptionSubclassTranslator().translate(task, null, failure);
            throw translated != null ? translated : new UncategorizedSQLException(task, null, failure);
        } finally {
            DataSourceUtils.releaseConnection(connection, database);
        }
    }

    @Override
    public Outcome check(ReceivedMessage message) {
        return tableIn(message.property(ClientProperties.TRANSACTION_DATABASE).orElse(TableDatabases.DEFAULT))
                .check(message);
    }

    @Override
    public void destroy() {
        background.shutdown();
    }
}
