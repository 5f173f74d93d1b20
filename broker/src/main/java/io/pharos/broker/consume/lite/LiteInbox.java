package io.pharos.broker.consume.lite;

import io.pharos.broker.core.queue.ReadPacer;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The polls of one client that wait, and the ids of the names that may have something for them. The members of a wildcard
 * group share one. Not thread-safe.
 */
final class LiteInbox {
    final Deque<LitePoll> waiting = new ArrayDeque<>();

    /** The attempt id of the last pop; 0 if there was none. */
    long lastAttempt;

    long usedNanos;

    /** Null while the group has had no quota. */
    @Nullable
    ReadPacer pacer;

    private final Set<Integer> queued = new LinkedHashSet<>();

    /** Replaces the queue where the names can be millions. */
    private final @Nullable BitSet all;

    private int position;

    LiteInbox(boolean wildcard) {
        all = wildcard ? new BitSet() : null;
    }

    void add(int id) {
        if (all == null) {
            queued.add(id);
        } else {
            all.set(id);
        }
    }

    boolean isEmpty() {
        return all == null ? queued.isEmpty() : all.isEmpty();
    }

    /** Removes the id whose turn it is. There must be one. */
    int remove() {
        if (all == null) {
            Integer id = queued.iterator().next();
            queued.remove(id);
            return id;
        }
        int next = all.nextSetBit(position);
        int id = next < 0 ? all.nextSetBit(0) : next;
        all.clear(id);
        position = id + 1;
        return id;
    }
}
