package io.pharos.broker.queue.internal;

import io.pharos.broker.memory.internal.MemoryAccount;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the requests that wait, in slots that stand for the memory they keep. An owner, such as a connection, may hold no
 * more slots than it leaves to others, so there is always one for a newcomer. Thread-safe.
 */
public final class LongPollQuota {
    private final int capacity;
    private final MemoryAccount memory;
    private final AtomicInteger used = new AtomicInteger();
    private final Map<Object, Integer> byOwner = new ConcurrentHashMap<>();

    LongPollQuota(int capacity, MemoryAccount memory) {
        this.capacity = capacity;
        this.memory = memory.countBy(used::get);
    }

    public boolean hasRoomFor(Object owner, int slots) {
        return usedBy(owner) + slots <= capacity - used.get() && memory.hasRoomFor(slots);
    }

    /** To be called before another thread can find the request, because that one may release its slots at once. */
    public void acquire(Object owner, int slots) {
        used.addAndGet(slots);
        byOwner.merge(owner, slots, Integer::sum);
    }

    public void release(Object owner, int slots) {
        used.addAndGet(-slots);
        byOwner.computeIfPresent(owner, (same, held) -> held == slots ? null : held - slots);
    }

    public int usedBy(Object owner) {
        return byOwner.getOrDefault(owner, 0);
    }

    public int used() {
        return used.get();
    }

    public int capacity() {
        return capacity;
    }
}
