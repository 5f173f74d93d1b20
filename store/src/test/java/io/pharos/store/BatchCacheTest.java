package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers take turns, and each reads 32 messages at a time from a batch of its own. The cache holds four such batches. */
class BatchCacheTest {
    private static final int MESSAGES = 1_024;
    private static final int STEP = 32;
    private static final int CACHE_BYTES = 1_200_000;

    private final BatchCache cache = new BatchCache();
    private final List<MessageRecord> batches = new ArrayList<>();

    @BeforeEach
    void storeBatches(@TempDir Path directory) throws IOException {
        cache.limitTo(2 * CACHE_BYTES);
        List<BatchBody.Part> parts = IntStream.range(0, MESSAGES)
                .mapToObj(number ->
                        new BatchBody.Part(number, "", ByteBuffer.allocate(234).putInt(0, number)))
                .toList();
        try (MessageStore store = TwinTopics.open(StoreRig.settings(directory), new ManualClock())) {
            for (int i = 0; i < 48; i++) {
                long offset =
                        TwinTopics.append(store, TwinTopics.BATCH, parts, false).queueOffset();
                Found found =
                        store.read(TwinTopics.BATCH, 0, offset, MessageStore.WHOLE_BATCHES, 500_000, TagFilter.ALL);
                batches.add(StoreRig.records(found).get(0).copy());
                found.release();
            }
        }
    }

    private void readInTurns(List<MessageRecord> records) throws IOException {
        List<BatchMembers> expected = new ArrayList<>();
        for (MessageRecord record : records) {
            expected.add(BatchMembers.of(record));
        }
        for (int from = 0; from < MESSAGES; from += STEP) {
            for (int reader = 0; reader < records.size(); reader++) {
                for (int index = from; index < from + STEP; index++) {
                    long offset = records.get(reader).queueOffset() + index;
                    BatchMembers members = cache.unpack(records.get(reader), offset, true);
                    assertThat(members.record((int) (offset - members.shared().queueOffset()))
                                    .bytes())
                            .isEqualTo(expected.get(reader).record(index).bytes());
                }
                assertThat(cache.usedBytes()).isLessThanOrEqualTo(CACHE_BYTES);
            }
        }
    }

    @Test
    void batchesThatFitAreUnpackedOnceEvenAfterLookups() throws IOException {
        for (MessageRecord other : batches.subList(3, 48)) {
            assertThat(cache.unpack(other, other.queueOffset() + 5, false).count())
                    .isEqualTo(MESSAGES);
        }

        readInTurns(batches.subList(0, 3));

        assertThat(cache.unpackings()).isEqualTo(48);
    }

    @Test
    void batchesThatDoNotFitAreNotUnpackedForEveryRead() throws IOException {
        for (int first = 0; first < 48; first += 12) {
            readInTurns(batches.subList(first, first + 12));
        }

        // Each batch takes 32 reads, and a reader's share of the cache is a good third of it.
        assertThat(cache.unpackings()).isBetween(3L * 48, 6L * 48);
    }
}
