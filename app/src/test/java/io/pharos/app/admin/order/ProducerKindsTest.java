package io.pharos.app.admin.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.app.fixture.ManualPage;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.request.Stage;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.Gathering;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.namesrv.WipeWritePermission;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which producers keep their order, and who waits for that. The route grace period is an hour, so no test passes that waits for it. */
@Tag(Tags.INTEGRATION)
class ProducerKindsTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    /** With one queue on each of two broker groups, this key is on broker-a. With two, it is on broker-b. */
    private static final String KEY = "2";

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
        startBroker("broker-a");
        startBroker("broker-b");
        client = PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect();
        producer = client.producer().sendTimeout(LONG).start();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private void startBroker(String name) throws Exception {
        int port = ports.computeIfAbsent(name, first -> TestPorts.reserve());
        brokers.put(name, cluster.startBroker(name, "listenPort=" + port, "permissionGraceSeconds=3600"));
    }

    /** Sends the requests of {@code mqadmin updateTopic}. */
    private void updateTopic(int queues, Map<String, String> attributes) {
        TopicConfig topic = new TopicConfig("orders", queues, queues, 6, 0, false, "SINGLE_TAG", attributes);
        brokers.values().forEach(broker -> broker.putTopic(topic));
        await().ignoreExceptions().until(() -> client.queues("orders").size() == queues * brokers.size());
    }

    private void wipeWritePerm() {
        cluster.newClient().call(cluster.nameServer(1).address(), new WipeWritePermission("broker-a"));
    }

    private void startBilling() {
        cluster.ok("group create billing --attribute key.max.inflight=1");
        brokers.values().forEach(broker -> broker.commit("billing", "orders", 0, 0));
    }

    private String send(String text) {
        return producer.send(Message.of("orders", text).withOrderingKey(KEY))
                .queue()
                .brokerName();
    }

    /** A further process that follows routes. */
    private BrokerClient connect() {
        return BrokerClient.at(
                cluster.newClient(), brokers.get("broker-a").ref().address());
    }

    private static SendMessage request(String group, String properties) {
        return new SendMessage(
                SendMessage.Form.SHORT,
                group,
                "orders",
                "TBW102",
                1,
                0,
                0,
                1,
                0,
                properties,
                0,
                false,
                null,
                false,
                UTF_8.encode("body"));
    }

    private GetSlots.Status status(String broker) {
        return brokers.get(broker)
                .read(new GetSlots("orders"), GetSlots::decodeStatus)
                .get(0);
    }

    private GetSlots.Status status() {
        return status("broker-b");
    }

    private void awaitSlots(String expected) {
        await().untilAsserted(() -> assertThat(status())
                .extracting(own -> own.slots().routeText(), GetSlots.Status::phase)
                .containsExactly(expected, GetSlots.Phase.SETTLED));
    }

    private TopicRoute routeForApache() {
        return OrderedLoad.routeForApache(brokers.get("broker-b").client(), "orders");
    }

    private int popAtB() {
        PopMessage pop = new PopMessage("billing", "orders", -1, 8, 60_000, 0, 0, true, "TAG", "*", false, null);
        return Records.of(brokers.get("broker-b")
                        .call(pop, PopCodes.POLLING_TIMEOUT)
                        .body())
                .size();
    }

    private void assertBillingWaitsUntil(Runnable release) {
        await().until(() -> {
            assertThat(popAtB()).isZero();
            return !status().waits().isEmpty();
        });
        release.run();
        await().until(() -> popAtB() == 1);
    }

    private void finishAtA(int offset) {
        brokers.get("broker-a").commit("billing", "orders", 0, offset);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void namedKeysKeepTheirOrderThroughMqadminWithoutAnyCommand(boolean isFifo) {
        updateTopic(1, isFifo ? Map.of("message.type", "FIFO") : Map.of());
        if (!isFifo) {
            startBilling();
        }
        assertThat(send("first")).isEqualTo("broker-a");
        awaitSlots("broker-a:1;broker-b:1");

        updateTopic(2, isFifo ? Map.of("message.type", "FIFO") : Map.of());
        awaitSlots("broker-a:2;broker-b:2");
        if (isFifo) {
            startBilling();
        }

        assertThat(send("second")).isEqualTo("broker-b");
        assertBillingWaitsUntil(() -> finishAtA(1));
    }

    @Test
    void keysOfATopicThatNoGroupReadsInOrderGetNoSlots() {
        updateTopic(1, Map.of());
        cluster.ok("topic create other -q 1 --attribute message.type=FIFO");
        send("first");
        producer.send(Message.of("other", "first").withOrderingKey(KEY));

        await().until(() -> new KeyMoves(cluster.newClient())
                .withSlotsAt(brokers.get("broker-a"))
                .contains("other"));

        assertThat(status().slots()).isEqualTo(Slots.NONE);
    }

    @Test
    void grpcAndPharosClientShareKeysFromTheFirstMessageOfAnUntypedTopic() throws Exception {
        int grpcPort = cluster.serveGrpc("broker-b");
        cluster.serveGrpc("broker-a");
        updateTopic(4, Map.of());

        try (OrderedLoad load = new OrderedLoad(cluster, "orders", grpcPort, false)) {
            await().until(() -> status().slots().unified());
            load.consume("shipping", ConsumerBuilder::listenInOrder);
            load.awaitProgress();
            load.verify();
        }
    }

    @Test
    void neitherAMessageWithoutAKeyNorARestartMakesAMoveWaitForRoutes() throws Exception {
        cluster.ok("topic create orders -q 1 --attribute message.type=FIFO");
        send("first");
        cluster.stopBroker("broker-a");
        startBroker("broker-a");
        IntStream.range(0, 4).forEach(count -> producer.send(Message.of("orders", "without a key")));

        assertThat(cluster.expect(0, "topic update orders -q 2").err())
                .contains("move in order for Pharos's client, gRPC and HTTP")
                .doesNotContain("without order");

        awaitSlots("broker-a:2;broker-b:2");
    }

    @Test
    void moveEndsWithTheTransactionsThatWereOpen() {
        cluster.ok("topic create orders -q 1 --attribute message.type=FIFO");
        startBilling();
        Transaction open = client.producer()
                .group("shop")
                .sendTimeout(LONG)
                .transactionChecker(message -> TransactionChecker.Outcome.UNKNOWN, "orders")
                .start()
                .begin(Message.of("orders", "placed").withOrderingKey(KEY));
        awaitSlots("broker-a:1;broker-b:1");

        updateTopic(2, Map.of("message.type", "FIFO"));
        await().until(() -> status("broker-a").phase() == GetSlots.Phase.OPEN);
        await().until(() -> new KeyLayout().update(routeForApache(), 0).equals(Map.of("broker-a", 2, "broker-b", 2)));
        open.commit();

        awaitSlots("broker-a:2;broker-b:2");
        assertThat(send("paid")).isEqualTo("broker-b");
        assertBillingWaitsUntil(() -> finishAtA(1));
    }

    @Test
    void producerFollowsItsKeyAwayFromAGroupThatMqadminCloses() {
        cluster.ok("topic create orders -q 1 --attribute message.type=FIFO");
        send("first");
        awaitSlots("broker-a:1;broker-b:1");

        wipeWritePerm();

        await().until(() -> send("next").equals("broker-b"));
    }

    @ParameterizedTest
    @CsvSource({"1, auto, true", "2, auto, false", "2, always, true", "1, never, false"})
    void commandSaysWhetherKeysGatherAndActsSo(int processes, String declared, boolean gathers) {
        cluster.ok("topic create orders -q 2 --attribute order.gather=" + declared);
        startBilling();
        IntStream.range(0, processes).forEach(count -> Messages.send(connect(), "orders", "first"));

        String notices = cluster.expect(0, "fence set broker-a -y").err();
        Messages.send(brokers.get("broker-b"), "orders", "second");

        assertThat(status().slots().routeText()).isEqualTo(gathers ? "broker-b:1" : "broker-b:2");
        if (gathers) {
            assertThat(notices).contains("move in order, through one queue").doesNotContain("without order");
            assertThat(popAtB()).isZero();
        } else {
            assertThat(notices)
                    .containsPattern(
                            "without order for producers that follow routes, because .*; group billing is [0-9]+ s behind")
                    .contains("let the consumers catch up first, or use replicas")
                    .doesNotContain("move in order for", "wait while it is down");
            assertThat(popAtB()).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({"fence lift broker-a, false", "config set brokerPermission=6 -b broker-a -y, true"})
    void commandThatOpensAGroupGathersForOneProcess(String command, boolean isReadOnly) throws InterruptedException {
        cluster.ok("topic create orders -q 2 --attribute message.type=FIFO");
        cluster.ok(isReadOnly ? "config set brokerPermission=4 -b broker-a -y" : "fence set broker-a -y");
        awaitSlots("broker-b:2");
        Messages.send(brokers.get("broker-b"), "orders", "first");

        Thread running = new Thread(() -> cluster.run(command));
        running.start();
        await().until(() -> !status().slots().routeText().equals("broker-b:2"));
        running.interrupt();
        running.join();

        assertThat(status().kind()).isEqualTo(SlotMove.Kind.STEP);
    }

    @Test
    void guideDeclaresThatEachKeyStaysWithOneProcess() throws Exception {
        cluster.ok("topic create orders -q 1");
        String script = new ManualPage("operations/order.md")
                .blocks("Producers that follow routes", "sh")
                .get(0);

        cluster.ok(script.strip().substring("pharos ".length()));

        assertThat(status().offer().senders().gathering()).isEqualTo(Gathering.ALWAYS);
    }

    @Test
    void unknownValueOfTheDeclarationIsRefused() {
        assertThat(cluster.fails("topic create orders --attribute order.gather=yes"))
                .contains("always", "auto", "never");
    }

    @Test
    void connectionsOfOneProxyAreOneProcessAndItsMessagesWithoutAKeyAreNone() {
        cluster.ok("topic create orders -q 1");
        String bornHost = "__BORNHOST\u0001shop\u0002";
        connect().call(request("orders", bornHost));
        assertThat(status("broker-a").offer().senders().gathering()).isEqualTo(Gathering.NO_PROCESS);

        for (int count = 1; count <= 7; count++) {
            connect().call(request("orders", bornHost + "__SHARDINGKEY\u0001k\u0002"));

            assertThat(status("broker-a").offer().senders().gathering())
                    .isEqualTo(count < 7 ? Gathering.ONE_PROCESS : Gathering.SEVERAL_PROCESSES);
        }
    }

    @Test
    void masterThatHasJustStartedCannotCountTheProcesses() throws Exception {
        cluster.ok("topic create orders -q 2");
        startBilling();
        cluster.stopBroker("broker-a");
        startBroker("broker-a");
        Messages.send(connect(), "orders", "first");

        assertThat(cluster.expect(0, "fence set broker-a -y").err()).contains("without order", "cannot count");
        awaitSlots("broker-b:2");
    }

    @Test
    void apachesMaintenanceHoldsNoGroupEvenAfterACommandAndWithABacklog() {
        cluster.ok("topic create orders -q 2");
        startBilling();
        Messages.send(brokers.get("broker-a"), "orders", "first");
        cluster.ok("topic rebalance orders");

        wipeWritePerm();
        awaitSlots("broker-b:2");
        cluster.stopBroker("broker-a");
        Messages.send(brokers.get("broker-b"), "orders", "second");

        assertThat(routeForApache().orderTopicConf()).isNull();
        assertThat(popAtB()).isOne();
    }

    @Test
    void groupThatHadFinishedGoesOnIfTheOldBrokerStopsWhileKeysGather() {
        cluster.ok("topic create orders -q 1");
        startBilling();
        Messages.send(brokers.get("broker-a"), "orders", "first");
        finishAtA(1);
        cluster.ok("fence set broker-a -y");
        Messages.send(brokers.get("broker-b"), "orders", "second");

        assertBillingWaitsUntil(() -> cluster.stopBroker("broker-a"));
    }

    @Test
    void queuesCloseOnlyWhenSeveralProcessesHaveTheNewRoute() throws InterruptedException {
        cluster.ok("topic create orders -q 2");
        startBilling();
        List.of(connect(), connect()).forEach(process -> Messages.send(process, "orders", "first"));

        Thread command = new Thread(() -> cluster.run("topic update orders -q 1 -y"));
        command.start();
        awaitSlots("broker-a:1;broker-b:1");
        await().until(() -> new KeyLayout().update(routeForApache(), 0).equals(Map.of("broker-a", 1, "broker-b", 1)));
        command.join(1_000);

        assertThat(brokers.get("broker-a").topics().get("orders").writeQueues()).isEqualTo(2);
        command.interrupt();
        command.join();
    }

    @Test
    void restartLeavesTheSlotsWithTheOtherGroupInOneStep() {
        cluster.ok("topic create orders -q 4");
        startBilling();
        Messages.send(brokers.get("broker-a"), "orders", "first");
        KeyMoves moves = new KeyMoves(cluster.newClient());

        await().until(() -> moves.stepToLeave("broker-a", true).isPresent() && status().kind() == SlotMove.Kind.PARKED);

        await().until(() -> "broker-b:4;broker-b:4".equals(routeForApache().orderTopicConf()));
    }

    @Test
    void groupThatTakesNoPartInMovesStaysInTheRoute() throws Exception {
        cluster.ok("topic create orders -q 1 --attribute message.type=FIFO");
        send("first");
        awaitSlots("broker-a:1;broker-b:1");
        Feature likeApache = broker -> broker.stage(
                Stage.ROLE,
                request -> !request.spec().equals(ExchangeSlots.SPEC)
                        ? null
                        : (any, exchange, handler) -> {
                            throw new RequestFailed(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "not supported");
                        });
        brokers.put("broker-c", cluster.startExtendedBroker("broker-c", likeApache));

        updateTopic(1, Map.of("message.type", "FIFO"));

        await().until(() -> new KeyLayout().update(routeForApache(), 0).keySet().equals(Set.copyOf(brokers.keySet())));
        assertThat(status().slots().routeText()).isEqualTo("broker-a:1;broker-b:1");
    }
}
