package io.pharos.broker.send.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdIndexTest {
    private static final long MINUTE = 60_000;

    @TempDir
    Path directory;

    private static DedupId id(long number) {
        return new DedupId("T", false, Long.toString(number));
    }

    private static List<Long> candidates(IdIndex index, long number) {
        List<Long> found = new ArrayList<>();
        index.find(index.hash(id(number)), found::add);
        return found;
    }

    private IdIndex restored(Encoder snapshot) throws IOException {
        IdIndex index = new IdIndex(directory);
        index.restore(new Decoder(new ByteArrayInputStream(snapshot.toBytes())), 0);
        return index;
    }

    @Test
    void snapshotOpensAlthoughItsTablesHaveGrownSince() throws IOException {
        IdIndex index = new IdIndex(directory);
        Encoder snapshot = new Encoder();
        for (long i = 0; i < 200_000; i++) {
            index.add(id(i), i * 100, 0, MINUTE);
            if (i == 100_000) {
                index.capture().write(snapshot);
            }
        }

        IdIndex recovered = restored(snapshot);
        for (long i = 0; i <= 100_000; i++) {
            assertThat(candidates(recovered, i)).contains(i * 100);
        }
        long known = recovered.count();
        recovered.add(id(200_000), 20_000_000, 0, MINUTE);

        assertThat(recovered.count()).isEqualTo(known + 1);
        assertThat(LongStream.range(300_000, 400_000)
                        .filter(i -> !candidates(recovered, i).isEmpty())
                        .count())
                .as("false candidates")
                .isLessThan(10);
    }

    @Test
    void longWindowDoesNotKeepTheIdsOfAShortOne() throws IOException {
        IdIndex index = new IdIndex(directory);
        index.add(id(1), 0, 0, 600 * MINUTE);
        index.add(id(2), 100, 0, MINUTE);
        index.add(id(3), 200, 2 * MINUTE, MINUTE);

        index.expire(2 * MINUTE);

        assertThat(Stream.of(1, 2, 3).map(number -> candidates(index, number)))
                .containsExactly(List.of(0L), List.of(), List.of(200L));
    }

    @Test
    void offsetsMayBeFarApart() throws IOException {
        IdIndex index = new IdIndex(directory);
        List<Long> offsets = List.of(1L << 50, 0L, (1L << 39) - 1, 1L << 39, (1L << 39) + 1, 1L << 41);
        for (long offset : offsets) {
            index.add(id(offset), offset, 0, MINUTE);
        }

        assertThat(offsets)
                .allSatisfy(offset -> assertThat(candidates(index, offset)).containsExactly(offset));
    }
}
