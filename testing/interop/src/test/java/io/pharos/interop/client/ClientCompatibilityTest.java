package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.message.MessageTrace;
import io.pharos.admin.internal.message.MessageTracer;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.BrokerException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.LogLines;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The Pharos client with Apache's clients and tools, on each kind of broker. Apache's brokers use Apache's name server. */
@Tag(Tags.INTEGRATION)
@ParameterizedClass
@EnumSource(Broker.Kind.class)
class ClientCompatibilityTest {
    private static Lab lab;
    private static String nameServer;
    private static String brokerAddress;
    private static MqAdmin admin;
    private static Sender apacheProducer;
    private static Receiver apacheConsumers;

    @Parameter
    Broker.Kind kind;

    private PharosClient client;
    private Producer producer;
    private final Collection<String> seen = new ConcurrentLinkedQueue<>();

    @BeforeParameterizedClassInvocation
    static void start(Broker.Kind kind) {
        lab = new Lab(ClientCompatibilityTest.class);
        NameServer server = lab.nameServer(kind == Broker.Kind.PHAROS ? NameServer.Kind.PHAROS : NameServer.Kind.STOCK);
        nameServer = server.address();
        Broker broker = lab.broker(BrokerSpec.master("a", nameServer)
                .as(kind)
                .with("autoCreateTopicEnable", "true")
                .with("maxMessageSize", "100000"));
        brokerAddress = broker.address();
        Release release = kind == Broker.Kind.OLD_STOCK ? Release.V4_9_7 : Release.V5_5_0;
        admin = lab.mqAdmin(release);
        apacheProducer = lab.sender(release, nameServer, "writers");
        apacheConsumers = lab.receiver(release, nameServer);
        broker.awaitRegistered(server);
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        lab.close();
    }

