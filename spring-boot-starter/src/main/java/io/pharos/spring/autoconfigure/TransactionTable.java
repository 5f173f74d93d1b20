package io.pharos.spring.autoconfigure;

import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.JdbcTransactionChecker;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.spring.internal.RecordedMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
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
final class TransactionTable implements TransactionChecker, SmartInitializingSingleton, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionTable.class);
    private static final long CLEANUP_MINUTES = 10;

    private final DataSource database;
    private final JdbcTransactionChecker table;
    private final TableTransactions transactions;
    private final ScheduledExecutorService cleanup = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "pharos-transaction-cleanup");
        thread.setDaemon(true);
        return thread;
    });

    TransactionTable(DataSource database, JdbcTransactionChecker table, TableTransactions transactions) {
        this.transactions = transactions;
        this.database = database;
        this.table = table;
    }

    /** By now, the application's own migrations have had their chance to create the table. */
    @Override
    public void afterSingletonsInstantiated() {
        try {
            table.createTableIfMissing();
        } catch (SQLException failure) {
            throw new IllegalStateException("pharos.producer.transaction-table: " + failure.getMessage(), failure);
        }
        transactions.watchManagers();
        Future<?> unused = cleanup.scheduleWithFixedDelay(this::deleteExpired, 0, CLEANUP_MINUTES, TimeUnit.MINUTES);
    }

    private void deleteExpired() {
        try {
            LOG.debug("expired transactions deleted rows=[{}]", table.deleteExpired());
        } catch (SQLException | RuntimeException failure) {
            LOG.warn("expired transactions not deleted reason=[{}]", failure.getMessage());
        }
    }

    @Override
    public void begun(String transactionId) {
        Assert.state(
                TransactionSynchronizationManager.isActualTransactionActive(),
                "the transaction table needs a Spring transaction; send in a @Transactional method");
        // Nothing would commit the row, so a check after a crash would roll back the message of a committed
        // transaction.
        Assert.state(
                transactions.isCurrent(),
                "the Spring transaction does not use the database of pharos.producer.transaction-table; name that"
                        + " database's transaction manager in @Transactional, or mark the right DataSource as @Primary");
        Connection connection = DataSourceUtils.getConnection(database);
        try {
            table.record(connection, transactionId);
        } catch (SQLException failure) {
            throw translate("recording a message in pharos.producer.transaction-table", failure);
        } finally {
            DataSourceUtils.releaseConnection(connection, database);
        }
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            RecordedMessage.register(transactionId, () -> isRecorded(transactionId));
        }
    }

    private boolean isRecorded(String transactionId) {
        Connection connection = DataSourceUtils.getConnection(database);
        try {
            return table.isRecorded(connection, transactionId);
        } catch (SQLException failure) {
            throw translate(
                    "verifying before the commit that no caught SQL error has aborted the transaction", failure);
        } finally {
            DataSourceUtils.releaseConnection(connection, database);
        }
    }

    private static DataAccessException translate(String task, SQLException failure) {
        DataAccessException translated = new SQLExceptionSubclassTranslator().translate(task, null, failure);
        return translated != null ? translated : new UncategorizedSQLException(task, null, failure);
    }

    @Override
    public Outcome check(ReceivedMessage message) {
        return table.check(message);
    }

    @Override
    public void destroy() {
        cleanup.shutdown();
    }
}
