package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.store.log.Segment;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.Entries;
import io.pharos.store.queue.OpenFiles;
import io.pharos.store.queue.QueueDirectories;
import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.lucene.tests.mockfile.FilterFileChannel;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsumeQueueTest {
    private static final int FILE_ENTRIES = 10;
    private static final int MESSAGE = 100;

    @TempDir
    private Path directory;

    private final Disk disk = new Disk();
    private final AtomicLong inMemory = new AtomicLong();

    private ConsumeQueue queue() {
        return queue(disk.wrapPath(directory));
    }

    private ConsumeQueue queue(Path files) {
        return new ConsumeQueue(
                new QueueKey("T", 0),
                new QueueDirectories(
                        files, FILE_ENTRIES, files.resolve("batched"), FILE_ENTRIES, new OpenFiles(1), inMemory));
    }

    private static void append(ConsumeQueue queue, int messages) {
        for (int i = 0; i < messages; i++) {
            queue.append(queue.next() * MESSAGE, MESSAGE, 0, 0, 1);
        }
    }

    @Test
    void minOffsetIsFoundWhileEarlierFilesAreDeleted() throws Exception {
        ConsumeQueue queue = queue();
        append(queue, 10 * FILE_ENTRIES);
        queue.write(Long.MAX_VALUE);
        disk.dropping = queue;
        assertThat(queue.min(10 * MESSAGE)).isEqualTo(Disk.DROPPED);
        assertThat(queue.first()).isEqualTo(Disk.DROPPED);
    }

    @Test
    void fileIsCoveredAfterAFailedFlushOnceItIsRewritten() throws Exception {
        ConsumeQueue queue = queue();
        append(queue, FILE_ENTRIES / 2);
        queue.write(Long.MAX_VALUE);
        append(queue, FILE_ENTRIES);
        disk.failsFlush = true;
        assertThatThrownBy(() -> queue.write(Long.MAX_VALUE)).isInstanceOf(IOException.class);
        assertThat(queue.unsyncedFrom()).isZero();
        disk.failsFlush = false;
        disk.written = 0;
        queue.write(Long.MAX_VALUE);
        assertThat(disk.written).as("the first file, and what it lacked").isGreaterThan(FILE_ENTRIES * 20);
        queue.sync(new HashSet<>());
        assertThat(queue.unsyncedFrom()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void entriesLostInAFailedFlushAreNeverCovered() throws Exception {
        ConsumeQueue queue = queue();
        append(queue, FILE_ENTRIES / 2);
        queue.write(Long.MAX_VALUE);
        disk.failsFlush = true;
        disk.losesData = true;
        assertThatThrownBy(() -> queue.sync(new HashSet<>())).isInstanceOf(IOException.class);
        disk.failsFlush = false;
        append(queue, FILE_ENTRIES);
        queue.write(Long.MAX_VALUE);
        queue.sync(new HashSet<>());
        queue.sync(new HashSet<>());
        assertThat(queue.unsyncedFrom())
                .as("the next start reads the log from there")
                .isZero();
    }

    @Test
    void fileFilledByAKilledProcessIsFlushedBeforeTheNextStarts() throws Exception {
        ConsumeQueue killed = queue();
        append(killed, FILE_ENTRIES);
        disk.failsFlush = true;
        assertThatThrownBy(() -> killed.write(Long.MAX_VALUE)).isInstanceOf(IOException.class);
        ConsumeQueue queue = queue();
        queue.loadFromFiles();
        assertThat(queue.next()).isEqualTo(FILE_ENTRIES);
        assertThatThrownBy(() -> queue.markUnsynced(3, 3 * MESSAGE))
                .as("it flushes the file")
                .isInstanceOf(IOException.class);
        assertThat(queue.unsyncedFrom()).isEqualTo(3 * MESSAGE);
    }

    @Test
    void endOfAQueueStartingMidFileIsFoundAfterAFullDisk() throws Exception {
        FaultyDisk small = new FaultyDisk(directory);
        ConsumeQueue queue = queue(small.root());
        queue.begin(FILE_ENTRIES - 2);
        append(queue, 1);
        small.setFull(true);
        assertThatThrownBy(() -> queue.write(Long.MAX_VALUE)).isInstanceOf(IOException.class);
        small.setFull(false);
        queue.write(Long.MAX_VALUE);
        assertThat(endOnDisk()).isEqualTo(FILE_ENTRIES - 1);
    }

    @Test
    void endOfAQueueStartingMidFileIsFoundInAZeroedFile() throws Exception {
        Files.write(
                Files.createDirectories(directory.resolve("T/0")).resolve(Segment.name(0)),
                new byte[FILE_ENTRIES * 20]);
        ConsumeQueue queue = queue();
        queue.begin(FILE_ENTRIES - 2);
        append(queue, 1);
        queue.write(Long.MAX_VALUE);
        assertThat(endOnDisk()).isEqualTo(FILE_ENTRIES - 1);
    }

    private long endOnDisk() throws IOException {
        ConsumeQueue again = queue();
        again.loadFromFiles();
        return again.next();
    }

    @Test
    void minOffsetIsSearchedOnlyAfterItsMessageIsDeleted() throws Exception {
        ConsumeQueue queue = queue();
        for (int i = 0; i < 5 * FILE_ENTRIES; i++) {
            queue.append(1_000 + i * MESSAGE, MESSAGE, 0, 0, 1);
        }
        queue.write(Long.MAX_VALUE);
        assertThat(queue.min(500)).isZero();
        int[] reads = new int[1];
        disk.meanwhile = () -> reads[0]++;
        assertThat(queue.min(1_000)).isZero();
        assertThat(reads[0]).as("the first message is still there").isZero();
        assertThat(queue.lastMin()).isZero();
        assertThat(queue.min(1_001 + 3 * MESSAGE)).isEqualTo(4);
        assertThat(reads[0]).isPositive();
        assertThat(queue.min(1_000_000)).isEqualTo(5 * FILE_ENTRIES);
        queue.append(1_000_000, MESSAGE, 0, 0, 1);
        queue.append(1_000_100, MESSAGE, 0, 0, 1);
        assertThat(queue.min(1_000_000)).isEqualTo(5 * FILE_ENTRIES);
        assertThat(queue.min(1_000_100)).isEqualTo(5 * FILE_ENTRIES + 1);
    }

    @Test
    void inMemoryCountFollowsWritesFailuresAndTruncation() throws Exception {
        ConsumeQueue queue = queue();
        append(queue, 25);
        queue.truncate(22);
        assertThat(inMemory).hasValue(22);
        queue.write(5 * MESSAGE);
        assertThat(inMemory).hasValue(17);
        disk.failsFlush = true;
        assertThatThrownBy(() -> queue.write(Long.MAX_VALUE)).isInstanceOf(IOException.class);
        assertThat(inMemory).as("a full file could not be synced").hasValue(17);
        disk.failsFlush = false;
        queue.truncate(3);
        assertThat(inMemory).hasValue(0);
        append(queue, 4);
        queue.begin(100);
        assertThat(inMemory).hasValue(0);
    }

    @Test
    void appendsDoNotWaitForDiskIo() throws Exception {
        ConsumeQueue queue = queue();
        append(queue, FILE_ENTRIES + FILE_ENTRIES / 2);
        List<Long> added = new ArrayList<>();
        disk.meanwhile = () -> {
            // Producers have their own thread. Here it runs while the disk operation is in progress.
            CompletableFuture.runAsync(() -> append(queue, 1))
                    .orTimeout(60, TimeUnit.SECONDS)
                    .join();
            added.add(queue.next());
        };
        queue.write(FILE_ENTRIES * MESSAGE);
        assertThat(added).as("while a full file is written and synced").hasSizeGreaterThan(1);
        added.clear();
        queue.write(queue.next() * MESSAGE);
        queue.sync(new HashSet<>());
        assertThat(added).as("while the last one is").hasSizeGreaterThan(1);
        added.clear();
        long end = queue.next();
        Entries entries = new Entries(100);
        queue.read(0, end, entries);
        assertThat(added).as("while entries are read").isNotEmpty();
        assertThat(entries.count()).isEqualTo(end);
        for (int i = 0; i < entries.count(); i++) {
            assertThat(entries.physical(i)).isEqualTo((long) i * MESSAGE);
        }
    }

    /** Simulates concurrent activity and disk failures. */
    private static final class Disk extends FilterFileSystemProvider {
        static final int DROPPED = 4 * FILE_ENTRIES;

        /** This queue loses its first files when the next file is opened. */
        private @Nullable ConsumeQueue dropping;

        private boolean failsFlush;

        /** Whether a failed flush loses the data. */
        private boolean losesData;

        private long written;

        /** Runs during every disk operation. */
        private Runnable meanwhile = () -> {};

        Disk() {
            super("disk://", FileSystems.getDefault());
        }

        @Override
        public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                throws IOException {
            ConsumeQueue queue = dropping;
            dropping = null;
            if (queue != null) {
                queue.dropBefore(DROPPED);
            }
            return new FilterFileChannel(super.newFileChannel(path, options, attributes)) {
                @Override
                public void force(boolean metaData) throws IOException {
                    if (failsFlush && losesData) {
                        super.write(ByteBuffer.allocate(FILE_ENTRIES * 20), 0);
                    }
                    if (failsFlush) {
                        throw new IOException("Input/output error");
                    }
                    meanwhile.run();
                    super.force(metaData);
                }

                @Override
                public int read(ByteBuffer into, long position) throws IOException {
                    meanwhile.run();
                    return super.read(into, position);
                }

                @Override
                public int write(ByteBuffer bytes, long position) throws IOException {
                    written += bytes.remaining();
                    if (bytes.remaining() > 1) {
                        meanwhile.run();
                    }
                    return super.write(bytes, position);
                }
            };
        }
    }
}
