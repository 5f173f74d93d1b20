package io.pharos.protocol.frame;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class BodyCrcTest {
    @Test
    void checksumIsCrc32WithoutSignBit() {
        assertThat(BodyCrc.of(ByteBuffer.wrap("123456789".getBytes(UTF_8)))).isEqualTo(0xcbf43926 & Integer.MAX_VALUE);
        assertThat(BodyCrc.of(ByteBuffer.allocate(0))).isZero();
    }
}
