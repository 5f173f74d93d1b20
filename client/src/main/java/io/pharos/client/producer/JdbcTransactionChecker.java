package io.pharos.client.producer;

import io.pharos.base.Clock;
import io.pharos.client.error.BrokerException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.message.UnlimitedChecks;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers transaction checks from a table in the application's database. Thread-safe, and safe with any number of instances.
 *
 * <p>A local transaction inserts the id of its message with {@link #record}. A check that finds no row inserts the id
 * itself, marked as rolled back. The primary key lets only one of the two inserts commit, so the message is delivered
 * exactly if the local transaction commits, however slow that is.
 */
public final class JdbcTransactionChecker implements TransactionChecker {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcTransactionChecker.class);
    private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);
    private static final Pattern TABLE_NAME = Pattern.compile("[A-Za-z_]\\w*(\\.[A-Za-z_]\\w*)?");
    private static final Duration DEFAULT_RETENTION = Duration.ofDays(7);
    private static final String COMMITTED = "C";
    private static final String ROLLED_BACK = "R";

    /** An insert waits for a running transaction that has the id. The checks of other messages wait behind it. */
    private static final int CHECK_TIMEOUT_SECONDS = 1;

    private static final int EXPIRED_PER_QUERY = 20_000;
    private static final int DELETES_PER_COMMIT = 200;

    private static final String CONSTRAINT_VIOLATION = "23";
    private static final String QUERY_CANCELED = "57014";

    private final DataSource database;
    private final String table;
    private final long retentionMillis;
    private final Clock clock = Clock.system();
    private final AtomicLong nextCleanupNanos = new AtomicLong(clock.monotonicNanos());

    /** As {@link #JdbcTransactionChecker(DataSource, String, Duration)}, with a retention of 7 days. */
    public JdbcTransactionChecker(DataSource database, String table) {
        this(database, table, DEFAULT_RETENTION);
    }

    /**
     * Creates a checker. It does not connect yet.
     *
     * @param database must connect to the primary of the database that the local transactions use, from any thread
     * @param retention how long rows are kept. A message without a row that is older than half of it gets no decision,
     *     because its row may have been deleted.
     */
    public JdbcTransactionChecker(DataSource database, String table, Duration retention) {
        Arguments.require(
                TABLE_NAME.matcher(table).matches(),
                "the table name [" + Quoted.bounded(table)
                        + "] is invalid; use letters, digits and underscores, optionally after a schema and a dot");
        Arguments.require(
                Arguments.duration("retention", retention).toHours() >= 1,
                "the retention of transactions is too short for the brokers' checks; use at least 1 hour");
        this.database = database;
        this.table = table;
        retentionMillis = retention.toMillis();
    }

    /**
     * Creates the table and its index unless the table exists, also if other instances do so at the same time. For a table
     * that lacks the index, it logs a warning with the statement.
     *
     * @throws SQLException with the statements to run, if the table can be neither read nor created
     */
    public void createTableIfMissing() throws SQLException {
        boolean unused = autoCommitted(connection -> {
            new TransactionTableSchema(table).complete(connection);
            return true;
        });
    }

    /**
     * Records a message in the local transaction. Call it right after {@link Producer#begin}.
     *
     * @param connection that of the local transaction
     * @throws SQLException also if a check has already rolled the message back; do not commit the message then
     */
    public void record(Connection connection, String transactionId) throws SQLException {
        Arguments.require(
                !connection.getAutoCommit(),
                "the connection of the transaction table is in auto-commit mode; record the message in the local"
                        + " transaction, and keep the table in that transaction's database");
        try {
            insert(connection, transactionId, COMMITTED, 0);
        } catch (SQLException failure) {
            throw !isDuplicate(failure)
                    ? failure
                    : new SQLTransactionRollbackException(
                            "a transaction check has already rolled back the message " + transactionId
                                    + "; roll back the local transaction, and run it again",
                            failure.getSQLState(),
                            failure);
        }
    }

    /**
     * Whether the local transaction still has the row of {@link #record}. Call it just before the commit if the transaction
     * catches SQL errors or uses savepoints. If it is false, and you have not rolled back to a savepoint, do not commit:
     * after a deadlock, MySQL rolls back and silently starts a new transaction.
     *
     * @param connection that of the local transaction
     * @throws SQLException also if an error has aborted the transaction, whose commit PostgreSQL would silently roll back
     */
    public boolean isRecorded(Connection connection, String transactionId) throws SQLException {
        boolean readsConflict = "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName())
                && connection.getTransactionIsolation() == Connection.TRANSACTION_SERIALIZABLE;
        if (!readsConflict) {
            return find(connection, transactionId, 0) == Outcome.COMMIT;
        }
        // A read would lock an index page, and so conflict with the other transactions' inserts. An insert does not.
        if (update(connection, insertSql() + " ON CONFLICT DO NOTHING", transactionId, ROLLED_BACK, 0) == 0) {
            return true;
        }
        int unused = delete(connection, List.of(transactionId));
        return false;
    }

    /**
     * Commits the local transaction, and then its {@linkplain #record recorded} messages. After a normal return, they are
     * delivered even if the broker is unavailable now. About once an hour, it starts {@link #deleteExpired} in the background.
     *
     * @param connection that of the local transaction
     * @throws SQLException if the database has undone a record, as MySQL does after a deadlock; the rest of the local
     *     transaction is then rolled back. Also if the commit throws; the messages are then delivered if it has succeeded.
     * @throws BrokerException with code 604 if an operator has rolled a message back; the database has committed
     */
    public void commit(Connection connection, Transaction... transactions) throws SQLException {
        new JdbcCommit(this, connection, List.of(transactions)).run();
        long now = clock.monotonicNanos();
        long due = nextCleanupNanos.get();
        if (now - due >= 0 && nextCleanupNanos.compareAndSet(due, now + CLEANUP_INTERVAL.toNanos())) {
            Thread cleanup = new Thread(null, this::cleanUp, "pharos-transaction-table", 0, false);
            cleanup.setDaemon(true);
            cleanup.start();
        }
    }

    private void cleanUp() {
        try {
            LOG.debug("expired transactions deleted rows=[{}]", deleteExpired());
        } catch (SQLException | RuntimeException failure) {
            LOG.warn("expired transactions not deleted table=[{}] reason=[{}]", table, failure.getMessage());
        }
    }

    /**
     * Decides a transaction as a check does, on the caller's connection, so that it needs none from the pool.
     *
     * @param connection must be outside a transaction
     * @return {@code UNKNOWN} if the local transaction is still running or committing
     */
    public Outcome decide(Connection connection, String transactionId) throws SQLException {
        return autoCommitted(connection, same -> rollBackUnlessRecorded(same, transactionId));
    }

    /** Has the broker check the message until it expires, because an outage of the database can outlast any number of checks. */
    @Override
    public Message beginning(Message message) {
        return message.withProperty(UnlimitedChecks.PROPERTY, "true");
    }

    @Override
    public Outcome check(ReceivedMessage message) {
        try (Connection connection = database.getConnection()) {
            NetworkTimeout timeout = NetworkTimeout.limit(connection);
            try (timeout) {
                return autoCommitted(connection, same -> check(same, message));
            }
        } catch (SQLException failure) {
            throw new IllegalStateException("the table " + table + " cannot be used: " + failure.getMessage(), failure);
        }
    }

    private Outcome check(Connection connection, ReceivedMessage message) throws SQLException {
        Outcome recorded = find(connection, message.messageId(), CHECK_TIMEOUT_SECONDS);
        if (recorded != Outcome.UNKNOWN) {
            return recorded;
        }
        if (clock.wallMillis() - message.bornTime().toEpochMilli() > retentionMillis / 2) {
            throw new IllegalStateException("the row of this transaction may have expired from the table " + table
                    + "; decide it with 'pharos transaction commit' or 'pharos transaction rollback'");
        }
        return rollBackUnlessRecorded(connection, message.messageId());
    }

    private Outcome rollBackUnlessRecorded(Connection connection, String id) throws SQLException {
        try {
            insert(connection, id, ROLLED_BACK, CHECK_TIMEOUT_SECONDS);
            return Outcome.ROLLBACK;
        } catch (SQLException failure) {
            if (isDuplicate(failure)) {
                return find(connection, id, CHECK_TIMEOUT_SECONDS);
            }
            if (failure instanceof SQLTimeoutException || QUERY_CANCELED.equals(failure.getSQLState())) {
                return Outcome.UNKNOWN;
            }
            throw failure;
        }
    }

    /**
     * Deletes the rows that are older than the retention, and returns their number. Without {@link #commit}, call it about
     * once an hour. It deletes by primary key, because MySQL would lock every row and gap that a search by age examines.
     */
    public int deleteExpired() throws SQLException {
        long beforeMillis = clock.wallMillis() - retentionMillis;
        return autoCommitted(connection -> {
            int deleted = 0;
            List<String> ids;
            int round;
            do {
                ids = expired(connection, beforeMillis);
                round = 0;
                for (int from = 0; from < ids.size(); from += DELETES_PER_COMMIT) {
                    round += deleteTogether(
                            connection, ids.subList(from, Math.min(ids.size(), from + DELETES_PER_COMMIT)));
                }
                deleted += round;
            } while (ids.size() == EXPIRED_PER_QUERY && round > 0);
            return deleted;
        });
    }

    private List<String> expired(Connection connection, long beforeMillis) throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement("SELECT message_id FROM " + table + " WHERE created_millis < ?")) {
            select.setBigDecimal(1, BigDecimal.valueOf(beforeMillis));
            select.setMaxRows(EXPIRED_PER_QUERY);
            List<String> ids = new ArrayList<>();
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    ids.add(rows.getString(1));
                }
            }
            return ids;
        }
    }

    private int deleteTogether(Connection connection, List<String> ids) throws SQLException {
        connection.setAutoCommit(false);
        try {
            return delete(connection, ids);
        } finally {
            // This commits. Each deletion is valid by itself, so that is right after a failure too.
            connection.setAutoCommit(true);
        }
    }

    private int delete(Connection connection, List<String> ids) throws SQLException {
        try (PreparedStatement delete = connection.prepareStatement("DELETE FROM " + table + " WHERE message_id = ?")) {
            for (String id : ids) {
                delete.setString(1, id);
                delete.addBatch();
            }
            return (int) IntStream.of(delete.executeBatch())
                    .filter(rows -> rows != 0)
                    .count();
        }
    }

    /** A timeout of 0 keeps that of the connection. */
    private Outcome find(Connection connection, String id, int timeoutSeconds) throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement("SELECT outcome FROM " + table + " WHERE message_id = ?")) {
            select.setString(1, id);
            if (timeoutSeconds > 0) {
                select.setQueryTimeout(timeoutSeconds);
            }
            try (ResultSet rows = select.executeQuery()) {
                if (!rows.next()) {
                    return Outcome.UNKNOWN;
                }
                return COMMITTED.equals(rows.getString(1)) ? Outcome.COMMIT : Outcome.ROLLBACK;
            }
        }
    }

    private void insert(Connection connection, String id, String outcome, int timeoutSeconds) throws SQLException {
        int unused = update(connection, insertSql(), id, outcome, timeoutSeconds);
    }

    private String insertSql() {
        return "INSERT INTO " + table + " (message_id, outcome, created_millis) VALUES (?, ?, ?)";
    }

    /** Runs an insert, and returns its number of rows. A timeout of 0 keeps that of the connection. */
    private int update(Connection connection, String sql, String id, String outcome, int timeoutSeconds)
            throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            insert.setString(1, id);
            insert.setString(2, outcome);
            insert.setLong(3, clock.wallMillis());
            if (timeoutSeconds > 0) {
                insert.setQueryTimeout(timeoutSeconds);
            }
            return insert.executeUpdate();
        }
    }

    private static boolean isDuplicate(SQLException failure) {
        return String.valueOf(failure.getSQLState()).startsWith(CONSTRAINT_VIOLATION);
    }

    private interface Work<T> {
        T run(Connection connection) throws SQLException;
    }

    private <T> T autoCommitted(Work<T> work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return autoCommitted(connection, work);
        }
    }

    /** Whatever the pool's defaults are, each statement commits at once, and reads only committed rows. */
    private static <T> T autoCommitted(Connection connection, Work<T> work) throws SQLException {
        boolean wasAutoCommit = connection.getAutoCommit();
        connection.setAutoCommit(true);
        boolean readsUncommitted = connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
        if (readsUncommitted) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        }
        try {
            return work.run(connection);
        } finally {
            // A pool may close a connection after a timeout.
            if (!connection.isClosed()) {
                if (readsUncommitted) {
                    connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
                }
                connection.setAutoCommit(wasAutoCommit);
            }
        }
    }
}
