package io.pharos.broker.client.session;

import static java.util.Objects.requireNonNull;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the members of a group get a rebalance notification. Thread-safe.
 *
 * <p>A small group is notified of every change at once, as by Apache RocketMQ. In a large one, that would make the number of
 * notifications grow with the square of its size, so the next two rules apply there.
 *
 * <p>A leave is notified at once, because other members must take over, unless the group was just notified. Leaves may
 * borrow one notification from the next window.
 *
 * <p>A join is notified after a short quiet period, so that many joins cause one notification. No join waits longer
 * than the window, and such notifications are at least a window apart.
 *
 * <p>In any group, a newcomer gets the member list only after the notification of its join, so that the former owners of its
 * queues have stored their offsets when it asks for them. Apache RocketMQ's Java clients 5.x pause for a second after each
 * rebalance, so among them a newcomer waits a second longer. Such a newcomer begins with that pause in any case.
 */
final class RebalanceNotifier {
    /** The most members of a small group. */
    static final int SMALL_GROUP = 16;

    /** The quiet period that ends a burst of changes is the window divided by this number. */
    private static final int QUIET_DIVISOR = 10;

    /** The time that the former owners get is the window divided by this number. */
    private static final int HEAD_START_DIVISOR = 2;

    /** Source: {@code rocketmq.client.rebalance.minInterval} in Apache RocketMQ's {@code RebalanceService}. */
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private static final CompletableFuture<Boolean> NOW = CompletableFuture.completedFuture(true);

    private final Clock clock;
    private final Scheduler scheduler;
    private final Executor caughtUp;
    private final long windowNanos;
    private final long quietNanos;
    private final ToIntFunction<String> sizeOf;
    private final Consumer<String> notifyGroup;
    private final Map<String, GroupState> groups = new HashMap<>();

    /** Each completes when its newcomer may have the member list. */
    private final Map<Newcomer, CompletableFuture<Boolean>> newcomers = new ConcurrentHashMap<>();

    private record Newcomer(String group, long connectionId) {}

    /**
     * Creates the notifier.
     *
     * @param caughtUp runs a task once all requests that have already arrived are handled, so that time in which
     *     heartbeats are queued does not count as quiet
     * @param sizeOf returns the number of members of a group, without taking a lock
     * @param notifyGroup receives the group to notify now, on the caller's thread or that of {@code caughtUp}
     */
    RebalanceNotifier(
            Clock clock,
            Scheduler scheduler,
            Executor caughtUp,
            Duration window,
            ToIntFunction<String> sizeOf,
            Consumer<String> notifyGroup) {
        this.sizeOf = sizeOf;
        this.clock = clock;
        this.scheduler = scheduler;
        this.caughtUp = caughtUp;
        this.windowNanos = window.toNanos();
        this.quietNanos = windowNanos / QUIET_DIVISOR;
        this.notifyGroup = notifyGroup;
    }

    private static final class GroupState {
        /** The time of the last notification; initially one window before the first change. */
        private long lastNanos;

        /** Each notification advances this time by one window. */
        private long spentUntilNanos;

        /** Whether a change has not been notified yet. */
        private boolean isPending;

        /** Whether the pending changes include a leave. */
        private boolean isLeavePending;

        /** The latest time of the pending notification, if the rate limit allows it then. */
        private long latestNanos;

        /** The members whose joins the pending notification announces. */
        private final List<Newcomer> unannounced = new ArrayList<>();

        /** Whether one of those takes queues from clients that pause between rebalances. */
        private boolean hasPausingOwners;

        private long dueNanos;
        private Scheduler.Cancellation timer = () -> {};

        private GroupState(long lastNanos, long now) {
            this.lastNanos = lastNanos;
            spentUntilNanos = now;
        }
    }

    /**
     * Reports a change in a group.
     *
     * @param isLeave whether a member has left
     */
    void changed(String group, boolean isLeave) {
        changed(group, isLeave, null, false);
    }

