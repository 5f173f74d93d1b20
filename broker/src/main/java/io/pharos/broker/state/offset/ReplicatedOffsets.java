package io.pharos.broker.state.offset;

import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.broker.ConsumerOffsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Consumer offsets as replicated state. Consumers commit on a slave while the master is down. Thread-safe. */
public interface ReplicatedOffsets extends StateComponent, MasterService {
    /** Offsets by queue id that the master may not have. */
    record LocalCommit(String group, String topic, Map<Integer, Long> offsets) {}

    /** Replaces the offsets with those of an Apache RocketMQ master. Higher local commits stay. */
    void adopt(ConsumerOffsets offsets);

    List<LocalCommit> localCommits();

    /** The master has these offsets now. */
    void forwarded(LocalCommit commit);

    /** A connection's next pulls of a queue go to a slave, so it will commit offsets that this broker has not delivered. */
    void sentToSlave(long connectionId, String group, String topic, int queueId);

    /** Whether commits go into this broker's log. */
    boolean isMaster();

    /**
     * Sets whether the next master's log has every message that consumers may have read. If not, that master starts with a
     * break. Without this call, it starts with a break whose cause follows from how the broker last stopped.
     */
    void setLogComplete(boolean isComplete);

    /**
     * Appends the break of an incomplete log before its master starts. A replica that has copied the log can then become the
     * master itself, and nothing else would tell it of the loss.
     */
    void appendLoss();

    /**
     * A name server has accepted this broker as the master, which may still be starting.
     *
     * @param change the id of the group's last change of store, which is a break unless the history has it; null for none
     * @param replaces whether the group had another store. It counts only for a new store
     */
    void storeVerified(@Nullable String change, boolean replaces);

    /** The master serves before any name server has responded. A change of store then undoes the commits from now on. */
    void storeUnverified();

    /** Appends the commits so far, and completes once they are confirmed. Fails if the log refuses them. May block. */
    CompletableFuture<Void> replicate();

    /** Removes the offsets of a deleted topic without a record. */
    void forgetTopic(String topic);

    @Override
    default WayBack wayBack() {
        return WayBack.shared("Consumer offsets", "They stay.");
    }
}
