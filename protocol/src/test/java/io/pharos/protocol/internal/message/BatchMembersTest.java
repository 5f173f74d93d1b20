package io.pharos.protocol.internal.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Tags.SCALED)
class BatchMembersTest {
    static LongStream seeds() {
        return Soak.seeds(2, 200);
    }

    private static ByteBuffer batch(Random random, int count) {
        ByteBuffer batch = ByteBuffer.allocate(count * 100);
        for (int i = 0; i < count; i++) {
            byte[] body = new byte[random.nextInt(40)];
            byte[] properties = {'k', 1, (byte) ('a' + i % 26), 2};
            int sent = random.nextInt(5);
            batch.putInt(22 + body.length + sent)
                    .putLong(0)
                    .putInt(random.nextInt())
                    .putInt(body.length)
                    .put(body);
            batch.putShort((short) sent).put(properties, 0, sent);
        }
        return batch.flip();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void parsersAgreeOnValidAndChangedBatchesAndFrames(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 1_000; round++) {
            ByteBuffer batch = batch(random, 1 + random.nextInt(6));
            ByteBuffer frame = Lz4Frames.compress(batch);
            for (int changes = 0; changes < 3; changes++) {
                BatchRecords.assertParsersAgree(batch);
                BatchRecords.assertInflatersAgree(frame, batch.remaining());
                batch.put(random.nextInt(batch.limit()), (byte) random.nextInt());
                frame.put(random.nextInt(frame.limit()), (byte) random.nextInt());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 13, 5_000, (256 << 10) - 1, 256 << 10, (256 << 10) + 1, 3 << 20})
    void framesOfAnySizeAreReadBothWays(int size) throws IOException {
        for (int randomBytes : List.of(0, size / 2, size)) {
            byte[] noise = new byte[randomBytes];
            new Random(size).nextBytes(noise);
            ByteBuffer content = ByteBuffer.allocateDirect(size).put(0, noise);

            ByteBuffer frame = Lz4Frames.compress(content);

            ByteBuffer quick = ByteBuffer.allocate(size);
            assertThat(Lz4Frames.tryInflate(frame, quick)).isTrue();
            assertThat(List.of(quick, BodyCodec.inflate(BodyCodec.LZ4, frame, -1, size)))
                    .containsOnly(content);
        }
    }

    /** Properties have no checksum. */
    @Test
    void wrongCountOrSizeDoesNotChangeTheMembers() throws IOException {
        ByteBuffer frame = Lz4Frames.compress(batch(new Random(1), 9));
        for (String properties : List.of("", InnerBatch.describe(2, 5), InnerBatch.describe(999_999, 999_999_999))) {
            MessageRecord record = BatchRecords.record(BodyCodec.LZ4, frame, properties);

            assertThat(BatchMembers.of(record).count()).isEqualTo(9);
        }
    }

    /** A broker with a raised {@code maxMessageSize} may have stored such a record. */
    @ParameterizedTest
    @ValueSource(ints = {BodyCodec.LZ4, BodyCodec.ZSTD})
    void batchOfMoreThan32MibIsRead(int compression) throws IOException {
        ByteBuffer batch = ByteBuffer.allocate(400 * 100_022);
        for (int at = 0; at < batch.capacity(); at += 100_022) {
            batch.putInt(at, 100_022).putInt(at + 16, 100_000);
        }
        MessageRecord record = BatchRecords.record(
                compression, BodyCodec.compress(compression, batch), InnerBatch.describe(400, batch.capacity()));

        assertThat(BatchMembers.of(record).count()).isEqualTo(400);
    }
}
