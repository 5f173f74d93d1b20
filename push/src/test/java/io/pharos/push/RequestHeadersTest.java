package io.pharos.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import io.pharos.base.Clock;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import java.net.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestHeadersTest {
    private final RequestHeaders headers = new RequestHeaders(Targets.of("http://127.0.0.1/"), Clock.system());

    private record Stored(String topic, String messageId, String text, int retries, Map<String, String> allProperties)
            implements ReceivedMessage {
        @Override
        public MessageQueue queue() {
            return new MessageQueue(topic, "a", 0);
        }

        @Override
        public long queueOffset() {
            return 0;
        }

        @Override
        public byte[] body() {
            return text.getBytes(UTF_8);
        }

        @Override
        public ByteBuffer storedBody() {
            return ByteBuffer.wrap(body());
        }

        @Override
        public Optional<String> property(String name) {
            return Optional.ofNullable(allProperties.get(name));
        }

        @Override
        public Instant bornTime() {
            return Instant.EPOCH;
        }

        @Override
        public Instant storeTime() {
            return Instant.EPOCH;
        }
    }

    private Map<String, String> of(Stored message) {
        Map<String, String> written = new HashMap<>();
        headers.write(message, message.body(), headers.webhookId(message, message.body()), written::put);
        return written;
    }

    private String idOf(String topic, String id, String text, int retries) {
        return of(new Stored(topic, id, text, retries, Map.of())).get("webhook-id");
    }

    @Test
    void publishedVerifierAcceptsEitherSecretAndNoOtherBody() throws Exception {
        Map<String, List<String>> lists = new HashMap<>();
        of(new Stored("Orders", "a.b", "订单 7", 0, Map.of())).forEach((name, value) -> lists.put(name, List.of(value)));
        HttpHeaders request = HttpHeaders.of(lists, (name, value) -> true);

        new Webhook(Targets.SECRET).verify("订单 7", request);
        new Webhook(Targets.NEXT_SECRET).verify("订单 7", request);
        assertThatThrownBy(() -> new Webhook(Targets.SECRET).verify("订单 8", request))
                .isInstanceOf(WebhookVerificationException.class);
    }

    @Test
    void idHasNoDotAndIsSharedOnlyByAttemptsOfOneMessage() {
        String id = idOf("Orders", "a.b", "one", 0);

        assertThat(id).matches("msg_[0-9a-f]{32}").isEqualTo(idOf("Orders", "a.b", "one", 3));
        assertThat(List.of(
                        idOf("Orders", "a_b", "one", 0), idOf("Orders", "a.b", "two", 0), idOf("T", "a.b", "one", 0)))
                .doesNotContain(id);
    }

    @Test
    void fieldsTravelAsHeaders() {
        Map<String, String> properties = Map.of(
                "__SHARDINGKEY", "order-7",
                "TAGS", "paid",
                "KEYS", "x y",
                "TRACE_CONTEXT", "00-ab-cd-01",
                "Content-Type", "application/json");

        assertThat(of(new Stored("%DLQ%g", "ID", "{}", 2, properties)))
                .containsEntry("Pharos-Id", "ID")
                .containsEntry("Pharos-Topic", "%25DLQ%25g")
                .containsEntry("Pharos-Key", "order-7")
                .containsEntry("Pharos-Tag", "paid")
                .containsEntry("Pharos-Lookup-Keys", "x%20y")
                .containsEntry("Pharos-Attempt", "3")
                .containsEntry("Content-Type", "application/json")
                .containsEntry("traceparent", "00-ab-cd-01")
                .containsEntry("ce-source", "/topics/%2525DLQ%2525g")
                .containsEntry("ce-type", "paid")
                .containsEntry("ce-time", "1970-01-01T00:00:00Z")
                .containsEntry("Authorization", "Bearer " + Targets.TOKEN);
    }

    @Test
    void cloudEventKeepsItsOwnAttributes() {
        Map<String, String> event =
                Map.of("ce-id", "7", "ce-type", "order.paid", "ce-source", "/shop", "ce-subject", "a%20b");

        assertThat(of(new Stored("Orders", "ID", "{}", 0, event))).containsAllEntriesOf(event);
        assertThat(of(new Stored("Orders", "ID", "{}", 0, Map.of("ce-subject", "a\r\nb", "ce-other", "x"))))
                .doesNotContainKeys("ce-subject", "ce-other");
    }

    @Test
    void usersTextStaysInsideItsHeader() {
        String text = "é\u007f\r\nX-Admin: 1";
        Map<String, String> properties = new HashMap<>();
        List.of("__SHARDINGKEY", "TAGS", "KEYS", "Content-Type", "traceparent", "tracestate", "X-Admin", text)
                .forEach(name -> properties.put(name, text));

        Map<String, String> written = of(new Stored("Orders", text, "body", 0, properties));

        assertThat(written.values()).allMatch(value -> value.matches("[ -~]+"));
        assertThat(written)
                .doesNotContainKeys("X-Admin", "traceparent", "tracestate")
                .containsEntry("Content-Type", Target.DEFAULT_CONTENT_TYPE)
                .containsEntry("Pharos-Key", "%C3%A9%7F%0D%0AX-Admin:%201");
        assertThat(written.get("Pharos-Properties")).contains("\"X-Admin\":\"\\u00E9\\u007F\\r\\nX-Admin: 1\"");
    }
}
