package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests when members are notified while heartbeats are queued. */
class NoticesTest {
    private static final Duration WINDOW = Duration.ofMillis(200);

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final Queue<Runnable> afterHeartbeats = new ArrayDeque<>();
    private final List<Long> notified = new ArrayList<>();
    private final RebalanceNotifier notifier = new RebalanceNotifier(
            clock,
            scheduler,
            afterHeartbeats::add,
            WINDOW,
            group -> RebalanceNotifier.SMALL_GROUP + 1,
            group -> notified.add(clock.monotonicNanos() / 1_000_000));

    private void handleHeartbeats() {
        for (Runnable task = afterHeartbeats.poll(); task != null; task = afterHeartbeats.poll()) {
            task.run();
        }
    }

    @Test
    void queuedHeartbeatsJoinTheSameNotification() {
        long start = clock.monotonicNanos() / 1_000_000;
        notifier.changed("g", false);
        scheduler.advance(Duration.ofMillis(60));
        assertThat(afterHeartbeats).hasSize(1);
        notifier.changed("g", false);
        handleHeartbeats();
        assertThat(notified).as("a member has just joined").isEmpty();

        scheduler.advance(Duration.ofMillis(60));
        handleHeartbeats();
        assertThat(notified).containsExactly(start + 120);
    }

    @Test
    void leaveIsNotDelayedByPendingJoins() {
        long start = clock.monotonicNanos() / 1_000_000;
        notifier.changed("g", true);
        scheduler.advance(Duration.ofMillis(10));
        notifier.changed("g", false);
        scheduler.advance(Duration.ofMillis(50));
        handleHeartbeats();
        assertThat(notified).as("later joins wait for the next window").containsExactly(start);

        notifier.changed("g", true);
        scheduler.advance(Duration.ofMillis(20));
        handleHeartbeats();
        assertThat(notified).containsExactly(start, start + 80);

        scheduler.advance(Duration.ofSeconds(1));
        handleHeartbeats();
        assertThat(notified).as("nothing is pending").hasSize(2);
    }
}
