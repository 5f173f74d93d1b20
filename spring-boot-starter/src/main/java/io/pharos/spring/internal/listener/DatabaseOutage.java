package io.pharos.spring.internal.listener;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Objects;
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

    private static boolean isOutage(Throwable cause) {
        if (cause instanceof SQLException sql) {
            String message = String.valueOf(sql.getMessage());
            boolean isPoolTimeout =
                    sql instanceof SQLTransientConnectionException && message.contains("Connection is not available");
            return isPoolTimeout || (sql.getErrorCode() == OPTION_PREVENTS_STATEMENT && message.contains("read-only"));
        }
        return cause instanceof CannotCreateTransactionException
                || cause.getClass().getName().equals(NO_CONNECTION);
    }
}
