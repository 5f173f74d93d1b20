package io.pharos.broker.state.position;

import io.pharos.broker.core.feature.ExtensionPoint;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Where each group starts in its topics. Only a master records a {@link Start}. Thread-safe. */
public interface Starts {
    /**
     * Records that a group consumes a topic, unless it has a start there.
     *
     * @param keepsOffsets whether the consumer is known to commit, as one is that does not poll
     */
    void subscribed(String group, String topic, boolean keepsOffsets);

    /** A member that may poll starts, which replaces a provisional start. */
    void restarted(String group, String topic);

    /** Messages were sent to a consumer. It may have stopped, or stop before its application polls them. */
    void delivered(String group, String topic, long connectionId);

    /** A pull arrives. A consumer that still pulls long after a delivery, without a commit, wants the end at each start. */
    void pulling(String group, String topic, long connectionId);

    /** Whether the group has a start that applies here. */
    boolean applies(String group, String topic);

    /** The group's binding start, if this broker knows one. */
    @Nullable
    Start find(String group, String topic);

    /** Adopts another broker group's start if it is the earlier one. */
    void offer(String group, String topic, Start start);

    /** Completes once the reachable broker groups of the topic agree on the group's start. Never fails. */
    CompletableFuture<?> settle(String group, String topic);

    /** The first message of a queue that is newer than the group's start; empty if none applies. May block. */
    OptionalLong offset(String group, String topic, int queueId);

    ExtensionPoint<StartPeers> peers();

    /** A new group starts at the oldest message of a topic that is kept for it. */
    ExtensionPoint<KeptTopics> keptTopics();
}