    @BeforeEach
    void connect() {
        client = PharosClient.builder(nameServer)
                .requestTimeout(Duration.ofSeconds(20))
                .connect();
        producer = client.producer().sendTimeout(Duration.ofMinutes(1)).start();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private String topic(String name, int queues) {
        admin.topic(nameServer, name, queues);
        await().ignoreException(TopicNotFoundException.class)
                .until(() -> client.queues(name).size() == queues);
        return name;
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private static List<String> consumedBy(String name) {
        return apacheConsumers.consumed(name).stream()
                .map(Receiver.Consumed::body)
                .toList();
    }

    @Test
    void newPopGroupWithLatestReceivesExactlyTheLaterMessages() {
        String topic = topic("PopLatest", 1);
        producer.send(Message.of(topic, "earlier"));
        PollConsumer observer = client.consumer("pop-observer").subscribe(topic).startPolling();
        // Apache RocketMQ adds a message to its queue after it has acknowledged the send.
        assertThat(observer.poll(Duration.ofMinutes(1))).hasSize(1);
        PopConsumer consumer = client.consumer("pop-latest")
                .subscribe(topic)
                .startFrom(StartPosition.LATEST)
                .startPopping();
        producer.send(Message.of(topic, "later"));
        Callable<List<PoppedMessage>> receive =
                () -> consumer.receive(32, Duration.ofMinutes(1), Duration.ofSeconds(1));

        if (kind == Broker.Kind.OLD_STOCK) {
            assertThatThrownBy(receive::call).as("4.9.7 has no pop").isInstanceOf(BrokerException.class);
            assertThatThrownBy(consumer::checkFetching).isInstanceOf(BrokerException.class);
        } else {
            consumer.checkFetching();
            assertThat(await().until(receive, messages -> !messages.isEmpty()))
                    .map(popped -> popped.message().text())
                    .containsExactly("later");
        }
    }

    @Test
    void largePopsAndManyAcknowledgementsWorkOnEachBrokerThatPops() {
        if (kind == Broker.Kind.OLD_STOCK) {
            return; // 4.9 has no pop.
        }
        String topic = topic("PopMany", 1);
        numbers(70).stream()
                .map(body -> producer.sendAsync(Message.of(topic, body)))
                .toList()
                .forEach(CompletableFuture::join);
        PopConsumer consumer = client.consumer("pop-many").subscribe(topic).startPopping();

        await().until(() -> {
            List<PoppedMessage> messages = consumer.receive(1_000, Duration.ofMinutes(10), Duration.ofSeconds(1));
            messages.stream().map(consumer::ackAsync).toList().forEach(CompletableFuture::join);
            messages.forEach(popped -> seen.add(popped.message().text()));
            return seen.size() >= 70;
        });

        assertThat(seen).containsExactlyInAnyOrderElementsOf(numbers(70));

        // An ordered queue delivers its next messages only after the acknowledgment of the previous ones.
        PopConsumer ordered = client.consumer("pop-next").subscribe(topic).startPoppingInOrder();
        List<PoppedMessage> held = new ArrayList<>();
        List<String> texts = new ArrayList<>();
        await().until(() -> {
            List<PoppedMessage> next = ordered.ackAndReceive(held, 32, Duration.ofMinutes(10), Duration.ofSeconds(1));
            held.clear();
            held.addAll(next);
            next.forEach(popped -> texts.add(popped.message().text()));
            return texts.size() >= 70;
        });
        assertThat(texts).containsExactlyInAnyOrderElementsOf(numbers(70));
    }

    @Test
    void requestsAndRepliesCrossBetweenTheClients() {
        String toApache = topic("AskApache", 1);
        String toOurs = topic("AskOurs", 1);
        apacheConsumers.start("answering", "answering", "apache-repliers", toApache);
        apacheConsumers.reply("answering");
        var unused = client.consumer("our-repliers")
                .subscribe(toOurs)
                .listen(request -> producer.reply(request, "re: " + request.text()));

        assertThat(producer.request(Message.of(toApache, "1"), Duration.ofMinutes(1))
                        .text())
                .isEqualTo("re: 1");
        assertThat(apacheProducer.ask(toOurs, "2", 30_000)).isEqualTo("re: 2");
        apacheConsumers.stop("answering");
    }

    @Test
    void traceShowsWhatEachKindOfBrokerKnows() {
        String topic = topic("Traced", 1);
        String id = producer.send(Message.of(topic, "x")).messageId();

        try (AdminClient tools = new AdminClient(
                new AdminConfig(List.of(nameServer), Duration.ofMinutes(1), null, null), Clock.system())) {
            await().untilAsserted(() -> assertThat(new MessageTracer(tools, null)
                            .trace(topic, id, true)
                            .value())
                    .flatExtracting(MessageTrace::steps)
                    .extracting(MessageTrace.Step::event)
                    .containsExactly("sent", "stored", kind == Broker.Kind.PHAROS ? "pending" : "unknown"));
        }
    }

    @Test
    void apacheReadsBatchedAndCompressedMessagesWhereTheReceiptsSay() {
        String topic = topic("ToApache", 4);
        Map<String, CompletableFuture<SendReceipt>> sent = new HashMap<>();
        for (Compression compression : Compression.values()) {
            Producer compressing = client.producer()
                    .sendTimeout(Duration.ofMinutes(1))
                    .compression(compression, 0)
                    .start();
            for (String number : numbers(100)) {
                String body = number + compression.name().repeat(50);
                sent.put(body, compressing.sendAsync(Message.of(topic, body).withTag("wanted")));
                compressing.sendOneWay(Message.of(topic, body).withTag("other"));
            }
        }
        apacheConsumers.start("reader", "concurrently", "readers", topic, "tags=wanted");

        await().untilAsserted(() -> assertThat(consumedBy("reader")).hasSameElementsAs(sent.keySet()));
        for (Receiver.Consumed message : apacheConsumers.consumed("reader")) {
            SendReceipt receipt = sent.get(message.body()).join();
            assertThat(message.queueId() + "/" + message.offset())
                    .isEqualTo(receipt.queue().queueId() + "/" + receipt.queueOffset());
        }
    }

    @Test
    void readsApachesMessagesInOrderAndObeysMqadmin() {
        String topic = topic("FromApache", 1);
        apacheProducer.send("ordered", topic, 0, 20);
        apacheProducer.send("batch", topic, 20, 20);
        PushConsumer consumer = client.consumer("ordered")
                .subscribe(topic, "even || odd")
                .listenInOrder(message -> seen.add(message.text()));
        await().untilAsserted(() -> assertThat(seen).containsExactlyElementsOf(numbers(40)));

        await("the committed offset")
                .untilAsserted(() -> assertThat(
                                admin.run(nameServer, "consumerStatus", "-g", "ordered", "-i", consumer.clientId())
                                        .out())
                        .contains(topic, "commitOffset=40"));
        await().until(() ->
                admin.run(nameServer, "consumerProgress", "-g", "ordered").out().contains("Diff Total: 0"));
        seen.clear();
        admin.run(nameServer, "resetOffsetByTime", "-g", "ordered", "-t", topic, "-s", "1");
        // Apache RocketMQ 5 reports the reset when the long poll ends.
        apacheProducer.send("sync", topic, 40, 1);
        await().untilAsserted(() -> assertThat(seen).containsSubsequence(numbers(41)));
    }

    @Test
    void createsATopicRetriesAndDeadLetters() {
        String id = producer.send(Message.of("Created", "x").withDelayLevel(1)).messageId();
        client.consumer("failing")
                .subscribe("Created")
                .allowMissingTopics()
                .maxRetries(1)
                .retryDelayLevel(1)
                .listen(message -> {
                    seen.add(message.topic() + message.retries() + message.messageId());
                    throw new IOException("failing on purpose");
                });

        await().until(() -> admin.run(nameServer, "topicList").out().contains("%DLQ%failing"));
        assertThat(seen).containsExactly("Created0" + id, "Created1" + id);
    }

    @Test
    void exactRetryDelayIsATimerWhereTheBrokerHasTimers() {
        List<ReceivedMessage> calls = new CopyOnWriteArrayList<>();
        producer.send(Message.of("Timed", "x"));
        client.consumer("timed")
                .subscribe("Timed")
                .allowMissingTopics()
                .retryDelay(Duration.ofSeconds(2))
                .listen(message -> {
                    calls.add(message);
                    if (message.retries() < 2) {
                        throw new IOException("failing on purpose");
                    }
                });

        await().until(() -> calls.size() >= 3);
        assertThat(calls).map(call -> call.topic() + call.retries()).startsWith("Timed0", "Timed1", "Timed2");
        for (ReceivedMessage retry : calls.subList(1, 3)) {
            assertThat(retry.property("TIMER_DELAY_MS")).hasValue("2000");
            assertThat(retry.property("TIMER_OUT_MS").isPresent()).isEqualTo(kind != Broker.Kind.OLD_STOCK);
        }
    }

    @Test
    void checksTheConnectionAndRecordsTheCauseOfADeadLetter() {
        producer.send(Message.of("Refused", "x"));
        await().ignoreException(TopicNotFoundException.class)
                .untilAsserted(() -> client.checkConnection(List.of("Refused")));
        client.consumer("refusing")
                .subscribe("Refused")
                .allowMissingTopics()
                .maxRetries(0)
                .recordFailureCause()
                .listen(message -> {
                    throw new IOException("on purpose");
                });

        client.consumer("support")
                .subscribe("%DLQ%refusing")
                .allowMissingTopics()
                .listen(dead -> seen.add(dead.text() + " "
                        + dead.property(ReceivedMessage.FAILURE_CAUSE).orElse("without a cause")));
        await().until(() -> !seen.isEmpty());
        assertThat(seen).containsOnly("x java.io.IOException: on purpose");
    }

    @Test
    void failedMembersOfABatchAreRetriedAloneAndTheOffsetMovesOn() throws Exception {
        if (kind == Broker.Kind.OLD_STOCK) {
            return; // 4.9 has no batch topics.
        }
        admin.mustSucceed(
                nameServer,
                ("updateTopic -b " + brokerAddress + " -t Batched -r 1 -w 1 -a +queue.type=BatchCQ").split(" ", -1));
        await().ignoreException(TopicNotFoundException.class)
                .until(() -> client.queues("Batched").size() == 1);
        apacheProducer.send("batch", "Batched", 0, 20);
        List<String> failing = List.of("0", "13");
        client.consumer("batched")
                .subscribe("Batched")
                .maxRetries(1)
                .retryDelayLevel(1)
                .listen(message -> {
                    seen.add(message.text());
                    if (failing.contains(message.text())) {
                        throw new IOException("failing on purpose");
                    }
                });

        Collection<String> dead = new ConcurrentLinkedQueue<>();
        client.consumer("batched-support")
                .subscribe("%DLQ%batched")
                .allowMissingTopics()
                .listen(message -> dead.add(message.text()));
        await().untilAsserted(() -> assertThat(dead).containsExactlyInAnyOrderElementsOf(failing));
        assertThat(seen).hasSize(22).containsAll(numbers(20));
        await().untilAsserted(() -> assertThat(admin.run(nameServer, "consumerProgress", "-g", "batched")
                        .out())
                .containsPattern("Batched +a +0 +20 +20 "));

        PopConsumer popping =
                client.consumer("batched-pop").subscribe("Batched").startPopping();
        Callable<List<PoppedMessage>> receive = () -> popping.receive(1, Duration.ofMinutes(1), Duration.ofMinutes(1));
        if (kind == Broker.Kind.PHAROS) {
            assertThat(receive.call()).map(popped -> popped.message().text()).containsExactly("0");
        } else {
            assertThatThrownBy(receive::call).hasMessageContaining("pops only whole batches");
            assertThatThrownBy(popping::checkFetching).hasMessageContaining("pops only whole batches");
        }
    }

    @Test
    void membersWithDifferentTopicsBothLogIt() {
        try (LogLines log = new LogLines("io.pharos.client.consumer.MixedSubscriptions")) {
            client.consumer("two-topics")
                    .subscribe(topic("Invoices", 2))
                    .listen(message -> {})
                    .checkFetching();
            client.consumer("two-topics").subscribe(topic("Parcels", 2)).listen(message -> {});

            await().untilAsserted(() -> assertThat(log.of("subscriptions differ in the group"))
                    .filteredOn(line -> line.contains("group=[two-topics]"))
                    .hasSize(2));
        }
    }

    @Test
    void oversizeMessageFailsAlone() {
        String topic = topic("OneBad", 1);
        List<CompletableFuture<SendReceipt>> sent = IntStream.range(0, 20)
                .mapToObj(i -> producer.sendAsync(Message.of(topic, new byte[i == 9 ? 200_000 : 1])))
                .toList();
        producer.flush();
        assertThat(sent).filteredOn(CompletableFuture::isCompletedExceptionally).containsExactly(sent.get(9));
    }

    @Test
    void mixedGroupLosesNothingWhileMembersComeAndGo() {
        String topic = topic("Mixed", 8);
        ConsumerBuilder ours = client.consumer("mixed").subscribe(topic);
        apacheProducer.stream(topic, 200, 1, 0);
        PushConsumer first = ours.listen(message -> seen.add(message.text()));
        apacheConsumers.start("member", "concurrently", "mixed", topic);
        PushConsumer second = ours.listen(message -> seen.add(message.text()));
        // Apache's id starts with a digit and sorts first.
        await().until(() -> queueIds(topic, first, second).equals(List.of(3, 4, 5, 6, 7))
                && !consumedBy("member").isEmpty());
        awaitEverythingSentSoFar(topic);
        first.close();
        await().until(() -> queueIds(topic, second).size() == 4);
        awaitEverythingSentSoFar(topic);
        apacheConsumers.stop("member");
        await().until(() -> queueIds(topic, second).size() == 8);
        apacheProducer.halt();
        awaitEverythingSentSoFar(topic);
    }

    private static List<Integer> queueIds(String topic, PushConsumer... members) {
        return Stream.of(members)
                .flatMap(member -> member.assignment().stream())
                .filter(queue -> queue.topic().equals(topic))
                .map(MessageQueue::queueId)
                .sorted()
                .toList();
    }

    private void awaitEverythingSentSoFar(String topic) {

        Set<String> missing = apacheProducer.sent().stream()
                .filter(sent -> sent.ok() && sent.topic().equals(topic))
                .map(Sender.Sent::body)
                .collect(Collectors.toCollection(HashSet::new));
        assertThat(missing).isNotEmpty();
        await().untilAsserted(() -> {
            seen.forEach(missing::remove);
            consumedBy("member").forEach(missing::remove);
            assertThat(missing).isEmpty();
        });
    }
}
