package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.pharos.store.file.Checkpoint;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.PendingRecords;
import io.pharos.store.log.RecordEncoder;
import io.pharos.store.log.Segment;
import io.pharos.store.recovery.StoreLoader;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointsTest {
    /** After a crash, Apache RocketMQ scans this many segments for its starting point. The last one may be empty. */
    private static final int APACHE_SCANNED_SEGMENTS = 10;

    @TempDir
    private Path directory;

    @Test
    void checkpointStaysWithinTheSegmentsThatApacheRocketMqScans() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        ManualClock clock = new ManualClock();
        StoreLoader.Opened opened = new StoreLoader(settings.layout(), false).open();
        LogWriter writer = new LogWriter(opened, settings, clock, (topic, queue, next) -> {});
        LogFlusher flusher = new LogFlusher(opened.log(), settings, clock, writer);
        Checkpoints checkpoints = new Checkpoints(settings, opened, writer, flusher, clock);
        try (CommitLog log = opened.log()) {
            for (int number = 0; log.end() < 3L * APACHE_SCANNED_SEGMENTS * StoreRig.SEGMENT; number++) {
                RecordEncoder encoder =
                        RecordEncoder.of(NumberedMessage.message(number), StoreRig.BROKER, settings.delays());
                writer.append(PendingRecords.of(List.of(encoder)), false).join();
                checkpoints.write();
                assertThat(log.end() - position())
                        .as("bytes after the last checkpoint")
                        .isLessThan((APACHE_SCANNED_SEGMENTS - 2L) * StoreRig.SEGMENT);
            }
        }
    }

    @Test
    void checkpointOfAnEmptyLogReportsNoLossAtStartup() throws Exception {
        StoreSettings live = StoreRig.settings(directory.resolve("living"));
        StoreRig.open(live).close();
        Path killed = directory.resolve("killed");
        try (MessageStore store = StoreRig.open(live)) {
            for (int number = 0; number < StoreRig.ENTRIES; number++) {
                store.append(StoreRig.message("T", 0, "x"), true).join();
            }
            StoreRig.copy(live.root(), killed);
        }
        // The queue's files may be in any state by then.
        StoreRig.copy(live.queueDirectory(), killed.resolve("consumequeue"));
        try (MessageStore store = StoreRig.open(StoreRig.settings(killed))) {
            assertThat(store.report()).isEmpty();
            assertThat(store.maxOffset("T", 0)).isEqualTo(StoreRig.ENTRIES);
        }
    }

    @Test
    void checkpointWithoutTimeReportsNoLossAtStartup() throws Exception {
        Path killed = directory.resolve("killed");
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory.resolve("living")))) {
            for (int number = 0; number < 10; number++) {
                store.append(NumberedMessage.message(number), true).join();
            }
            assertThat(store.checkpoint(() -> false)).isTrue();
            StoreRig.copy(directory.resolve("living"), killed);
        }
        try (MessageStore store = StoreRig.open(StoreRig.settings(killed))) {
            assertThat(store.report()).isEmpty();
            assertThat(store.recordsRead()).isEqualTo(10);
        }
    }

    @Test
    void queueThatLostCoveredEntriesIsRebuilt() throws Exception {
        int messages = 2 * StoreRig.ENTRIES;
        Path killed = directory.resolve("killed");
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory.resolve("living")))) {
            for (int number = 0; number < messages; number++) {
                store.append(StoreRig.message("T", 0, Integer.toString(number)), true)
                        .join();
                assertThat(store.checkpoint(() -> true)).isTrue();
            }
            StoreRig.copy(directory.resolve("living"), killed);
        }
        Path last = killed.resolve("consumequeue/T/0")
                .resolve(Segment.name((long) StoreRig.ENTRIES * StoreSettings.ENTRY_BYTES));
        try (FileChannel file = FileChannel.open(last, StandardOpenOption.WRITE)) {
            file.truncate(file.size() / 2);
        }
        try (MessageStore store = StoreRig.open(StoreRig.settings(killed))) {
            assertThat(store.report()).singleElement(STRING).contains("are rebuilt from the commit log");
            assertThat(StoreRig.bodies(store, "T", 0))
                    .containsExactlyElementsOf(IntStream.range(0, messages)
                            .mapToObj(Integer::toString)
                            .toList());
        }
    }

    private long position() throws IOException {
        Checkpoint last = Checkpoint.read(directory.resolve("checkpoint"));
        return last == null ? 0 : last.position();
    }
}
