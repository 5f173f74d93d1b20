package io.pharos.app.admin.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.Cli;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.LiteConsumer;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.extension.FindWaitingMessages;
import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.extension.TraceMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code pharos message trace}, and {@code message find} for messages that wait. */
class MessageTraceTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static OperatedCluster cluster;
    private static BrokerClient broker;
    private static PharosClient client;
    private static Producer producer;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        broker = cluster.startBroker("a", "traceTopicEnable=true", "transactionTimeOut=600000");
        client = PharosClient.builder(cluster.addresses())
                .requestTimeout(TIMEOUT)
                .connect();
        producer = client.producer()
                .group("shop")
                .sendTimeout(TIMEOUT)
                .transactionChecker(message -> TransactionChecker.Outcome.UNKNOWN)
                .start();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static String topic(String name) {
        cluster.ok("topic create " + name + " -q 1");
        return name;
    }

    private static String trace(String topic, String id) {
        return cluster.ok("message trace " + topic + " --id " + id);
    }

    private static void awaitTrace(String topic, String id, String... parts) {
        await().untilAsserted(() -> assertThat(trace(topic, id)).containsSubsequence(parts));
    }

    private static void commit(String group, String topic, long offset) {
        broker.putGroup(GroupConfig.of(group));
        broker.call(new UpdateConsumerOffset(group, topic, 0, offset));
    }

    @Test
    void eachGroupHasItsOwnState() {
        String topic = topic("states");
        String id = producer.send(Message.of(topic, "x").withTag("paid").withKeys("order-1"))
                .messageId();
        assertThat(trace(topic, id))
                .containsSubsequence("sent - a by 127.0.0.1:", "stored - a queue 0, offset 0", "no consumer group");

        commit("behind", topic, 0);
        commit("offline", topic, 1);
        commit("late", topic, 1);
        cluster.join(broker, "late", "c1", "CLUSTERING", Subscription.toTags(topic, "paid || new", 1));
        cluster.join(broker, "picky", "c2", "CLUSTERING", Subscription.toTags(topic, "new", 1));
        cluster.join(broker, "radio", "c3", "BROADCASTING", Subscription.toTags(topic, "*", 1));
        try (PollConsumer slow = client.consumer("slow")
                        .subscribe(topic)
                        .manualCommit()
                        .startFrom(StartPosition.EARLIEST)
                        .startPolling();
                PollConsumer sql = client.consumer("sql")
                        .subscribeWhere(topic, "TAGS = 'new'")
                        .startPolling()) {
            assertThat(slow.poll(TIMEOUT)).hasSize(1);
            assertThat(sql.poll(Duration.ZERO)).isEmpty();

            await().untilAsserted(() -> assertThat(cluster.ok("message trace states --key order-1"))
                    .contains(
                            "Message " + id,
                            "now pending behind",
                            "now passed late",
                            "now passed offline",
                            "now filtered out picky",
                            "now unknown radio",
                            "now held slow")
                    .containsPattern("now (filtered out|passed) sql a .*does not match"));
        }
    }

    @Test
    void retriesDeadLettersAndResendsAreFollowed() {
        String topic = topic("failing");
        MessageId offsetId = Messages.send(broker, topic, "x", "UNIQ_KEY=F1");
        commit("waits", topic, 1);
        commit("retries", topic, 1);
        commit("fails", topic, 1);
        Messages.sendBack(broker, "waits", offsetId, 18);
        Messages.sendBack(broker, "retries", offsetId, 1);
        Messages.sendBack(broker, "fails", offsetId, -1);

        awaitTrace(
                topic,
                offsetId.text(),
                "Message F1",
                "retried waits a sent back for retry 1",
                "dead fails a moved to %DLQ%fails",
                "now dead fails",
                "now pending retries a it is in %RETRY%retries",
                "now pending waits a retry 1 is due at");
        cluster.ok("dlq resend fails --id F1 --yes");
        awaitTrace(topic, "F1", "dead fails", "retried fails", "now pending fails");
    }

    @Test
    void poppedMessageIsHeldUntilItsAck() {
        String topic = topic("popped");
        String id = producer.send(Message.of(topic, "x")).messageId();
        try (PopConsumer consumer = client.consumer("poppers")
                .subscribe(topic)
                .startFrom(StartPosition.EARLIEST)
                .startPopping()) {
            PoppedMessage message =
                    consumer.receive(1, Duration.ofHours(1), TIMEOUT).get(0);
            awaitTrace(topic, id, "now held poppers a delivery 1 is invisible until");

            consumer.ack(message);

            assertThat(trace(topic, id)).containsPattern("now (consumed|passed) poppers");
        }
    }

    @Test
    void messageBehindItsKeyNamesTheOneThatBlocksIt() {
        String topic = topic("blocked");
        cluster.ok("group create keyed --attribute key.max.inflight=1");
        List<String> ids = Stream.of("order-1", "order-1", "order-2")
                .map(key -> producer.send(Message.of(topic, "x").withOrderingKey(key))
                        .messageId())
                .toList();
        try (PopConsumer consumer = client.consumer("keyed")
                .subscribe(topic)
                .startFrom(StartPosition.EARLIEST)
                .startPopping()) {
            PoppedMessage first =
                    consumer.receive(1, Duration.ofHours(1), TIMEOUT).get(0);

            String waits = "now pending keyed a it waits for message " + ids.get(0) + " of its key order-1";
            awaitTrace(topic, ids.get(1), waits, "delivery 1 is invisible until");
            assertThat(cluster.ok("message trace blocked --key order-1"))
                    .containsSubsequence("Message " + ids.get(0), "Message " + ids.get(1), waits)
                    .doesNotContain(ids.get(2));
            assertThat(cluster.ok("message trace blocked -o json --id " + ids.get(1)))
                    .containsPattern("\"waitsFor\" ?: ?\"" + ids.get(0));
            assertThat(trace(topic, ids.get(2))).doesNotContain("waits for", "no registered consumer");

            consumer.ack(first);

            assertThat(trace(topic, ids.get(1))).doesNotContain("waits for message", "no registered consumer");
        }
    }

    @Test
    void messageInAnOrderedQueueNamesTheFirstUnfinishedOne() {
        String topic = topic("inline");
        List<String> ids = Stream.of("first", "second")
                .map(body -> producer.send(Message.of(topic, body)).messageId())
                .toList();
        CompletableFuture<Void> finish = new CompletableFuture<>();
        var consumer = client.consumer("inline")
                .subscribe(topic)
                .startFrom(StartPosition.EARLIEST)
                .listenInOrder(message -> finish.join());
        try {
            awaitTrace(topic, ids.get(1), "is consumed in order, so it waits for message " + ids.get(0));
            assertThat(trace(topic, ids.get(0))).doesNotContain("waits for message");
        } finally {
            finish.complete(null);
            consumer.close();
        }
    }

    @Test
    void searchFindsWhatItsFilterMeansOrRefusesIt() {
        String topic = topic("sought");
        byte[] gbk = "\u8ba2\u5355 A-17".getBytes(Charset.forName("GBK"));
        String id = producer.send(Message.of(topic, gbk)
                        .withTag("b")
                        .withProperty("shop", "it's")
                        .withOrderingKey("o-1"))
                .messageId();
        String other = producer.send(Message.of(topic, "other").withTag("c").withProperty("sql", "a=1 AND b=2"))
                .messageId();

        for (List<String> filter : List.of(
                List.of("--tag", "a || b"),
                List.of("--property", "shop=it's"),
                List.of("--property", "shop = 'it''s'"),
                List.of("--text", "A-17"),
                List.of("--text", "\u8ba2\u5355"),
                List.of("--key", "o-1"),
                List.of("--key", "o-1", "--backward"))) {
            assertThat(find(topic, filter).out()).as("%s", filter).contains(id).doesNotContain(other);
        }
        assertThat(find(topic, List.of("--tag", "*")).out()).contains(id, other);
        assertThat(find(topic, List.of("--property", "sql=a=1 AND b=2")).out()).contains(other);
        assertThat(find(topic, List.of("--property", "shop='x' OR shop='y'")).err())
                .contains("not as SQL");
        assertThat(find(topic, List.of("--property", "price>=3")).err()).contains("not as SQL");
        assertThat(cluster.fails("message find sought --key o-2"))
                .contains("no matching message")
                .doesNotContain("newest");
    }

    private static Cli.Result find(String topic, List<String> filter) {
        List<String> words = new ArrayList<>(List.of("message", "find", topic));
        words.addAll(filter);
        return Cli.run(cluster.addresses(), words);
    }

    @Test
    void liteGroupHasTheStateOfItsName() {
        cluster.ok("topic create chats -q 1 --attribute message.type=LITE");
        cluster.ok("group create gateways --attribute lite.bind.topic=chats");
        List<String> ids = Stream.of("alice", "alice", "bob")
                .map(name -> producer.send(Message.of("chats", "x").withLiteTopic(name))
                        .messageId())
                .toList();
        try (LiteConsumer consumer = client.consumer("gateways").startLite("chats")) {
            consumer.subscribe("alice");
            PoppedMessage first =
                    consumer.receive(1, Duration.ofHours(1), TIMEOUT).get(0);
            awaitTrace("chats", ids.get(0), "now held gateways");

            consumer.ack(first);

            awaitTrace("chats", ids.get(0), "now passed gateways a acknowledged");
            awaitTrace("chats", ids.get(1), "now pending gateways");
            awaitTrace("chats", ids.get(2), "now pending gateways");
        }
    }

    @Test
    void timedMessageIsFoundWhileItWaits() {
        String topic = topic("timed");
        SendReceipt timer =
                producer.send(Message.of(topic, "later").withKeys("k").withDelay(Duration.ofHours(1)));
        SendReceipt level =
                producer.send(Message.of(topic, "level").withKeys("k").withDelayLevel(18));
        SendReceipt due = producer.send(Message.of(topic, "soon").withKeys("k").withDelay(Duration.ofMillis(300)));

        awaitTrace(topic, due.messageId(), "sent", "stored - a queue 0, offset 0");
        assertThat(trace(topic, due.messageId()))
                .doesNotContain("now waiting", "removed")
                .containsOnlyOnce(" sent ");
        assertThat(trace(topic, timer.messageId())).contains("now waiting - a until 2");
        assertThat(trace(topic, level.messageId())).contains("now waiting - a until 2");
        assertThat(cluster.ok("message find timed --id " + timer.messageId())).contains("Body later");
        assertThat(cluster.ok("message find timed --key k"))
                .contains("waiting - k later", "waiting - k level")
                .containsOnlyOnce("soon");
        assertThat(cluster.ok("message find timed --key k --backward")).contains("later", "level", "soon");
        assertThat(cluster.ok("message find timed --key k --text later")).doesNotContain("level", "soon");
        assertThat(cluster.fails("message find timed --text later")).contains("still wait, give --id or --key");

        producer.recall(Objects.requireNonNull(timer.recallHandle()));

        assertThat(trace(topic, timer.messageId())).contains("now removed - a it was recalled");
        assertThat(cluster.fails("message find timed --id " + timer.messageId()))
                .contains("no matching message");
    }

    @Test
    void transactionShowsItsDecision() {
        String topic = topic("halves");
        Transaction kept = producer.prepare(Message.of(topic, "kept"));
        Transaction dropped = producer.prepare(Message.of(topic, "dropped"));
        assertThat(trace(topic, kept.id()))
                .contains("of producer group shop", "now waiting - a for the producer's decision");

        kept.commit();
        dropped.rollback();

        assertThat(trace(topic, kept.id()))
                .containsSubsequence("as a half message", "committed", "stored")
                .doesNotContain("now waiting");
        assertThat(trace(topic, dropped.id())).contains("now rolled back");
    }

    @Test
    void messagesOfOtherTopicsStayHidden() {
        String secret = topic("secret");
        String open = topic("open");
        MessageId plain = Messages.send(broker, secret, "x", "UNIQ_KEY=S1", "KEYS=shared");
        MessageId timed = Messages.send(broker, secret, "x", "UNIQ_KEY=S2", "KEYS=shared", "TIMER_DELAY_SEC=600");
        MessageId forged = Messages.send(broker, secret, "x", "UNIQ_KEY=S3", "REAL_TOPIC=open");

        for (String key : List.of("S1", "S2", "S3", "shared", plain.text(), timed.text(), forged.text())) {
            boolean isId = !key.equals("shared");
            assertThat(broker.read(new TraceMessage(open, key, isId), TraceEvent::decode))
                    .isEmpty();
            assertThat(broker.call(new FindWaitingMessages(open, key, isId))
                            .body()
                            .remaining())
                    .isZero();
        }
        assertThat(broker.call(
                                new FindWaitingMessages("rmq_sys_pharos_timer", "S2", true),
                                ResponseCode.TOPIC_NOT_EXIST)
                        .code())
                .isNotZero();
        assertThat(cluster.fails("message trace open --id S1")).contains("no matching message");
        assertThat(cluster.run("message trace open").err()).contains("either --id or --key");
    }

    @Test
    void clientRecordsAreAddedAndMalformedOnesShown() throws Exception {
        String topic = topic("reported");
        String id;
        try (PharosClient tracing = PharosClient.builder(cluster.addresses())
                .requestTimeout(TIMEOUT)
                .messageTrace()
                .connect()) {
            id = tracing.producer()
                    .group("tracers")
                    .sendTimeout(TIMEOUT)
                    .start()
                    .send(Message.of(topic, "x"))
                    .messageId();
            var unused = tracing.consumer("readers")
                    .subscribe(topic)
                    .startFrom(StartPosition.EARLIEST)
                    .listen(message -> {});
            awaitTrace(topic, id, "as producer group tracers", "received it after 0 retries");
            awaitTrace(topic, id, "reported readers a client 127.0.0.1:", "processed it in");
        }
        Messages.send(broker, "RMQ_SYS_TRACE_TOPIC", "Pub\1soon\1" + id + "\1\033[2J\2", "KEYS=" + id);

        assertThat(trace(topic, id)).contains("malformed - a client").doesNotContain("\033");
    }

    @Test
    void missingTraceTopicFailsNoSend() {
        String topic = topic("untraced");
        try (PharosClient tracing = PharosClient.builder(cluster.addresses())
                .requestTimeout(TIMEOUT)
                .messageTrace("absent")
                .connect()) {
            Producer traced = tracing.producer().sendTimeout(TIMEOUT).start();

            List<CompletableFuture<SendReceipt>> sent = Stream.generate(() -> traced.sendAsync(Message.of(topic, "x")))
                    .limit(10_000)
                    .toList();

            assertThat(sent.stream()
                            .map(CompletableFuture::join)
                            .map(SendReceipt::queueOffset)
                            .distinct())
                    .hasSize(10_000);
        }
    }
}
