package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.message.RecordFormat;
import io.pharos.store.log.PendingRecords;
import io.pharos.store.log.RecordEncoder;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.recovery.StoreLoader;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.lucene.tests.mockfile.FilterFileChannel;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the search for an offset by store time in a queue where some offsets have no message. */
class SearchByTimeTest {
    private static final int HOLES = 5_000;

    @TempDir
    private Path directory;

    private final ManualClock clock = new ManualClock();
    private final AtomicInteger reads = new AtomicInteger();
    private StoreSettings settings;
    private StoreLoader.Opened opened;
    private LogWriter writer;
    private QueueReader reader;

    @BeforeEach
    void open() throws IOException {
        FilterFileSystemProvider disk = new FilterFileSystemProvider("counted://", FileSystems.getDefault()) {
            @Override
            public FileChannel newFileChannel(
                    Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
                return new FilterFileChannel(super.newFileChannel(path, options, attributes)) {
                    @Override
                    public int read(ByteBuffer into, long position) throws IOException {
                        reads.incrementAndGet();
                        return super.read(into, position);
                    }
                };
            }
        };
        settings = StoreRig.settings(disk.wrapPath(directory)).withSizes(StoreRig.SEGMENT, 2 * HOLES);
        opened = new StoreLoader(settings.layout(), false).open();
        writer = new LogWriter(opened, settings, clock, (topic, queue, next) -> {});
        reader = new QueueReader(opened.log(), opened.queues(), ReadLimits.DEFAULT, 1L << 30);
    }

    @AfterEach
    void close() throws IOException {
        opened.queues().close();
        opened.log().close();
    }

    /** Stores a message a second after the last one. */
    private Appended append() {
        clock.advance(Duration.ofSeconds(1));
        RecordEncoder encoder = RecordEncoder.of(StoreRig.message("T", 0, "m"), StoreRig.BROKER, settings.delays());
        return writer.append(PendingRecords.of(List.of(encoder)), false).join();
    }

    @Test
    void offsetsWithoutMessageAreReadManyAtOnce() throws IOException {
        Appended first = append();
        ConsumeQueue queue = opened.queues().findOrCreate("T", 0);
        opened.queues().skipTo(queue, HOLES);
        Appended last = append();
        opened.queues().write(opened.log().end());
        reads.set(0);
        assertThat(reader.firstSince(queue, first.storeMillis())).isZero();
        assertThat(reader.firstSince(queue, last.storeMillis() + 1)).isEqualTo(HOLES + 1);
        assertThat(reader.firstSince(queue, last.storeMillis())).isBetween(1L, (long) HOLES);
        assertThat(reads.get()).isLessThan(HOLES / 10);
    }

    @Test
    void corruptMessageHasTheTimeOfTheNextOne() throws IOException {
        List<Appended> stored = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            stored.add(append());
        }
        int corrupt = 4;
        try (FileChannel log =
                FileChannel.open(settings.commitLog().resolve(Segment.name(0)), StandardOpenOption.WRITE)) {
            log.write(
                    ByteBuffer.allocate(Integer.BYTES), stored.get(corrupt).physicalOffset(0) + RecordFormat.MAGIC_AT);
        }
        ConsumeQueue queue = opened.queues().findOrCreate("T", 0);
        for (int i = 0; i < stored.size(); i++) {
            int expected = i == corrupt + 1 ? corrupt : i;
            assertThat(reader.firstSince(queue, stored.get(i).storeMillis())).isEqualTo(expected);
        }
    }
}
