package io.pharos.client.consumer;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.ResetOffsets;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The offsets of a broadcast consumer without a directory. They outlast a broker's absence, but not the consumer. */
final class MemoryOffsetStore implements OffsetStore {
    private final SortedMap<MessageQueue, Long> offsets;
    private final Map<String, String> generations;

    /** The generations are keyed as {@link #generations()} returns them. */
    MemoryOffsetStore(Map<MessageQueue, Long> initial, Map<String, String> generations) {
        this.generations = new TreeMap<>(generations);
        offsets = new TreeMap<>(initial);
    }

    @Override
    public synchronized CompletableFuture<OptionalLong> load(MessageQueue queue) {
        Long offset = offsets.get(queue);
        return CompletableFuture.completedFuture(offset == null ? OptionalLong.empty() : OptionalLong.of(offset));
    }

    @Override
    public synchronized @Nullable String generation(MessageQueue queue) {
        return generations.get(key(queue));
    }

    private static String key(MessageQueue queue) {
        return queue.topic() + "@" + queue.brokerName() + "@" + queue.queueId();
    }

    @Override
    public synchronized CompletableFuture<?> store(MessageQueue queue, long offset, @Nullable String generation) {
        generations.compute(key(queue), (same, old) -> generation);
        offsets.put(queue, offset);
        return CompletableFuture.completedFuture(null);
    }

    synchronized Map<String, String> generations() {
        return new TreeMap<>(generations);
    }

    synchronized ResetOffsets snapshot() {
        return new ResetOffsets(offsets);
    }
}
