package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.store.log.PendingRecords;
import io.pharos.store.log.RecordEncoder;
import io.pharos.store.recovery.StoreLoader;
import io.pharos.testkit.HangingDisk;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when and how often the log is flushed. */
class FlushingTest {
    private final ManualClock clock = new ManualClock();

    @TempDir
    private Path directory;

    /** A log with its writer, without background tasks. */
    private final class Log implements AutoCloseable {
        private final StoreSettings settings;
        private final StoreLoader.Opened opened;
        private final LogWriter writer;

        Log(Path root, boolean sync) throws IOException {
            settings = StoreRig.settings(root).withSyncFlush(sync);
            opened = new StoreLoader(settings.layout(), false).open();
            writer = new LogWriter(opened, settings, clock, (topic, queue, next) -> {});
        }

        CompletableFuture<Appended> append(String body) {
            RecordEncoder encoder =
                    RecordEncoder.of(StoreRig.message("T", 0, body), StoreRig.BROKER, settings.delays());
            return writer.append(PendingRecords.of(List.of(encoder)), true);
        }

        long end() {
            return opened.log().end();
        }

        @Override
        public void close() throws IOException {
            opened.queues().close();
            opened.log().close();
        }
    }

    @Test
    void smallWriteWaitsForTheThoroughFlushAndLargeOneDoesNot() throws Exception {
        try (Log log = new Log(directory, false)) {
            LogFlusher flusher = new LogFlusher(log.opened.log(), log.settings, clock, log.writer);
            log.append("little").join();
            clock.advance(log.settings.flushThorough().minusMillis(1));
            flusher.flushIfDue();
            assertThat(flusher.flushedTo()).isZero();
            clock.advance(Duration.ofMillis(1));
            flusher.flushIfDue();
            assertThat(flusher.flushedTo()).isEqualTo(log.end()).isPositive();

            log.append("x".repeat(log.settings.flushLeastBytes())).join();
            flusher.flushIfDue();
            assertThat(flusher.flushedTo()).isEqualTo(log.end());
        }
    }

    @Test
    void appendsDuringAFlushAreFlushedTogether() throws Exception {
        HangingDisk disk = new HangingDisk(directory);
        try (Log log = new Log(disk.root(), true)) {
            GroupCommit commit = new GroupCommit(log.writer, log.opened.log());
            commit.start();
            log.append("first").get(60, TimeUnit.SECONDS);
            int before = disk.syncs();
            disk.hang();
            List<CompletableFuture<Appended>> waiting =
                    Stream.generate(() -> log.append("x")).limit(100).toList();
            assertThat(waiting).noneMatch(CompletableFuture::isDone);
            disk.goOn();
            for (CompletableFuture<Appended> one : waiting) {
                assertThat(one.get(60, TimeUnit.SECONDS).durable()).isTrue();
            }
            assertThat(disk.syncs() - before)
                    .as("for what hung and for all others")
                    .isBetween(1, 2);
            log.writer.close();
            commit.join();
        }
    }
}
