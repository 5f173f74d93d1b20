package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.pharos.store.log.Segment;
import io.pharos.store.queue.Entries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RangeLoaderTest {
    /** More than the kernel reads ahead. */
    private static final int SPACING = 32 << 20;

    @TempDir
    Path directory;

    private static boolean load(RangeLoader loader, Segment segment, int index) throws IOException {
        return loader.load(segment, index, Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    @Test
    void neighborsShareAReadAndABadSectorCostsOnlyItsRecord() throws IOException {
        BadBlockDisk disk = new BadBlockDisk("");
        Segment segment = Segment.open(disk.wrapPath(directory), 0, 1 << 20);
        // Data that can be read shows that the disk is there.
        segment.write(ByteBuffer.wrap(new byte[] {1}), 0);
        Entries entries = new Entries(6);
        ByteBuffer bytes = entries.begin(0);
        for (long physical : new long[] {0, 100, 1_000, 500_000, 500_100, 500_200}) {
            bytes.putLong(physical).putInt(100).putLong(0);
        }
        entries.end();
        disk.setBad(500_150);
        RangeLoader loader = new RangeLoader(entries, TagFilter.ALL);

        assertThat(List.of(load(loader, segment, 0), load(loader, segment, 1), load(loader, segment, 2)))
                .containsOnly(true);
        assertThat(disk.reads()).isEqualTo(1);
        assertThat(List.of(load(loader, segment, 3), load(loader, segment, 4), load(loader, segment, 5)))
                .containsExactly(true, false, true);
        segment.close();
    }

    /** The file is sparse, so its pages enter the page cache only when something reads them. */
    @ParameterizedTest
    @CsvSource({
        "100, 1000, false, 1 2 3 4 5 6",
        "3, 1000, false, 1 2 3",
        "100, 499, false, 1 2 3 4",
        "2, 1000, true, 1 3",
    })
    void firstLoadPrefetchesTheRecordsWithinTheLimitsAndNoOthers(
            int maxMessages, int maxBytes, boolean isFiltered, String expected) throws IOException {
        assumeFalse(Files.getFileStore(directory).type().equals("tmpfs"), "tmpfs has no disk to prefetch from");
        Segment segment = Segment.open(directory, 0, 8 * SPACING);
        Entries entries = new Entries(6);
        ByteBuffer bytes = entries.begin(0);
        for (int number = 1; number <= 6; number++) {
            bytes.putLong(positionOf(number)).putInt(100).putLong(number % 2);
        }
        entries.end();
        assertThat(cachedRecords(segment)).isEmpty();
        RangeLoader loader = new RangeLoader(entries, isFiltered ? tagsCode -> tagsCode == 1 : TagFilter.ALL);

        assertThat(loader.load(segment, 0, maxMessages, maxBytes)).isTrue();

        await().untilAsserted(() -> assertThat(cachedRecords(segment)).isEqualTo(expected));
        segment.close();
    }

    /** Each record crosses the end of a page. */
    private static int positionOf(int number) {
        return number * SPACING - 50;
    }

    private static String cachedRecords(Segment segment) {
        MappedByteBuffer map = (MappedByteBuffer) segment.map();
        return IntStream.rangeClosed(1, 6)
                .filter(number -> map.slice(positionOf(number), 100).isLoaded())
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(" "));
    }

    /** A group's quota of cold bytes reaches the store as the byte limit of a read. */
    @Test
    void coldReadLoadsUpToItsByteLimitInOneCall() throws IOException {
        BadBlockDisk disk = new BadBlockDisk();
        StoreSettings settings = StoreRig.settings(disk.wrapPath(directory));
        try (MessageStore store = StoreRig.open(settings)) {
            for (int i = 0; i < 10; i++) {
                store.append(StoreRig.message("cold", 0, "m" + i), true).join();
            }
        }
        try (MessageStore store = StoreRig.open(settings)) {
            int size = store.entries("cold", 0, 0, 1).get(0).size();
            // A load that went beyond the limit would fail here, and be repeated.
            disk.setBad(5L * size);
            int before = disk.reads();

            Found found = store.read("cold", 0, 0, MessageStore.NO_COUNT_LIMIT, 5 * size, TagFilter.ALL);

            assertThat(StoreRig.records(found))
                    .extracting(StoreRig::body)
                    .containsExactly("m0", "m1", "m2", "m3", "m4");
            assertThat(disk.reads() - before).isEqualTo(1);
            found.release();
        }
    }
}
