package io.pharos.interop.replica;

import io.pharos.interop.replica.Cluster.Machine;

/** Clients that use one feature during the faults, and record what the cluster has promised them. Starts paused. */
interface Load extends AutoCloseable {
    void resume();

    /** Stops making requests, and waits for those in progress. Consumers keep running. */
    void pause() throws InterruptedException;

    /** The number of acknowledged operations. It must grow after every fault. */
    long acknowledged();

    /** Called while the cluster is healthy, to check what was stored before the last fault and to store more. */
    default void betweenFaults(Machine master) {}

    /** Asserts that the consumers have received what is due to them, and nothing else. Retried while paused. */
    default void assertDelivered() {}

    /** Asserts that a replica has what was acknowledged. Retried while paused. */
    default void assertStored(Machine replica) {}

    /** Called while paused, before retention deletes the whole log. */
    default void beforeRetention(Machine master) {}

    @Override
    void close();
}
