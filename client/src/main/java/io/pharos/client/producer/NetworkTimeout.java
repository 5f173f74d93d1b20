package io.pharos.client.producer;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Limits the wait for a database's responses until it is closed. A query timeout only asks the server to cancel, so a
 * server that has vanished, as in a failover, would block the one thread of the transaction checks.
 */
interface NetworkTimeout extends AutoCloseable {
    int MILLIS = 10_000;

    static NetworkTimeout limit(Connection connection) {
        try {
            int before = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, before == 0 ? MILLIS : Math.min(before, MILLIS));
            return () -> {
                if (!connection.isClosed()) {
                    connection.setNetworkTimeout(Runnable::run, before);
                }
            };
        } catch (SQLException | UnsupportedOperationException | AbstractMethodError unsupported) {
            // The feature is optional in JDBC. A broken connection fails at its first statement.
            return () -> {};
        }
    }

    @Override
    void close() throws SQLException;
}
