package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pharos.client.error.BrokerException;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.metrics.ClientMetrics;
import io.pharos.client.metrics.MicrometerMetrics;
import io.pharos.client.producer.Producer;
import io.pharos.testkit.TestPorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProducerTest extends ClusterFixture {
    @Test
    void firstSendCreatesTheTopicAndKeepsAllFields() {
        SendReceipt receipt = producer.send(Message.of("Fresh", "héllo")
                .withTag("paid")
                .withKeys("k1", "k2")
                .withProperty("城市", "北京"));

        ReceivedMessage message = read("Fresh", 1).get(0);
        assertThat(message.text()).isEqualTo("héllo");
        assertThat(message.tag()).contains("paid");
        assertThat(message.keys()).containsExactly("k1", "k2");
        assertThat(message.properties()).isEqualTo(Map.of("城市", "北京"));
        assertThat(new SendReceipt(message.messageId(), message.queue(), message.queueOffset()))
                .isEqualTo(receipt);
    }

    @ParameterizedTest
    @EnumSource
    void eachReceiptOfRandomBatchesNamesItsOwnMessage(Compression compression) {
        String topic = cluster.topic("Receipts" + compression, 4);
        Producer compressing = client.producer()
                .sendTimeout(TIMEOUT)
                .compression(compression, 500)
                .start();
        Random random = new Random(compression.name().hashCode());
        Map<String, CompletableFuture<SendReceipt>> sent = new HashMap<>();
        for (int i = 0; i < 500; i++) {
            String body = i + "é".repeat(random.nextInt(1000));
            sent.put(body, compressing.sendAsync(Message.of(topic, body).withProperty("body", body)));
        }

        for (ReceivedMessage message : read(topic, 500)) {
            assertThat(sent.remove(message.text()).join())
                    .isEqualTo(new SendReceipt(message.messageId(), message.queue(), message.queueOffset()));
            assertThat(message.property("body")).contains(message.text());
            assertThat(message.storedBody().remaining() < message.body().length)
                    .isEqualTo(compression != Compression.NONE && message.body().length >= 500);
        }
    }

    @Test
    void messageThatTheBrokerRejectsFailsAlone() {
        String topic = cluster.topic("OneBad", 1);
        List<CompletableFuture<SendReceipt>> sent = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            sent.add(producer.sendAsync(
                    Message.of(topic, new byte[i == 25 ? 100_001 : 1]).withOrderingKey("k")));
        }
        producer.flush();

        assertThatThrownBy(sent.remove(25)::join)
                .cause()
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining("maxMessageSize");
        assertThat(sent)
                .extracting(receipt -> Long.toString(receipt.join().queueOffset()))
                .isEqualTo(numbers(0, 49));
    }

    @Test
    void closeFlushesOneWayAndDelayedMessages() {
        String topic = cluster.topic("Flushed", 1);
        producer.sendOneWay(Message.of(topic, "late").withDelayLevel(1));
        numbers(0, 100).forEach(body -> producer.sendOneWay(Message.of(topic, body)));
        producer.close();

        assertThat(read(topic, 101))
                .filteredOn(message -> message.text().equals("late"))
                .singleElement()
                .matches(late ->
                        Duration.between(late.bornTime(), late.storeTime()).toMillis() >= 1000);
        assertThatThrownBy(() -> producer.send(Message.of(topic, "x"))).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void throwingMetricsDoNotAffectSends() {
        ClientMetrics broken = new ClientMetrics() {
            @Override
            public void sent(String topic, int messages, long requestNanos) {
                throw new IllegalStateException("broken");
            }
        };
        PharosClient metered = cluster.client().metrics(broken).connect();
        assertThat(metered.producer().start().sendAsync(Message.of(cluster.topic("Metered", 1), "x")))
                .succeedsWithin(TIMEOUT);
        metered.close();
    }

    @Test
    void callbackMaySendSynchronously() {
        Message message = Message.of(cluster.topic("Chained", 1), "x");
        assertThat(producer.sendAsync(message)
                        .thenApply(first -> producer.send(message).queueOffset()))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(1L);
    }

    @Test
    void invalidInputFailsBeforeAnythingIsSent() {
        Message valid = Message.of("T", "x");
        Map<String, Supplier<?>> cases = Map.of(
                "may only have", () -> Message.of("a b", "x"),
                "body is empty", () -> Message.of("T", ""),
                "reserved", () -> valid.withProperty("DELAY", "3"),
                "U+0002", () -> valid.withTag("a\2DELAY"),
                "space", () -> valid.withKeys("a b"),
                "maxMessageBytes", () -> producer.send(Message.of("T", new byte[(4 << 20) + 1])),
                "into the body", () -> producer.send(valid.withProperty("p", "x".repeat(32_000))),
                "group [a.b]", () -> client.consumer("a.b"),
                "host:port", () -> PharosClient.connect("localhost"));
        cases.forEach((text, call) -> assertThatThrownBy(call::get)
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining(text));
    }

    @Test
    void unknownTopicIsNamed() {
        CompletableFuture<SendReceipt> sent =
                client.producer().autoCreateTopics(false).start().sendAsync(Message.of("Typo", "x"));
        assertThatThrownBy(() -> client.consumer("g").subscribe("Typo").startPolling())
                .isInstanceOf(TopicNotFoundException.class);
        assertThatThrownBy(sent::join)
                .hasCauseInstanceOf(TopicNotFoundException.class)
                .hasMessageContaining("pharos topic create Typo");
    }

    @Test
    void unreachableNameServerIsNamedOrSkipped() {
        String dead = "127.0.0.1:" + TestPorts.reserve();
        Message message = Message.of(cluster.topic("Failover", 1), "x");
        try (PharosClient lost = PharosClient.builder(dead)
                        .requestTimeout(Duration.ofMillis(100))
                        .connect();
                PharosClient both = PharosClient.connect(dead + ";" + cluster.nameServer.address())) {
            assertThatThrownBy(() -> lost.producer()
                            .sendTimeout(Duration.ofMillis(200))
                            .start()
                            .send(message))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining(dead);
            assertThatThrownBy(() -> lost.consumer("g").subscribe("T").startPolling())
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining(dead);
            assertThat(both.producer()
                            .sendTimeout(TIMEOUT)
                            .start()
                            .send(message)
                            .queueOffset())
                    .isZero();
        }
    }

    @Test
    void namespaceIsOnTheWireButNotInTheApiOrMetrics() {
        cluster.topic("shop%Orders", 1);
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (PharosClient shop = cluster.client()
                .namespace("shop")
                .metrics(new MicrometerMetrics(registry))
                .connect()) {
            assertThat(shop.producer().start().send(Message.of("Orders", "x")).queue())
                    .isEqualTo(shop.queues("Orders").get(0));
            List<String> topics = new CopyOnWriteArrayList<>();
            shop.consumer("billing").subscribe("Orders").listen(message -> topics.add(message.topic()));
            await().until(() -> topics.equals(List.of("Orders")));
        }
        assertThat(cluster.offset("shop%billing", "shop%Orders")).isOne();
        assertThat(registry.get("pharos.producer.messages")
                        .tags("topic", "Orders", "result", "success")
                        .counter()
                        .count())
                .isOne();
        assertThat(registry.get("pharos.consumer.listener")
                        .tags("group", "billing", "result", "success")
                        .timer()
                        .count())
                .isOne();
    }
}
