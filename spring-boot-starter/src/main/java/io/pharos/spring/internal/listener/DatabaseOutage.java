package io.pharos.spring.internal.listener;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.springframework.transaction.CannotCreateTransactionException;

/**
 * Recognizes failures of a database that no message can have caused. A timeout or a lost connection during a statement is
 * not among them, because one message could cause it again and again.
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

    /** Causes can form a cycle. */
    private static final int MAX_CAUSES = 32;

    private DatabaseOutage() {}

    static boolean isCauseOf(Throwable failure) {
        if (failure instanceof TimeoutException
                && Stream.of(failure.getStackTrace()).anyMatch(DatabaseOutage::awaitsConnection)) {
            return true;
        }
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        // A router that does not know a message's tenant fails to connect too, but without an SQLException.
        return causes.stream().anyMatch(SQLException.class::isInstance)
                && causes.stream().anyMatch(DatabaseOutage::isOutage)
                && causes.stream().noneMatch(DatabaseOutage::isUnknownDatabase);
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
                && (message.contains("read-only") || message.contains("read only"));
    }

    private static boolean isOutage(Throwable cause) {
        if (cause instanceof SQLException sql) {
            String message = String.valueOf(sql.getMessage());
            boolean isPoolTimeout =
                    sql instanceof SQLTransientConnectionException && message.contains("Connection is not available");
            return isPoolTimeout || isReadOnly(sql.getErrorCode(), message);
        }
        return cause instanceof CannotCreateTransactionException
                || cause.getClass().getName().equals(NO_CONNECTION);
    }
}
