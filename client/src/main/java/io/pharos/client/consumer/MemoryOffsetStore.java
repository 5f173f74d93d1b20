package io.pharos.client.consumer;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.ResetOffsets;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The offsets of a broadcast consumer without a directory. They outlast a broker's absence, but not the consumer. */
final class MemoryOffsetStore implements OffsetStore {
    private final SortedMap<MessageQueue, Long> offsets;

    MemoryOffsetStore(Map<MessageQueue, Long> initial) {
        offsets = new TreeMap<>(initial);
    }

    @Override
    public synchronized CompletableFuture<OptionalLong> load(MessageQueue queue) {
        Long offset = offsets.get(queue);
        return CompletableFuture.completedFuture(offset == null ? OptionalLong.empty() : OptionalLong.of(offset));
    }

    @Override
    public synchronized CompletableFuture<?> store(MessageQueue queue, long offset) {
        offsets.put(queue, offset);
        return CompletableFuture.completedFuture(null);
    }

    synchronized ResetOffsets snapshot() {
        return new ResetOffsets(offsets);
    }
}
