package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.store.internal.log.Segment;
import io.pharos.store.internal.queue.Entries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RangeLoaderTest {
    @TempDir
    Path directory;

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

        assertThat(List.of(loader.load(segment, 0), loader.load(segment, 1), loader.load(segment, 2)))
                .containsOnly(true);
        assertThat(disk.reads()).isEqualTo(1);
        assertThat(List.of(loader.load(segment, 3), loader.load(segment, 4), loader.load(segment, 5)))
                .containsExactly(true, false, true);
        segment.close();
    }
}