    /**
     * Reports that a member has joined a group whose queues other members have.
     *
     * @param ownersPause whether any of those pauses between rebalances
     */
    void joined(String group, long connectionId, boolean ownersPause) {
        changed(group, false, new Newcomer(group, connectionId), ownersPause);
    }

    private void changed(String group, boolean isLeave, @Nullable Newcomer newcomer, boolean ownersPause) {
        synchronized (groups) {
            long now = clock.monotonicNanos();
            GroupState state = groups.computeIfAbsent(group, name -> new GroupState(now - windowNanos, now));
            if (newcomer != null && newcomers.putIfAbsent(newcomer, new CompletableFuture<>()) == null) {
                state.unannounced.add(newcomer);
                state.hasPausingOwners |= ownersPause;
            }
            if (sizeOf.applyAsInt(group) <= SMALL_GROUP) {
                // These notifications must not add up to a delay for the time when the group is large.
                state.spentUntilNanos = now;
            } else if (!isLeave || now - state.spentUntilNanos < 0) {
                defer(group, state, isLeave, now);
                return;
            }
            markNotified(state, now);
        }
        notifyGroup.accept(group);
    }

    /** Completes when a connection may have the group's member list. */
    CompletionStage<?> turnOf(String group, long connectionId) {
        return newcomers.getOrDefault(new Newcomer(group, connectionId), NOW);
    }

    private void admit(List<Newcomer> announced) {
        announced.forEach(newcomer -> requireNonNull(newcomers.remove(newcomer)).complete(true));
    }

    private void defer(String group, GroupState state, boolean isLeave, long now) {
        boolean isNew = !state.isPending;
        if (isNew) {
            state.isPending = true;
            state.latestNanos = now + windowNanos;
        }
        state.isLeavePending |= isLeave;
        long quietUntil = now + Math.min(quietNanos, state.latestNanos - now);
        long allowed = state.isLeavePending ? state.spentUntilNanos - windowNanos : state.lastNanos + windowNanos;
        long before = state.dueNanos;
        state.dueNanos = quietUntil - allowed > 0 ? quietUntil : allowed;
        // A timer that fires too early reschedules itself. Only one that would fire too late is replaced.
        if (isNew || state.dueNanos - before < 0) {
            startTimer(group, state, now);
        }
    }

    private void startTimer(String group, GroupState state, long now) {
        state.timer.cancel();
        state.timer = scheduler.schedule(Duration.ofNanos(state.dueNanos - now), () -> onTimer(group, state));
    }

    private void markNotified(GroupState state, long now) {
        if (!state.unannounced.isEmpty()) {
            List<Newcomer> announced = List.copyOf(state.unannounced);
            state.unannounced.clear();
            long pause = state.hasPausingOwners ? PAUSE_NANOS : 0;
            state.hasPausingOwners = false;
            Scheduler.Cancellation unused = scheduler.schedule(
                    Duration.ofNanos(pause + windowNanos / HEAD_START_DIVISOR), () -> admit(announced));
        }
        state.isPending = false;
        state.isLeavePending = false;
        state.lastNanos = now;
        state.spentUntilNanos = now + windowNanos + Math.max(0, state.spentUntilNanos - now);
    }

    private void onTimer(String group, GroupState state) {
        synchronized (groups) {
            long now = clock.monotonicNanos();
            if (state.isPending && now - state.dueNanos < 0) {
                startTimer(group, state, now);
            } else if (state.isPending) {
                long due = state.dueNanos;
                caughtUp.execute(() -> notifyUnlessPostponed(group, state, due));
            }
        }
    }

    private void notifyUnlessPostponed(String group, GroupState state, long due) {
        synchronized (groups) {
            long now = clock.monotonicNanos();
            if (!state.isPending) {
                return;
            }
            if (state.dueNanos != due) {
                startTimer(group, state, now);
                return;
            }
            markNotified(state, now);
        }
        notifyGroup.accept(group);
    }

    /** Forgets groups that have not changed for a while and have no pending notification. */
    void forgetOld() {
        synchronized (groups) {
            long now = clock.monotonicNanos();
            groups.values().removeIf(state -> !state.isPending && now - state.spentUntilNanos >= 0);
        }
    }
}
