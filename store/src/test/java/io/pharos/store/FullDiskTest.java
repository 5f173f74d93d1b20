package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.protocol.message.Message;
import io.pharos.store.file.DiskSpace;
import io.pharos.store.log.Segment;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a full disk: nothing acknowledged is lost, and writes resume automatically. */
class FullDiskTest {
    private static final int DISK_KIB = 1_024;
    private static final int BALLAST = 256 * 1024;

    @TempDir
    private Path directory;

    @TempDir
    private Path elsewhere;

    private final AckLedger ledger = new AckLedger();
    private long number;

    /** Stores messages until one is rejected, and returns the exception. */
    private StoreRefused fill(MessageStore store) throws InterruptedException {
        while (true) {
            try {
                store(store);
            } catch (StoreRefused refused) {
                return refused;
            }
        }
    }

    private void store(MessageStore store) throws InterruptedException {
        try {
            long now = number++;
            Appended appended = store.append(NumberedMessage.message(now), true).get();
            if (appended.durable()) {
                ledger.acknowledged(now, appended.queueOffset());
            }
        } catch (ExecutionException failure) {
            throw (StoreRefused) failure.getCause();
        }
    }

    private void resumeAndCheck(MessageStore store) throws IOException {
        await().ignoreExceptions().until(() -> {
            store(store);
            return true;
        });
        ledger.checkAcknowledged(store);
        ledger.checkKeys(store);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesResumeAfterAFullDisk(boolean sync) throws Exception {
        FaultyDisk disk = new FaultyDisk(directory);
        StoreSettings settings = StoreRig.settings(disk.root()).withSyncFlush(sync);
        try (MessageStore store = StoreRig.open(settings)) {
            for (int i = 0; i < 100; i++) {
                store(store);
            }
            for (int round = 0; round < 3; round++) {
                disk.setFull(true);
                StoreRefused refused = fill(store);
                assertThat(refused.reason()).isEqualTo(StoreRefused.Reason.UNAVAILABLE);
                assertThat(refused).hasMessageContaining("No space left").hasMessageContaining("resume automatically");
                ledger.checkAcknowledged(store);
                disk.setFull(false);
                resumeAndCheck(store);
            }
        }
        try (MessageStore store = StoreRig.open(settings)) {
            ledger.checkAcknowledged(store);
        }
    }

    @Test
    void segmentIsClosedOnlyIfTheDiskHasSpaceForTheMarker() throws Exception {
        FaultyDisk disk = new FaultyDisk(directory);
        StoreSettings settings = StoreRig.settings(disk.root());
        Message large = StoreRig.message("T", 0, "x".repeat(StoreRig.SEGMENT / 2));
        try (MessageStore store = StoreRig.open(settings)) {
            store.append(large, true).get();
        }
        try (MessageStore store = StoreRig.open(settings)) {
            long end = store.logEnd();
            disk.setFull(true);
            assertThatThrownBy(() -> store.append(large, true)).hasMessageContaining("No space left");
            assertThat(store.logEnd()).isEqualTo(end);
            disk.setFull(false);
            assertThat(store.append(large, true).get().physicalOffset(0)).isEqualTo(StoreRig.SEGMENT);
        }
    }

    @Test
    void theWrittenPartOfARefusedBatchIsNotRecovered() throws Exception {
        FaultyDisk disk = new FaultyDisk(directory);
        try (MessageStore store = StoreRig.open(StoreRig.settings(disk.root()))) {
            store.append(StoreRig.message("T", 0, "accepted"), true).get();
            List<Message> batch = Collections.nCopies(30, StoreRig.message("T", 0, "x".repeat(1_000)));
            disk.setFull(true);
            assertThatThrownBy(() -> store.appendAll(batch, true)).hasMessageContaining("No space left");
            StoreRig.copy(directory, elsewhere.resolve("killed"));
            disk.setFull(false);
        }
        try (MessageStore killed = StoreRig.open(StoreRig.settings(elsewhere.resolve("killed")))) {
            assertThat(StoreRig.bodies(killed, "T", 0)).containsExactly("accepted");
        }
    }

    @Test
    void appendWithoutWaitIsNotAcknowledgedBeforeItIsWritten() throws Exception {
        FaultyDisk disk = new FaultyDisk(directory);
        try (MessageStore store = StoreRig.open(StoreRig.settings(disk.root()).withSyncFlush(true))) {
            store.append(NumberedMessage.message(0), false).get();
            disk.setFull(true);
            assertThatThrownBy(() ->
                            store.append(NumberedMessage.message(1), false).get())
                    .hasCauseInstanceOf(StoreRefused.class)
                    .hasMessageContaining("No space left");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shutdownOnAFullDiskReleasesTheDirectory(boolean sync) throws Exception {
        FaultyDisk disk = new FaultyDisk(directory);
        StoreSettings settings = StoreRig.settings(disk.root()).withSyncFlush(sync);
        MessageStore full = StoreRig.open(settings);
        for (int i = 0; i < 100; i++) {
            store(full);
        }
        KeyQuery tag = new KeyQuery(NumberedMessage.TOPIC, "tag", true, 1, 0, Long.MAX_VALUE);
        assertThat(full.find(tag).messages()).as("there is an index to end").isNotEmpty();
        disk.setFull(true);
        full.close();
        disk.setFull(false);
        try (MessageStore store = StoreRig.open(settings)) {
            ledger.checkAcknowledged(store);
        }
    }

    /** Fails all flushes until the store rejects messages. */
    private void failToSync(FaultyDisk disk, MessageStore store) throws InterruptedException {
        store(store);
        disk.setFailing(true);
        assertThat(fill(store)).hasMessageContaining("Input/output error").hasMessageContaining("resume automatically");
        await().untilAsserted(() -> assertThat(store.refusal())
                .hasValueSatisfying(refusal -> assertThat(refusal).hasMessageContaining("Input/output error")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void dataOfAFailedFlushIsRewritten(boolean sync) throws Exception {
        FaultyDisk disk = new FaultyDisk(directory);
        Path left = elsewhere.resolve("left");
        try (MessageStore store = StoreRig.open(StoreRig.settings(disk.root()).withSyncFlush(sync))) {
            for (int round = 0; round < 2; round++) {
                failToSync(disk, store);
                assertThat(store.checkpoint()).isFalse();
                disk.setFailing(false);
                resumeAndCheck(store);
                assertThat(store.refusal()).isEmpty();
            }
            assertThat(store.checkpoint()).isTrue();
            disk.losePower(new SplittableRandom(7), left);
        }
        try (MessageStore store = StoreRig.open(StoreRig.settings(left))) {
            assertThat(store.recordsRead()).isZero();
            ledger.checkAcknowledged(store);
            ledger.checkKeys(store);
        }
    }

    @Test
    void dataLostInAFailedFlushIsReportedAndStopsWrites() throws Exception {
        FaultyDisk disk = new FaultyDisk(directory);
        StoreSettings settings = StoreRig.settings(disk.root());
        try (MessageStore store = StoreRig.open(settings)) {
            failToSync(disk, store);
            Path first = directory.resolve("commitlog").resolve(Segment.name(0));
            try (FileChannel channel = FileChannel.open(first, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.allocate(4), 100);
            }
            disk.setFailing(false);
            await().untilAsserted(() -> assertThatThrownBy(() -> store(store))
                    .hasMessageContaining("lost messages from offset 0")
                    .hasMessageContaining("restart the broker"));
        }
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.report()).anySatisfy(line -> assertThat(line).contains("corrupt from offset 0"));
            assertThat(store.append(NumberedMessage.message(number), true).get().durable())
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tags.INTEGRATION)
    void aRealDiskThatFillsUpLosesNothing(boolean sync) throws Exception {
        boolean isMounted = run("mount", "-t", "tmpfs", "-o", "size=" + DISK_KIB + "k", "tmpfs", directory.toString());
        Prerequisites.require(isMounted, "a real disk that fills up", "no mount is allowed");
        try {
            Path ballast = directory.resolve("ballast");
            Files.write(ballast, new byte[BALLAST]);
            StoreSettings settings =
                    StoreRig.settings(directory.resolve("store")).withSyncFlush(sync);
            // The reported usage is ignored here, so that the store runs into the full disk.
            try (MessageStore store = MessageStore.open(
                    settings,
                    RetentionSettings.DEFAULT,
                    ReadLimits.DEFAULT,
                    1L << 30,
                    Clock.system(),
                    (topic, queue, next) -> {},
                    path -> new DiskSpace.Use(0, 1))) {
                assertThat(fill(store)).hasMessageContaining("No space left");
                ledger.checkAcknowledged(store);
                assertThatThrownBy(() -> store(store)).isInstanceOf(StoreRefused.class);
                Files.delete(ballast);
                resumeAndCheck(store);
            }
            try (MessageStore store = StoreRig.open(settings)) {
                ledger.checkAcknowledged(store);
            }
        } finally {
            assertThat(run("umount", "-l", directory.toString())).isTrue();
        }
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.waitFor(60, TimeUnit.SECONDS) && process.exitValue() == 0;
    }
}
