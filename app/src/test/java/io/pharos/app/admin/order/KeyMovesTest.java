package io.pharos.app.admin.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.restart.RollingRestart;
import io.pharos.admin.internal.restart.Server;
import io.pharos.admin.internal.restart.ServerAction;
import io.pharos.app.fixture.ManualPage;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.internal.Route;
import io.pharos.client.message.Message;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.MoveSlots;
import io.pharos.protocol.internal.order.RouteUse;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.WipeWritePermission;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of keys while broker groups and queues change. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class KeyMovesTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration BRIEF = Duration.ofMillis(300);

    @TempDir
    Path directory;

    private OperatedCluster cluster;
    private final Map<String, BrokerClient> brokers = new TreeMap<>();
    private final Map<String, Integer> listenPorts = new HashMap<>();
    private final Map<String, Integer> grpcPorts = new HashMap<>();
    private int graceSeconds;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private int startBroker(String name, String... settings) throws Exception {
        int port = listenPorts.computeIfAbsent(name, first -> TestPorts.reserve());
        brokers.put(
                name,
                cluster.startBroker(
                        name,
                        Stream.concat(
                                        Stream.of("listenPort=" + port, "permissionGraceSeconds=" + graceSeconds),
                                        Stream.of(settings))
                                .toArray(String[]::new)));
        grpcPorts.put(name, cluster.serveGrpc(name));
        return grpcPorts.get(name);
    }

    /** Returns the gRPC port of broker-b. */
    private int start(String topicOptions) throws Exception {
        cluster = new OperatedCluster(directory, 2);
        startBroker("broker-a");
        int port = startBroker("broker-b");
        cluster.ok("topic create orders " + topicOptions);
        cluster.ok("group create billing --attribute key.max.inflight=1");
        return port;
    }

    private OrderedLoad startLoad(boolean withCachedRoute) throws Exception {
        graceSeconds = withCachedRoute ? 4 : 0;
        int port = start("-q 4 --attribute message.type=FIFO");
        cluster.ok("group create audit --ordered");
        OrderedLoad load = new OrderedLoad(cluster, "orders", port, withCachedRoute);
        load.consume(
                "billing",
                (consumer, listener) -> consumer.usePop(Duration.ofSeconds(10)).listen(listener));
        load.consume(
                "audit",
                (consumer, listener) -> consumer.usePop(Duration.ofSeconds(10)).listenInOrder(listener));
        load.consume("shipping", ConsumerBuilder::listenInOrder);
        load.awaitProgress();
        startBroker("broker-c");
        return load;
    }

    private GetSlots.Status status() {
        return brokers.get("broker-b")
                .read(new GetSlots("orders"), GetSlots::decodeStatus)
                .get(0);
    }

    private Slots slots() {
        return status().slots();
    }

    private void awaitSlots(String expected) {
        await().untilAsserted(() -> assertThat(slots().routeText()).isEqualTo(expected));
    }

    /** The queues to which Apache RocketMQ's producers send. */
    private Map<String, Integer> offeredQueues() {
        TopicRoute route = OrderedLoad.routeForApache(brokers.get("broker-b").client(), "orders");
        Route read = Route.of("orders", route);
        assertThat(Set.copyOf(read.fixedOrder())).isIn(Set.of(), Set.copyOf(read.writable()));
        return read.writable().stream().collect(Collectors.toMap(MessageQueue::brokerName, queue -> 1, Integer::sum));
    }

    @Test
    void guideKeepsTheOrderOfAllProducersAndConsumers() throws Exception {
        try (OrderedLoad load = startLoad(true)) {
            String script =
                    Files.readString(Path.of("../docs/operations/order.md")).split("```(sh)?", -1)[1];
            for (String line : script.strip().lines().toList()) {
                assertThat(cluster.expect(0, line.substring("pharos ".length())).err())
                        .doesNotContain("overtake");
                load.awaitProgress();
            }
            load.verify();
            assertThat(slots().routeText()).isEqualTo("broker-b:8;broker-c:8");
            assertThat(offeredQueues()).isEqualTo(Map.of("broker-b", 8, "broker-c", 8));
        }
    }

    /** The commands follow each other without a pause, so a key moves again before its consumer has followed. */
    @Test
    void randomChangesKeepTheOrder() throws Exception {
        Random random = new Random(Soak.seeds(1, 1).findFirst().orElseThrow());
        try (OrderedLoad load = startLoad(Soak.isRunning() && random.nextBoolean())) {
            cluster.ok("broker add broker-c");
            int queues = 4;
            for (int step = 0; step < Soak.count(6, 25); step++) {
                String broker = random.nextBoolean() ? "broker-a" : "broker-c";
                int writeQueues = 1 + random.nextInt(8);
                queues = Math.max(queues, writeQueues);
                switch (random.nextInt(4)) {
                    case 0 ->
                        cluster.ok("topic update orders --read-queues " + queues + " --write-queues " + writeQueues);
                    case 1 -> cluster.run("drain " + broker + " -y --deadline 0s");
                    case 2 -> cluster.ok("undrain " + broker + " -y");
                    default -> {
                        cluster.ok("drain " + broker + " -y");
                        cluster.ok("undrain " + broker + " -y");
                    }
                }
            }
            load.awaitProgress();
            load.verify();
        }
    }

    @Test
    void restartOfAGroupWithoutReplicasKeepsTheOrder() throws Exception {
        try (OrderedLoad load = startLoad(false)) {
            ServerAction restart = server -> {
                try {
                    if (server.role() == Server.Role.NAMESERVER) {
                        cluster.restartNameServer(
                                server.address().equals(cluster.nameServer(1).address()) ? 1 : 2, List.of());
                    } else {
                        load.useGrpcPort(grpcPorts.get(server.group().equals("broker-a") ? "broker-b" : "broker-a"));
                        cluster.stopBroker(server.group());
                        startBroker(server.group());
                        if (server.group().equals("broker-b")) {
                            // As a restart leaves it that was interrupted after its lift.
                            new FenceAdmin(cluster.newClient()).lift("broker-b", null);
                        }
                    }
                    return CompletableFuture.completedFuture(null);
                } catch (Exception failure) {
                    return CompletableFuture.failedFuture(failure);
                }
            };
            new RollingRestart(
                            cluster.newClient(),
                            new RollingRestart.Options(
                                    restart, LONG.multipliedBy(2), false, RollingRestart.Resume.NEVER),
                            System.out::println)
                    .run();

            load.awaitProgress();
            load.verify();
            assertThat(slots().routeText()).isEqualTo("broker-a:4;broker-b:4");
        }
    }

    /** Leaves "first" on broker-a, and "second" of the same key on broker-b. */
    private void moveOneKey() throws Exception {
        start("-q 1");
        brokers.values().forEach(broker -> broker.commit("billing", "orders", 0, 0));
        try (PharosClient client =
                PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect()) {
            var producer = client.producer().sendTimeout(LONG).start();
            producer.send(Message.of("orders", "first").withOrderingKey("0"));
            cluster.fails("drain broker-a -y --deadline 0s");
            producer.send(Message.of("orders", "second").withOrderingKey("0"));
        }
        assertThat(slots().routeText()).isEqualTo("broker-b:1");
    }

    private int popAtB(String group) {
        return Records.of(brokers.get("broker-b")
                        .call(
                                new PopMessage(group, "orders", -1, 8, 60_000, 0, 0, true, "TAG", "*", false, null),
                                PopCodes.POLLING_TIMEOUT)
                        .body())
                .size();
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic rebalance orders --give-up-order -y", "broker remove broker-a -y"})
    void waitOutlastsARestartAndIsShownUntilAnOperatorEndsIt(String remedy) throws Exception {
        moveOneKey();
        cluster.stopBroker("broker-a");
        cluster.stopBroker("broker-b");
        startBroker("broker-b");

        assertThat(popAtB("unordered")).isOne();
        await().until(() -> popAtB("billing") == 0
                && cluster.run("doctor")
                        .out()
                        .contains("start broker-a, or run 'pharos topic rebalance orders --give-up-order'"));
        assertThat(cluster.run("group describe billing").out()).contains("moved keys in queue 0 on broker-a");

        cluster.ok(remedy);
        await().until(() -> popAtB("billing") == 1);
    }

    /** Apache RocketMQ's orderly consumers trust their locks, and pull up to 20 s before they renew them. */
    @Test
    void pullWaitsAlthoughARestartHasLostItsLock() throws Exception {
        moveOneKey();
        cluster.ok("group create shipping");
        brokers.values().forEach(broker -> broker.commit("shipping", "orders", 0, 0));
        cluster.join(
                brokers.get("broker-b"), "shipping", "worker", "CLUSTERING", Subscription.toTags("orders", "*", 1));
        cluster.stopBroker("broker-b");
        startBroker("broker-b");

        assertThat(pullAtB("unordered")).isOne();
        assertThat(pullAtB("shipping")).isZero();

        brokers.get("broker-a").commit("shipping", "orders", 0, 1);
        await().until(() -> pullAtB("shipping") == 1);
    }

    @Test
    void slaveWithholdsThePullsOfAGroupThatMayHaveLocks() throws Exception {
        moveOneKey();
        cluster.ok("group create shipping");
        cluster.ok("group create everybody");
        brokers.values().forEach(broker -> broker.commit("shipping", "orders", 0, 0));
        int port = TestPorts.reserve();
        cluster.stopBroker("broker-b");
        startBroker("broker-b", "haListenPort=" + TestPorts.reserve());
        cluster.launchBroker(
                "slave",
                "brokerName=broker-b",
                "brokerRole=SLAVE",
                "brokerId=1",
                "listenPort=" + port,
                "haListenPort=" + TestPorts.reserve());
        BrokerClient slave = BrokerClient.at(cluster.newClient(), "127.0.0.1:" + port);
        await().ignoreExceptions().until(() -> pullAt(slave, "everybody") == 1);
        cluster.join(slave, "shipping", "worker", "CLUSTERING", Subscription.toTags("orders", "*", 1));
        cluster.join(slave, "everybody", "listener", "BROADCASTING", Subscription.toTags("orders", "*", 1));

        assertThat(pullAt(slave, "everybody")).isOne();
        assertThat(pullAt(slave, "shipping")).isZero();

        brokers.get("broker-a").commit("shipping", "orders", 0, 1);
        await().until(() -> pullAt(slave, "shipping") == 1);
    }

    private int pullAtB(String group) {
        return pullAt(brokers.get("broker-b"), group);
    }

    private static int pullAt(BrokerClient broker, String group) {
        PullMessage pull =
                new PullMessage(false, group, "orders", 0, 0, 8, PullMessage.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null);
        return Records.of(broker.call(pull, ResponseCode.PULL_NOT_FOUND).body()).size();
    }

    @Test
    void pullAtABarrierEndsEarlySoThatTheNextOneCommits() throws Exception {
        moveOneKey();
        int flags = PullMessage.SUBSCRIPTION | PullMessage.SUSPEND | PullMessage.COMMIT;
        PullMessage pull =
                new PullMessage(false, "billing", "orders", 0, 0, 8, flags, 0, 3_600_000, "*", 0, "TAG", null);

        assertThat(brokers.get("broker-b")
                        .call(pull, ResponseCode.PULL_NOT_FOUND)
                        .code())
                .isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    @Test
    void producerThatIgnoresOrderConfRulesOutDetoursAlsoAfterARestart() throws Exception {
        graceSeconds = 1;
        start("-q 4");
        Messages.send(brokers.get("broker-a"), "orders", "from Java");
        brokers.values().forEach(broker -> broker.commit("billing", "orders", 0, 0));
        assertThat(cluster.expect(0, "topic update orders -q 5").err())
                .contains("through the queues of one broker group");
        assertThat(status().previous().routeText()).isEqualTo("broker-b:5;broker-b:5");

        cluster.ok("topic update orders --attribute order.gather=always");
        BrokerClient proxy = BrokerClient.at(
                cluster.newClient(), brokers.get("broker-a").ref().address());
        Messages.send(proxy, "orders", "from the proxy", "__SHARDINGKEY=k");
        assertThat(cluster.expect(0, "topic update orders -q 6").err()).contains("through one queue");
        assertThat(status().previous().routeText()).isEqualTo("broker-a:1");

        cluster.stopBroker("broker-b");
        startBroker("broker-b");
        assertThat(status().offer().routeUse()).isEqualTo(RouteUse.QUEUES_ONLY);
    }

    @Test
    void routeOffersOneQueueWhileKeysGatherAndNoSlotOutlastsItsTopic() throws Exception {
        graceSeconds = 3_600;
        start("-q 2");
        Messages.send(brokers.get("broker-a"), "orders", "first");
        brokers.values().forEach(broker -> broker.commit("billing", "orders", 0, 0));

        assertThat(cluster.expect(0, "fence set broker-a -y").err())
                .contains(
                        "the keys of topic orders move in order, through one queue for about 7200 s",
                        "about 3600 s of all its messages in one thread; group billing waits at least 360");
        cluster.restartNameServer(1, List.of());
        await().ignoreExceptions().until(() -> route().queues().size() == 2);
        assertThat(offeredQueues()).isEqualTo(Map.of("broker-b", 1));
        assertThat(new KeyLayout().update(route(), 0)).as("a tool's route").isEqualTo(Map.of("broker-b", 2));

        cluster.ok("topic delete orders -y");
        cluster.ok("topic create orders -q 2");

        assertThat(slots()).isEqualTo(Slots.NONE);
        assertThat(offeredQueues()).isEqualTo(Map.of("broker-b", 2));
    }

    @Test
    void nameServerMayStopOnlyWhenProducersHaveTheRouteOfAMove() throws Exception {
        graceSeconds = 3_600;
        start("-q 2");
        Messages.send(brokers.get("broker-a"), "orders", "first");
        brokers.values().forEach(broker -> broker.commit("billing", "orders", 0, 0));
        String question = "ok-to-stop " + cluster.nameServer(1).address();
        cluster.ok(question);

        cluster.ok("fence set broker-a -y");

        await().untilAsserted(() -> assertThat(cluster.run(question).all())
                .contains("producers may still have the old route of topic orders"));
    }

    private TopicRoute route() {
        return brokers.get("broker-b")
                .client()
                .read(
                        cluster.nameServer(1).address(),
                        new GetRouteInfo("orders", true, false, null),
                        RouteCodec::decode);
    }

    @Test
    void recoveryWithAnEmptyStoreMovesTheKeysInOrder() throws Exception {
        start("-q 1");
        brokers.get("broker-b").commit("billing", "orders", 0, 0);
        cluster.stopBroker("broker-a");
        Files.move(directory.resolve("broker-a"), directory.resolve("lost"));
        startBroker("broker-a");

        await().untilAsserted(() -> cluster.ok("recover broker-a --replica 0 -y"));

        assertThat(slots().isFixed()).isTrue();
        assertThat(slots().queues()).containsKeys("broker-a", "broker-b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mastersMoveTheKeysOfQueuesThatMqadminCloses(boolean atNameServers) throws Exception {
        start("-q 2");
        cluster.ok("topic rebalance orders");

        BrokerClient broker = brokers.get("broker-a");
        if (atNameServers) {
            broker.client()
                    .nameServers()
                    .forEach(address -> broker.client().call(address, new WipeWritePermission("broker-a")));
        } else {
            broker.putTopic(broker.topics().get("orders").withPermission(4));
        }

        awaitSlots("broker-b:2");
    }

    /** A command of Pharos 1.3.0 leaves such slots. */
    @Test
    void unevenSlotsOfAnEarlierReleaseEndByThemselves() throws Exception {
        start("-q 2");
        cluster.ok("topic rebalance orders");
        Slots uneven = Slots.parse("0 true broker-b:2;broker-a:1;broker-b:1").after(slots(), 0);
        MoveSlots move = MoveSlots.of("orders", new SlotMove(slots(), uneven, false, List.of()));
        brokers.values().forEach(broker -> broker.call(move));
        await().until(() -> uneven.routeText().equals(route().orderTopicConf()));

        cluster.stopBroker("broker-a");
        startBroker("broker-a");

        awaitSlots("broker-a:2;broker-b:2");
        await().until(() -> route().orderTopicConf() == null);
    }

    @Test
    void stuckKeyHoldsBackOnlyItself() throws Exception {
        start("-q 1");
        try (PharosClient client =
                PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect()) {
            var producer = client.producer().sendTimeout(LONG).start();
            var consumer = client.consumer("billing")
                    .subscribe("orders")
                    .startFrom(StartPosition.EARLIEST)
                    .startPopping();
            // This key moves from broker-a to broker-b.
            producer.send(Message.of("orders", "stuck").withOrderingKey("2"));
            PoppedMessage stuck = null;
            for (int attempt = 1; attempt <= 3; attempt++) {
                Duration invisible = attempt < 3 ? Duration.ofSeconds(1) : Duration.ofHours(1);
                stuck = await().until(() -> consumer.receive(1, invisible, BRIEF), found -> !found.isEmpty())
                        .get(0);
            }
            String id = stuck.message().messageId();

            assertThat(cluster.expect(0, "topic update orders -q 2").err())
                    .contains("message " + id + " of key 2 on broker-a is in its attempt 3");

            List<String> keys = List.of("0", "1", "2", "3", "4", "6", "8");
            keys.forEach(key -> producer.send(Message.of("orders", key).withOrderingKey(key)));
            Set<String> received = new HashSet<>();
            Runnable receive = () -> consumer.receive(32, LONG, BRIEF).forEach(popped -> {
                received.add(popped.message().text());
                consumer.ack(popped);
            });
            await().until(() -> {
                receive.run();
                return received.size() >= keys.size() - 1;
            });
            receive.run();
            assertThat(received).doesNotContain("2");
            assertThat(cluster.run("group describe billing").out()).contains("with 1 of the keys");

            consumer.ack(stuck);
            await().until(() -> {
                receive.run();
                return received.contains("2");
            });
        }
    }

    /** A pop consumer has left two keys behind, and an orderly listener takes over. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void heldKeysKeepTheirOrderForAListenerThatPulls(boolean endsOrderPerKey) throws Exception {
        start("-q 1");
        try (PharosClient client =
                PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect()) {
            var producer = client.producer().sendTimeout(LONG).start();
            // This key moves from broker-a to broker-b.
            producer.send(Message.of("orders", "first").withOrderingKey("2"));
            try (var popping = client.consumer("billing")
                    .subscribe("orders")
                    .startFrom(StartPosition.EARLIEST)
                    .startPopping()) {
                PoppedMessage first = await().until(() -> popping.receive(1, LONG, BRIEF), found -> !found.isEmpty())
                        .get(0);
                cluster.ok("topic update orders -q 2");
                producer.send(Message.of("orders", "second").withOrderingKey("2"));
                await().until(() -> popping.receive(1, LONG, BRIEF).isEmpty()
                        && cluster.run("group describe billing").out().contains("with 1 of the keys"));
                popping.changeInvisibleTime(first, Duration.ZERO);
            }
            if (endsOrderPerKey) {
                cluster.ok("group update billing --ordered --remove-attribute key.max.inflight");
            }

            List<String> finished = new CopyOnWriteArrayList<>();
            AtomicInteger failures = new AtomicInteger();
            client.consumer("billing")
                    .subscribe("orders")
                    .startFrom(StartPosition.EARLIEST)
                    .localRetryDelay(Duration.ofMillis(100))
                    .listenInOrder(message -> {
                        if (message.text().equals("first") && failures.incrementAndGet() < 30) {
                            throw new IllegalStateException("not yet");
                        }
                        finished.add(message.text());
                    });

            await().until(() -> finished.size() >= 2);
            assertThat(finished).containsExactly("first", "second");
        }
    }

    private void assertSlotsAfter(String command, String expected) {
        assertThat(cluster.expect(0, command).err()).doesNotContain("overtake");
        assertThat(slots().routeText()).as(command).isEqualTo(expected);
    }

    @Test
    void commandsThatStopWritesMoveOrKeepTheSlots() throws Exception {
        start("-q 1 --attribute message.type=FIFO");
        // Orderly consumers that are offline leave no trace.
        cluster.ok("group delete billing -y");
        String both = "broker-a:1;broker-b:1";
        String onlyB = "broker-b:1";

        assertSlotsAfter("fence set broker-a -y", onlyB);
        assertSlotsAfter("fence set broker-b -y", onlyB);
        assertThat(route().orderTopicConf()).isNull();
        assertSlotsAfter("fence lift broker-b", onlyB);
        assertSlotsAfter("fence lift broker-a", both);
        assertSlotsAfter("config set brokerPermission=4 -b broker-a -y", onlyB);
        assertSlotsAfter("config set brokerPermission=6 -b broker-a -y", both);

        assertSlotsAfter("fence set -t orders -y", both);
        assertThat(route().orderTopicConf()).isNull();
        assertSlotsAfter("fence lift -t orders", both);

        assertSlotsAfter("topic update orders --permission r -y", both);
        assertThat(cluster.run("doctor").out()).doesNotContain("topic rebalance");
        assertSlotsAfter("topic update orders --permission rw -b broker-b -y", onlyB);
    }

    @Test
    void keysLeaveAFencedGroupOnceAnotherOneRuns() throws Exception {
        start("-q 1 --attribute message.type=FIFO");
        cluster.ok("topic rebalance orders");
        cluster.stopBroker("broker-b");
        await().until(() -> route().queues().size() == 1);

        assertThat(cluster.expect(0, "fence set broker-a -y").err()).doesNotContain("overtake");
        startBroker("broker-b");

        awaitSlots("broker-b:1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fenceKeepsOrderOnAStoreOfAnyRelease(boolean isOlder) throws Exception {
        start("-q 1");
        brokers.values().forEach(broker -> broker.commit("billing", "orders", 0, 0));
        if (isOlder) {
            cluster.stopBroker("broker-b");
            Files.delete(directory.resolve("broker-b/config/moveProgress.gen-1"));
            startBroker("broker-b");
        }

        String warnings = cluster.expect(0, "fence set broker-a -y").err();

        assertThat(warnings).doesNotContain("overtake");
        assertThat(slots().routeText()).isEqualTo("broker-b:1");
    }

    @Test
    void groupsThatCloseTogetherGetNoSlotsFromEachOther() throws Exception {
        start("-q 2");
        startBroker("broker-c");
        cluster.ok("broker add broker-c");
        cluster.ok("topic rebalance orders");

        assertSlotsAfter("topic update orders --permission r -b broker-a -b broker-c -y", "broker-b:2");
        assertThat(brokers.get("broker-b")
                        .read(new ExchangeSlots("orders", 0, null, null, null), ExchangeSlots.Answer::decode)
                        .move()
                        .participants())
                .as("one move")
                .hasSize(3);
    }

    @Test
    void keysMoveInOrderAtALiftAndWithTheQueuesOfAReadOnlyTopic() throws Exception {
        start("-q 2 --attribute message.type=FIFO");
        new FenceAdmin(cluster.newClient()).set("broker-a", null, "older than the topic", null);

        assertSlotsAfter("fence lift broker-a", "broker-a:2;broker-b:2");
        cluster.ok("topic update orders --permission r -y");
        cluster.ok("topic update orders --write-queues 1 -y");
        assertSlotsAfter("topic update orders --permission rw -y", "broker-a:1;broker-b:1");
    }

    @Test
    void groupThatHasYetToStartWaitsInAPlainTopic() throws Exception {
        start("-q 1");
        Messages.send(brokers.get("broker-a"), "orders", "first");

        assertThat(cluster.expect(1, "drain broker-a -y --deadline 0s").err())
                .contains(
                        "topic orders gets slots, because a group with order has yet to start and may read it: billing");
        Messages.send(brokers.get("broker-b"), "orders", "second");

        assertThat(popAtB("billing")).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupThatHasYetToStartLeavesATopicOfBroadcastingConsumersAlone(boolean areOnline) throws Exception {
        start("-q 1");
        cluster.ok("group create caches");
        for (BrokerClient broker : brokers.values()) {
            Messages.send(broker, "orders", "first");
            if (areOnline) {
                cluster.join(broker, "caches", "listener", "BROADCASTING", Subscription.toTags("orders", "*", 1));
            } else {
                assertThat(pullAt(broker, "caches")).isOne();
            }
        }
        startBroker("broker-c");

        assertThat(cluster.expect(0, "broker add broker-c").err()).doesNotContain("orders");

        assertThat(slots()).isEqualTo(Slots.NONE);
        assertThat(route().orderTopicConf()).isNull();
    }

    @Test
    void toolThatHasLookedAtATopicIsNotItsReader() throws Exception {
        start("-q 1");
        Messages.send(brokers.get("broker-a"), "orders", "first");
        assertThat(pullAt(brokers.get("broker-a"), "TOOLS_CONSUMER")).isOne();

        cluster.ok("topic update orders -q 2");

        assertThat(slots().isFixed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " -t orders"})
    void fenceMovesTheKeysOfADeadGroupAndHoldsWhenItReturns(String scope) throws Exception {
        start("-q 1");
        cluster.ok("topic rebalance orders");
        cluster.stopBroker("broker-a");
        await().until(() -> route().queues().size() == 1);

        assertThat(cluster.expect(0, "fence set broker-a -y" + scope).err())
                .contains("broker-a does not respond")
                .doesNotContain("move in order");

        assertThat(slots().routeText()).isEqualTo("broker-b:1");
        startBroker("broker-a");
        assertThat(Route.of("orders", route()).writable())
                .extracting(MessageQueue::brokerName)
                .containsOnly("broker-b");
        assertSlotsAfter("fence lift broker-a" + scope, "broker-a:1;broker-b:1");
    }

    @Test
    void firstSlotsWarnOfAGroupThatIsDown() throws Exception {
        start("-q 1");
        cluster.stopBroker("broker-a");
        await().until(() -> route().queues().size() == 1);

        assertThat(cluster.run("topic rebalance orders").err()).contains("first slots without broker-a");
    }

    @Test
    void guideKeepsTheKeysOfApacheProducersAtAGroupThatIsDown() throws Exception {
        start("-q 4");
        cluster.ok("topic rebalance orders");
        cluster.stopBroker("broker-a");
        await().until(() -> route().queues().size() == 1);

        String script = new ManualPage("cluster/nameserver.md")
                .blocks("Keys during an outage", "sh")
                .get(0);
        script.lines()
                .forEach(line -> cluster.ok(line.substring("pharos ".length()).replace("'", "")));

        assertThat(route().orderTopicConf()).isEqualTo("broker-a:4;broker-b:4");
    }

    @Test
    void newProducerSendsTheKeysOfRunningGroupsDuringAnOutage() throws Exception {
        start("-q 3 --attribute message.type=FIFO");
        startBroker("broker-c");
        cluster.ok("broker add broker-c");
        List<Slots.Place> places = slots().places();
        cluster.stopBroker("broker-a");
        await().until(() -> route().queues().size() == 2);

        for (char key = '0'; key < '0' + places.size(); key++) {
            Slots.Place place = places.get(key % places.size());
            if (!place.broker().equals("broker-a")) {
                try (PharosClient client = PharosClient.builder(cluster.addresses())
                        .requestTimeout(LONG)
                        .connect()) {
                    Message message = Message.of("orders", "paid").withOrderingKey(String.valueOf(key));
                    assertThat(client.producer()
                                    .sendTimeout(LONG)
                                    .start()
                                    .send(message)
                                    .queue())
                            .isEqualTo(new MessageQueue("orders", place.broker(), place.queueId()));
                }
            }
        }
    }

    @Test
    void groupThatReadsAtOneMasterIsNotNewAtTheOther() throws Exception {
        start("-q 1");
        cluster.ok("topic create invoices -q 1 -b broker-b");
        brokers.get("broker-b").commit("billing", "invoices", 0, 0);
        Messages.send(brokers.get("broker-a"), "orders", "unread");

        cluster.ok("topic update orders -q 2");
        assertThat(cluster.run("drain broker-a -y --deadline 0s").err()).doesNotContain("overtake");

        assertThat(slots()).isEqualTo(Slots.NONE);
    }

    @Test
    void onlyAGroupWithABacklogWaitsForAFencedBrokerThatIsStopped() throws Exception {
        start("-q 1 --attribute message.type=FIFO");
        cluster.ok("group create late --attribute key.max.inflight=1");
        Messages.send(brokers.get("broker-a"), "orders", "first");
        brokers.values()
                .forEach(broker -> List.of("billing", "late").forEach(group -> broker.commit(group, "orders", 0, 0)));
        brokers.get("broker-a").commit("billing", "orders", 0, 1);
        cluster.ok("fence set broker-a -y");
        await().until(() -> status().phase() == GetSlots.Phase.SETTLED);
        Messages.send(brokers.get("broker-b"), "orders", "second");
        awaitExchangeWithBrokerA();

        cluster.stopBroker("broker-a");

        await().until(() -> popAtB("billing") == 1);
        await().until(() -> {
            assertThat(popAtB("late")).isZero();
            return cluster.run("doctor").out().contains("start broker-a, or run");
        });
    }

    @Test
    void onlyAGroupWithABacklogWaitsForABrokerOnWhichTheTopicIsClosed() throws Exception {
        moveOneKey();
        cluster.ok("group create late --attribute key.max.inflight=1");
        await().until(() ->
                popAtB("late") == 0 && cluster.run("group describe late").out().contains("moved keys"));

        BrokerClient old = brokers.get("broker-a");
        old.putTopic(old.topics().get("orders").withPermission(0));

        await().until(() -> popAtB("late") == 1);
        await().until(() -> {
            assertThat(popAtB("billing")).isZero();
            return cluster.run("group describe billing").out().contains("moved keys in queue 0 on broker-a");
        });
    }

    /** A further group's wait shows that broker-b has asked broker-a since this call. */
    private void awaitExchangeWithBrokerA() {
        cluster.ok("group create probe --attribute key.max.inflight=1");
        brokers.values().forEach(broker -> broker.commit("probe", "orders", 0, 0));

        await().until(() -> popAtB("probe") == 0
                && cluster.run("group describe probe").out().contains("moved keys"));
    }

    @Test
    void runningProducerFollowsATopicThatIsRecreatedOnFewerGroups() throws Exception {
        start("-q 1");
        try (PharosClient client =
                PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect()) {
            var producer = client.producer().sendTimeout(LONG).start();
            Message keyOfBrokerA = Message.of("orders", "paid").withOrderingKey("0");
            producer.send(keyOfBrokerA);
            cluster.ok("topic delete orders -y");
            cluster.ok("topic create orders -q 1 -b broker-b");
            await().ignoreExceptions().until(() -> client.queues("orders").size() == 1);

            producer.send(keyOfBrokerA);

            assertThat(popAtB("billing")).isOne();
        }
    }

    @Test
    void topicWithoutAnOrderedGroupGetsNoSlots() throws Exception {
        start("-q 2");

        cluster.ok("topic update orders -q 4");
        cluster.ok("drain broker-a -y");

        assertThat(slots()).isEqualTo(Slots.NONE);
    }

    @Test
    void keysFollowTheRemovalThatAGroupHasMissedAndTheReturnOfTheRemovedOne() throws Exception {
        start("-q 1");
        cluster.ok("topic rebalance orders");
        cluster.stopBroker("broker-a");
        cluster.stopBroker("broker-b");
        cluster.ok("broker remove broker-a -y");

        startBroker("broker-b");
        awaitSlots("broker-b:1");

        startBroker("broker-a");
        awaitSlots("broker-a:1;broker-b:1");
    }

    @Test
    void backlogInARemovedQueueStopsNoOtherQueue() throws Exception {
        start("-q 2");
        cluster.ok("group create shipping");
        brokers.values()
                .forEach(broker -> List.of(0, 1).forEach(queue -> broker.commit("shipping", "orders", queue, 0)));
        cluster.ok("topic rebalance orders");
        Set<String> received = ConcurrentHashMap.newKeySet();
        try (PharosClient client =
                PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect()) {
            var producer = client.producer().sendTimeout(LONG).start();
            List<String> keys = List.of("0", "1", "2", "3");
            keys.forEach(key -> producer.send(Message.of("orders", "before").withOrderingKey(key)));
            cluster.ok("topic update orders -q 1 -y");
            keys.forEach(key -> producer.send(Message.of("orders", key).withOrderingKey(key)));

            var unused = client.consumer("shipping")
                    .subscribe("orders")
                    .listenInOrder(message -> received.add(message.text()));

            await().until(() -> received.containsAll(keys));
        }
    }

    /** Sends without a version of the slots go on while a broker records a move. */
    @RepeatedTest(5)
    void busyReaderDoesNotPassABarrierThatIsBeingRecorded() throws Exception {
        start("-q 1");
        BrokerClient target = brokers.get("broker-b");
        Set<String> received = ConcurrentHashMap.newKeySet();
        CompletableFuture<Void> finishFirst = new CompletableFuture<>();
        AtomicBoolean hasMoved = new AtomicBoolean();
        try (PharosClient client =
                PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect()) {
            var producer = client.producer().sendTimeout(LONG).start();
            producer.send(Message.of("orders", "first").withOrderingKey("0"));
            var unused = client.consumer("shipping")
                    .subscribe("orders")
                    .startFrom(StartPosition.EARLIEST)
                    .threads(2)
                    .listenInOrder(message -> {
                        received.add(message.text());
                        if (message.text().equals("first")) {
                            finishFirst.join();
                        }
                    });
            CompletableFuture<Void> others = CompletableFuture.runAsync(
                    () -> {
                        while (!hasMoved.get()) {
                            Messages.send(target, "orders", "other");
                        }
                    },
                    task -> new Thread(task).start());
            try {
                await().until(() -> received.size() == 2);
                new KeyMoves(cluster.newClient()).leave("broker-a");
                hasMoved.set(true);
                others.join();
                producer.send(Message.of("orders", "second").withOrderingKey("0"));

                assertSecondWaits(target, received);
            } finally {
                hasMoved.set(true);
                finishFirst.complete(null);
            }
            await().until(() -> received.contains("second"));
        }
    }

    @Test
    void longPollDoesNotPassABarrierWithAMessageThatItsFilterRejects() throws Exception {
        start("-q 1");
        BrokerClient target = brokers.get("broker-b");
        Set<String> received = ConcurrentHashMap.newKeySet();
        CompletableFuture<Void> finishFirst = new CompletableFuture<>();
        try (PharosClient client =
                PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect()) {
            var producer = client.producer().sendTimeout(LONG).start();
            producer.send(Message.of("orders", "first").withOrderingKey("0").withTag("A"));
            producer.send(Message.of("orders", "other").withOrderingKey("1").withTag("A"));
            var unused = client.consumer("shipping")
                    .subscribe("orders", "A")
                    .startFrom(StartPosition.EARLIEST)
                    .threads(2)
                    .listenInOrder(message -> {
                        received.add(message.text());
                        if (message.text().equals("first")) {
                            finishFirst.join();
                        }
                    });
            try {
                await().until(() -> received.size() == 2);
                new KeyMoves(cluster.newClient()).leave("broker-a");
                producer.send(
                        Message.of("orders", "rejected").withOrderingKey("0").withTag("B"));
                producer.send(
                        Message.of("orders", "second").withOrderingKey("0").withTag("A"));

                assertSecondWaits(target, received);
            } finally {
                finishFirst.complete(null);
            }
            await().until(() -> received.contains("second"));
        }
    }

    private static void assertSecondWaits(BrokerClient target, Set<String> received) {
        await().until(() -> received.contains("second")
                || !target.read(new GetSlots("orders"), GetSlots::decodeStatus)
                        .get(0)
                        .waits()
                        .isEmpty());
        assertThat(received).doesNotContain("second");
    }
}
