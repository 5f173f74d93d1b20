package io.pharos.broker.send.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.frame.RequestFailed;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DecodableTest {
    /**
     * The first bytes from Apache RocketMQ 5.5.0's compressors, by the flags that its producers set. The first is
     * 4.x's.
     */
    private static final Map<Integer, List<String>> COMPRESSED = Map.of(
            0x001, List.of("78 01 03 00 00", "78 5e ed c1 31", "78 da 63 00 00"),
            0x301, List.of("78 01 03 00 00", "78 5e ed c1 31", "78 da 63 00 00"),
            0x101, List.of("04 22 4d 18 60"),
            0x201, List.of("28 b5 2f fd 00"));

    private static ByteBuffer bytes(String hex) {
        // Not at the beginning of its buffer, as in a frame.
        return ByteBuffer.wrap(HexFormat.ofDelimiter(" ").parseHex("00 " + hex)).position(1);
    }

    @Test
    void bodyMustBeCompressedAsItsFlagsIndicate() {
        COMPRESSED.forEach((flags, bodies) -> bodies.forEach(body -> {
            Decodable.check(flags, bytes(body));
            for (int other : List.of(0x001, 0x101, 0x201, 0x301, 0x401, 0x701)) {
                if (!COMPRESSED.getOrDefault(other, List.of()).contains(body)) {
                    assertThatThrownBy(() -> Decodable.check(other, bytes(body)))
                            .isInstanceOfSatisfying(
                                    RequestFailed.class,
                                    refusal -> assertThat(refusal.code()).isEqualTo(13));
                }
            }
        }));
        Decodable.check(0x300, bytes("61 62"));
        assertThatThrownBy(() -> Decodable.check(0x1, bytes("78"))).isInstanceOf(RequestFailed.class);
    }
}
