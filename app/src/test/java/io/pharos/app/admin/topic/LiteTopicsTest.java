package io.pharos.app.admin.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.LiteConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's page on lite topics, with two brokers. */
@Timeout(180)
class LiteTopicsTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private OperatedCluster cluster;
    private PharosClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        cluster.startBroker("broker-a");
        cluster.startBroker("broker-b");
        client = PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void theCommandsOfTheManualWorkAndADrainSeesTheBacklog() throws IOException {
        List<String> printed = Files.readAllLines(Path.of("../docs/applications/lite-topics.md")).stream()
                .filter(line -> line.startsWith("$ pharos "))
                .map(line -> cluster.ok(line.substring("$ pharos ".length())))
                .toList();

        assertThat(printed.get(4)).isEqualToIgnoringNewLines("hello");
        assertThat(printed.get(5))
                .containsPattern("gateways +0 ")
                .containsPattern("(?s)bob +broker-. +1 +1 .*alice +broker-. +1 +0 ");
        assertThat(cluster.ok("lite list chats --prefix al"))
                .containsPattern("gateways +1 ")
                .doesNotContain("bob");
        assertThat(cluster.fails("lite reset chats carol -g gateways --to 0 --yes"))
                .contains("pharos lite list chats");
        assertThat(drainStatus())
                .contains("1 unconsumed in lite topics", "1 messages in lite topics that no group reads");
        assertThat(cluster.ok("consume chats -g gateways --lite alice --lite bob --count 2"))
                .contains("hello", "welcome");
        assertThat(drainStatus()).doesNotContain("chats");

        // No lite group receives a message without a name, so their lag does not show it.
        cluster.ok("produce chats unnamed");
        assertThat(drainStatus()).contains("1 messages in no lite topic");
        assertThat(cluster.ok("consume chats -g archive --count 3")).contains("unnamed");
        assertThat(drainStatus()).doesNotContain("chats");
    }

    @Test
    void backlogStaysVisibleWhenTheBindingOrTheTypeChanges() {
        cluster.ok("topic create chats -q 1 --attribute message.type=LITE");
        cluster.ok("group create gateways --attribute lite.bind.topic=chats");
        cluster.ok("produce chats first --lite alice");
        cluster.ok("consume chats -g gateways --lite alice --count 1");
        cluster.ok("consume chats -g audit --count 1");
        cluster.ok("group update audit --attribute lite.bind.topic=chats");
        cluster.ok("produce chats second --lite alice");
        String forgetQueues = "group forget audit -t chats";
        assertThat(cluster.ok("group list --min-lag 1")).contains("audit");
        assertThat(drainStatus()).contains("group audit on chats", forgetQueues);
        cluster.ok("consume chats -g audit --lite alice --count 2");
        assertThat(cluster.ok(forgetQueues + " -y")).contains("gives up 1 ");
        assertThat(cluster.ok("group list --min-lag 1")).contains("gateways").doesNotContain("audit");
        assertThat(drainStatus()).doesNotContain("audit");
        try (LiteConsumer audit = client.consumer("audit").startLite("chats")) {
            audit.subscribe("alice");
            assertThat(cluster.ok("lite list chats")).containsPattern("audit +0 ");
        }

        cluster.ok("topic update chats --attribute message.type=NORMAL");
        assertThat(cluster.ok("lite list chats")).containsPattern("gateways +1 ");
        assertThat(drainStatus()).contains("1 unconsumed in lite topics");
        assertThat(cluster.run("doctor").out()).contains("cannot receive its 1 unconsumed");
        cluster.ok("topic update chats --attribute message.type=LITE");

        String forget = "group forget gateways -t chats";
        assertThat(cluster.fails(forget + " -y")).contains("is bound");
        cluster.ok("group update gateways --attribute lite.bind.topic=calls");
        assertThat(cluster.ok("lite list chats")).containsPattern("gateways +1 ");
        assertThat(drainStatus()).contains("1 unconsumed in lite topics", forget);
        assertThat(cluster.run("doctor").out()).contains("1 unconsumed", forget);

        cluster.ok("group update audit --remove-attribute lite.bind.topic");
        cluster.ok("topic update chats --attribute message.type=NORMAL");
        assertThat(drainStatus()).contains("1 unconsumed in lite topics", forget);

        assertThat(cluster.run("doctor").out()).contains("1 unconsumed", forget);
        assertThat(cluster.ok(forget + " -y")).contains("gives up 1 ");
        assertThat(drainStatus() + cluster.run("doctor").out()).doesNotContain("gateways");
    }

    private String drainStatus() {
        return Stream.of("broker-a", "broker-b")
                .map(broker -> cluster.run("drain status " + broker).out())
                .collect(Collectors.joining());
    }

    @Test
    void aBurstKeepsTheOrderOfEachNameAndIsDeduplicated() {
        cluster.ok("topic create chats --queues 2 --dedup 10m --attribute message.type=LITE");
        assertThatThrownBy(() -> client.consumer("unbound").startLite("chats"))
                .hasMessageContaining("lite.bind.topic=chats");
        cluster.ok("group create gateways --attribute lite.bind.topic=chats");
        LiteConsumer consumer = client.consumer("gateways").startLite("chats");
        IntStream.range(0, 10).forEach(name -> consumer.subscribe("n" + name));
        Producer producer = client.producer().sendTimeout(LONG).start();
        List<CompletableFuture<SendReceipt>> receipts = IntStream.range(0, 600)
                .map(number -> number % 300)
                .mapToObj(number -> producer.sendAsync(Message.of("chats", "" + number / 10)
                        .withLiteTopic("n" + number % 10)
                        .withIdempotencyKey("key" + number)))
                .toList();
        assertThat(receipts.stream()
                        .map(receipt -> receipt.join().queue().brokerName())
                        .distinct())
                .hasSize(2);

        PoppedMessage suspended = consumer.receive(1, LONG, LONG).get(0);
        consumer.suspend(suspended, Duration.ZERO);
        Map<String, Long> next = new HashMap<>();
        for (int received = 0; received < 300; ) {
            for (PoppedMessage popped : consumer.receive(32, LONG, LONG)) {
                ReceivedMessage message = popped.message();
                long offset = next.merge(message.liteTopic().orElseThrow(), 1L, Long::sum) - 1;
                assertThat(message.text()).isEqualTo("" + offset);
                assertThat(message.liteOffset()).hasValue(offset);
                assertThat(message.retries()).isZero();
                assertThat(message.properties()).isEmpty();
                assertThat(message.idempotencyKey()).isPresent();
                consumer.ack(popped);
                received++;
            }
        }

        assertThat(consumer.receive(32, LONG, Duration.ZERO)).isEmpty();
        consumer.unsubscribe("n1");
        consumer.subscribe("n1", 29);
        assertThat(consumer.receive(32, LONG, LONG))
                .extracting(popped -> popped.message().text())
                .containsExactly("29");
        consumer.close();
        assertThat(cluster.ok("lite list chats")).containsPattern("gateways +1 +1 +0 +0");
        assertThatThrownBy(() -> Message.of("chats", "x").withLiteTopic("a b"))
                .isInstanceOf(InvalidArgumentException.class);
    }

    @Test
    void positionIsRefusedWhileABrokerGroupIsDownAndAppliesAfterwards() throws Exception {
        cluster.ok("topic create chats --queues 1 --attribute message.type=LITE");
        cluster.ok("group create gateways --attribute lite.bind.topic=chats");
        await().until(() -> client.queues("chats").size() == 2);
        String owner = client.producer()
                .sendTimeout(LONG)
                .start()
                .send(Message.of("chats", "hello").withLiteTopic("alice"))
                .queue()
                .brokerName();
        LiteConsumer consumer = client.consumer("gateways").startLite("chats");
        consumer.subscribe("alice");
        consumer.ack(consumer.receive(1, LONG, LONG).get(0));

        cluster.stopBroker(owner);
        await().until(() -> client.queues("chats").size() == 1);
        consumer.unsubscribe("alice");
        assertThatThrownBy(() -> consumer.subscribe("alice", 0))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining(owner);
        assertThat(consumer.subscriptions()).isEmpty();
        try (LiteConsumer late = client.consumer("gateways").startLite("chats")) {
            assertThatThrownBy(() -> late.subscribe("alice", 0), "it has never seen the group")
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining(owner);
        }

        cluster.startBroker(owner);
        await().until(() -> client.queues("chats").size() == 2);
        consumer.subscribe("alice", 0);
        assertThat(consumer.receive(1, LONG, LONG))
                .extracting(popped -> popped.message().text())
                .containsExactly("hello");
    }

    @Test
    void deadLetterIsResentToItsNameOnceTheOperatorAcceptsOtherReaders() {
        cluster.ok("topic create chats --attribute message.type=LITE");
        cluster.ok("group create gateways --max-retries 0 --attribute lite.bind.topic=chats");
        cluster.ok("group create audit --attribute lite.bind.topic=chats");
        String poison = client.producer()
                .start()
                .send(Message.of("chats", "poison").withLiteTopic("alice"))
                .messageId();
        cluster.ok("produce chats next --lite alice");
        try (LiteConsumer consumer = client.consumer("gateways").startLite("chats")) {
            consumer.subscribe("alice");
            consumer.receive(32, LONG, LONG).forEach(popped -> consumer.changeInvisibleTime(popped, Duration.ZERO));
            PoppedMessage next = consumer.receive(32, LONG, LONG).get(0);
            assertThat(next.message().text()).isEqualTo("next");
            consumer.ack(next);

            assertThat(cluster.run("dlq resend gateways --yes").toString()).contains("audit", "--all-groups");
            assertThat(cluster.ok("dlq resend gateways --all-groups --yes")).contains("1 resent");

            assertThat(consumer.receive(32, LONG, LONG))
                    .extracting(
                            popped -> popped.message().text() + popped.message().retries())
                    .containsExactly("poison0");
        }

        cluster.ok("topic create news --attribute message.type=LITE");
        cluster.ok("group update gateways --attribute lite.bind.topic=news");
        assertThat(cluster.fails("dlq resend gateways -y --id " + poison)).contains("is from topic chats");
    }
}
