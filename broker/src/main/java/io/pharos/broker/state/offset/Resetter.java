package io.pharos.broker.state.offset;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.TopicConfig;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Resets consumer offsets to a time or an offset, whether the consumers are online or not. Thread-safe. */
public final class Resetter {
    private static final long BY_TIME = -1;

    private final Offsets offsets;
    private final QueueLookup queues;
    private final Listener listener;

    /**
     * Creates the resetter.
     *
     * @param listener notified of each reset after it takes effect
     */
    public Resetter(Offsets offsets, QueueLookup queues, Listener listener) {
        this.offsets = offsets;
        this.queues = queues;
        this.listener = listener;
    }

    /** Receives offset resets. */
    @FunctionalInterface
    public interface Listener {
        /** Called when a group's offsets in queues of a topic were reset. */
        void reset(String group, String topic, Set<Integer> queueIds);
    }

    /**
     * Resets one queue, or all read queues and the removed ones that have messages.
     *
     * @param queueId negative for all queues
     * @param offset the target for a single queue; null or -1 to reset by time
     * @param millis wall-clock milliseconds, to reset to the first message at or after that time; negative for the end
     * @return the new offsets by queue
     * @throws RequestFailed with code 29 for a queue that the topic does not have, or 1 if the offset is out of range
     *     or could not be stored; nothing is reset then
     */
    public SortedMap<Integer, Long> reset(
            TopicConfig topic, String group, int queueId, @Nullable Long offset, long millis) {
        SortedMap<Integer, Long> targets = new TreeMap<>();
        if (queueId >= 0) {
            targets.put(queueId, target(topic, queueId, offset, millis));
        } else {
            int stored = queues.queueIdLimit(topic.name());
            for (int id = 0; id < Math.max(topic.readQueues(), stored); id++) {
                if (id < topic.readQueues() || queues.maxOffset(topic.name(), id) > 0) {
                    targets.put(id, byTime(topic.name(), id, millis));
                }
            }
        }
        if (targets.isEmpty()) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "No queues to reset: topic[" + Quoted.bounded(topic.name()) + "] has none to read from");
        }
        offsets.reserve(group, topic.name(), targets);
        offsets.reset(group, topic.name(), targets);
        listener.reset(group, topic.name(), targets.keySet());
        return targets;
    }

    private long target(TopicConfig topic, int queueId, @Nullable Long offset, long millis) {
        if (!queues.exists(topic.name(), queueId)) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "queueId[" + queueId + "] refused: topic[" + Quoted.bounded(topic.name()) + "] has "
                            + topic.readQueues() + " queues to read from, from 0");
        }
        if (offset == null || offset == BY_TIME) {
            return byTime(topic.name(), queueId, millis);
        }
        long min = queues.minOffset(topic.name(), queueId);
        long max = queues.maxOffset(topic.name(), queueId);
        if (offset < min || offset > max) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "Target offset " + offset + " not in consume queue range [" + min + "-" + max + "]");
        }
        return offset;
    }

    private long byTime(String topic, int queueId, long millis) {
        return millis < 0 ? queues.maxOffset(topic, queueId) : queues.offsetByTime(topic, queueId, millis, true);
    }
}
