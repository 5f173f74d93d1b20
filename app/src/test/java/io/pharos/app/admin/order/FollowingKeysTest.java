package io.pharos.app.admin.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.request.Stage;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.LiteConsumer;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deduplication, lite topics, timers and transactions while keys move, and commands where keys cannot move in order. */
@Tag(Tags.INTEGRATION)
class FollowingKeysTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration BRIEF = Duration.ofMillis(500);

    /** In a topic with one queue on each of two broker groups, these are on broker-a. */
    private static final String KEY = "0";

    private static final List<String> NAMES = IntStream.range(0, 20)
            .mapToObj(number -> "user" + number)
            .filter(name -> LiteTopics.queueIndex(name.hashCode(), 2) == 0)
            .limit(2)
            .toList();

    @TempDir
    Path directory;

    private OperatedCluster cluster;
    private final Map<String, BrokerClient> brokers = new TreeMap<>();
    private final Map<String, Integer> ports = new HashMap<>();
    private PharosClient client;
    private Producer producer;

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 1);
        client = PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect();
        producer = client.producer().sendTimeout(LONG).start();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private void startBrokers() throws Exception {
        startBrokers(0);
    }

    /** Restarts those that run. */
    private void startBrokers(int graceSeconds) throws Exception {
        for (String name : List.of("broker-a", "broker-b")) {
            if (brokers.containsKey(name)) {
                cluster.stopBroker(name);
            }
            int port = ports.computeIfAbsent(name, first -> TestPorts.reserve());
            brokers.put(
                    name, cluster.startBroker(name, "listenPort=" + port, "permissionGraceSeconds=" + graceSeconds));
        }
    }

    private long stored(String topic) {
        return brokers.values().stream()
                .mapToLong(broker -> Messages.read(broker, topic, 0).size())
                .sum();
    }

    private List<String> sendInvoices(Message template) {
        return IntStream.range(0, 24)
                .mapToObj(number -> producer.send(template.withIdempotencyKey("invoice-" + number))
                        .messageId())
                .toList();
    }

    @Test
    void idempotencyKeysStayDuplicatesThroughAnAddedGroupAndADrain() throws Exception {
        startBrokers();
        cluster.ok("topic create invoices -q 1 --dedup 10m");
        Message invoice = Message.of("invoices", "due");
        List<String> first = sendInvoices(invoice);

        brokers.put("broker-c", cluster.startBroker("broker-c"));
        cluster.ok("broker add broker-c");
        await().until(() -> client.queues("invoices").size() == 3);
        assertThat(sendInvoices(invoice)).isEqualTo(first);
        cluster.fails("drain broker-a -y --deadline 0s");
        assertThat(sendInvoices(invoice)).isEqualTo(first);

        assertThat(stored("invoices")).isEqualTo(first.size());
        assertThat(cluster.run("drain broker-a -y --deadline 0s").err()).contains("deduplication");
        assertThat(KeyMoves.readInOrderAt(brokers.get("broker-b")))
                .as("topics with slots")
                .isEmpty();
    }

    @Test
    void idempotencyKeysStayDuplicatesThroughAFence() throws Exception {
        startBrokers();
        cluster.ok("topic create orders -q 1 --attribute message.type=FIFO");
        cluster.ok("topic create invoices -q 1 --dedup 10m");
        Message invoice = Message.of("invoices", "due");
        List<String> first = sendInvoices(invoice);

        assertThat(cluster.expect(0, "fence set broker-a -y").err()).contains("before a long stop");

        assertThat(sendInvoices(invoice)).isEqualTo(first);
        assertThat(stored("invoices")).isEqualTo(first.size());
    }

    @Test
    void repeatOfAMovedOrderingKeyIsADuplicateUntilItsWindowEnds() throws Exception {
        startBrokers();
        cluster.ok("topic create invoices -q 1 --dedup 10m");
        cluster.ok("topic rebalance invoices");
        Message invoice = Message.of("invoices", "due").withOrderingKey(KEY).withIdempotencyKey("invoice");
        SendReceipt first = producer.send(invoice);
        new KeyMoves(cluster.newClient()).leave("broker-a");

        SendReceipt repeat = producer.send(invoice);
        assertThat(repeat.queue().brokerName()).isNotEqualTo(first.queue().brokerName());
        assertThat(repeat.messageId()).isEqualTo(first.messageId());
        assertThat(stored("invoices")).isOne();

        cluster.advanceWallClock(Duration.ofMinutes(11));
        producer.send(invoice);
        assertThat(stored("invoices")).isEqualTo(2);

        cluster.stopBroker("broker-a");
        assertThat(producer.send(invoice.withIdempotencyKey("other")).queueOffset())
                .isOne();
    }

    private static List<PoppedMessage> awaitMessages(LiteConsumer consumer) {
        return await().until(() -> consumer.receive(32, LONG, BRIEF), messages -> !messages.isEmpty());
    }

    private static List<String> textsOf(List<PoppedMessage> messages) {
        return messages.stream().map(popped -> popped.message().text()).toList();
    }

    private String sendLite(String name, String text) {
        return producer.send(Message.of("chats", text).withLiteTopic(name))
                .queue()
                .brokerName();
    }

    @Test
    void liteTopicKeepsItsOrderAndItsSubscriberThereAndBack() throws Exception {
        startBrokers();
        cluster.ok("topic create chats -q 1 --attribute message.type=LITE");
        cluster.ok("group create gateways --attribute lite.bind.topic=chats");
        try (LiteConsumer consumer = client.consumer("gateways").startLite("chats")) {
            String name = NAMES.get(0);
            consumer.subscribe(name);
            assertThat(sendLite(NAMES.get(1), "without a subscriber")).isEqualTo("broker-a");
            sendLite(name, "first");
            List<PoppedMessage> held = awaitMessages(consumer);

            cluster.fails("drain broker-a -y --deadline 0s");
            assertThat(sendLite(name, "second")).isEqualTo("broker-b");
            cluster.ok("undrain broker-a -y");
            assertThat(sendLite(name, "third")).isEqualTo("broker-a");

            for (String next : List.of("second", "third")) {
                String source = held.get(0).message().queue().brokerName();
                await().until(() -> {
                    assertThat(consumer.receive(32, LONG, BRIEF)).isEmpty();
                    return source.equals("broker-b")
                            || cluster.run("group describe gateways").out().contains("moved names on broker-a");
                });
                consumer.ack(held.get(0));
                held = awaitMessages(consumer);
                assertThat(textsOf(held)).containsExactly(next);
            }
        }
    }

    @Test
    void moveWaitsForAnOpenTransactionButForNoTimer() throws Exception {
        startBrokers(3_600);
        cluster.ok("topic create orders -q 1");
        cluster.ok("topic create reminders -q 1");
        cluster.ok("group create billing --attribute key.max.inflight=1");
        PopConsumer orders = client.consumer("billing")
                .subscribe("orders")
                .startFrom(StartPosition.EARLIEST)
                .startPopping();
        PopConsumer reminders = client.consumer("billing")
                .subscribe("reminders")
                .startFrom(StartPosition.EARLIEST)
                .startPopping();
        cluster.ok("topic rebalance orders");
        cluster.ok("topic rebalance reminders");
        Transaction open = client.producer()
                .group("shop")
                .sendTimeout(LONG)
                .transactionChecker(message -> TransactionChecker.Outcome.UNKNOWN, "orders")
                .start()
                .begin(Message.of("orders", "placed").withOrderingKey(KEY));
        producer.send(Message.of("reminders", "timed")
                .withOrderingKey(KEY)
                .withDeliveryTime(Instant.now().plus(Duration.ofMinutes(30))));

        new KeyMoves(cluster.newClient()).leave("broker-a");
        producer.send(Message.of("orders", "paid").withOrderingKey(KEY));
        producer.send(Message.of("reminders", "now").withOrderingKey(KEY));

        List<PoppedMessage> now =
                await().until(() -> reminders.receive(1, LONG, BRIEF), messages -> !messages.isEmpty());
        assertThat(textsOf(now)).containsExactly("now");
        reminders.ack(now.get(0));
        await().until(() -> {
            assertThat(orders.receive(1, LONG, BRIEF)).isEmpty();
            return cluster.run("group describe billing").out().contains("of topic orders on broker-b");
        });
        open.commit();
        startBrokers(0);
        for (String next : List.of("placed", "paid")) {
            List<PoppedMessage> received = await().ignoreExceptions()
                    .until(() -> orders.receive(32, LONG, BRIEF), messages -> !messages.isEmpty());
            assertThat(textsOf(received)).containsExactly(next);
            orders.ack(received.get(0));
        }
        cluster.advanceWallClock(Duration.ofMinutes(31));
        await().ignoreExceptions()
                .until(() -> textsOf(reminders.receive(1, LONG, BRIEF)).contains("timed"));
    }

    @Test
    void commandsWarnAndGoOnIfTheMastersCannotCallEachOther() throws Exception {
        Feature isolated = broker -> broker.stage(
                Stage.ROLE,
                request -> !request.spec().equals(ExchangeSlots.SPEC)
                        ? null
                        : (any, exchange, handler) -> {
                            throw new RequestFailed(ResponseCode.NO_PERMISSION, "not in brokerAllow");
                        });
        for (String name : List.of("broker-a", "broker-b")) {
            brokers.put(name, cluster.startExtendedBroker(name, isolated));
        }
        cluster.ok("topic create orders -q 1");
        cluster.ok("group create billing --attribute key.max.inflight=1");
        brokers.values().forEach(broker -> broker.commit("billing", "orders", 0, 0));
        brokers.put("broker-c", cluster.startExtendedBroker("broker-c", isolated));

        for (String line : List.of("broker add broker-c", "topic update orders -q 2", "drain broker-a -y")) {
            assertThat(cluster.expect(0, line).err())
                    .as(line)
                    .contains("move without order", "cannot call each other")
                    .doesNotContain("feature level");
        }

        assertThat(brokers.values()).allMatch(broker -> broker.runtime().featureLevel() < Slots.FEATURE_LEVEL);
        assertThat(IntStream.range(0, 8)
                        .mapToObj(key -> producer.send(
                                        Message.of("orders", "next").withOrderingKey("" + key))
                                .queue())
                        .distinct())
                .hasSize(4);
    }

    @Test
    void commandThatRaisesTheFeatureLevelSaysSo() throws Exception {
        startBrokers();

        assertThat(cluster.expect(0, "topic create first --attribute message.type=FIFO")
                        .err())
                .contains("raises the feature level of broker-a, broker-b to 7");
        assertThat(cluster.expect(0, "topic create second --attribute message.type=FIFO")
                        .err())
                .isEmpty();
    }

    @Test
    void applyMovesKeysInOrder() throws Exception {
        startBrokers();
        cluster.ok("topic create orders -q 1");
        cluster.ok("group create billing --attribute key.max.inflight=1");
        PopConsumer consumer = client.consumer("billing")
                .subscribe("orders")
                .startFrom(StartPosition.EARLIEST)
                .startPopping();
        // This key moves from the queue of broker-a to one of broker-b.
        producer.send(Message.of("orders", "first").withOrderingKey("2"));
        List<PoppedMessage> held =
                await().until(() -> consumer.receive(1, LONG, BRIEF), messages -> !messages.isEmpty());
        Path file = Files.writeString(directory.resolve("cluster.yaml"), "topics: {orders: {queues: 2}}");

        cluster.ok("apply -y -f " + file);

        assertThat(producer.send(Message.of("orders", "second").withOrderingKey("2"))
                        .queue()
                        .brokerName())
                .isEqualTo("broker-b");
        await().until(() -> {
            assertThat(consumer.receive(1, LONG, BRIEF)).isEmpty();
            return cluster.run("group describe billing").out().contains("moved keys");
        });
        consumer.ack(held.get(0));
        await().until(() -> textsOf(consumer.receive(1, LONG, BRIEF)).contains("second"));
    }
}
