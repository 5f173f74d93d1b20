package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PopRequestsTest {
    private static final PopReceipt RECEIPT = PopReceipt.parse("1000 1700000000000 60000 3 0 broker-a 1 1001");

    static List<Request> requests() {
        AckMessage ack = AckMessage.of("g", "t", RECEIPT);
        PopReceipt batch = new PopReceipt(5, 6, 7, 8, 2, "", 9, 5);
        return List.of(
                new PopMessage("g", "t", -1, 32, 60_000, 15_000, 1, true, "TAG", "a||b", true, "attempt"),
                ack,
                new ChangeInvisibleTime(ack, 5, true),
                new BatchAck("b", List.of(new BatchAck.Entry("g", "t", batch, List.of(5L, 14L)))),
                new PeekMessage("g", "t", 2, 3),
                new PopNotification("g", "t", -1, 1, 2, true, "attempt"),
                new PollingInfo("g", "t", 1),
                new QueryAssignment("t", "g", "c", "AVG", true),
                new SetRequestMode("t", "g", true, 3));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void roundTrips(Request request) {
        assertThat(decode(request.spec(), request.toExt(), request.body())).isEqualTo(request);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void corruptInputIsDecodedOrRefused(Request request) {
        Random random = new Random(request.spec().code());
        for (int i = 0; i < 2_000; i++) {
            ExtFields.Builder fields = ExtFields.builder();
            request.toExt()
                    .forEach((name, value) -> fields.put(name, random.nextInt(4) > 0 ? value : corrupt(value, random)));
            String body = StandardCharsets.UTF_8.decode(request.body()).toString();
            try {
                assertThat(decode(request.spec(), fields.build(), StandardCharsets.UTF_8.encode(corrupt(body, random))))
                        .isInstanceOf(request.getClass());
            } catch (RequestFailed refusal) {
                assertThat(refusal.remark()).isNotBlank();
            }
        }
    }

    @Test
    void readsABatchOfApacheRocketMq() {
        String body = "{\"acks\":[{\"b\":\"AQI=\",\"c\":\"g\",\"it\":0,\"pt\":4,\"q\":0,\"r\":\"0\",\"rq\":0,\"so\":10,"
                + "\"t\":\"t\"}],\"brokerName\":\"bn\"}";

        BatchAck batch = (BatchAck) decode(BatchAck.SPEC, ExtFields.EMPTY, StandardCharsets.UTF_8.encode(body));

        assertThat(batch.entries().get(0).offsets()).containsExactly(10L, 19L);
        assertThat(StandardCharsets.UTF_8.decode(batch.body()).toString()).isEqualTo(body);
    }

    private static String corrupt(String text, Random random) {
        int at = random.nextInt(text.length() + 1);
        String inserted =
                List.of("", " ", "-", "\"", "99999999999", "{", "null").get(random.nextInt(7));
        return text.substring(0, at) + inserted + text.substring(Math.min(text.length(), at + random.nextInt(4)));
    }

    private static Request decode(RequestSpec<?> spec, ExtFields fields, ByteBuffer body) {
        return spec.decode(Command.request(spec.code(), 0, fields, body));
    }
}
