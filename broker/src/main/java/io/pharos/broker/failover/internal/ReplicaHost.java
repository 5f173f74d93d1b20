package io.pharos.broker.failover.internal;

import io.pharos.broker.replication.internal.SlaveState;
import java.io.IOException;

/** The broker around a {@link Replica}. The first three methods run on the blocking executor. */
public interface ReplicaHost extends SlaveState {
    /** Stops the master's services, if they run. The log is fenced. */
    void stopMaster();

    /** Appends and flushes the first record of an epoch, and returns the log's end. The log is fenced before and after. */
    long beginEpoch() throws IOException;

    /** Starts the master's services. The epoch's first record is confirmed. */
    void startMaster() throws IOException;

    /** Appends what the master holds only in memory, before it resigns. */
    void appendPendingState();

    /** Whether the disk accepts messages. */
    boolean isHealthy();

    void route(Route route);

    /** Registers with the name servers: as id 0 for a master. */
    void announce(long brokerId, long epoch);
}
