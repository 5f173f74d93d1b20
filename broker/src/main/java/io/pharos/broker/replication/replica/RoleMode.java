package io.pharos.broker.replication.replica;

import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.protocol.internal.replication.Epoch;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** How a broker gets its role: from its configuration, or from the controller. */
interface RoleMode {
    /** Called once the state is recovered, before the port opens. */
    void prepare() throws IOException;

    /** Called once the port is open. */
    void start();

    /** Adds the handler of relayed requests, and what else this mode needs. */
    void contribute(Contributions broker);

    /** The addresses that the slave with an id may have. May block. */
    List<String> members(long id);

    /** A host that may be one of the registered slaves was refused. Thread-safe. */
    default void slaveRefused(String host) {}

    /** Thread-safe. */
    ReplicationStatus status();

    /** The epochs that the log has records of, oldest first; null outside controller mode. Thread-safe. */
    default @Nullable List<Epoch> epochs() {
        return null;
    }

    /** Entries for the runtime info. */
    default Map<String, String> details() {
        return Map.of();
    }

    /** First step of a stop, while the broker is still registered. Blocks. */
    default void handOver() {}

    /** Second step, while the port is still open. Blocks. */
    void finish(BooleanSupplier hasClients);

    /** Nothing touches the log afterwards. */
    void stop();

    /** The store has been closed. */
    default void closed() {}
}
