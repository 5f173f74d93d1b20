package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.KeyValues;
import java.util.Optional;

/**
 * Counts pending timer messages. Pharos reports them exactly. Apache RocketMQ 5's counter drops with every recall request, even a repeated
 * one, and is 0 while the timer wheel is disabled. So a count of 0 is verified by reading the timer queue once.
 */
final class PendingTimers {
    private static final String SUBJECT = "timer messages";

    private final ApacheTimerQueue apache;

    PendingTimers(ApacheTimerQueue apache) {
        this.apache = apache;
    }

    Optional<Blocker> find(BrokerSnapshot snapshot) {
        if (snapshot.runtime().isPharos()) {
            long exact = snapshot.runtime().stats().number("timerCongestNum");
            return exact == 0
                    ? Optional.empty()
                    : Optional.of(
                            Blocker.of(Blocker.Kind.TIMER, SUBJECT, exact, exact + " pending; --handover moves them"));
        }
        if (snapshot.queuesOf(BrokerSnapshot.TIMER_TOPIC).stream().allMatch(queue -> queue.countFrom(0) == 0)) {
            return Optional.empty();
        }
        KeyValues stats = snapshot.runtime().stats();
        long count = Math.max(0, stats.number("timerCongestNum")) + Math.max(0, stats.number("timerOffsetBehind"));
        if (count == 0) {
            long unread = apache.scan(snapshot);
            if (unread > 0) {
                return Optional.of(Blocker.of(Blocker.Kind.SETTLING, SUBJECT, unread, unread + " left to verify"));
            }
            count = apache.count();
        }

        return count == 0
                ? Optional.empty()
                : Optional.of(
                        Blocker.of(Blocker.Kind.TIMER, SUBJECT, count, count + " pending; --handover moves them"));
    }
}
