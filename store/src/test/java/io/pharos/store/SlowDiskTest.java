package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.testkit.HangingDisk;
import io.pharos.testkit.ManualClock;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a disk that hangs: producers get a timely response, and no other thread blocks with them. */
class SlowDiskTest {
    @TempDir
    private Path directory;

    private HangingDisk disk;

    @BeforeEach
    void plugIn() {
        disk = new HangingDisk(directory);
    }

    @AfterEach
    void resumeDisk() {
        disk.goOn();
    }

    private static void assertBusy(MessageStore store, String reason) {
        assertThatThrownBy(() -> store.append(NumberedMessage.message(1), true))
                .isInstanceOfSatisfying(
                        StoreRefused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(StoreRefused.Reason.BUSY))
                .hasMessageContaining(reason)
                .hasMessageContaining("retry, or send to another broker");
    }

    private static void assertResumes(MessageStore store) {
        await().ignoreExceptions()
                .until(() ->
                        store.append(NumberedMessage.message(1), true).get().durable());
    }

    @Test
    void sendAfterAHangingAppendIsRejectedAsBusy() throws Exception {
        StoreSettings settings = StoreRig.settings(disk.root());
        try (MessageStore store = StoreRig.open(settings)) {
            store.append(NumberedMessage.message(0), true).get();
            disk.hang();
            CompletableFuture<Void> stuck = CompletableFuture.runAsync(() -> {
                // The next segment needs the disk.
                while (store.logEnd() < StoreRig.SEGMENT) {
                    CompletableFuture<Appended> unused = store.append(NumberedMessage.message(1), true);
                }
            });
            await().until(() -> store.appendingMillis() > 0);
            assertBusy(store, "for " + settings.busyAfter().toMillis());
            assertBusy(store, "a commit log write has been blocked for");
            assertThat(stuck).isNotDone();
            disk.goOn();
            stuck.get(60, TimeUnit.SECONDS);
            assertResumes(store);
        }
    }

    @Test
    void hangingFlushTimesOutAndRejectsFurtherSends() throws Exception {
        ManualClock clock = new ManualClock();
        StoreSettings settings = StoreRig.settings(disk.root()).withSyncFlush(true);
        try (MessageStore store =
                MessageStore.open(settings, ReadLimits.DEFAULT, 1L << 30, clock, (topic, queue, next) -> {})) {
            long before = store.append(NumberedMessage.message(0), true).get().physicalOffset(0);
            assertThat(store.readableTo()).isEqualTo(store.logEnd()).isGreaterThan(before);
            disk.hang();
            CompletableFuture<Appended> waiting = store.append(NumberedMessage.message(1), true);
            clock.advance(settings.busyAfter().plusMillis(1));
            assertBusy(store, "the disk has been busy for 1001 ms");
            assertThat(waiting).isNotDone();
            assertThat(store.readableTo()).isLessThan(store.logEnd());
            clock.advance(settings.syncTimeout());
            assertThat(waiting.get(60, TimeUnit.SECONDS).durable()).isFalse();
            disk.goOn();
            assertResumes(store);
        }
    }
}
