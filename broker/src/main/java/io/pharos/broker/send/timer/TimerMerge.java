package io.pharos.broker.send.timer;

import java.io.IOException;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Merges sorted sequences. A tombstone and the timer that it cancels are both left out. */
final class TimerMerge {
    private final PriorityQueue<TimerEntry> heads = new PriorityQueue<>(TimerEntry.ORDER);

    /** Adds a sequence, unless it is empty. */
    void add(@Nullable TimerEntry head) {
        if (head != null) {
            heads.add(head);
        }
    }

    /** The next timer, or a tombstone whose timer is in none of the sequences; null at the end. */
    @Nullable
    TimerEntry next() throws IOException {
        for (TimerEntry entry = heads.poll(); entry != null; entry = heads.poll()) {
            add(entry.next());
            TimerEntry following = heads.peek();
            if (!entry.isTombstone() || following == null || !following.key().equals(entry.key())) {
                return entry;
            }
            add(heads.remove().next());
        }
        return null;
    }
}
