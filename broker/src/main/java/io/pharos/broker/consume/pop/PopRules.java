package io.pharos.broker.consume.pop;

import io.pharos.broker.client.session.PullOwners;
import io.pharos.protocol.broker.GroupConfig;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** What pops need to know about topics and groups. Thread-safe; never blocks. */
public interface PopRules {
    /**
     * The queues that a group pops from when it names a topic.
     *
     * @param queueId must be one of them, or negative
     * @throws io.pharos.protocol.frame.RequestFailed if the group may not read the topic or queue
     */
    List<GroupQueue> queues(String group, String topic, int queueId);

    /** The queues of {@link #queues} from the highest priority down; null if this pop is to ignore priorities. */
    default @Nullable List<GroupQueue> byPriority(String group, String topic, List<GroupQueue> queues) {
        return null;
    }

    /** Whether a new group that requests the end starts at offset 0 of a queue that is still all in memory. */
    default boolean readsYoungQueuesWhole() {
        return true;
    }

    /** See {@link PopListener#popping}. */
    default void popping(String group, String topic, String host) {}

    /** Whether a group exists, or is being created. */
    default boolean hasGroup(String group) {
        return true;
    }

    /** Whether an operator has set a group's request mode for a topic to pull. */
    default boolean isSetToPull(String group, String topic) {
        return false;
    }

    /** Whether Apache RocketMQ's push consumers of a group are told to pop from a topic. */
    default boolean assignsPop(String group, String topic) {
        return false;
    }

    default PullOwners pullOwners() {
        return PullOwners.NONE;
    }

    /** Null if the group has none. */
    default @Nullable GroupConfig settingsOf(String group) {
        return null;
    }

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} if a group with keys cannot read a topic. */
    default void checkKeysApply(GroupConfig group, String topic) {}

    /** Raises the feature level for keys and broadcasts, or throws if a replica is too old. */
    default void requireLevel() {}

    /** Whether a topic's producers send in order. */
    default boolean isOrdered(String topic) {
        return false;
    }

    /** The position of this broker group among those of a topic. It never fails. */
    default CompletableFuture<Integer> brokerRank(String topic) {
        return CompletableFuture.completedFuture(0);
    }

    /** How often a message is delivered again before it becomes a dead letter. */
    int maxRetries(String group);

    /**
     * Copies a message to a group's dead letter topic.
     *
     * @param host of the consumer whose pop caused it
     */
    CompletionStage<?> deadLetter(String group, long physicalOffset, String host);
}
