package io.pharos.broker.consume.pop;

import io.pharos.protocol.internal.keys.KeyRuns;
import io.pharos.remoting.Connection;
import io.pharos.remoting.frontend.internal.VerifiedConnection;

/**
 * The consumer of a pop, as {@link Attempts} sees it.
 *
 * @param id tells it from the other consumers of its group
 * @param connection that of the request, which may be another broker's
 */
public record Holder(String id, Kind kind, KeyRuns runs, Connection connection) {
    /** A consumer that accepts no runs. */
    public Holder(String id, Kind kind, Connection connection) {
        this(id, kind, KeyRuns.NEVER, connection);
    }

    /** How a consumer shows that a message has failed. */
    public enum Kind {
        /** It prefetches, and reports each failure. */
        PUSH,
        /** It may also let the invisible time end, and stay connected. */
        POLLING,
        /** The same through another broker, so that only its pops show that it runs. */
        FORWARDED,
        /** A client of the HTTP API, whose connections say nothing about it. Any end is a failure. */
        STATELESS,
        /** Pharos's listener. It renews its messages and reports each failure, so its silence means that it is frozen or lost. */
        LISTENER,
        /** The same, after it has waited for its other calls. Its loss is a failure too. */
        ISOLATED;

        /** Whether the application calls a receive itself, and has no listener. */
        boolean isReceiver() {
            return this == POLLING || this == FORWARDED || this == STATELESS;
        }
    }

    /** A consumer that names no id. */
    public static Holder polling(Connection connection) {
        return new Holder(connection.peer(), Kind.POLLING, connection);
    }

    /** Whether it names no id, and has not been recognized as a push consumer. */
    boolean isAnonymous() {
        return kind == Kind.POLLING && id.equals(connection.peer());
    }

    /** A call keeps the receipts of its whole response in memory. */
    Holder detached() {
        return connection instanceof VerifiedConnection call ? new Holder(id, kind, runs, call.detached()) : this;
    }

    boolean isConnected() {
        return connection instanceof VerifiedConnection call ? call.isPeerConnected() : connection.isOpen();
    }
}
