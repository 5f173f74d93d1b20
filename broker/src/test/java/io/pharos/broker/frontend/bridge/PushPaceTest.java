package io.pharos.broker.frontend.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An SDK with a thread pool and a cache of 1,024 messages works on an endless backlog. */
class PushPaceTest {
    private static final int STEP_MILLIS = 50;

    private final ManualClock clock = new ManualClock();
    private final PushPace pace = new PushPace(clock);
    private final Deque<Message> cache = new ArrayDeque<>();
    private final PriorityQueue<Call> running = new PriorityQueue<>(Comparator.comparingLong(Call::endMillis));

    private record Message(long number, long deliveredNanos) {}

    private record Call(Message message, long endMillis) {}

    private void work(int threads, LongSupplier callMillis, int seconds, Runnable afterEachStep) {
        for (int step = 0; step < seconds * 1_000 / STEP_MILLIS; step++) {
            while (!running.isEmpty() && running.peek().endMillis <= clock.wallMillis()) {
                Message done = running.remove().message;
                pace.finished(done.number, done.deliveredNanos);
            }
            while (pace.room() > 0 && cache.size() + running.size() < 1_024) {
                cache.add(new Message(pace.delivered(), clock.monotonicNanos()));
            }
            while (!cache.isEmpty() && running.size() < threads) {
                running.add(new Call(cache.remove(), clock.wallMillis() + callMillis.getAsLong()));
            }
            clock.advance(Duration.ofMillis(STEP_MILLIS));
            afterEachStep.run();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2, 1000, 60",
        "1, 200, 40",
        "1, 4000, 300",
        "20, 50, 30",
        "20, 1000, 40",
        "20, 25000, 150",
        "200, 5000, 240"
    })
    void keysWaitUntilTheCacheIsFinishedAndThreadsStayBusy(int threads, long callMillis, int maxWaitSeconds) {
        work(threads, () -> callMillis, (int) (callMillis / 1_000) + 1, () -> {});

        work(threads, () -> callMillis, 300, () -> {
            int rounds = (cache.size() + running.size() + threads - 1) / threads;
            assertThat(pace.finishMillis()).isGreaterThanOrEqualTo(rounds * callMillis);
        });

        work(threads, () -> callMillis, 60, () -> {
            assertThat(running.size()).isEqualTo(threads);
            assertThat(pace.finishMillis()).isLessThanOrEqualTo(maxWaitSeconds * 1_000L);
        });
    }

    @ParameterizedTest
    @CsvSource({"60000, 60000", "1, 120000"})
    void manyThreadsWithLongCallsFillUp(long minMillis, long maxMillis) {
        Random random = new Random(1);

        work(200, () -> random.nextLong(minMillis, maxMillis + 1), 600, () -> {});

        assertThat(running.size()).isEqualTo(200);
    }

    @Test
    void callsThatHangLeaveTheOtherThreadsToOtherKeys() {
        work(64, () -> 3_600_000, 1, () -> {});

        work(64, () -> 1_000, 15, () -> {});

        assertThat(running.size()).isEqualTo(64);
    }

    @Test
    void consumerThatSlowsDownKeepsItsKeysLonger() {
        work(20, () -> 50, 30, () -> {});
        assertThat(pace.finishMillis()).isEqualTo(30_000);

        work(20, () -> 2_000, 15, () -> {});

        assertThat(pace.finishMillis()).isGreaterThan((cache.size() / 20 + 1) * 2_000L);
        assertThat(pace.room()).isZero();
    }
}
