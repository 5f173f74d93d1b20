package io.pharos.broker.replication.mirror;

import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A replica as the requests of mirroring see it. */
public interface MirroredReplica {
    /** Thread-safe. */
    ReplicationStatus status();

    /** The last state from its controllers; null before the first. Thread-safe. */
    @Nullable
    BrokerGroupState group();

    /** Thread-safe. */
    List<String> controllers();

    /** Null unless it is a standby. Thread-safe. */
    @Nullable
    StandbyRole standby();

    /** Where the log of the master in its own region starts; 0 if unknown. Thread-safe. */
    long masterStart();

    /** The epoch of its last record; 0 for none. Thread-safe. */
    long lastEpoch();

    /**
     * Makes a master stop writing and seal its log for a region. Runs on the replication loop.
     *
     * @throws RequestFailed with the reason why it cannot
     */
    void switchTo(String target, boolean dryRun);
}
