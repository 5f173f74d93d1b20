package io.pharos.push;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an endpoint is down, and whether a failure uses one of a message's attempts. Thread-safe; it never waits.
 *
 * <p>A <em>streak</em> is the time between two responses that show a running endpoint. A message that was unavailable in an
 * earlier streak, and is so again, is a <em>suspect</em>: the endpoint has served others in between. Only a suspect's failure
 * counts, and only while no other message has failed in the current streak. The delivery of a message that was unavailable
 * shows that the endpoint refuses good messages too, as under load, and so clears all suspects.
 *
 * <p>While the endpoint is down, one request at a time probes it. A probe prefers a message that has not failed in this streak,
 * because the earlier ones may be the cause.
 */
final class CircuitBreaker {
    /** The delay of a message that has failed without using an attempt, and the time for which a probe prefers another. */
    static final Duration REDELIVERY_DELAY = Duration.ofSeconds(1);

    static final Duration FIRST_PROBE_DELAY = Duration.ofMillis(500);
    static final Duration MAX_PROBE_DELAY = Duration.ofSeconds(15);

    private static final int FAILURES_UNTIL_DOWN = 3;
    private static final int MAX_REMEMBERED_MESSAGES = 10_000;

    private final Clock clock;

    /** By webhook id, the oldest first. */
    private final Map<String, History> histories = new LinkedHashMap<>();

    private Streak streak = new Streak();
    private Duration probeDelay = FIRST_PROBE_DELAY;
    private long nextProbeNanos;

    /** The end of the latest {@code Retry-After}. A success of a request that was already open does not cancel it. */
    private long notBeforeNanos;

    /** The webhook id of the open probe. */
    private @Nullable String probe;

    private static final class Streak {
        /** Those that did not count. */
        private int failures;

        private boolean isDown;

        /** When the first of them began. */
        private long firstFailureNanos;
    }

    /**
     * The failures of one message.
     *
     * @param evidence from the streaks before the last. One in which the endpoint was down gives 1, and another 2.
     */
    private record History(Streak last, int evidence) {
        History in(Streak current) {
            return current.equals(last) ? this : new History(current, Math.min(2, evidence + (last.isDown ? 1 : 2)));
        }

        boolean isSuspect() {
            return evidence == 2;
        }
    }

    CircuitBreaker(Clock clock) {
        this.clock = clock;
        notBeforeNanos = clock.monotonicNanos();
    }

    /** Null if the message may be sent now, which {@link #record} must follow. Otherwise the delay of its next delivery. */
    synchronized @Nullable Duration admit(String id) {
        if (isPaused()) {
            return Duration.ZERO;
        }
        if (streak.isDown) {
            History history = histories.get(id);
            if (history != null
                    && history.last.equals(streak)
                    && clock.monotonicNanos() - nextProbeNanos < REDELIVERY_DELAY.toNanos()) {
                return REDELIVERY_DELAY;
            }
            probe = id;
        }
        return null;
    }

    /** Returns whether the outcome is a failure that uses an attempt. {@code startNanos} is when its request began. */
    synchronized boolean record(String id, Outcome outcome, long startNanos) {
        boolean wasProbe = id.equals(probe);
        if (wasProbe) {
            probe = null;
        }
        if (outcome.kind() == Outcome.Kind.DELIVERED || outcome.kind() == Outcome.Kind.REJECTED) {
            if (histories.remove(id) != null && outcome.kind() == Outcome.Kind.DELIVERED) {
                histories.clear();
            }
            // A server that shuts down still finishes the requests that it has accepted.
            if (streak.failures == 0 || startNanos - streak.firstFailureNanos > 0) {
                streak = new Streak();
                probe = null;
                probeDelay = FIRST_PROBE_DELAY;
            }
            return outcome.kind() == Outcome.Kind.REJECTED;
        }
        if (outcome.kind() == Outcome.Kind.UNAVAILABLE && remember(id).isSuspect() && streak.failures == 0) {
            return true;
        }
        if (streak.failures++ == 0) {
            streak.firstFailureNanos = startNanos;
        }
        endpointFailed(outcome, wasProbe);
        return false;
    }

    private History remember(String id) {
        History earlier = histories.remove(id);
        History history = earlier == null ? new History(streak, 0) : earlier.in(streak);
        histories.put(id, history);
        if (histories.size() > MAX_REMEMBERED_MESSAGES) {
            histories.remove(histories.keySet().iterator().next());
        }
        return history;
    }

    private void endpointFailed(Outcome outcome, boolean wasProbe) {
        long now = clock.monotonicNanos();
        Duration retryAfter = outcome.retryAfter();
        boolean goesDown = !streak.isDown
                && (streak.failures >= FAILURES_UNTIL_DOWN
                        || outcome.kind() == Outcome.Kind.UNREACHABLE
                        || retryAfter != null);
        if (goesDown || wasProbe) {
            streak.isDown = true;
            nextProbeNanos = now + probeDelay.toNanos();
            Duration doubled = probeDelay.multipliedBy(2);
            probeDelay = doubled.compareTo(MAX_PROBE_DELAY) < 0 ? doubled : MAX_PROBE_DELAY;
        }
        if (retryAfter != null && now + retryAfter.toNanos() - notBeforeNanos > 0) {
            notBeforeNanos = now + retryAfter.toNanos();
        }
        if (notBeforeNanos - nextProbeNanos > 0) {
            nextProbeNanos = notBeforeNanos;
        }
    }

    /** Whether no message would be admitted now, so that none should be popped. */
    synchronized boolean isPaused() {
        long now = clock.monotonicNanos();
        return now - notBeforeNanos < 0 || (streak.isDown && (probe != null || now - nextProbeNanos < 0));
    }

    synchronized boolean isDown() {
        return streak.isDown;
    }
}
