package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.store.queue.QueueKey;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What expires while and after the wall clock is wrong. */
class ClockJumpTest {
    private static final QueueKey QUEUE = new QueueKey("T", 0);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final Duration HOLD = Duration.ofDays(1);

    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();
    private MessageStore store;

    @BeforeEach
    void open() throws IOException {
        store = StoreRig.open(StoreRig.settings(directory.resolve("store")), clock);
        store.expiry().holdClockJumps(HOLD);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void jump(Duration by) {
        clock.jumpWallTo(clock.wallMillis() + by.toMillis());
    }

    private void send(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            store.append(StoreRig.message("T", 0, "x".repeat(bytes)), true).join();
        }
    }

    private long expired() throws IOException {
        return store.expiry().firstUnexpired(QUEUE, store.expiry().cutoff(YEAR.toMillis()));
    }

    @Test
    void jumpAheadCountsOnlyAfterTheHold() throws IOException {
        send(100, 1);
        jump(YEAR.multipliedBy(2));
        assertThat(expired()).isZero();
        assertThat(store.expiry().clockJumpMillis()).isEqualTo(2 * YEAR.toMillis());
        clock.advance(HOLD.minusSeconds(1));
        jump(YEAR.multipliedBy(-2));
        assertThat(expired()).isZero();
        assertThat(store.expiry().clockJumpMillis()).isZero();

        jump(YEAR.multipliedBy(2));
        assertThat(expired()).isZero();
        clock.advance(HOLD);
        assertThat(expired()).isEqualTo(100);
    }

    @Test
    void clockThatIsAheadAtStartupGetsTimeToSynchronize() throws IOException {
        send(3, 1);
        close();
        jump(YEAR.multipliedBy(2));
        open();
        assertThat(expired()).isZero();
        clock.advance(Duration.ofMinutes(15));
        assertThat(expired()).isEqualTo(3);
    }

    @Test
    void storeTimesOfAClockThatWasBehindExpireNothingEarly() throws IOException {
        send(2, 1);
        clock.advance(Duration.ofDays(100));
        send(2, 1);
        assertThat(expired()).isZero();
        jump(YEAR.multipliedBy(-2));
        send(20, 1);
        assertThat(expired()).isZero();
        jump(YEAR.multipliedBy(2));
        send(1, 1);
        assertThat(expired()).isZero();

        close();
        open();
        clock.advance(Duration.ofDays(266));
        assertThat(expired()).isEqualTo(2);
        clock.advance(Duration.ofDays(100));
        assertThat(expired()).isEqualTo(25);
    }

    /** The literal text is the stored format. */
    @Test
    void storedMarksAreRead() throws IOException {
        close();
        Files.writeString(directory.resolve("store/clock-marks"), "100 1600000000000\n4711 1699999999999\n");
        open();
        assertThat(store.expiry().cutoff(YEAR.toMillis()).keepFrom()).isEqualTo(4711);
    }

    @Test
    void tieredMessagesExpireByTheirOwnStoreTimes() throws IOException {
        store.expiry().holdClockJumps(Duration.ZERO);
        try (TieredStore tier = new TieredStore(store, directory, 1)) {
            for (int day = 0; day < 3; day++) {
                send(20, 1_500);
                clock.advance(Duration.ofDays(1));
                send(20, 1_500);
                tier.upload(topic -> 1);
            }
            store.checkpoint();
            await().until(() -> store.localTier().localMin(QUEUE) > 60);
            jump(YEAR.multipliedBy(-2));
            send(100, 1);
            jump(YEAR.multipliedBy(3).minusHours(36));
            assertThat(expired()).isEqualTo(60);
        }
    }

    @Test
    void segmentStaysWhileAMessageInItWaits() throws IOException {
        send(200, 1_500);
        AtomicInteger checks = new AtomicInteger();
        store.expiry().keepWaiting(() -> {
            checks.incrementAndGet();
            return Map.of(QUEUE, 50L);
        });
        store.checkpoint();
        clock.advance(Duration.ofDays(4));
        store.deleteExpired();
        await().until(() -> checks.get() > 3);
        assertThat(store.minOffset("T", 0)).isBetween(1L, 50L);
    }
}
