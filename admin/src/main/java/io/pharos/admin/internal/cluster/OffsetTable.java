package io.pharos.admin.internal.cluster;

import io.pharos.protocol.broker.ConsumerOffsets;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** A broker's committed consumer offsets, by queue id. */
public record OffsetTable(Map<GroupTopic, Map<Integer, Long>> entries) {
    /** Stands for "no offset committed". */
    public static final long NONE = -1;

    static OffsetTable decode(ByteBuffer body) {
        Map<GroupTopic, Map<Integer, Long>> entries = new TreeMap<>();
        ConsumerOffsets.decode(body).offsets().forEach((key, offsets) -> {
            // Apache RocketMQ 5 stores the slowest member of a broadcasting group as topic@group@broadcast.
            String[] parts = key.split("@", -1);
            if (parts.length > 1) {
                Map<Integer, Long> merged =
                        entries.computeIfAbsent(new GroupTopic(parts[1], parts[0]), absent -> new TreeMap<>());
                offsets.forEach((queueId, offset) -> merged.merge(queueId, offset, Math::min));
            }
        });
        return new OffsetTable(entries);
    }

    /** Where a tool's progress marker points. A marker after the end belongs to a deleted queue and is ignored. */
    public long marker(String group, String topic, int queueId, QueueRange range) {
        return marker(get(group, topic, queueId), range);
    }

    /** The same for a known offset. */
    public static long marker(long offset, QueueRange range) {
        return offset > range.max() ? range.min() : Math.max(offset, range.min());
    }

    /** The committed offset, or {@link #NONE}. */
    public long get(String group, String topic, int queueId) {
        return entries.getOrDefault(new GroupTopic(group, topic), Map.of()).getOrDefault(queueId, NONE);
    }
}
