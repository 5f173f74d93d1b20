package io.pharos.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class BatchBodyTest {
    private static final int SHORTEST = 22;

    /** Messages without body and properties. */
    private static ByteBuffer empty(int count) {
        ByteBuffer batch = ByteBuffer.allocate(count * SHORTEST);
        for (int at = 0; at < batch.capacity(); at += SHORTEST) {
            batch.putInt(at, SHORTEST);
        }
        return batch;
    }

    @Test
    void aBatchOfTheShortestMessagesDoesNotFillTheMemory() {
        assertThat(BatchBody.parts(empty(65_536))).hasSize(65_536);
        assertThatThrownBy(() -> BatchBody.parts(empty(65_537)))
                .hasMessage("message 65537 of the batch: a batch has 65536 messages at most; send several");
    }

    @Test
    void propertiesBeyondTheLimitAreRefusedWithTheirSize() {
        ByteBuffer batch = ByteBuffer.allocate(SHORTEST + 32_768);
        batch.putInt(0, batch.capacity()).putShort(SHORTEST - Short.BYTES, (short) 32_768);

        assertThatThrownBy(() -> BatchBody.parts(batch))
                .hasMessage("message 1 of the batch: its properties have 32768 bytes; 32767 fit");
    }
}
