package io.pharos.interop.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.LiteClient;
import io.pharos.interop.peer.PopPeers;
import io.pharos.protocol.broker.ConsumeStats;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the released Java and Node.js clients must be able to do with any cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class GrpcClientCases {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    final Lab lab = new Lab(getClass());
    final PopPeers peers = new PopPeers(lab);
    Cluster cluster;
    PharosClient remoting;

    private final EventLoop timer = new EventLoop("test");
    private final Map<String, GrpcClient> clients = new HashMap<>();
    private RemotingClient admin;

    /** Addresses: of the name server, of the brokers, and the gRPC access point. */
    record Cluster(String nameServer, List<String> brokers, String endpoint) {}

    abstract Cluster startCluster();

    /** The clients that run the cases beyond plain sends and receives. */
    List<String> languages() {
        return List.of("java", "node");
    }

    @BeforeAll
    void start() throws Exception {
        cluster = startCluster();
        admin = new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer);
        remoting =
                PharosClient.builder(cluster.nameServer).requestTimeout(TIMEOUT).connect();
        onAllBrokers(new UpdateBrokerConfig(StandardCharsets.UTF_8.encode("transactionTimeOut=1000")));
        clients.put("java", peers.java(cluster.endpoint, PopPeers.LONG_TIMEOUT));
        clients.put("node", peers.node(cluster.endpoint));
    }

    GrpcClient client(String language) {
        return clients.get(language);
    }

    @AfterAll
    void stop() {
        try (lab;
                timer) {
            remoting.close();
            admin.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "node"})
    void messagesCrossBetweenGrpcAndRemoting(String language) {
        String topic = topic("Cross-" + language);
        GrpcClient client = clients.get(language);
        String large = "x".repeat(20_000);
        client.send(topic, "from gRPC", "red");
        try (Producer producer = remoting.producer()
                .sendTimeout(TIMEOUT)
                .compression(Compression.ZSTD)
                .start()) {
            producer.send(
                    Message.of(topic, large).withTag("blue").withKeys("k3").withProperty("größe", "9"));
        }

        assertThat(client.receive("cross-" + language, topic, "*", 2))
                .containsExactlyInAnyOrder("from gRPC|red|k1,k2|color=red||1", large + "|blue|k3|größe=9||1");
        ReceivedMessage pulled = pull(topic, 2).stream()
                .filter(message -> message.text().equals("from gRPC"))
                .findFirst()
                .orElseThrow();
        assertThat(pulled.tag()).hasValue("red");
        assertThat(pulled.keys()).containsExactlyInAnyOrder("k1", "k2");
        assertThat(pulled.properties()).containsEntry("color", "red");
        awaitNoLag("cross-" + language, topic);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("languages")
    void filtersSelectAndUnacknowledgedMessagesReturn(String language) {
        String topic = topic("Filter-" + language);
        GrpcClient client = clients.get(language);
        List.of("red", "green", "blue").forEach(tag -> client.send(topic, tag, tag));

        assertThat(bodies(client.receive("tags-" + language, topic, "red || blue", 2)))
                .containsExactlyInAnyOrder("red", "blue");
        assertThat(bodies(client.receive("sql-" + language, topic, "color = 'green'", 1)))
                .containsExactly("green");
        assertThat(client.receiveTwice("twice-" + language, topic, 3))
                .contains("red|red|k1,k2|color=red||1", "red|red|k1,k2|color=red||2")
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("languages")
    void pushConsumersRetryAndThenDeadLetter(String language) {
        String topic = topic("Push-" + language);
        String group = group("push-" + language, false);
        GrpcClient client = clients.get(language);
        client.push(group, topic);
        client.send(topic, "good", "t");
        client.send(topic, "fails", "t");

        assertThat(pull("%DLQ%" + group, 1)).extracting(ReceivedMessage::text).containsExactly("fails");
        awaitNoLag(group, topic);
        assertThat(bodies(client.pushed(group))).containsExactlyInAnyOrder("good", "fails", "fails", "fails");
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("languages")
    void fifoOrderHoldsAcrossLanguages(String language) {
        String topic = topic("Fifo-" + language);
        String group = group("fifo-" + language, true);
        List<String> messageGroups = List.of("a", "b", "c", "d", "e", "f");
        for (String body : List.of("1", "fails", "2", "3")) {
            GrpcClient sender = clients.get(body.equals("2") ? "node" : "java");
            messageGroups.forEach(key -> sender.sendFifo(topic, body, key));
        }

        GrpcClient client = clients.get(language);
        client.push(group, topic);

        awaitNoLag(group, topic);
        for (String key : messageGroups) {
            assertThat(bodies(client.pushed(group).stream()
                            .filter(message -> message.contains("|" + key + "|"))
                            .toList()))
                    .containsExactly("1", "fails", "fails", "fails", "2", "3");
        }
        assertThat(pull("%DLQ%" + group, messageGroups.size())).hasSameSizeAs(messageGroups);
        assertThat(pull(topic, 24).stream()
                        .map(message -> message.queue().brokerName())
                        .distinct())
                .hasSameSizeAs(cluster.brokers);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("languages")
    void timedMessagesArriveLateOrAreRecalled(String language) {
        String topic = topic("Timed-" + language);
        GrpcClient client = clients.get(language);
        for (int i = 0; i < 4; i++) {
            client.recall(topic, client.sendAt(topic, "recalled", Clock.system().wallMillis() + 600_000));
        }
        long due = Clock.system().wallMillis() + 1_500;
        client.sendAt(topic, "late", due);

        assertThat(bodies(client.receive("timed-" + language, topic, "*", 1))).containsExactly("late");
        assertThat(pull(topic, 1).get(0).storeTime().toEpochMilli()).isGreaterThanOrEqualTo(due);
        eventually()
                .untilAsserted(() -> assertThat(onAllBrokers(new GetBrokerRuntimeInfo()))
                        .allMatch(info -> StandardCharsets.UTF_8
                                .decode(info.body())
                                .toString()
                                .contains("\"timerCongestNum\":\"0\"")));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("languages")
    void transactionsCommitRollBackAndAreChecked(String language) {
        String topic = topic("Tx-" + language);
        GrpcClient client = clients.get(language);
        client.transact(topic, "rolled back", "rollback");
        client.transact(topic, "committed", "commit");
        client.transact(topic, "checked", "neither");

        assertThat(bodies(client.receive("tx-" + language, topic, "*", 2)))
                .containsExactlyInAnyOrder("committed", "checked");
        awaitNoLag("tx-" + language, topic);
    }

    static List<String> bodies(List<String> messages) {
        return messages.stream()
                .map(message -> message.substring(0, message.indexOf('|')))
                .toList();
    }

    static ConditionFactory eventually() {
        return await().atMost(TIMEOUT);
    }

    @Test
    void urgentMessagesComeFirstOnEachBroker() {
        String topic = topic("Prioritized", Map.of("+message.type", "PRIORITY"));
        GrpcClient client = client("java");
        for (int i = 0; i < 8; i++) {
            client.sendWithPriority(topic, "m", i % 2);
        }
        client.sendWithPriority(topic, "m", 7);

        List<String> received = client.receive("prioritized", topic, "*", 9);

        assertThat(received).filteredOn("m|priority 0||||1"::equals).hasSize(4);
        assertThat(received).filteredOn("m|priority 1||||1"::equals).hasSize(4);
        assertThat(received).contains("m|priority 7||||1");
        // Each broker responds once, with its urgent messages first.
        assertThat(IntStream.range(1, 9)
                        .filter(i -> received.get(i - 1).contains("priority 0")
                                && !received.get(i).contains("priority 0")))
                .hasSizeLessThan(cluster.brokers.size());
    }

    String topic(String name) {
        return topic(name, Map.of());
    }

    String topic(String name, Map<String, String> attributes) {
        onAllBrokers(
                new CreateTopic(new TopicConfig(name, 2, 2, 6, 0, false, "SINGLE_TAG", attributes), "TBW102", null));
        eventually().ignoreExceptions().until(() -> remoting.queues(name).size() == 2 * cluster.brokers.size());
        return name;
    }

    @Test
    void litePushConsumersKeepTheOrderOfEachNameThroughRetriesAndSuspensions() {
        String topic = liteParent("LitePush");
        String group = liteGroup("lite-push", topic, "Exclusive");
        LiteClient lite = clients.get("java").lite();
        List<String> names = List.of("a", "b", "c", "d", "e", "f");
        lite.push("first", group, topic);
        names.forEach(name -> lite.subscribe("first", name));
        for (String body : List.of("1", "fails", "suspends", "2")) {
            names.forEach(name -> lite.send(topic, name, body));
        }
        lite.send(topic, "unsubscribed", "never");

        for (String name : names) {
            eventually().until(() -> lite.pushed("first").contains(name + "|2|1"));
            assertThat(lite.pushed("first"))
                    .filteredOn(message -> message.startsWith(name + "|"))
                    .map(message -> message.substring(2))
                    .containsExactly("1|1", "fails|1", "fails|2", "fails|3", "suspends|1", "suspends|1", "2|1");
        }
        assertThat(pull("%DLQ%" + group, names.size())).hasSameSizeAs(names);
        assertThat(pull(topic, 25).stream()
                        .map(message -> message.queue().brokerName())
                        .distinct())
                .hasSameSizeAs(cluster.brokers);

        lite.push("second", group, topic);
        lite.subscribe("second", "a");
        lite.send(topic, "a", "3");
        eventually().until(() -> lite.pushed("second").contains("a|3|1"));
        assertThat(lite.pushed("first")).doesNotContain("a|3|1", "unsubscribed|never|1");
        eventually().until(() -> !lite.names("first").contains("a"));
    }

    @Test
    void liteSimpleConsumersReceiveTheNamesOfAllBrokers() {
        String topic = liteParent("LiteSimple");
        LiteClient lite = clients.get("java").lite();
        List<String> names = List.of("a", "b", "c", "d", "e", "f");
        List.of("0", "1", "2").forEach(body -> names.forEach(name -> lite.send(topic, name, body)));
        lite.simple("simple", liteGroup("lite-simple", topic, "Shared"), topic);
        names.forEach(name -> lite.subscribeAt("simple", name, 1));

        List<String> seen = new ArrayList<>();
        eventually().until(() -> seen.addAll(lite.receive("simple", TIMEOUT.toMillis())) && seen.size() >= 12);

        for (String name : names) {
            assertThat(seen)
                    .filteredOn(message -> message.startsWith(name + "|"))
                    .containsExactly(name + "|1|1", name + "|2|1");
        }
    }

    String liteParent(String name) {
        onAllBrokers(new CreateTopic(
                new TopicConfig(name, 2, 2, 6, 0, false, "SINGLE_TAG", Map.of("+message.type", "LITE")),
                "TBW102",
                null));
        eventually().ignoreExceptions().until(() -> remoting.queues(name).size() == 2 * cluster.brokers.size());
        return name;
    }

    String liteGroup(String name, String topic, String model) {
        String json = """
            {"groupName": "%s", "attributes": {"+lite.bind.topic": "%s", "+lite.sub.model": "%s"}}""".formatted(name, topic, model);
        onAllBrokers(new CreateGroup(GroupConfig.decode(StandardCharsets.UTF_8.encode(json))));
        return group(name, false);
    }

    /** A group with two quick retries. */
    String group(String name, boolean fifo) {
        String json = """
                {"groupName": "%s", "consumeMessageOrderly": %s, "retryMaxTimes": 2,
                 "groupRetryPolicy": {"type": "CUSTOMIZED", "customizedRetryPolicy": {"next": [50]}}}""".formatted(name, fifo);
        onAllBrokers(new CreateGroup(GroupConfig.decode(StandardCharsets.UTF_8.encode(json))));
        return name;
    }

    void awaitNoLag(String group, String topic) {
        eventually()
                .until(() -> onAllBrokers(new GetConsumeStats(group, null, topic)).stream()
                        .allMatch(stats -> ConsumeStats.decode(stats.body()).lag() == 0));
    }

    List<Command> onAllBrokers(Request request) {
        List<Command> responses = cluster.brokers.stream()
                .map(broker -> admin.call(broker, request, TIMEOUT).join())
                .toList();
        assertThat(responses)
                .allSatisfy(response ->
                        assertThat(response.code()).as(response.remark()).isZero());
        return responses;
    }

    private List<ReceivedMessage> pull(String topic, int count) {
        eventually().ignoreExceptions().until(() -> !remoting.queues(topic).isEmpty());
        List<ReceivedMessage> messages = new ArrayList<>();
        try (PollConsumer consumer =
                remoting.consumer("pull-" + UUID.randomUUID()).subscribe(topic).startPolling()) {
            eventually().until(() -> {
                messages.addAll(consumer.poll(Duration.ofMillis(100)));
                return messages.size() >= count;
            });
        }
        return messages;
    }
}
