package io.pharos.spring.internal.listener;

import io.pharos.spring.internal.ReadOnlyRollbacks;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.transaction.CannotCreateTransactionException;

/**
 * Recognizes failures of a database that no message can have caused. For timeouts and lost connections, see
 * {@link SuspectedOutage}.
 */
final class DatabaseOutage {
    /** By name, because spring-jdbc is optional. */
    private static final String NO_CONNECTION = "org.springframework.jdbc.CannotGetJdbcConnectionException";

    /** MySQL's ER_OPTION_PREVENTS_STATEMENT, which a demoted primary returns during a failover. */
    private static final int OPTION_PREVENTS_STATEMENT = 1290;

    /** MySQL's ER_CANT_LOCK, which a server with {@code innodb_read_only} returns for each write. */
    private static final int CANNOT_LOCK = 1015;

    /** MySQL's ER_READ_ONLY_MODE, ER_INNODB_READ_ONLY and ER_SCHEMA_READ_ONLY. */
    private static final Set<Integer> READ_ONLY_MODES = Set.of(1836, 1874, 3989);

    /** MySQL's ER_BAD_DB_ERROR. */
    private static final int UNKNOWN_DATABASE = 1049;

    /** PostgreSQL's SQL state for an unknown database. */
    private static final String INVALID_CATALOG = "3D000";

    /** PostgreSQL's read_only_sql_transaction, which a standby returns for each write. */
    private static final String READ_ONLY_TRANSACTION = "25006";

    /** Connector/J's state for an illegal argument, which it also gives to a write on a read-only connection. */
    private static final String ILLEGAL_ARGUMENT = "S1009";

    /** From PostgreSQL's list of error codes. Those of class 08 are standard. */
    private static final Set<String> OUTAGE_STATES = Set.of(
            "08001", // sqlclient_unable_to_establish_sqlconnection
            "08004", // sqlserver_rejected_establishment_of_sqlconnection
            "53100", // disk_full
            "53300", // too_many_connections
            "55P03", // lock_not_available
            "57P01", // admin_shutdown
            "57P02", // crash_shutdown
            "57P03", // cannot_connect_now
            "58030"); // io_error

    /** MySQL's error codes, with their SQL states, because other databases use the same numbers. */
    private static final Map<Integer, Set<String>> OUTAGE_CODES = Map.of(
            1021, Set.of("HY000"), // ER_DISK_FULL
            1053, Set.of("08S01"), // ER_SERVER_SHUTDOWN
            1114, Set.of("HY000"), // ER_RECORD_FILE_FULL
            1203, Set.of("42000"), // ER_TOO_MANY_USER_CONNECTIONS
            1205, Set.of("HY000", "40001"), // ER_LOCK_WAIT_TIMEOUT
            3032, Set.of("HY000"), // ER_SERVER_OFFLINE_MODE
            3572, Set.of("HY000")); // ER_LOCK_NOWAIT

    /** Alibaba Cloud's RDS locks an instance that is full, migrating or expired. */
    private static final Pattern CLOUD_LOCK = Pattern.compile("with the LOCK_(WRITE|READ)");

    /** Causes can form a cycle. */
    private static final int MAX_CAUSES = 32;

    private DatabaseOutage() {}

    static boolean isCauseOf(Throwable failure) {
        if (failure instanceof TimeoutException
                && Stream.of(failure.getStackTrace()).anyMatch(DatabaseOutage::awaitsConnection)) {
            return true;
        }
        List<Throwable> causes = causesOf(failure);
        if (causes.stream().anyMatch(DatabaseOutage::mayBeStandby)) {
            return !ReadOnlyRollbacks.isMarked(failure);
        }
        // A router that does not know a message's tenant fails to connect too, but without an SQLException.
        return causes.stream().anyMatch(SQLException.class::isInstance)
                && causes.stream().anyMatch(DatabaseOutage::isOutage)
                && causes.stream().noneMatch(DatabaseOutage::isUnknownDatabase);
    }

    static List<Throwable> causesOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
    }

    /**
     * MySQL has PostgreSQL's state only for a read-only transaction, and adds an error code. Its driver makes a connection
     * read-only when it fails over to another host.
     */
    private static boolean mayBeStandby(Throwable cause) {
        return cause instanceof SQLException sql
                && sql.getErrorCode() == 0
                && (READ_ONLY_TRANSACTION.equals(sql.getSQLState())
                        || (ILLEGAL_ARGUMENT.equals(sql.getSQLState())
                                && String.valueOf(sql.getMessage()).startsWith("Connection is read-only")));
    }

    /** The listener's timeout may end before that of the pool. */
    private static boolean awaitsConnection(StackTraceElement frame) {
        return frame.getMethodName().equals("getConnection")
                && frame.getClassName().endsWith("DataSource");
    }

    /** The server is up, and the message of a deleted tenant must not block its queue for ever. */
    private static boolean isUnknownDatabase(Throwable cause) {
        return cause instanceof SQLException sql
                && (sql.getErrorCode() == UNKNOWN_DATABASE || INVALID_CATALOG.equals(sql.getSQLState()));
    }

    /** Some codes have further meanings. A write in a read-only transaction has another code, and is a bug of the listener. */
    private static boolean isReadOnly(int code, String message) {
        return (code == OPTION_PREVENTS_STATEMENT || code == CANNOT_LOCK || READ_ONLY_MODES.contains(code))
                && (message.contains("read-only")
                        || message.contains("read only")
                        || CLOUD_LOCK.matcher(message).find());
    }

    private static boolean isOutage(Throwable cause) {
        if (cause instanceof SQLException sql) {
            String message = String.valueOf(sql.getMessage());
            boolean isPoolTimeout =
                    sql instanceof SQLTransientConnectionException && message.contains("Connection is not available");
            String state = String.valueOf(sql.getSQLState());
            return isPoolTimeout
                    || OUTAGE_STATES.contains(state)
                    || OUTAGE_CODES.getOrDefault(sql.getErrorCode(), Set.of()).contains(state)
                    || isReadOnly(sql.getErrorCode(), message);
        }
        return cause instanceof CannotCreateTransactionException
                || cause.getClass().getName().equals(NO_CONNECTION);
    }
}
