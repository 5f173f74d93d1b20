package io.pharos.broker.admin.quota;

import io.pharos.base.internal.TokenBucket;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares one rate of a consumer group among its readers. Those that find it used up are served in turn, so that a busy
 * queue cannot starve the others. Thread-safe.
 *
 * <p>The readers of a consumer group take turns: each pulled queue, and each popped topic. They wait within their long
 * poll time; a pull that is no long poll waits for up to {@code quotaMaxDelayMillis}. If a request ends before its
 * turn, as a pop without a poll time does, the next one gets that turn. It may borrow 20 ms of the rate, and at least
 * one message, while the group is less than 100 ms ahead of its rate.
 */
final class WaitingLine {
    private static final Duration TICK = Duration.ofMillis(20);
    private static final long TICKS_PER_SECOND = Duration.ofSeconds(1).dividedBy(TICK);

    /** Bounds the burst if many readers use their turns late. */
    private static final long MAX_DEBT_NANOS = Duration.ofMillis(100).toNanos();

    private static final int MAX_MISSED = 1_024;

    private final Supplier<@Nullable TokenBucket> rate;
    private final Throttling shared;

    /** A position outlasts its readers, because a long poll may end before its turn, and the next one continues it. */
    private final Map<Object, Set<Reader>> places = new LinkedHashMap<>();

    /** The positions whose turn no reader has used, oldest first. A pop without a poll time never waits for its turn. */
    private final Set<Object> missed = new LinkedHashSet<>();

    private boolean ticking;

    /** A request that waits. */
    interface Reader {
        /** Called under the line's lock. */
        void giveTurn();

        /** Called after that, without the lock. */
        void wake();
    }

    /** {@code rate} gives the current bucket, or null if there is no limit. */
    WaitingLine(Supplier<@Nullable TokenBucket> rate, Throttling shared) {
        this.rate = rate;
        this.shared = shared;
    }

    boolean isLimited() {
        return rate.get() != null;
    }

    /**
     * Takes up to the wanted units. Returns 0 if the reader has joined the line instead.
     *
     * @param hasTurn whether the reader may overtake those that wait, and borrow the units of one tick
     */
    synchronized int take(int wanted, boolean hasTurn, Object place, Reader reader) {
        TokenBucket bucket = rate.get();
        if (bucket == null) {
            return wanted;
        }
        long now = shared.clock().monotonicNanos();
        long units = hasTurn || places.isEmpty() ? bucket.available(now) : 0;
        if (hasTurn && bucket.debtNanos(now) < MAX_DEBT_NANOS) {
            // Faster readers may have emptied the bucket since the turn began.
            units = Math.max(units, Math.max(1, bucket.perSecond() / TICKS_PER_SECOND));
        }
        int granted = (int) Math.min(wanted, units);
        if (granted > 0) {
            bucket.charge(granted, now);
        } else {
            places.computeIfAbsent(place, _ -> new LinkedHashSet<>()).add(reader);
            scheduleTick();
        }
        return granted;
    }

    void settle(int taken, long used) {
        TokenBucket bucket = rate.get();
        if (bucket != null && used > taken) {
            bucket.charge(used - taken, shared.clock().monotonicNanos());
        } else if (bucket != null && used < taken) {
            bucket.refund(taken - used, shared.clock().monotonicNanos());
        }
    }

    synchronized void leave(Object place, Reader reader) {
        Set<Reader> readers = places.get(place);
        if (readers != null) {
            readers.remove(reader);
        }
    }

    /** Keeps an unused turn for the next reader of a position. */
    synchronized void keepTurn(Object place) {
        if (missed.add(place) && missed.size() > MAX_MISSED) {
            missed.remove(missed.iterator().next());
        }
    }

    /** Whether a turn was kept for a position. It then belongs to the caller. */
    synchronized boolean claimTurn(Object place) {
        return missed.remove(place);
    }

    private synchronized void scheduleTick() {
        if (!ticking && !places.isEmpty()) {
            ticking = true;
            var unused = shared.timer().schedule(TICK, this::tick);
        }
    }

    /** Some readers take their units later, on another thread. So a tick gives no more turns than there are units. */
    private void tick() {
        try {
            for (long turns = Math.min(size(), available()); turns > 0; turns--) {
                next().forEach(Reader::wake);
            }
        } finally {
            synchronized (this) {
                ticking = false;
                scheduleTick();
            }
        }
    }

    private long available() {
        TokenBucket bucket = rate.get();
        return bucket == null ? Long.MAX_VALUE : bucket.available(shared.clock().monotonicNanos());
    }

    private synchronized int size() {
        return places.size();
    }

    /** Removes the first position that has readers, and the abandoned ones before it, which keep their turns. */
    private synchronized Set<Reader> next() {
        if (available() == 0) {
            return Set.of();
        }
        for (Iterator<Map.Entry<Object, Set<Reader>>> all = places.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Object, Set<Reader>> first = all.next();
            Object place = first.getKey();
            Set<Reader> readers = first.getValue();
            all.remove();
            if (!readers.isEmpty()) {
                readers.forEach(Reader::giveTurn);
                return readers;
            }
            keepTurn(place);
        }
        return Set.of();
    }
}
