package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManyQueuesTest {
    private static final Path OPEN = Path.of("/proc/self/fd");
    private static final int QUEUES = 3_000;
    private static final int MAX_OPEN = 1_200;

    @TempDir
    private Path directory;

    private static long open() throws IOException {
        try (Stream<Path> files = Files.list(OPEN)) {
            return files.count();
        }
    }

    @Test
    void recoveryOfManyQueuesKeepsFewFilesOpen() throws Exception {
        assumeTrue(Files.isDirectory(OPEN), "only Linux says how many files are open");
        StoreSettings settings = StoreRig.settings(directory);
        try (MessageStore store = StoreRig.open(settings)) {
            for (int round = 0; round < 2; round++) {
                for (int queue = 0; queue < QUEUES; queue++) {
                    store.append(StoreRig.message("T", queue, "x"), false).join();
                }
                // Written, and left for the next startup to read again.
                boolean isFirst = round == 0;
                assertThat(store.checkpoint(() -> isFirst)).isTrue();
            }
        }
        Files.delete(settings.root().resolve("checkpoint"));
        Files.writeString(settings.root().resolve("abort"), "1");
        long before = open();
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.recordsRead()).isEqualTo(2 * QUEUES);
            assertThat(open() - before).isLessThan(MAX_OPEN);
            assertThat(StoreRig.bodies(store, "T", QUEUES - 1)).hasSize(2);
        }
    }

    @Test
    void startupChecksOnlyAFewOfManyQueues() throws Exception {
        AtomicInteger opened = new AtomicInteger();
        FilterFileSystemProvider disk = new FilterFileSystemProvider("counting://", FileSystems.getDefault()) {
            @Override
            public FileChannel newFileChannel(
                    Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
                if (path.toString().contains("consumequeue")) {
                    opened.incrementAndGet();
                }
                return super.newFileChannel(path, options, attributes);
            }
        };
        StoreSettings settings = StoreRig.settings(disk.wrapPath(directory));
        try (MessageStore store = StoreRig.open(settings)) {
            for (int queue = 0; queue < QUEUES; queue++) {
                store.append(StoreRig.message("T", queue, "x"), false).join();
            }
            boolean isComplete = false;
            while (!isComplete) {
                // A slow disk may take longer than one checkpoint waits.
                isComplete = store.checkpoint();
            }
        }
        assertThat(opened).hasValueGreaterThanOrEqualTo(QUEUES);
        opened.set(0);
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(opened).hasValueLessThan(MAX_OPEN);
            assertThat(StoreRig.bodies(store, "T", QUEUES - 1)).hasSize(1);
        }
    }
}
