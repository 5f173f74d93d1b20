package io.pharos.broker.core.request;

import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Access control for what a handler learns later than the {@link Pipeline} does. Thread-safe; never blocks. */
public interface AccessGuard {
    /** The guard of a broker without access control. */
    AccessGuard OPEN = new AccessGuard() {
        @Override
        public void require(Exchange exchange, Action action, Resource resource) {}

        @Override
        public BooleanSupplier watch(Exchange exchange, Action action, List<Resource> resources) {
            return () -> true;
        }

        @Override
        public boolean allows(Connection client, Action action, Resource resource) {
            return true;
        }

        @Override
        public boolean haveOneUser(List<Connection> clients) {
            return true;
        }
    };

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} unless the sender of a request has a right. */
    void require(Exchange exchange, Action action, Resource resource);

    /** Returns whether the sender of a waiting request still has a right. */
    BooleanSupplier watch(Exchange exchange, Action action, List<Resource> resources);

    /** Whether the user that has sent a connection's last heartbeat has a right. */
    boolean allows(Connection client, Action action, Resource resource);

    /** Whether the same user has sent the last heartbeat of each connection. True while nothing is enforced. */
    boolean haveOneUser(List<Connection> clients);
}
