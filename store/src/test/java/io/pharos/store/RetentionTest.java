package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.store.file.DiskSpace;
import io.pharos.store.file.FileDeleter;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.TopicExpiry;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.CopyOption;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.lucene.tests.mockfile.FilterFileChannel;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class RetentionTest {
    private static final long GIB = 1L << 30;
    private static final int MESSAGES = 300;
    private static final int TEXT = 1_500;

    @TempDir
    private Path directory;

    private final ManualClock clock = new ManualClock();
    private volatile DiskSpace.Use use = new DiskSpace.Use(10 * GIB, 90 * GIB);
    private volatile DiskSpace disks = path -> use;
    private final AtomicInteger diskChecks = new AtomicInteger();

    @BeforeEach
    void beginAtNoon() {
        jumpTo(12, 0);
    }

    private void jumpTo(int hour, int days) {
        clock.jumpWallTo(Instant.ofEpochMilli(clock.wallMillis())
                .atZone(ZoneId.systemDefault())
                .withHour(hour)
                .plusDays(days)
                .toInstant()
                .toEpochMilli());
    }

    private MessageStore open() throws IOException {
        return open(RetentionSettings.DEFAULT);
    }

    private MessageStore open(RetentionSettings retention) throws IOException {
        return open(StoreRig.settings(directory), retention);
    }

    private MessageStore open(StoreSettings settings, RetentionSettings retention) throws IOException {
        return MessageStore.open(
                settings, retention, ReadLimits.DEFAULT, 1L << 30, clock, (topic, queue, next) -> {}, path -> {
                    diskChecks.incrementAndGet();
                    return disks.of(path);
                });
    }

    private static void fill(MessageStore store) throws Exception {
        for (int i = 0; i < MESSAGES; i++) {
            store.append(StoreRig.message("T", 0, i + "x".repeat(TEXT)), true).get();
        }
    }

    private static void awaitStart(MessageStore store, long offset) {
        await().until(() -> store.logStart() == offset);
    }

    /** Gives the store time to delete something. */
    private void awaitDiskChecks() {
        // Each check reads two disks, and several deletion steps run between two checks.
        int last = diskChecks.get() + 3;
        await().until(() -> diskChecks.get() >= last);
    }

    private static long lastSegment(MessageStore store) {
        return store.logEnd() / StoreRig.SEGMENT * StoreRig.SEGMENT;
    }

    @Test
    void expiredMessagesAreDeletedAtTheDeletionHour() throws Exception {
        long first;
        try (MessageStore store = open()) {
            fill(store);
            store.append(StoreRig.message("old", 0, "the only one"), true).get();
            fill(store);
            assertThat(store.checkpoint()).isTrue();
            jumpTo(12, 4);
            store.append(StoreRig.message("T", 0, "young"), true).get();
            awaitDiskChecks();
            assertThat(store.logStart()).as("not at noon").isZero();
            jumpTo(4, 0);
            awaitStart(store, lastSegment(store));

            long min = store.minOffset("T", 0);
            first = min;
            assertThat(min).isGreaterThan(MESSAGES);
            assertThat(store.maxOffset("T", 0)).isEqualTo(2 * MESSAGES + 1);
            assertThat(StoreRig.bodies(store, "T", 0))
                    .hasSize((int) (2 * MESSAGES + 1 - min))
                    .endsWith("young");
            assertThat(store.read("T", 0, 0, 32, 1 << 20, TagFilter.ALL).next()).isEqualTo(min);
            assertThat(store.minOffset("old", 0)).isEqualTo(1);
            long files = (2 * MESSAGES - 1) / StoreRig.ENTRIES - min / StoreRig.ENTRIES + 1;
            await().until(() -> count(directory.resolve("consumequeue/T/0")) == files);
        }
        try (MessageStore store = open()) {
            assertThat(store.report()).isEmpty();
            assertThat(store.minOffset("T", 0)).isEqualTo(first);
            assertThat(store.append(StoreRig.message("old", 0, "next"), true)
                            .get()
                            .queueOffset())
                    .as("offsets never restart")
                    .isEqualTo(1);
        }
    }

    private static long count(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.count();
        }
    }

    @Test
    void expiredMessagesAreDeletedAtAnyHourOnRequest() throws Exception {
        try (MessageStore store = open()) {
            fill(store);
            store.deleteExpired();
            jumpTo(13, 4);
            store.append(StoreRig.message("T", 0, "young"), true).get();
            store.deleteExpired();
            awaitStart(store, lastSegment(store));
        }
    }

    @Test
    void requestDuringACheckWithAnOlderCutoffIsNotLost() throws Exception {
        try (MessageStore store = open()) {
            fill(store);
            jumpTo(13, 4);
            AtomicBoolean isFirstCheck = new AtomicBoolean(true);
            store.expireBy(new TopicExpiry() {
                @Override
                public long expiredBefore(String topic, int queueId) {
                    return 0;
                }

                @Override
                public long minKeepMillis() {
                    if (!isFirstCheck.getAndSet(false)) {
                        return 0;
                    }
                    store.deleteExpired();
                    return Duration.ofDays(30).toMillis();
                }
            });
            awaitStart(store, lastSegment(store));
        }
    }

    @Test
    void segmentWithAReaderStaysUntilItIsReleased() throws Exception {
        try (MessageStore store = open()) {
            fill(store);
            Found found = store.read("T", 0, 0, 32, 1 << 20, TagFilter.ALL);
            jumpTo(4, 4);
            awaitStart(store, lastSegment(store));
            Path leaving = directory.resolve("deleted-" + Segment.name(0));
            assertThat(leaving).hasSize(StoreRig.SEGMENT);
            List<MessageRecord> records = StoreRig.records(found);
            assertThat(records).hasSize(32).allMatch(MessageRecord::bodyIsIntact);
            found.release();
            await().until(() -> !Files.exists(leaving));
        }
    }

    @Test
    void fillingDiskDeletesExpiredAndThenUnexpiredMessages() throws Exception {
        try (MessageStore store = open()) {
            fill(store);
            jumpTo(12, 4);
            fill(store);
            long young = 0;
            for (long at = 0; at < store.logEnd(); at += StoreRig.SEGMENT) {
                MessageRecord first = store.recordAt(at).orElseThrow();
                young = first.queueOffset() < MESSAGES ? at : young;
            }
            use = new DiskSpace.Use(76 * GIB, 24 * GIB);
            awaitStart(store, young);

            use = new DiskSpace.Use(86 * GIB, 14 * GIB);
            await().until(() -> store.diskPercent() == 86);
            awaitDiskChecks();
            assertThat(store.logStart())
                    .as("what fills the disk are not its messages")
                    .isEqualTo(young);
            long log = lastSegment(store) - young;
            use = new DiskSpace.Use(log * 86 / 10, log * 14 / 10);
            awaitStart(store, lastSegment(store));
        }
    }

    @Test
    void fillingDiskDeletesDisplacedSegmentsBeforeTheLog() throws Exception {
        try (MessageStore store = open()) {
            fill(store);
            store.log().fence("slave");
            store.log().clear();
            store.log().fence(null);
            fill(store);
            Path displaced;
            try (Stream<Path> logs = Files.list(directory.resolve("commitlog-displaced"))) {
                displaced = logs.findFirst().orElseThrow();
            }
            long log = lastSegment(store);
            DiskSpace.Use crowded = new DiskSpace.Use(log * 86 / 10, log * 14 / 10);

            disks = path -> count(displaced) > 0 ? crowded : use;
            await().until(() -> count(displaced) == 0);
            awaitDiskChecks();
            assertThat(store.logStart())
                    .as("the displaced segments freed enough")
                    .isZero();

            use = crowded;
            awaitStart(store, log);
        }
    }

    @Test
    void badBlockDoesNotPreventDeletion() throws Exception {
        BadBlockDisk disk = new BadBlockDisk();
        StoreSettings settings = StoreRig.settings(disk.wrapPath(directory));
        try (MessageStore store = open(settings, RetentionSettings.DEFAULT)) {
            while (lastSegment(store) == 0) {
                store.append(StoreRig.message("T", 0, "x".repeat(5_000)), true).get();
            }
            int withinFirst = 4096;
            disk.setBad(withinFirst);
            disk.cut(settings.commitLog().resolve(Segment.name(0)), withinFirst);
            long log = lastSegment(store);
            use = new DiskSpace.Use(log * 95 / 10, log * 5 / 10);
            awaitStart(store, log);
        }
    }

    @Test
    void offsetsSurviveForcedDeletionAndACrash() throws Exception {
        Path live = directory.resolve("living");
        Path killed = directory.resolve("killed");
        long next;
        try (MessageStore store = open(StoreRig.settings(live), RetentionSettings.DEFAULT)) {
            store.append(StoreRig.message("old", 0, "the only one"), true).get();
            while (lastSegment(store) < 3 * StoreRig.SEGMENT) {
                store.append(StoreRig.message("T", 0, "x".repeat(TEXT)), true).get();
            }
            next = store.maxOffset("T", 0);
            long log = lastSegment(store);
            use = new DiskSpace.Use(log * 86 / 10, log * 14 / 10);
            awaitStart(store, log);
            await().until(() -> count(live.resolve("commitlog")) < 3 && hasNoPendingDeletion(live));
            awaitDiskChecks();
            StoreRig.copy(live, killed);
        }
        try (MessageStore store = open(StoreRig.settings(killed), RetentionSettings.DEFAULT)) {
            assertThat(store.report()).isEmpty();
            assertThat(store.maxOffset("T", 0)).isEqualTo(next);
            assertThat(store.maxOffset("old", 0)).isEqualTo(1);
        }
    }

    @Test
    void fullDiskWithoutCheckpointsIsFreedAfterARestart() throws Exception {
        FaultyDisk disk = new FaultyDisk(directory);
        try (MessageStore store = open(StoreRig.settings(disk.root()), RetentionSettings.DEFAULT)) {
            fill(store);
        }
        try (MessageStore store = open(StoreRig.settings(disk.root()), RetentionSettings.DEFAULT)) {
            disk.setFull(true);
            long log = lastSegment(store);
            use = new DiskSpace.Use(log * 86 / 10, log * 14 / 10);
            awaitStart(store, log);
            disk.setFull(false);
        }
    }

    @Test
    void fullDiskIsFreedEvenIfCheckpointsFail() throws Exception {
        FaultyDisk disk = new FaultyDisk(directory);
        try (MessageStore store = open(StoreRig.settings(disk.root()), RetentionSettings.DEFAULT)) {
            // More than six segments would start a checkpoint before the disk is full.
            while (lastSegment(store) < 5 * StoreRig.SEGMENT) {
                store.append(StoreRig.message("T", 0, "x".repeat(TEXT)), true).get();
            }
            disk.setFull(true);
            long log = lastSegment(store);
            use = new DiskSpace.Use(log * 86 / 10, log * 14 / 10);
            awaitDiskChecks();
            assertThat(store.logStart())
                    .as("a start after a crash could not build the queues again")
                    .isZero();
            use = new DiskSpace.Use(log * 95 / 10, log * 5 / 10);
            await().until(() -> store.logStart() > 0);
            disk.setFull(false);
        }
    }

    @Test
    void queueFilesDeletedByRetentionAreNotReportedAsLost() throws Exception {
        Path live = directory.resolve("living");
        Path killed = directory.resolve("killed");
        try (MessageStore store = open(StoreRig.settings(live), RetentionSettings.DEFAULT)) {
            store.append(StoreRig.message("T", 0, "first"), true).get();
            for (int number = 0; number < 110; number++) {
                if (number == 10) {
                    // The queue's extent is recorded now; its later entries are not, for many checkpoints.
                    assertThat(store.checkpoint(() -> true)).isTrue();
                }
                store.append(StoreRig.message("old", 0, "" + number), true).get();
            }
            fill(store);
            assertThat(store.checkpoint(() -> true)).isTrue();
            jumpTo(4, 4);
            awaitStart(store, lastSegment(store));
            await().until(() -> count(live.resolve("consumequeue/old/0")) == 1 && hasNoPendingDeletion(live));
            StoreRig.copy(live, killed);
        }
        try (MessageStore store = open(StoreRig.settings(killed), RetentionSettings.DEFAULT)) {
            assertThat(store.report()).noneMatch(line -> line.contains("consume queues"));
            assertThat(store.maxOffset("old", 0)).isEqualTo(110);
        }
    }

    private static boolean hasNoPendingDeletion(Path root) throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            return files.noneMatch(file -> String.valueOf(file.getFileName()).startsWith("deleted-"));
        }
    }

    @Test
    void anotherFullDiskCausesNoDeletionFromTheLog() throws Exception {
        try (MessageStore store = open()) {
            fill(store);
            long log = lastSegment(store);
            disks = path -> path.equals(directory)
                    ? new DiskSpace.Use(86 * GIB, 14 * GIB)
                    : new DiskSpace.Use(log * 4 / 10, log * 6 / 10);
            await().until(() -> store.diskPercent() == 86);
            awaitDiskChecks();
            assertThat(store.logStart()).isZero();
        }
    }

    @Test
    void aSegmentThatCannotBeMovedLeavesTheLogAtOnce() throws Exception {
        FilterFileSystemProvider twoDisks = new FilterFileSystemProvider("disks://", FileSystems.getDefault()) {
            @Override
            public void move(Path from, Path to, CopyOption... options) throws IOException {
                if (from.toString().contains("commitlog")) {
                    throw new AtomicMoveNotSupportedException(from.toString(), to.toString(), "another disk");
                }
                super.move(from, to, options);
            }
        };
        try (MessageStore store = open(StoreRig.settings(twoDisks.wrapPath(directory)), RetentionSettings.DEFAULT)) {
            fill(store);
            Found found = store.read("T", 0, 0, 32, 1 << 20, TagFilter.ALL);
            jumpTo(4, 4);
            awaitStart(store, lastSegment(store));
            await().until(() -> !Files.exists(directory.resolve("commitlog").resolve(Segment.name(0))));
            assertThat(StoreRig.records(found)).hasSize(32).allMatch(MessageRecord::bodyIsIntact);
            found.release();
        }
    }

    @Test
    void failedSegmentDeletionIsRetried() throws Exception {
        AtomicInteger refusals = new AtomicInteger(2);
        FilterFileSystemProvider stubborn = new FilterFileSystemProvider("stubborn://", FileSystems.getDefault()) {
            @Override
            public void move(Path from, Path to, CopyOption... options) throws IOException {
                if (from.toString().contains("commitlog")) {
                    throw new IOException("Input/output error");
                }
                super.move(from, to, options);
            }

            @Override
            public boolean deleteIfExists(Path path) throws IOException {
                if (path.toString().contains("commitlog") && refusals.getAndDecrement() > 0) {
                    throw new IOException("Input/output error");
                }
                return super.deleteIfExists(path);
            }
        };
        try (MessageStore store = open(StoreRig.settings(stubborn.wrapPath(directory)), RetentionSettings.DEFAULT)) {
            fill(store);
            jumpTo(4, 4);
            awaitStart(store, lastSegment(store));
            await().until(() -> count(directory.resolve("commitlog")) <= 2);
            assertThat(refusals.get()).isNegative();
        }
    }

    /** Notified before each truncation of a file. */
    @FunctionalInterface
    private interface Shrinking {
        void begins(Path file, long bytesLeft) throws IOException;
    }

    private StoreSettings on(Shrinking disk) {
        return StoreRig.settings(
                new FilterFileSystemProvider("shrinking://", FileSystems.getDefault()) {
                    @Override
                    public FileChannel newFileChannel(
                            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                            throws IOException {
                        return new FilterFileChannel(super.newFileChannel(path, options, attributes)) {
                            @Override
                            public FileChannel truncate(long size) throws IOException {
                                disk.begins(path, size);
                                return super.truncate(size);
                            }
                        };
                    }
                }.wrapPath(directory));
    }

    private List<String> deleted() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith("deleted-"))
                    .toList();
        }
    }

    @Test
    void segmentSpaceIsFreedInSteps() throws Exception {
        int bytes = (int) (2 * FileDeleter.STEP_BYTES) + 8;
        List<Long> left = new CopyOnWriteArrayList<>();
        StoreSettings settings = on((file, size) -> left.add(size)).withSizes(bytes, StoreRig.ENTRIES);
        long end;
        try (MessageStore store = open(settings, RetentionSettings.DEFAULT)) {
            store.append(StoreRig.message("T", 0, "old"), true).get();
            end = store.logEnd();
        }
        try (FileChannel log =
                FileChannel.open(directory.resolve("commitlog").resolve(Segment.name(0)), StandardOpenOption.WRITE)) {
            // What the writer leaves when the next message does not fit, so that the file need not be filled.
            ByteBuffer blank = ByteBuffer.allocate(RecordFormat.BLANK_BYTES);
            log.write(
                    blank.putInt((int) (bytes - end)).putInt(RecordFormat.BLANK).flip(), end);
        }
        try (MessageStore store = open(settings, RetentionSettings.DEFAULT)) {
            store.append(StoreRig.message("T", 0, "young"), true).get();
            left.clear();
            jumpTo(4, 4);
            awaitStart(store, bytes);
            await().until(() -> deleted().isEmpty());
            assertThat(left).containsExactly(FileDeleter.STEP_BYTES + 8, 8L, 0L);
        }
    }

    @Test
    void fileThatCannotBeFreedBlocksNoOther() throws Exception {
        AtomicBoolean refusing = new AtomicBoolean(true);
        StoreSettings settings = on((file, size) -> {
            if (refusing.get() && file.endsWith(Segment.name(0))) {
                throw new IOException("Input/output error");
            }
        });
        try (MessageStore store = open(settings, RetentionSettings.DEFAULT)) {
            fill(store);
            jumpTo(4, 4);
            awaitStart(store, lastSegment(store));
            await().until(() -> deleted().equals(List.of("deleted-" + Segment.name(0))));
            refusing.set(false);
            await().until(() -> deleted().isEmpty());
        }
    }

    @Test
    void undeletableLeftoverDoesNotPreventStartup() throws Exception {
        Path leftover = directory.resolve("deleted-" + Segment.name(0));
        Files.createDirectories(leftover.resolve("inside"));
        try (MessageStore store = open()) {
            assertThat(store.append(StoreRig.message("T", 0, "a"), true).get().durable())
                    .isTrue();
        }
        assertThat(leftover).exists();
    }

    @Test
    void forcedDeletionStopsWhenTheDiskFreesNothing() throws Exception {
        StoreSettings settings = on((file, size) -> {
            throw new IOException("Input/output error");
        });
        try (MessageStore store = open(settings, RetentionSettings.DEFAULT)) {
            fill(store);
            long log = lastSegment(store);
            use = new DiskSpace.Use(log * 86 / 10, log * 14 / 10);
            awaitStart(store, 3 * StoreRig.SEGMENT);
            awaitDiskChecks();
            assertThat(store.logStart()).isEqualTo(3 * StoreRig.SEGMENT);
        }
    }

    @Test
    void clockThatWasBehindCausesNoDeletion() throws Exception {
        try (MessageStore store = open()) {
            store.append(StoreRig.message("T", 0, "young"), true).get();
            long now = clock.wallMillis();
            clock.jumpWallTo(0);
            fill(store);
            clock.jumpWallTo(now);
            store.deleteExpired();
            awaitDiskChecks();
            assertThat(store.logStart()).isZero();
        }
    }

    @Test
    void unexpiredMessagesStayIfForcedDeletionIsOff() throws Exception {
        RetentionSettings withoutForce = new RetentionSettings(Duration.ofHours(1), Set.of(4), 75, 85, 90, false);
        try (MessageStore store = open(withoutForce)) {
            fill(store);
            use = new DiskSpace.Use(StoreRig.SEGMENT * 88L, StoreRig.SEGMENT * 12L);
            await().until(() -> store.diskPercent() == 88);
            jumpTo(4, 0);
            store.append(StoreRig.message("T", 0, "last"), true).get();
            awaitDiskChecks();
            assertThat(store.logStart()).isZero();
        }
    }

    @Test
    void raisingTheLimitOfAFullDiskResumesSends() throws Exception {
        try (MessageStore store = open()) {
            use = new DiskSpace.Use(93 * GIB, 7 * GIB);
            await().until(() -> store.refusal().isPresent());
            use = new DiskSpace.Use(88 * GIB, 12 * GIB);
            await().untilAsserted(() -> assertThat(store.refusal().orElseThrow())
                    .hasMessageContaining("88 % full and sends are rejected, because it was above 90 %"));

            use = new DiskSpace.Use(93 * GIB, 7 * GIB);
            store.retain(new RetentionSettings(Duration.ofHours(1), Set.of(4), 75, 85, 98, true));

            await().until(() -> store.diskPercent() == 93 && store.refusal().isEmpty());
        }
    }

    @Test
    void fullDiskRejectsSendsWithTheReasonUntilItHasSpace() throws Exception {
        try (MessageStore store = open()) {
            store.append(StoreRig.message("T", 0, "a"), true).get();
            use = new DiskSpace.Use(91 * GIB, 9 * GIB);
            await().until(() -> store.refusal().isPresent());
            assertThatThrownBy(() -> store.append(StoreRig.message("T", 0, "b"), true))
                    .isInstanceOf(StoreRefused.class)
                    .hasMessageContaining("91 % full")
                    .hasMessageContaining(directory.toString());
            assertThat(store.refusal())
                    .hasValueSatisfying(refusal -> assertThat(refusal).hasMessageContaining("91 % full"));
            assertThat(store.appendState(StoreRig.message("State", 0, "deletion"))
                            .get()
                            .durable())
                    .as("offset commits and deletions continue")
                    .isTrue();
            assertThat(StoreRig.bodies(store, "T", 0)).as("reads continue").containsExactly("a");
            use = new DiskSpace.Use(88 * GIB, 12 * GIB);
            await().until(() -> store.diskPercent() == 88);
            assertThatThrownBy(() -> store.append(StoreRig.message("T", 0, "b"), true))
                    .as("no flutter at the limit")
                    .isInstanceOf(StoreRefused.class);
            use = new DiskSpace.Use(85 * GIB, 15 * GIB);
            await().until(() -> store.diskPercent() == 85);
            await().untilAsserted(() -> assertThat(store.append(StoreRig.message("T", 0, "c"), true)
                            .get()
                            .durable())
                    .isTrue());
            assertThat(store.refusal()).isEmpty();
        }
    }

    @Test
    void hoursAreParsedInApacheRocketMqFormat() {
        assertThat(RetentionSettings.hours("04")).containsExactly(4);
        assertThat(RetentionSettings.hours("04; 16;0")).containsExactly(0, 4, 16);
        assertThatThrownBy(() -> RetentionSettings.hours("24")).hasMessageContaining("[24] is not an hour");
        assertThatThrownBy(() -> RetentionSettings.hours("")).hasMessageContaining("[] is not an hour");
    }
}
