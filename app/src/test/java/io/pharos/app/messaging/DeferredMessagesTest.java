package io.pharos.app.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.client.producer.TransactionChecker.Outcome;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions, timed messages and SQL filters through the Java client, the command line and a drain. */
@Tag(Tags.INTEGRATION)
class DeferredMessagesTest {
    private OperatedCluster cluster;
    private BrokerClient old;
    private PharosClient client;
    private int metricsPort;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        metricsPort = TestPorts.reserve();
        old = cluster.startBroker(
                "old",
                "transactionTimeOut=200",
                "transactionCheckInterval=200",
                "transactionCheckMax=10000",
                "metricsPort=" + metricsPort);
        cluster.ok("topic create orders -q 1");
        client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private Producer producer(TransactionChecker checker) {
        return client.producer()
                .group("shop")
                .sendTimeout(Duration.ofMinutes(1))
                .transactionChecker(checker, "orders")
                .start();
    }

    private static List<String> bodies(BrokerClient broker) {
        return Messages.read(broker, "orders", 0).stream()
                .map(record -> UTF_8.decode(record.body()).toString())
                .toList();
    }

    @Test
    void aRestartedProducerDecidesWhatItsPredecessorLeftOpen() throws Exception {
        try (Producer first = producer(message -> Outcome.UNKNOWN)) {
            Transaction committed = first.prepare(Message.of("orders", "committed"));
            committed.commit();
            assertThatThrownBy(committed::rollback).hasMessageContaining("already committed");
            first.prepare(Message.of("orders", "rolled back")).rollback();
            first.prepare(Message.of("orders", "paid"));
            first.prepare(Message.of("orders", "unpaid"));
        }
        assertThat(bodies(old)).containsExactly("committed");
        assertThat(old.runtime().openTransactions()).isEqualTo(2);
        assertThat(metrics())
                .containsPattern("rocketmq_half_messages\\{.*orders.*} 2")
                .containsPattern("rocketmq_commit_messages_total\\{.*orders.*} 1")
                .containsPattern("rocketmq_rollback_messages_total\\{.*orders.*} 1")
                .containsPattern("rocketmq_messages_in_total\\{.*transaction.*orders.*} 4");

        producer(message -> message.text().equals("paid") ? Outcome.COMMIT : Outcome.ROLLBACK);

        await().until(() -> old.runtime().openTransactions() == 0);
        assertThat(bodies(old)).containsExactly("committed", "paid");
    }

    private String metrics() throws IOException {
        try (var in = URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void anOperatorListsAndEndsTransactions() {
        Producer producer = producer(message -> Outcome.UNKNOWN);
        Transaction kept = producer.prepare(Message.of("orders", "kept"));
        Transaction dropped = producer.prepare(Message.of("orders", "dropped"));
        assertThat(cluster.ok("transaction list")).contains(kept.id() + " old orders shop", dropped.id());
        assertThat(cluster.ok("transaction list --group other -o json")).contains("\"transactions\":[]");

        cluster.expect(2, "transaction commit " + kept.id());
        assertThat(cluster.ok("transaction commit -y " + kept.id())).contains("committed");
        assertThat(cluster.ok("transaction rollback -y " + dropped.id())).contains("rolled back");

        assertThat(cluster.fails("transaction commit -y " + dropped.id())).contains("already rolled back");
        assertThat(cluster.fails("transaction commit -y unknown")).contains("no broker has an open transaction");
        assertThatThrownBy(dropped::commit).hasMessageContaining("first decision holds");
        assertThat(bodies(old)).containsExactly("kept");
    }

    @Test
    void timedMessagesAreDeliveredRecalledAndFiltered() throws Exception {
        Producer producer = producer(message -> Outcome.UNKNOWN);
        SendReceipt later = producer.send(Message.of("orders", "recalled")
                .withDeliveryTime(
                        Instant.ofEpochMilli(Clock.system().wallMillis()).plusSeconds(3_600)));
        String handle = cluster.ok("produce orders recalled --delay 47m")
                .replaceFirst("(?s).*recall handle: ", "")
                .strip();
        await().untilAsserted(() -> assertThat(metrics()).containsPattern("rocketmq_timing_messages\\{.*orders.*} 2"));

        assertThat(producer.recall(Objects.requireNonNull(later.recallHandle())))
                .isEqualTo(later.messageId());
        assertThat(cluster.ok("message recall " + handle)).contains("recalled");
        producer.send(Message.of("orders", "small").withProperty("total", "5").withDelay(Duration.ofMillis(150)));
        cluster.ok("produce orders large --property total=500 --delay 250ms");

        assertThat(cluster.ok("consume orders --sql total>100 --count 1")).isEqualTo("large\n");
        await().until(() -> old.runtime().stats().number("timerCongestNum") == 0);
        assertThat(bodies(old)).containsExactly("small", "large");
        assertThat(cluster.expect(2, "message recall nonsense").err()).contains("recall handle is invalid");
        assertThat(cluster.expect(2, "produce orders x --deliver-at 5m").err()).contains("use --delay");
        assertThat(cluster.fails("produce orders x --deliver-at 2999-01-01")).contains("timerMaxDelaySec");
    }

    @Test
    void aDrainWaitsForTransactionsAndHandsOverWithDueTimes() throws Exception {
        Producer producer = producer(message -> Outcome.UNKNOWN);
        Transaction open = producer.prepare(Message.of("orders", "open"));
        long due = Clock.system().wallMillis() + 3_600_000;
        IntStream.range(0, 600)
                .forEach(i -> Messages.send(old, "orders", "t", "UNIQ_KEY=T" + i, "TIMER_DELIVER_MS=" + (due + i)));
        Messages.send(old, "orders", "far", "TIMER_DELAY_SEC=200000");
        Messages.send(old, "orders", "level", "UNIQ_KEY=L", "DELAY=18");
        long levelDue = Messages.read(old, DelayLevels.TOPIC, 17).get(0).storeMillis() + 7_200_000;
        BrokerClient fresh = cluster.startBroker("fresh", "timerMaxDelaySec=10000");
        cluster.ok("topic create orders -q 1 -b fresh");
        assertThat(cluster.ok("drain old --dry-run")).contains("601 pending", "1 open");

        await().untilAsserted(() -> assertThat(cluster.fails("drain old -y --handover --deadline 0s"))
                .contains("timer messages: 1 pending", "timerMaxDelaySec", "1 open"));
        Map<String, Long> moved = new HashMap<>();
        for (TimerKey from = TimerKey.FIRST; moved.size() < 601; ) {
            List<ListTimers.Timer> page = fresh.read(new ListTimers(from), ListTimers::decodePage);
            page.forEach(timer -> moved.put(
                    MessageProperties.get(timer.record().properties(), "UNIQ_KEY"),
                    timer.key().dueMillis()));
            from = page.get(page.size() - 1).key().next();
        }
        assertThat(moved)
                .containsEntry("T0", due)
                .containsEntry("T599", due + 599)
                .containsEntry("L", levelDue);

        fresh.updateConfig(Map.of("timerMaxDelaySec", "300000"));
        open.rollback();
        assertThat(cluster.ok("drain old -y --handover")).endsWith("old is safe to stop.\n");
        assertThat(fresh.runtime().stats().number("timerCongestNum")).isEqualTo(602);
    }
}
