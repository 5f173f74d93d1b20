package io.pharos.broker.consume.pop;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other messages from a consumer while it tries a suspect of {@link Attempts}. Thread-safe.
 *
 * <p>Apache's push consumers first finish their other messages, and get no new ones from that broker meanwhile. Each of
 * those waits takes at most a minute. The second runs of two broker groups start 10 s apart, so a good message that
 * takes longer can still share both crashes of a bad one.
 */
final class LoneRuns {
    /** A listener that hangs holds up its consumer's other messages no longer. */
    private static final long MAX_WAIT_NANOS = Duration.ofMinutes(1).toNanos();

    /** A push consumer gets its next suspect after this time at the latest. */
    private static final long MAX_RUN_NANOS = Duration.ofMinutes(15).toNanos();

    /** A consumer stays reserved for so long after its last suspect, so that it prefetches nothing before the next. */
    private static final long GAP_NANOS = Duration.ofSeconds(1).toNanos();

    private final Clock clock;
    private final Map<Member, Reservation> reservations = new ConcurrentHashMap<>();

    private record Member(String group, String id) {}

    /** {@code running} is null before and between runs. */
    private record Reservation(long sinceNanos, long changedNanos, Attempts.@Nullable Key running, long lifeNanos) {
        boolean hasEnded(long nowNanos) {
            return nowNanos - changedNanos >= lifeNanos;
        }
    }

    LoneRuns(Clock clock) {
        this.clock = clock;
    }

    private @Nullable Reservation find(String group, Holder holder) {
        Reservation found = reservations.isEmpty() ? null : reservations.get(new Member(group, holder.id()));
        return found == null || found.hasEnded(clock.monotonicNanos()) ? null : found;
    }

    private void reserve(String group, Holder holder, Attempts.@Nullable Key running, long lifeNanos) {
        long now = clock.monotonicNanos();
        Reservation old = find(group, holder);
        reservations.put(
                new Member(group, holder.id()),
                new Reservation(old == null ? now : old.sinceNanos, now, running, lifeNanos));
    }

    /** A polling consumer is never held up, because it may have failed its suspect without a report. */
    boolean admitsOthers(String group, Holder holder) {
        Reservation found = holder.kind() == Holder.Kind.PUSH ? find(group, holder) : null;
        return found == null || clock.monotonicNanos() - found.changedNanos > MAX_WAIT_NANOS;
    }

    /** Reserves a consumer for a suspect, and returns whether it has finished its other messages. */
    synchronized boolean prepare(String group, Holder holder, BooleanSupplier isBusy) {
        Reservation old = find(group, holder);
        if (old != null && old.running != null) {
            return false;
        }
        reserve(group, holder, null, GAP_NANOS);
        return holder.kind() != Holder.Kind.PUSH
                || (old != null && clock.monotonicNanos() - old.sinceNanos > MAX_WAIT_NANOS)
                || !isBusy.getAsBoolean();
    }

    /** Returns false if a pop of another topic has started a run since {@link #prepare}. */
    synchronized boolean tryStart(Attempts.Key key, Holder holder) {
        Reservation old = find(key.group(), holder);
        boolean isFree = old == null || old.running == null;
        if (isFree) {
            reserve(key.group(), holder, key, holder.kind() == Holder.Kind.PUSH ? MAX_RUN_NANOS : MAX_WAIT_NANOS);
        }
        return isFree;
    }

    boolean isRunning(Attempts.Key key, Holder holder) {
        Reservation found = find(key.group(), holder);
        return found != null && key.equals(found.running);
    }

    /** Has no effect unless the consumer runs this message alone. */
    synchronized void end(Attempts.Key key, Holder holder) {
        if (isRunning(key, holder)) {
            reserve(key.group(), holder, null, GAP_NANOS);
        }
    }

    void sweep() {
        long now = clock.monotonicNanos();
        reservations.values().removeIf(reservation -> reservation.hasEnded(now));
    }

    void clear() {
        reservations.clear();
    }
}
