package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.store.log.CommitLog;
import io.pharos.store.log.LogScanner;
import io.pharos.store.log.Segment;
import io.pharos.store.recovery.StoreLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogScannerTest {
    private static final int LONGEST = 600_000;

    @TempDir
    private Path directory;

    @Test
    void everyRecordIsVisitedOnceWhateverItsSizeAndTheLogEnd() throws Exception {
        StoreSettings settings = StoreRig.settings(directory).withSizes(1 << 21, StoreRig.ENTRIES);
        Random random = new Random(7);
        List<Long> stored = new ArrayList<>();
        try (MessageStore store = StoreRig.open(settings)) {
            for (int i = 0; i < 400; i++) {
                String body = "x".repeat(random.nextInt(random.nextInt(10) == 0 ? LONGEST : 2_000));
                stored.add(store.append(StoreRig.message("T", 0, body), true)
                        .join()
                        .physicalOffset(0));
            }
        }
        StoreLoader.Opened opened = new StoreLoader(settings.layout(), false).open();
        try {
            assertThat(scanned(opened.log(), stored, random)).isEqualTo(stored);
        } finally {
            close(opened);
        }
    }

    @Test
    void badBlockHidesNoLaterRecords() throws Exception {
        BadBlockDisk disk = new BadBlockDisk();
        StoreSettings settings = StoreRig.settings(disk.wrapPath(directory));
        List<Long> stored = new ArrayList<>();
        try (MessageStore store = StoreRig.open(settings)) {
            for (int i = 0; i < 4; i++) {
                stored.add(store.append(StoreRig.message("T", 0, "x".repeat(5_000)), true)
                        .join()
                        .physicalOffset(0));
            }
        }
        StoreLoader.Opened opened = new StoreLoader(settings.layout(), false).open();
        try {
            LogScanner scanner = LogScanner.from(opened.log(), 0);
            List<Long> seen = new ArrayList<>();
            disk.setGone(0);
            assertThatThrownBy(() -> scanner.walk(stored.get(2), 9, record -> seen.add(record.physicalOffset())))
                    .as("a disk that is gone for a while hides nothing at all")
                    .hasMessageContaining("Input/output error");
            disk.setBad(0);
            scanner.walk(stored.get(2), 9, record -> seen.add(record.physicalOffset()));
            scanner.walk(opened.log().end(), 9, record -> seen.add(record.physicalOffset()));
            assertThat(seen).isEqualTo(stored.subList(2, 4));
        } finally {
            close(opened);
        }
    }

    @Test
    void longRecordWithAnUnreadableEndIsSkipped() throws Exception {
        BadBlockDisk disk = new BadBlockDisk();
        StoreSettings settings = StoreRig.settings(disk.wrapPath(directory)).withSizes(1 << 21, StoreRig.ENTRIES);
        try (MessageStore store = StoreRig.open(settings)) {
            store.append(StoreRig.message("T", 0, "x".repeat(LONGEST)), true).get();
        }
        StoreLoader.Opened opened = new StoreLoader(settings.layout(), false).open();
        try {
            long within = LONGEST / 4096 * 4096;
            disk.setBad(within);
            disk.cut(settings.commitLog().resolve(Segment.name(0)), within);
            LogScanner scanner = LogScanner.from(opened.log(), 0);
            List<Long> seen = new ArrayList<>();
            scanner.walk(opened.log().end(), 9, record -> seen.add(record.physicalOffset()));
            assertThat(seen).isEmpty();
            assertThat(scanner.at()).isEqualTo(opened.log().end());
        } finally {
            close(opened);
        }
    }

    private static void close(StoreLoader.Opened opened) throws IOException {
        opened.keys().close();
        opened.queues().close();
        opened.log().close();
    }

    /** Moves the end of the scan forward in steps, as a reader that follows the log sees it. */
    private static List<Long> scanned(CommitLog log, List<Long> stored, Random random) throws IOException {
        LogScanner scanner = LogScanner.from(log, 0);
        List<Long> seen = new ArrayList<>();
        for (int next = 1; scanner.at() < log.end(); next += random.nextInt(20)) {
            long to = next < stored.size() ? stored.get(next) : log.end();
            scanner.walk(to, 1 + random.nextInt(30), record -> {
                assertThat(record.bodyIsIntact()).isTrue();
                seen.add(record.physicalOffset());
            });
        }
        return seen;
    }
}
