package io.pharos.store;

import io.pharos.store.log.Segment;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.Queues;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** The messages that wait for their delivery, such as delayed ones, and that age alone must not delete. Thread-safe. */
final class WaitingMessages {
    private final Queues queues;
    private final List<Supplier<Map<QueueKey, Long>>> sources = new CopyOnWriteArrayList<>();

    WaitingMessages(Queues queues) {
        this.queues = queues;
    }

    void add(Supplier<Map<QueueKey, Long>> source) {
        sources.add(source);
    }

    Map<QueueKey, Long> firstOffsets() {
        Map<QueueKey, Long> all = new HashMap<>();
        sources.forEach(source -> source.get().forEach((queue, offset) -> all.merge(queue, offset, Math::min)));
        return all;
    }

    /** Whether the log's first segment has such a message, or a later one of its queue. */
    boolean areIn(Segment first) throws IOException {
        for (Map.Entry<QueueKey, Long> waiting : firstOffsets().entrySet()) {
            ConsumeQueue queue =
                    queues.find(waiting.getKey().topic(), waiting.getKey().queueId());
            boolean isInSegment = queue != null
                    && waiting.getValue() < queue.next()
                    && Math.max(waiting.getValue(), queue.min(first.start())) < queue.endBefore(first.end());
            queues.trim();
            if (isInSegment) {
                return true;
            }
        }
        return false;
    }
}
