package io.pharos.broker.replication.failover;

import io.pharos.broker.replication.stream.SlaveState;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The broker around a {@link Replica}. The first four methods run on the blocking executor. */
public interface ReplicaHost extends SlaveState {
    /** Stops the master's services, if they run. The log is fenced. */
    void stopMaster();

    /** Appends and flushes the first record of an epoch, and returns the log's end. The log is fenced before and after. */
    long beginEpoch() throws IOException;

    /** Precedes {@link #beginEpoch}, and says whether this log is known to have every record that the group has confirmed. */
    default void elected(boolean isLogComplete) {}

    /** Starts the master's services. The epoch's first record is confirmed. */
    void startMaster(long epoch) throws IOException;

    /** Records durably that the state may differ from that of the other replicas. Blocks. */
    void markStale() throws IOException;

    /** Makes the slaves copy this master's state, which is no longer stale once that is confirmed. */
    CompletableFuture<?> publishState();

    /** Durably starts a new incarnation without a restart, and returns it. Blocks. */
    long nextIncarnation() throws IOException;

    /** Appends what the master holds only in memory, before it resigns. */
    void appendPendingState();

    /** Whether the disk accepts messages. */
    boolean isHealthy();

    /** The feature level that its log uses. */
    int usedLevel();

    void route(MasterRouting route);

    /** Keeps the controllers that an operator's command has set for the next start. Must not block. */
    default void controllersChanged(List<String> addresses) {}

    /** Registers with the name servers: as id 0 for a master. */
    void announce(long brokerId, long epoch);

    /** Leaves the routes until the next {@link #announce}. */
    default void withdraw() {}
}
