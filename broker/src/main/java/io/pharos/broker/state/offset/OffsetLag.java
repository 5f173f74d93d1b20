package io.pharos.broker.state.offset;

import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.internal.group.GetGroupLag.Queue;
import io.pharos.protocol.internal.group.GetGroupLag.State;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Computes lag from the offsets and the ends of the queues. */
record OffsetLag(Offsets offsets, QueueLookup queues, Directory directory, LagFacts facts) implements GroupLag {
    @Override
    public Set<String> groupsWithOffsets() {
        return offsets.groups();
    }

    @Override
    public Set<String> topicsOf(String group) {
        Set<String> topics = new TreeSet<>(offsets.topicsOf(group));
        topics.addAll(facts.sharedTopics(group));
        topics.addAll(retryTopicsOf(group));
        return topics;
    }

    /** Retries are owed before any consumer has an offset among them. */
    List<String> retryTopicsOf(String group) {
        return new RetryTopics(offsets::topicsOf, topic -> queues.queueIdLimit(topic) > 0, directory::hasGroup)
                .of(group).stream()
                        .filter(retries -> queues.queueIdLimit(retries) > 0)
                        .toList();
    }

    @Override
    public List<Queue> of(String group, String topic) {
        TopicConfig config = directory.topic(topic);
        if (config == null) {
            return List.of();
        }
        int configured = Math.max(config.readQueues(), config.writeQueues());
        State ofTopic = hasLeft(group, topic) ? State.LEFT : State.OWED;
        boolean readsAll = topic.equals(Names.RETRY + group) || facts.pops().hasPopped(group, topic);
        List<Queue> all = new ArrayList<>();
        for (int queueId = 0; queueId < Math.max(configured, queues.queueIdLimit(topic)); queueId++) {
            if (queueId < configured || queues.exists(topic, queueId)) {
                long offset = offsets.find(group, topic, queueId).orElse(-1);
                boolean isRead = queueId < configured || offset >= 0 || readsAll;
                all.add(position(group, topic, queueId, offset, isRead ? ofTopic : State.REMOVED));
            }
        }
        return all;
    }

    private Queue position(String group, String topic, int queueId, long offset, State state) {
        long min = queues.minOffset(topic, queueId);
        long first = Math.max(min, offset);
        long acknowledged = offsets.finishedAfter(group, topic, queueId, first);
        long pulled = offsets.findPulled(group, topic, queueId).orElse(0);
        long max = queues.maxOffset(topic, queueId);
        long unconsumed = Math.max(0, max - first - acknowledged - facts.droppedFrom(group, topic, queueId, first));
        long inFlight = Math.max(0, Math.min(unconsumed, pulled - first - acknowledged));
        return facts.shares().shareOf(group, new Queue(topic, queueId, state, min, max, offset, unconsumed, inFlight));
    }

    @Override
    public boolean hasLeft(String group, String topic) {
        Set<String> subscribed = directory.subscribed(group);
        if (subscribed.contains(topic) && facts.readsOnlyLiteTopics(group, topic)) {
            return !offsets.of(group, topic).isEmpty();
        }
        if (subscribed.isEmpty() || subscribed.contains(topic) || topic.equals(Names.RETRY + group)) {
            return false;
        }
        String origin = originOf(group, topic);
        return !subscribed.contains(origin) && !facts.pops().isPopping(group, origin);
    }

    /** The topic whose pop retries a topic holds, or else that topic. */
    private static String originOf(String group, String topic) {
        return Stream.of(PopReceipt.storedTopic(group, "", 1), PopReceipt.storedTopic(group, "", 2))
                .filter(topic::startsWith)
                .map(prefix -> topic.substring(prefix.length()))
                .findFirst()
                .orElse(topic);
    }
}
