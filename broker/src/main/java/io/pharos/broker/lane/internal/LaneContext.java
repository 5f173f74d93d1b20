package io.pharos.broker.lane.internal;

import io.pharos.broker.client.internal.feature.ClientsFeature;
import io.pharos.broker.delay.DelayedMessages;
import io.pharos.broker.feature.internal.FeatureContext;
import io.pharos.broker.filter.internal.SqlFilters;
import io.pharos.broker.group.Groups;
import io.pharos.broker.offset.Offsets;
import io.pharos.broker.offset.Resetter;
import io.pharos.broker.pop.internal.GroupQueue;
import io.pharos.broker.pop.internal.PopStatus;
import io.pharos.broker.pop.internal.feature.PopFeature;
import io.pharos.broker.storage.internal.feature.StorageFeature;
import io.pharos.broker.topic.Topics;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * The parts of the broker that lanes use.
 *
 * @param resets makes running consumers follow a reset
 */
public record LaneContext(
        FeatureContext broker,
        StorageFeature storage,
        LaneQueues queues,
        Topics topics,
        Groups groups,
        Offsets offsets,
        ClientsFeature clients,
        PopFeature pops,
        SqlFilters filters,
        DelayedMessages delays,
        Resetter.Listener resets) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    MessageStore store() {
        return storage.store();
    }

    LaneTable table() {
        return queues.table();
    }

    long nowNanos() {
        return broker.clock().monotonicNanos();
    }

    Ownership ownersFor(String group, String topic) {
        return table().of(queues.baseOf(group), topic);
    }

    /** A group's view of the configured and the stored queues of a topic. */
    List<GroupQueue> queuesOf(String group, String topic) {
        TopicConfig config = topics.find(topic);
        return config == null
                ? List.of()
                : IntStream.range(0, Math.max(config.readQueues(), store().queueIdLimit(topic)))
                        .filter(id -> id < config.readQueues() || store().hasQueue(topic, id))
                        .mapToObj(id -> new GroupQueue(group, topic, id))
                        .toList();
    }

    /** The group's offset, or the queue's first one. */
    long offsetOf(GroupQueue queue) throws IOException {
        return Math.max(
                offsets.find(queue.group(), queue.topic(), queue.queueId()).orElse(0),
                store().minOffset(queue.topic(), queue.queueId()));
    }

    long endOf(GroupQueue queue) throws IOException {
        return store().maxOffset(queue.topic(), queue.queueId());
    }

    long pulledOf(GroupQueue queue) {
        return offsets.findPulled(queue.group(), queue.topic(), queue.queueId()).orElse(0);
    }

    /** Whether a pop consumer has finished a message, which may be after its group's offset. */
    boolean isAcknowledged(GroupQueue queue, long offset) {
        PopStatus status = pops.service().statusOf(queue, offset);
        return status != null && status.wasPassed() && status.visibleAt() < 0;
    }

    /** Stores a period. Until that is applied, the later messages of its topic have no owner. */
    void record(Ownership owners, Period period) throws IOException {
        queues.gates().beginChange(owners, store().logEnd());
        join(storage.state().commit(table(), LaneTable.put(owners, period)));
        queues.gates().endChanges();
    }

    /** Waits for the log. After a failure, the change may still take effect. */
    static void join(CompletableFuture<?> change) throws IOException {
        try {
            change.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            throw new IOException("the commit log has not confirmed a change: " + failure, failure);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the commit log", stop);
        }
    }
}
