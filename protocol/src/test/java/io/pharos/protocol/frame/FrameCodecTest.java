package io.pharos.protocol.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameCodecTest {
    private static final String ROUTE_QUERY_BINARY = "00000025" + "01000021" + "0069" + "00" + "0201" + "00000007"
            + "00000000" + "00000000" + "0000000c" + "0005" + "746f706963" + "00000001" + "54";

    @Test
    void binaryRouteQueryMatchesApacheRocketMq() throws MalformedFrame {
        Command query = Command.request(105, 7, ExtFields.of("topic", "T"), Command.NO_BODY);

        byte[] frame = FrameCodec.encode(query, SerializeType.ROCKETMQ);

        assertThat(HexFormat.of().formatHex(frame)).isEqualTo(ROUTE_QUERY_BINARY);
        assertThat(decode(frame)).isEqualTo(query);
    }

    @Test
    void jsonResponseHasApacheRocketMqFieldOrder() {
        Command response = Command.response(42, Reply.failed(17, "no \"T\"\n"));

        byte[] frame = FrameCodec.encode(response, SerializeType.JSON);

        assertThat(new String(frame, 8, frame.length - 8, StandardCharsets.UTF_8))
                .isEqualTo("{\"code\":17,\"flag\":1,\"language\":\"JAVA\",\"opaque\":42,\"remark\":\"no \\\"T\\\"\\n\","
                        + "\"serializeTypeCurrentRPC\":\"JSON\",\"version\":513}");
    }

    @Test
    void jsonHeaderIsReadAsLenientlyAsInApacheRocketMq() throws MalformedFrame {
        Command command = decodeJson("{\"code\":\"105\",\"language\":9,\"opaque\":-3,\"unknown\":{\"a\":[1,{}]},"
                + "\"extFields\":{\"a\":true,\"b\":12,\"c\":null,\"d\":\"x\"},version:513}");

        assertThat(command.code()).isEqualTo(105);
        assertThat(command.language()).isEqualTo(Language.GO);
        assertThat(command.opaque()).isEqualTo(-3);
        assertThat(command.version()).isEqualTo(513);
        assertThat(command.ext().get("a")).isEqualTo("true");
        assertThat(command.ext().get("b")).isEqualTo("12");
        assertThat(command.ext().get("c")).isNull();
        assertThat(command.ext().get("d")).isEqualTo("x");
    }

    @Test
    void emptyObjectIsAHeader() throws MalformedFrame {
        Command command = decodeJson("{}");

        assertThat(command.code()).isZero();
        assertThat(command.language()).isEqualTo(Language.JAVA);
        assertThat(command.ext().isEmpty()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "null",
                "{",
                "{\"code\":1.5}",
                "{\"code\":99999999999}",
                "{\"code\":\"x\"}",
                "{\"code\":{}}",
                "{\"extFields\":3}",
                "{\"extFields\":{\"a\":}}",
                "{} {}",
                "{\"code\":1}]"
            })
    void invalidJsonHeaderIsMalformed(String header) {
        assertThatThrownBy(() -> decodeJson(header)).isInstanceOf(MalformedFrame.class);
    }

    @Test
    void deepNestingIsMalformedAndDoesNotOverflow() {
        String deep = "{\"x\":" + "[".repeat(200_000) + "]".repeat(200_000) + "}";

        assertThatThrownBy(() -> decodeJson(deep)).isInstanceOf(MalformedFrame.class);
    }

    /** A header is decoded before authentication, so it must not need many times its size in memory. */
    @Test
    void oversizedHeadersAreMalformed() throws MalformedFrame {
        String field = "\"a\":\"b\"";
        assertThat(decodeJson(fields(field, 1_000)).ext().size()).isEqualTo(1_000);
        assertMalformed(fields(field, 1_001), "header of more than 1000 fields");
        assertMalformed(fields("\"a\": 1", 1_001), "header of more than 1000 fields");
        String longText = "{\"remark\":\"" + "x".repeat(1 << 20) + "\"}";
        assertMalformed(longText, "header of 1048589 bytes; at most 1048576 are read");

        ExtFields.Builder many = ExtFields.builder();
        for (int i = 0; i < 1_001; i++) {
            many.put("a", "b");
        }
        byte[] binary = FrameCodec.encode(Command.request(1, 1, many.build(), Command.NO_BODY), SerializeType.ROCKETMQ);
        assertThatThrownBy(() -> decode(binary)).hasMessage("header of more than 1000 fields");
    }

    @Test
    void responseMayListEveryMessageOfALargeBatch() {
        String ids = "0123456789ABCDEF0123456789ABCDEF,".repeat(40_000);
        ExtFields ext = ExtFields.builder().put("msgId", ids).build();
        byte[] frame = FrameCodec.encode(Command.request(1, 1, ext, Command.NO_BODY), SerializeType.JSON);
        assertThat(frame).hasSizeGreaterThan(ids.length());
    }

    private static String fields(String field, int count) {
        return "{\"extFields\":{" + String.join(",", Collections.nCopies(count, field)) + "}}";
    }

    private static void assertMalformed(String header, String why) {
        assertThatThrownBy(() -> decodeJson(header))
                .isInstanceOf(MalformedFrame.class)
                .hasMessage(why);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00",
                "000000", // no header length
                "00000001", // header longer than the frame
                "02000000",
                "ff000000", // unknown type
                "01000002" + "0069", // binary header cut off
                // remark, block, name and value lengths beyond their bounds
                "01000015" + "0069000201000000070000000000000001" + "00000000",
                "01000015" + "0069000201000000070000000000000000" + "00000001",
                "01000017" + "0069000201000000070000000000000000" + "00000002" + "0005",
                "0100001c" + "0069000201000000070000000000000000" + "00000007" + "0001" + "61" + "7fffffff",
                "01000015" + "00690002010000000700000000ffffffff" + "00000000"
            })
    void forgedLengthsAreMalformed(String afterLengthField) {
        ByteBuffer frame = ByteBuffer.wrap(HexFormat.of().parseHex(afterLengthField));

        assertThatThrownBy(() -> FrameCodec.decode(frame)).isInstanceOf(MalformedFrame.class);
    }

    @Test
    void lastOfRepeatedFieldsWins() throws MalformedFrame {
        Command command = decodeJson("{\"extFields\":{\"a\":\"1\",\"a\":\"2\"}}");

        assertThat(command.ext().get("a")).isEqualTo("2");
    }

    @Test
    void codeTooLargeForTheBinaryFormIsWrittenAsJson() throws MalformedFrame {
        Command command = Command.request(200_001, 1, ExtFields.EMPTY, Command.NO_BODY);

        byte[] frame = FrameCodec.encode(command, SerializeType.ROCKETMQ);

        assertThat(frame[4]).isEqualTo(SerializeType.JSON.code());
        assertThat(decode(frame).code()).isEqualTo(200_001);
    }

    @Test
    void bodyIsAViewOfTheFrameAndPositionsStay() throws MalformedFrame {
        byte[] body = {1, 2, 3};
        byte[] bytes =
                FrameCodec.encode(Command.request(1, 1, ExtFields.EMPTY, ByteBuffer.wrap(body)), SerializeType.JSON);
        ByteBuffer frame = ByteBuffer.wrap(bytes, 4, bytes.length - 4);

        Command command = FrameCodec.decode(frame);

        assertThat(command.body()).isEqualTo(ByteBuffer.wrap(body));
        assertThat(frame.position()).isEqualTo(4);
    }

    @Test
    void unpairedSurrogateInARemarkIsReplaced() throws MalformedFrame {
        Command command = Command.response(1, Reply.failed(1, "a\ud800b"));

        assertThat(decode(FrameCodec.encode(command, SerializeType.JSON)).remark())
                .isEqualTo("a?b");
    }

    private static Command decodeJson(String header) throws MalformedFrame {
        byte[] bytes = header.getBytes(StandardCharsets.UTF_8);
        ByteBuffer frame = ByteBuffer.allocate(4 + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .flip();
        return FrameCodec.decode(frame);
    }

    private static Command decode(byte[] frame) throws MalformedFrame {
        ByteBuffer buffer = ByteBuffer.wrap(frame);
        assertThat(buffer.getInt()).isEqualTo(frame.length - 4);
        return FrameCodec.decode(buffer);
    }
}
