package io.pharos.broker.core.queue;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.TableLimit;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the requests that wait, in slots that stand for the memory they keep. An owner, such as a connection, may hold no
 * more slots than it leaves to others, so there is always one for a newcomer. A group can be many owners, so a reserve stays for the groups that hold
 * little. Thread-safe.
 */
public final class LongPollQuota {
    private final int capacity;
    private final MemoryAccount memory;
    private final OwnerCounts byGroup = new OwnerCounts();
    private final TableLimit limit;
    private final AtomicInteger used = new AtomicInteger();
    private final Map<Object, Integer> byOwner = new ConcurrentHashMap<>();

    LongPollQuota(int capacity, MemoryAccount memory) {
        this.capacity = capacity;
        this.memory = memory.countBy(used::get);
        limit = memory.report(new TableLimit(
                new TableLimit.Description(
                        memory.name(),
                        memory.name().replace('_', ' '),
                        "use fewer consumers, queues or concurrent receive calls, or add a broker group"),
                () -> capacity,
                used::get,
                "group",
                byGroup));
    }

    public boolean hasRoomFor(Object owner, String group, int slots) {
        int own = usedBy(owner);
        return (own + slots <= capacity - used.get()
                        || limit.hasReserveFor(Math.max(own, byGroup.usedBy(group)), slots))
                && memory.hasRoomFor(slots, Math.max(own, byGroup.usedBy(group)));
    }

    /** For a refusal, such as "group[billing] has 1200 of them". */
    public String holding(String group) {
        return limit.holding(group);
    }

    /** To be called before another thread can find the request, because that one may release its slots at once. */
    public void acquire(Object owner, String group, int slots) {
        byGroup.add(group, slots);
        used.addAndGet(slots);
        byOwner.merge(owner, slots, Integer::sum);
    }

    public void release(Object owner, String group, int slots) {
        byGroup.add(group, -slots);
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
