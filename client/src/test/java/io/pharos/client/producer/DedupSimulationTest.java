package io.pharos.client.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.client.SimulatedCluster;
import io.pharos.client.SimulatedCluster.Call;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the producer sends, and sends again, to a topic with a deduplication window. */
class DedupSimulationTest {
    private static final Duration CALLBACK = Duration.ofMinutes(1);
    private static final Message PLAIN = Message.of("T", "x");
    private static final Reply STORED = Reply.ok(ExtFields.builder()
            .put("msgId", "id")
            .put("queueId", 0)
            .put("queueOffset", 0)
            .put(Deduplication.WINDOW_FIELD, 60_000)
            .build());

    private final SimulatedCluster cluster = new SimulatedCluster();
    private final Producer producer = new ProducerBuilder(cluster.context()).start();

    private CompletableFuture<SendReceipt> send(Message message) {
        CompletableFuture<SendReceipt> sent = producer.sendAsync(message);
        cluster.advanceMillis(0);
        return sent;
    }

    private String groupOf(Message message) {
        return send(message).orTimeout(1, TimeUnit.MINUTES).join().queue().brokerName();
    }

    private List<Call> sends() {
        return cluster.calls(SendMessage.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void uncertainSendIsRepeatedAtTheSameGroup(boolean isFirstSend) {
        cluster.route(Map.of("a", 6, "b", 6));
        cluster.brokers = call -> call.respond(STORED);
        if (!isFirstSend) {
            groupOf(PLAIN);
            cluster.calls.clear();
        }
        cluster.brokers = call -> {
            if (!(call.request() instanceof SendMessage) || sends().size() > 1) {
                call.respond(STORED);
            }
        };

        CompletableFuture<SendReceipt> sent = send(PLAIN);
        cluster.advanceMillis(4_000);

        assertThat(sent).succeedsWithin(CALLBACK);
        assertThat(sends())
                .extracting(Call::broker)
                .hasSize(2)
                .containsOnly(sends().get(0).broker());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void uncertainSendFailsRatherThanMoves(boolean isOrdered) {
        cluster.route(Map.of("a", 6));
        cluster.brokers = call -> call.respond(STORED);
        groupOf(PLAIN);
        cluster.brokers = call -> call.respond(call.broker().equals("a") ? Reply.failed(14, "not confirmed") : STORED);

        CompletableFuture<SendReceipt> sent = send(isOrdered ? PLAIN.withOrderingKey("k") : PLAIN);
        cluster.route(Map.of("a", 4, "b", 6));
        cluster.advanceMillis(10_000);

        assertThat(sent).failsWithin(CALLBACK).withThrowableThat().withCauseInstanceOf(UnavailableException.class);
        assertThat(sends()).extracting(Call::broker).containsOnly("a");
    }

    @Test
    void sendThatNeverLeftMovesToAnotherGroup() {
        cluster.route(Map.of("a", 6, "b", 6));
        cluster.brokers = call -> call.respond(STORED);
        groupOf(PLAIN);
        cluster.brokers = call -> {
            if (call.broker().equals("a")) {
                call.response()
                        .completeExceptionally(new IOException("no connection", new java.net.ConnectException()));
            } else {
                call.respond(STORED);
            }
        };

        assertThat(List.of(groupOf(PLAIN), groupOf(PLAIN))).containsOnly("b");
    }

    @Test
    void newGroupTakesOnlyItsShareOfTheIdempotencyKeys() {
        cluster.brokers = call -> call.respond(STORED);
        List<Message> messages = IntStream.range(0, 300)
                .mapToObj(i -> PLAIN.withIdempotencyKey("order-" + i))
                .toList();
        cluster.route(Map.of("a", 6, "b", 6));
        List<String> before = messages.stream().map(this::groupOf).toList();
        cluster.route(Map.of("a", 6, "b", 6, "c", 6));
        List<String> after = messages.stream().map(this::groupOf).toList();

        for (int i = 0; i < messages.size(); i++) {
            assertThat(after.get(i)).isIn(before.get(i), "c");
        }
        assertThat(Stream.of("a", "b", "c").map(group -> Collections.frequency(after, group)))
                .allSatisfy(keys -> assertThat(keys).isBetween(70, 130));
    }

    @Test
    void idempotencyKeyWaitsForItsRestartingGroup() {
        cluster.brokers = call -> call.respond(STORED);
        cluster.route(Map.of("a", 6, "b", 6));
        Message keyed = PLAIN.withIdempotencyKey("order");
        String home = groupOf(keyed);
        cluster.route(Map.of(home.equals("a") ? "b" : "a", 6));

        CompletableFuture<SendReceipt> sent = send(keyed);
        cluster.advanceMillis(5_000);
        cluster.route(Map.of("a", 6, "b", 6));
        cluster.advanceMillis(100);

        assertThat(sent).succeedsWithin(CALLBACK);
        assertThat(sends()).extracting(Call::broker).containsExactly(home, home);
    }

    @Test
    void longIdempotencyKeyIsRefused() {
        assertThatThrownBy(() -> PLAIN.withIdempotencyKey("k".repeat(257))).hasMessageContaining("at most 256 bytes");
    }
}
