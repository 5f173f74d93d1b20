package io.pharos.broker.consume.lite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the name table and the index with plain collections, under seeded operations. */
class LiteStructuresTest {
    private final Random random = new Random(1);

    @Test
    void theNameTableBehavesLikeAMap() {
        NameTable table = new NameTable();
        Map<String, Long> ends = new HashMap<>();
        for (long step = 1; step < 50_000; step++) {
            String name = "n" + random.nextInt(3_000);
            int id = table.find(name);
            assertThat(id == NameTable.NONE ? null : table.end(id)).isEqualTo(ends.get(name));
            if (id == NameTable.NONE) {
                table.update(table.add(name.getBytes(StandardCharsets.UTF_8), -7), step, step, 5_999);
                ends.put(name, step);
            } else if (random.nextBoolean()) {
                assertThat(List.of(table.name(id), table.generation(id), table.lastMillis(id)))
                        .isEqualTo(List.of(name, -7, 5_000L));
                table.remove(id);
                ends.remove(name);
            }
        }
        assertThat(table.size()).isEqualTo(ends.size());
        assertThat(table.idLimit()).isLessThanOrEqualTo(3_000);
    }

    @Test
    void theIndexFindsEveryMessageAcrossSegmentsAndAfterRetention(@TempDir Path directory) throws IOException {
        LiteIndex index = new LiteIndex(
                new IndexFiles(directory, 0), IndexFiles.SEGMENT_ENTRIES - 9_000, IndexFiles.SEGMENT_ENTRIES - 9_000);
        List<List<Long>> entries = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (int step = 0; step < 20_000; step++) {
            List<Long> own = entries.get(random.nextInt(3));
            own.add(index.append(
                    own.isEmpty() ? -1 : own.get(own.size() - 1), own.size(), 0, index.end(), index.end()));
            if (step == 15_000) {
                index.discardBefore(index.first() + 5_000);
            }
        }
        for (int search = 0; search < 300; search++) {
            List<Long> own = entries.get(random.nextInt(3));
            long tail = own.get(own.size() - 1);
            int from = random.nextInt(own.size() - 8);
            List<Long> remaining = own.stream()
                    .skip(from)
                    .filter(entry -> entry >= index.first())
                    .limit(8)
                    .toList();
            List<Long> inRange = remaining.stream()
                    .filter(own.subList(from, from + 8)::contains)
                    .toList();

            assertThat(index.range(tail, from, from + 8L))
                    .extracting(IndexEntry::queueOffset)
                    .isEqualTo(inRange.isEmpty() ? remaining.subList(0, 1) : inRange);
            assertThat(index.offsetAt(tail, own.size(), own.get(from))).isEqualTo(own.indexOf(remaining.get(0)));
        }
        index.files().close();
    }

    @Test
    void entriesOutlastAFailedWriteAndCorruptOnesAreNotBelieved(@TempDir Path directory) throws IOException {
        Path blocked = Files.createFile(directory.resolve("lite"));
        LiteIndex index = new LiteIndex(new IndexFiles(blocked, 0), 0, 0);
        for (int offset = 0; offset < 3_000; offset++) {
            index.append(offset - 1, offset, 0, offset, 0);
        }
        assertThat(index.writeFailure()).isNotNull();

        Files.delete(blocked);
        index.flush();

        assertThat(index.writeFailure()).isNull();
        assertThat(index.range(2_999, 0, 2)).extracting(IndexEntry::queueOffset).containsExactly(0L, 1L);
        Files.write(index.files().path(0), new byte[] {1}, StandardOpenOption.WRITE);
        assertThatThrownBy(() -> index.range(2_999, 0, 2)).hasMessageContaining("is corrupt");
        index.files().close();
    }
}
