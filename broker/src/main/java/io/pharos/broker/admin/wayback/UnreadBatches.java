package io.pharos.broker.admin.wayback;

import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Keeps the unconsumed messages of batch topics from Apache RocketMQ. It filters a stored batch as one message without a tag, and only
 * its Java client of 5.0 or later unpacks one.
 *
 * @param isRunning whether a group has a consumer
 */
public record UnreadBatches(
        MessageStore store, Topics topics, Offsets offsets, OwedMessages owed, Predicate<String> isRunning)
        implements Feature {
    @Override
    public void contribute(Contributions broker) {
        broker.wayBack(WayBack.shared(
                        "Batch topics",
                        "Filters and most clients cannot read stored batches, so the command waits until they are consumed.")
                .checking(GetWayBack.Kind.WAIT, () -> WayBack.phrase("unconsumed batches in ", lagging(isRunning), ""))
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> WayBack.phrase(
                                "unconsumed batches in ",
                                lagging(isRunning.negate()),
                                ", which Apache RocketMQ would skip or garble; start those groups"))
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> WayBack.phrase(
                                "batches in ",
                                withoutGroups(),
                                " that no group has read, which Apache RocketMQ would skip or garble; consume or purge them"))
                .naming(this::batchTopics)
                .handingOver(this::requireConsumed));
    }

    private List<String> batchTopics() {
        return WayBack.names(topics.all(), TopicType::isBatched);
    }

    private List<String> lagging(Predicate<String> groups) {
        return batchTopics().stream()
                .flatMap(topic -> offsets.groupsOf(topic).stream()
                        .filter(group -> groups.test(group) && owed.lagOf(group, topic) > 0)
                        .map(group -> topic + " for " + group))
                .toList();
    }

    private List<String> withoutGroups() throws IOException {
        List<String> unread = new ArrayList<>();
        for (String topic : batchTopics()) {
            if (offsets.groupsOf(topic).isEmpty() && hasMessages(topic)) {
                unread.add(topic);
            }
        }
        return unread;
    }

    private boolean hasMessages(String topic) throws IOException {
        for (int queueId = 0; queueId < store.queueIdLimit(topic); queueId++) {
            if (store.maxOffset(topic, queueId) > store.minOffset(topic, queueId)) {
                return true;
            }
        }
        return false;
    }

    /** A producer that ignores the fence may have sent more since the last check. */
    private void requireConsumed() throws IOException {
        List<String> left = WayBack.phrase("unconsumed batches in ", lagging(group -> true), "");
        if (!left.isEmpty()) {
            throw new IOException(left.get(0));
        }
    }
}
