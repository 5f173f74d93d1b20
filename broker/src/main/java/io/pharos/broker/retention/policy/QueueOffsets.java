package io.pharos.broker.retention.policy;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** An offset for each queue of a topic; 0 unless it was raised. Immutable. */
final class QueueOffsets {
    static final QueueOffsets NONE = new QueueOffsets(new long[0]);

    private final long[] offsets;

    private QueueOffsets(long[] offsets) {
        this.offsets = offsets;
    }

    long get(int queueId) {
        return queueId >= 0 && queueId < offsets.length ? offsets[queueId] : 0;
    }

    /** One more than the highest queue id with an offset. */
    int size() {
        return offsets.length;
    }

    /** Lowers no offset. */
    QueueOffsets raisedTo(Map<Integer, Long> higher) {
        int size = higher.keySet().stream().mapToInt(queueId -> queueId + 1).reduce(offsets.length, Math::max);
        long[] raised = Arrays.copyOf(offsets, size);
        higher.forEach((queueId, offset) -> raised[queueId] = Math.max(raised[queueId], offset));
        return new QueueOffsets(raised);
    }

    /** The offsets above 0, by queue id. */
    Map<Integer, Long> toMap() {
        Map<Integer, Long> raised = new TreeMap<>();
        for (int queueId = 0; queueId < offsets.length; queueId++) {
            if (offsets[queueId] > 0) {
                raised.put(queueId, offsets[queueId]);
            }
        }
        return raised;
    }
}
