package io.pharos.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.message.BodyCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BatchCompressorTest {
    private final BatchCompressor compressor = new BatchCompressor();

    /** The rest of the batch is zeros. */
    private boolean shrinks(int size, int randomBytes) {
        byte[] random = new byte[randomBytes];
        new Random(1).nextBytes(random);
        return compressor
                        .compress(BodyCodec.LZ4, ByteBuffer.wrap(Arrays.copyOf(random, size)))
                        .remaining()
                < size;
    }

    @Test
    void smallSavingPausesCompressionForSevenBatches() {
        assertThat(shrinks(100_000, 80_000)).isTrue();
        assertThat(shrinks(100_000, 95_000)).isFalse();
        for (int i = 0; i < 7; i++) {
            assertThat(shrinks(100_000, 0)).isFalse();
        }
        assertThat(shrinks(100_000, 0)).isTrue();
    }

    @Test
    void smallBatchDoesNotPauseCompression() {
        assertThat(shrinks(500, 500)).isFalse();
        assertThat(shrinks(100_000, 0)).isTrue();
    }
}
