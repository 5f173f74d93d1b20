package io.pharos.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CircuitBreakerTest {
    private static final Outcome OK = Outcome.DELIVERED;
    private static final Outcome REJECTED = new Outcome(Outcome.Kind.REJECTED, "HTTP 500", null);
    private static final Outcome UNAVAILABLE = new Outcome(Outcome.Kind.UNAVAILABLE, "HTTP 503", null);
    private static final Outcome UNREACHABLE = new Outcome(Outcome.Kind.UNREACHABLE, "no connection", null);
    private static final Duration STEP = Duration.ofMillis(100);

    private final ManualClock clock = new ManualClock();
    private final CircuitBreaker breaker = new CircuitBreaker(clock);

    /** Sends a message as soon as it is admitted, and returns whether that has used an attempt. */
    private boolean send(String id, Outcome outcome) {
        do {
            clock.advance(STEP);
        } while (breaker.admit(id) != null);
        return breaker.record(id, outcome, clock.monotonicNanos());
    }

    private long pauseMillis() {
        long millis = 0;
        for (; breaker.isPaused(); millis += STEP.toMillis()) {
            clock.advance(STEP);
        }
        return millis;
    }

    @Test
    void rejectionAlwaysCountsAndPausesNothing() {
        for (int i = 0; i < 10; i++) {
            assertThat(send("m" + i, REJECTED)).isTrue();
        }
        assertThat(breaker.isPaused()).isFalse();
    }

    @Test
    void outageUsesNoAttemptsAndIsProbedWithABackoff() {
        send("earlier", OK);
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            assertThat(send("m" + i % 2, UNAVAILABLE)).isFalse();
            pauses.add(pauseMillis());
        }

        assertThat(pauses).containsExactly(0L, 0L, 500L, 1_000L, 2_000L, 4_000L, 8_000L, 15_000L, 15_000L, 15_000L);
        send("m0", OK);
        assertThat(breaker.isDown()).isFalse();
    }

    /** A message that was refused returns after a second, and before any new one. */
    @ParameterizedTest
    @ValueSource(ints = {429, 503})
    void rateLimitUsesNoAttempts(int status) {
        record Waiting(String id, long dueMillis) {}
        Outcome refusal = new Outcome(Outcome.Kind.ofStatus(status), "HTTP " + status, null);
        Deque<Waiting> refused = new ArrayDeque<>();
        long nextAcceptedMillis = 0;
        int next = 0;
        while (next < 300 || !refused.isEmpty()) {
            boolean isRepeat = !refused.isEmpty() && (next == 300 || refused.peek().dueMillis <= clock.wallMillis());
            String id = isRepeat ? refused.remove().id : "m" + next++;
            boolean isAccepted = clock.wallMillis() >= nextAcceptedMillis;

            assertThat(send(id, isAccepted ? OK : refusal)).as(id).isFalse();

            if (isAccepted) {
                nextAcceptedMillis = clock.wallMillis() + 200;
            } else {
                refused.add(new Waiting(id, clock.wallMillis() + CircuitBreaker.REDELIVERY_DELAY.toMillis()));
            }
        }
    }

    @Test
    void onlyOneProbeIsOpen() {
        send("a", UNREACHABLE);
        assertThat(pauseMillis()).isEqualTo(500);

        assertThat(breaker.admit("b")).isNull();
        assertThat(breaker.admit("c")).isZero();
        breaker.record("b", OK, clock.monotonicNanos());
        assertThat(breaker.admit("c")).isNull();
        assertThat(breaker.admit("d")).isNull();
    }

    @Test
    void messageThatFailsAmongGoodOnesUsesItsAttempts() {
        assertThat(send("poison", UNAVAILABLE)).isFalse();
        assertThat(send("other poison", UNAVAILABLE)).isFalse();
        send("good", OK);

        for (int i = 0; i < 16; i++) {
            assertThat(send("poison", UNAVAILABLE)).isTrue();
            assertThat(send("other poison", UNAVAILABLE)).isTrue();
        }
        assertThat(breaker.isDown()).isFalse();
    }

    @Test
    void suspectUsesNoAttemptWhileOthersFailToo() {
        send("suspect", UNAVAILABLE);
        send("good", OK);
        send("next", UNAVAILABLE);

        assertThat(send("suspect", UNAVAILABLE)).isFalse();
    }

    @Test
    void failedConnectionNeverCounts() {
        for (int i = 0; i < 5; i++) {
            assertThat(send("unlucky", UNREACHABLE)).isFalse();
            send("good" + i, OK);
        }
    }

    @Test
    void requestThatAStoppingServerFinishesIsNoEvidence() {
        long slowStart = clock.monotonicNanos();
        send("refused", UNAVAILABLE);
        breaker.record("slow", OK, slowStart);

        for (int i = 0; i < 20; i++) {
            assertThat(send("refused", UNAVAILABLE)).isFalse();
        }
    }

    @Test
    void relapseAfterAnOutageUsesNoAttemptButALonePoisonIsFoundInTheEnd() {
        for (int outage = 0; outage < 2; outage++) {
            for (int i = 0; i < 5; i++) {
                assertThat(send("poison", UNAVAILABLE)).isFalse();
            }
            send("good" + outage, OK);
        }

        assertThat(send("poison", UNAVAILABLE)).isTrue();
    }

    @Test
    void probePrefersAMessageThatHasNotFailed() {
        List.of("a", "b", "c").forEach(id -> send(id, UNAVAILABLE));
        pauseMillis();

        assertThat(breaker.admit("a")).isEqualTo(CircuitBreaker.REDELIVERY_DELAY);
        assertThat(breaker.admit("new")).isNull();
    }

    @Test
    void retryAfterPausesTheTargetEvenIfAnOpenRequestSucceeds() {
        send("a", new Outcome(Outcome.Kind.THROTTLED, "HTTP 429", Duration.ofMinutes(2)));
        breaker.record("b", OK, clock.monotonicNanos() + 1);

        assertThat(pauseMillis()).isEqualTo(120_000);
    }
}
