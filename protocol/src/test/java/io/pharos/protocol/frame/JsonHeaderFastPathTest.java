package io.pharos.protocol.frame;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Tags;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Tags.SCALED)
class JsonHeaderFastPathTest {
    private static final String APACHE_HEADER =
            "{\"code\":105,\"extFields\":{\"acceptStandardJsonOnly\":\"true\",\"topic\":\"T\"},\"flag\":0,\"language\":\"JAVA\",\"opaque\":-17,\"remark\":\"a"
                    + " b\",\"serializeTypeCurrentRPC\":\"JSON\",\"version\":513}";

    @Test
    void decodesApacheRocketMqHeaders() throws MalformedFrame {
        ExtFields fields = ExtFields.builder()
                .put("acceptStandardJsonOnly", "true")
                .put("topic", "T")
                .build();
        assertThat(decode(APACHE_HEADER))
                .isEqualTo(new Command(105, Language.JAVA, 513, -17, 0, "a b", fields, Command.NO_BODY));
        assertThat(decode("{\"code\":0,\"extFields\":{}}").ext()).isSameAs(ExtFields.EMPTY);
    }

    @Test
    void decodesMessageProperties() throws MalformedFrame {
        assertThat(decode("{\"code\":310,\"extFields\":{\"i\":\"KEYS\\u0001a b\\u0002WAIT\\u0001true\\u0002\"}}")
                        .ext()
                        .get("i"))
                .isEqualTo("KEYS\1a b\2WAIT\1true\2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{}",
                "{\"code\":1",
                "{\"code\":1}x",
                "{\"code\": 1}",
                "{code:1}",
                "{\"code\":01}",
                "{\"code\":-}",
                "{\"code\":1234567890}",
                "{\"code\":1.5}",
                "{\"code\":1e2}",
                "{\"code\":\"1\"}",
                "{\"code\":1,}",
                "{\"other\":1}",
                "{\"remark\":null}",
                "{\"remark\":\"a\\n\"}",
                "{\"remark\":\"é\"}",
                "{\"remark\":\"\t\"}",
                "{\"remark\":\"a\\u000\"}",
                "{\"remark\":\"a\\u000a\"}",
                "{\"remark\":\"a\\u0011\"}",
                "{\"remark\":\"\\u0001",
                "{\"remark\":\"\\u0001é\"}",
                "{\"remark\":\"\\u0001\\\\\"}",
                "{\"extFields\":{\"a\":1}}",
                "{\"extFields\":{\"a\":\"b\",}}",
                "{\"extFields\":{\"a\":\"b\"",
                "{\"extFields\":null}"
            })
    void otherHeadersFallBackToTheFullParser(String header) throws MalformedFrame {
        assertThat(JsonHeaderFastPath.decode(header.getBytes(UTF_8), Command.NO_BODY))
                .isNull();
    }

    @Test
    void truncatedHeaderFallsBack() throws MalformedFrame {
        for (int length = 0; length < APACHE_HEADER.length(); length++) {
            assertThat(JsonHeaderFastPath.decode(
                            APACHE_HEADER.substring(0, length).getBytes(UTF_8), Command.NO_BODY))
                    .as("%s characters", length)
                    .isNull();
        }
    }

    @Property(tries = 20_000)
    void agreesWithTheFullParser(@ForAll("pieces") String header) throws MalformedFrame {
        byte[] bytes = header.getBytes(UTF_8);
        Command fast = JsonHeaderFastPath.decode(bytes, Command.NO_BODY);
        if (fast != null) {
            assertThat(JsonHeader.decode(bytes, Command.NO_BODY)).isEqualTo(fast);
        }
    }

    /** Headers of supported fields in any order and number, occasionally with an unsupported one. */
    @Provide
    Arbitrary<String> pieces() {
        Arbitrary<String> member = Arbitraries.frequencyOf(
                Tuple.of(
                        12,
                        Arbitraries.of(
                                "\"code\":7",
                                "\"code\":-0",
                                "\"version\":999999999",
                                "\"opaque\":-999999999",
                                "\"flag\":1",
                                "\"language\":\"GO\"",
                                "\"language\":\"go\"",
                                "\"remark\":\"\"",
                                "\"remark\":\"x y/'~\"",
                                "\"remark\":\"a\\u0001b\\u0002\\u0009\"",
                                "\"extFields\":{\"\\u0000\":\"c\\u0002\"}",
                                "\"extFields\":{}",
                                "\"extFields\":{\"a\":\"b\"}",
                                "\"extFields\":{\"a\":\"\",\"a\":\"c\",\"\":\"d\"}",
                                "\"serializeTypeCurrentRPC\":\"JSON\"")),
                Tuple.of(
                        1,
                        Arbitraries.of(
                                "\"code\":00", "\"x\":1", "\"code\":null", "'flag':1", "\"remark\":\"\u007f\"")));
        return member.list().ofMaxSize(6).map(members -> "{" + String.join(",", members) + "}");
    }

    private static Command decode(String header) throws MalformedFrame {
        Command fast = JsonHeaderFastPath.decode(header.getBytes(UTF_8), Command.NO_BODY);
        if (fast == null) {
            throw new AssertionError("left to the library: " + header);
        }
        return fast;
    }
}
