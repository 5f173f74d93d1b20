package io.pharos.broker.pop.internal;

import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.RequestFailed;
import java.util.concurrent.atomic.AtomicInteger;

/** Bounds the polls that are queued or waiting. A group may hold no more slots in a topic than remain free. Thread-safe. */
final class PollQuota {
    private final int capacity;
    private final AtomicInteger used = new AtomicInteger();

    PollQuota(int capacity) {
        this.capacity = capacity;
    }

    /**
     * Takes slots.
     *
     * @param own slots that the group already holds in the topic
     * @throws RequestFailed 209 if there is no room
     */
    void acquire(int own, int slots) {
        if (own + slots > capacity - used.get()) {
            throw new RequestFailed(
                    PopCodes.POLLING_FULL,
                    "too many pops wait on this broker (" + used.get() + " of " + capacity + ", " + own
                            + " of this group and topic); use fewer concurrent receive calls");
        }
        used.addAndGet(slots);
    }

    void release(int slots) {
        used.addAndGet(-slots);
    }

    int used() {
        return used.get();
    }
}
