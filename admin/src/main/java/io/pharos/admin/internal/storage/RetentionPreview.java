package io.pharos.admin.internal.storage;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.protocol.route.TopicConfig;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * What a new retention would do to a topic on one broker.
 *
 * @param fromHours the retention in effect
 * @param messages -1 if the broker is down, so that only its name is known
 * @param unread by consumer group, the expiring messages that it has not consumed
 * @param inherited whether the topic's present {@code reserve.time} came from Apache RocketMQ, and has expired nothing
 */
public record RetentionPreview(
        String broker,
        long fromHours,
        long toHours,
        long messages,
        long expiring,
        Map<String, Long> unread,
        boolean inherited) {

    /**
     * Previews a value of {@code reserve.time}.
     *
     * @return empty if the broker has no retention per topic, or if the value is already in effect
     */
    public static Optional<RetentionPreview> of(BrokerClient broker, TopicConfig topic, long hours) {
        StorageStatus status = StorageAdmin.read(broker, topic.name(), 1).orElse(null);
        if (status == null || status.topics().isEmpty()) {
            return Optional.empty();
        }
        StorageStatus.Topic current = status.topics().get(0);
        if (hours == ReserveTime.hoursOf(topic) && !current.inherited()) {
            return Optional.empty();
        }
        long toHours = hours == ReserveTime.DEFAULT ? status.retentionHours() : hours;
        Instant cutoff = Instant.ofEpochMilli(Math.max(0, status.nowMillis() - ReserveTime.toMillis(toHours)));
        List<QueueRange> queues = broker.ranges(topic);
        Map<Integer, QueueRange> expiring = broker.client()
                .map(
                        IntStream.range(0, queues.size()).boxed().toList(),
                        queueId -> new QueueRange(
                                queues.get(queueId).min(), broker.offsetAt(topic.name(), queueId, cutoff)));
        return Optional.of(new RetentionPreview(
                broker.name(),
                current.retentionHours(),
                toHours,
                queues.stream().mapToLong(queue -> queue.countFrom(0)).sum(),
                expiring.values().stream()
                        .mapToLong(queue -> queue.countFrom(0))
                        .sum(),
                unread(broker, topic.name(), expiring),
                current.inherited()));
    }

    /** For a broker group that is down. It may have a longer retention than the others, so any value may expire its messages. */
    public static RetentionPreview ofAbsent(String broker) {
        return new RetentionPreview(broker, 0, 0, -1, 0, Map.of(), false);
    }

    private static Map<String, Long> unread(BrokerClient broker, String topic, Map<Integer, QueueRange> expiring) {
        Map<String, Long> unread = new TreeMap<>();
        broker.offsets().entries().forEach((key, offsets) -> {
            if (key.topic().equals(topic) && !ResourceNames.isSystemGroup(key.group())) {
                expiring.forEach((queueId, range) ->
                        unread.merge(key.group(), range.countFrom(offsets.getOrDefault(queueId, 0L)), Long::sum));
            }
        });
        return unread;
    }

    /** False for a broker group that is down. */
    public boolean isCounted() {
        return messages >= 0;
    }

    /** Whether messages expire at once, or earlier than before. */
    public boolean losesMessages() {
        return !isCounted() || toHours < fromHours || expiring > 0;
    }

    /** The consequences, unread messages first, a sentence each. */
    public List<String> describe() {
        if (!isCounted()) {
            return List.of(
                    broker + ": is down, so it is not known how many of its messages would expire when it returns.");
        }
        List<String> lines = new ArrayList<>();
        unread.entrySet().stream()
                .filter(group -> group.getValue() > 0)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .forEach(group -> lines.add(broker + ": group " + group.getKey() + " would lose " + group.getValue()
                        + " unread messages."));
        if (unread.isEmpty() && expiring > 0) {
            lines.add(broker + ": no group has consumed the topic, so " + expiring + " unread messages would be lost.");
        }
        lines.add(broker + ": " + expiring + " of " + messages
                + " messages would expire now, because the retention changes from " + ReserveTime.format(fromHours)
                + " to " + ReserveTime.format(toHours) + ".");
        return lines;
    }
}
