package io.pharos.broker.consume.pop;

import io.pharos.remoting.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Who sends a pop, as far as a broadcast needs to know.
 *
 * @param subscribedMillisAgo as in {@link io.pharos.protocol.internal.pop.NamedPop}
 */
record PopClient(String id, long subscribedMillisAgo) {
    /** Finds a client that names itself only in its heartbeats. */
    interface Members {
        @Nullable
        PopClient find(String group, Connection connection);

        /** Whether a connection is that of a push consumer of Apache RocketMQ's remoting client. */
        boolean isPushConsumer(String group, Connection connection);
    }
}
