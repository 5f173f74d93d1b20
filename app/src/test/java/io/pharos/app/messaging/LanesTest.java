package io.pharos.app.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.LaneDescription;
import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.MessageListener;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.QueryAssignment;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.Records;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lanes with the Java client and the commands, on two broker groups. Each test has a topic and a base group of one name. */
@Tag(Tags.INTEGRATION)
class LanesTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(100);

    private static OperatedCluster cluster;
    private static List<BrokerClient> brokers;
    private static PharosAdmin admin;

    private final PharosClient client = PharosClient.builder(cluster.addresses())
            .requestTimeout(LONG)
            .inheritProperties("env")
            .connect();
    private final Producer producer = client.producer().sendTimeout(LONG).start();
    private final List<String> stable = new CopyOnWriteArrayList<>();
    private final List<String> canary = new CopyOnWriteArrayList<>();
    private String base;
    private String lane;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        brokers = List.of(cluster.startBroker("a"), cluster.startBroker("b"));
        admin = PharosAdmin.builder(cluster.addresses()).requestTimeout(LONG).connect();
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    private void create(String name, String rule) {
        base = name;
        lane = name + "-canary";
        cluster.ok("topic create " + base + " -q 1");
        cluster.ok("group create " + base);
        cluster.ok("group create " + lane + " --attribute lane.of=" + base + " --attribute " + rule);
    }

    private ConsumerBuilder consumer(String group) {
        return client.consumer(group).subscribe(base).startFrom(StartPosition.EARLIEST);
    }

    private boolean isIn(GetLanes.State state) {
        return brokers.stream().allMatch(broker -> broker.lanes(lane).get(1).state() == state);
    }

    private void awaitOpen() {
        await().until(() -> isIn(GetLanes.State.OPEN));
    }

    /** The lane is open, and has no consumer. */
    private void openAndStop() {
        PollConsumer consumer = consumer(lane).startPolling();
        awaitOpen();
        consumer.close();
    }

    private MessageId send(String body, String property) {
        return Messages.send(brokers.get(0), base, body, "UNIQ_KEY=" + body, property);
    }

    private List<Long> lags() {
        return admin.groups().lanes(lane).stream().map(LaneDescription::lag).toList();
    }

    private void awaitStable(String... bodies) {
        await().untilAsserted(() -> assertThat(stable).contains(bodies));
        await().until(() -> lags().stream().allMatch(lag -> lag == 0));
        assertThat(stable).containsExactlyInAnyOrder(bodies);
    }

    @Test
    void idleLaneHandsBackOnlyWhatItHasNotFinished() {
        create("idle", "lane.match=env=gray");
        consumer(base).listen(message -> stable.add(message.text()));
        send("early", "env=gray");
        PushConsumer running = consumer(lane).listen(message -> canary.add(message.text()));
        awaitOpen();
        send("marked", "env=gray");
        send("plain", "env=prod");
        awaitStable("early", "plain");
        running.close();
        send("left", "env=gray");

        assertThat(lags()).containsExactly(0L, 1L);
        assertThat(cluster.ok("group describe idle")).containsPattern("idle-canary env=gray open 1 \\S+ [12] 0 0");
        assertThat(cluster.ok("message trace idle --id left"))
                .contains(
                        "filtered out idle a lane idle-canary got it, because it has env=gray", "pending idle-canary");

        cluster.ok("group update idle-canary --attribute lane.idle.seconds=1");
        awaitStable("early", "plain", "left");
        assertThat(canary).containsExactly("marked");
        assertThat(cluster.ok("message trace idle --id left")).contains("handed it back to idle", "consumed idle a");
    }

    @Test
    void deletionHandsBackWaitingRetriesAndRespectsTheFilter() {
        create("deleted", "lane.percent=100");
        client.consumer(base).subscribe(base, "paid").listen(message -> stable.add(message.text()));
        PollConsumer running = consumer(lane).startPolling();
        awaitOpen();
        assertThat(cluster.run("doctor").out()).contains("[lane] deleted-canary", "subscribes to {deleted=*}");
        assertThatThrownBy(() -> brokers.get(0).call(new DeleteGroup(lane, true)))
                .hasMessageContaining("consumers are running");
        running.close();
        Messages.sendBack(brokers.get(0), lane, send("failed", "TAGS=paid"), 18);
        brokers.get(0).commit(lane, base, 0, 1);
        send("unwanted", "TAGS=refund");
        send("left", "TAGS=paid");
        assertThat(admin.groups().lanes(base)).map(LaneDescription::failures).containsExactly(0L, 1L);

        cluster.ok("group delete deleted-canary -y");

        awaitStable("failed", "left");
        assertThat(Messages.read(brokers.get(0), "%RETRY%deleted", 0)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acknowledgedPopsAreNotHandedBack(boolean hasKeys) {
        create("popped-" + hasKeys, "lane.match=env=gray");
        if (hasKeys) {
            List.of(base, lane)
                    .forEach(group -> cluster.ok("group update " + group + " --attribute key.max.inflight=5"));
        }
        PopConsumer ofLane = consumer(lane).startPopping();
        PopConsumer ofBase = consumer(base).startPopping();
        await().until(() -> ofLane.receive(1, LONG, SHORT).isEmpty() && isIn(GetLanes.State.OPEN));
        send("failing", "env=gray");
        send("plain", "env=prod");
        send("marked", "env=gray");
        await().until(() -> {
            for (PoppedMessage popped : ofLane.receive(8, LONG, SHORT)) {
                canary.add(popped.message().text());
                if (popped.message().text().equals("marked")) {
                    ofLane.ack(popped);
                } else {
                    ofLane.changeInvisibleTime(popped, SHORT);
                }
            }
            return canary.size() > 2;
        });
        ofLane.close();
        popUntil(ofBase, "plain");
        assertThat(admin.groups().lanes(base).get(1).failures()).isPositive();

        admin.groups().closeLane(lane);

        popUntil(ofBase, "failing");
        awaitStable("plain", "failing");
        assertThat(canary).doesNotContain("plain");
    }

    private void popUntil(PopConsumer consumer, String body) {
        await().until(() -> {
            consumer.receive(8, LONG, SHORT).forEach(popped -> {
                stable.add(popped.message().text());
                consumer.ack(popped);
            });
            return stable.contains(body);
        });
    }

    @Test
    void keysKeepTheirOrderThroughEveryChangeOfOwner() {
        create("ordered", "lane.percent=30 --ordered");
        Map<String, List<Integer>> byKey = new ConcurrentHashMap<>();
        MessageListener record = message -> byKey.computeIfAbsent(
                        message.orderingKey().orElseThrow(), key -> new CopyOnWriteArrayList<>())
                .add(Integer.valueOf(message.text()));
        sendToAllKeys(0);
        PushConsumer running = consumer(lane).listenInOrder(message -> {
            canary.add(message.text());
            record.onMessage(message);
        });
        awaitOpen();
        sendToAllKeys(1);
        cluster.ok("group update ordered-canary --attribute lane.percent=70");
        sendToAllKeys(2);
        assertThat(canary).as("while the base group has not begun").isEmpty();
        consumer(base).listenInOrder(record);
        awaitStable();
        running.close();
        sendToAllKeys(3);
        cluster.ok("group update ordered-canary --attribute lane.percent=20");
        sendToAllKeys(4);
        cluster.ok("group close ordered-canary");
        sendToAllKeys(5);

        awaitStable();
        assertThat(canary).contains("1", "2");
        assertThat(byKey.values()).hasSize(20).containsOnly(List.of(0, 1, 2, 3, 4, 5));
    }

    @Test
    void orderedLaneDoesNotWaitForMessagesThatTheBaseGroupRejects() {
        create("rejecting", "lane.percent=100 --ordered");
        cluster.join(brokers.get(0), base, "never-commits", "CLUSTERING", Subscription.toTags(base, "paid", 1));
        send("unwanted", "TAGS=refund");
        consumer(lane).listenInOrder(message -> canary.add(message.text()));
        awaitOpen();
        send("wanted", "TAGS=paid");

        await().untilAsserted(() -> assertThat(canary).containsExactly("wanted"));
    }

    private void sendToAllKeys(int number) {
        for (int key = 0; key < 20; key++) {
            producer.send(Message.of(base, Integer.toString(number)).withOrderingKey("key-" + key));
        }
    }

    @Test
    void closingAndOpeningUnderLoadRepeatsNothing() {
        create("busy", "lane.percent=50");
        consumer(base).listen(message -> stable.add(message.text()));
        consumer(lane).listen(message -> canary.add(message.text()));
        int sent = sendDuring(() -> {
            for (int round = 0; round < 3; round++) {
                int before = canary.size();
                admin.groups().openLane(lane);
                await().until(() -> canary.size() > before);
                admin.groups().closeLane(lane);
            }
        });

        await().until(() -> lags().equals(List.of(0L, 0L)));
        assertThat(Stream.concat(stable.stream(), canary.stream()))
                .doesNotHaveDuplicates()
                .hasSize(sent);
    }

    @Test
    void longBacklogIsEstimatedAndHandedBackWhole() {
        create("backlog", "lane.percent=50");
        Queue<String> received = new ConcurrentLinkedQueue<>();
        consumer(base).listen(message -> received.add(message.text()));
        openAndStop();
        IntStream.range(0, 24_000).forEach(number -> producer.sendOneWay(Message.of(base, Integer.toString(number))));
        producer.flush();
        assertThat(lags().get(1)).isBetween(11_000L, 13_000L);

        admin.groups().closeLane(lane);

        awaitStable();
        assertThat(List.of(received.size(), Set.copyOf(received).size())).containsOnly(24_000);
    }

    @Test
    void sendsOfAListenerInheritItsMark() {
        create("chain", "lane.percent=0");
        cluster.ok("topic create next -q 1");
        consumer(base).listen(message -> {
            Message next = Message.of("next", message.text());
            producer.send(message.text().equals("own") ? next.withProperty("env", "blue") : next);
        });
        client.consumer("next")
                .subscribe("next")
                .startFrom(StartPosition.EARLIEST)
                .listen(message ->
                        stable.add(message.text() + " " + message.properties().get("env")));
        send("marked", "env=gray");
        send("own", "env=gray");
        send("plain", "other=gray");

        awaitStable("marked gray", "own blue", "plain null");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void promotionUnderLoadLosesNothing(boolean byHand) {
        create("promoted-" + byHand, "lane.percent=50");
        PushConsumer old = consumer(base).listen(message -> stable.add(message.text()));
        consumer(lane).listen(message -> canary.add(message.text()));
        awaitOpen();
        int sent = sendDuring(() -> {
            await().until(() -> !stable.isEmpty() && !canary.isEmpty());
            old.close();
            assertThat(cluster.fails("group delete -y " + base)).contains("pharos group promote " + lane);
            if (byHand) {
                cluster.ok("group close " + lane);
                cluster.ok("group update " + lane
                        + " --remove-attribute lane.of --remove-attribute lane.percent --remove-attribute lane.closed");
            } else {
                cluster.ok("group promote " + lane);
            }
            cluster.ok("group delete -y " + base);
        });

        await().untilAsserted(() -> assertThat(Stream.concat(stable.stream(), canary.stream())
                        .distinct()
                        .count())
                .isEqualTo(sent));
    }

    private int sendDuring(Runnable steps) {
        CompletableFuture<Void> operator = CompletableFuture.runAsync(steps);
        int sent = 0;
        while (!operator.isDone()) {
            producer.send(Message.of(base, Integer.toString(sent++)));
            LockSupport.parkNanos(2_000_000);
        }
        operator.join();
        return sent;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laneHasTheModeAndTheKeyLimitOfItsBaseGroupAlsoAfterItsPromotion(boolean deletesBase) {
        create("modes-" + deletesBase, "lane.percent=5");
        cluster.ok("group update " + base + " --attribute key.max.inflight=4");
        BrokerClient broker = brokers.get(0);
        broker.call(new SetRequestMode(base, base, true, 3));
        QueryAssignment query = new QueryAssignment(base, lane, "client", "AVG", true);
        assertThat(UTF_8.decode(broker.call(query).body()).toString()).contains("POP");
        if (deletesBase) {
            cluster.ok("group delete -y " + base);
        }

        cluster.ok("group promote " + lane);

        assertThat(broker.groups().get(lane).attributes()).isEqualTo(Map.of("key.max.inflight", "4"));
        assertThat(broker.read(new GetAllRequestModes(), GetAllRequestModes::decodeTable))
                .contains(new SetRequestMode(base, lane, true, 3));
    }

    @Test
    void handedBackMessagesKeepTheirPriority() {
        create("urgent", "lane.match=env=gray");
        cluster.ok("topic update urgent -q 4 --attribute message.type=PRIORITY");
        PopMessage pop = new PopMessage(base, base, -1, 1, 60_000, 0, 0, true, "TAG", "*", false, null);
        openAndStop();
        Messages.send(brokers.get(0), base, "high", "env=gray", "_SYS_MSG_PRIORITY_=3");
        brokers.get(0).call(pop, PopCodes.POLLING_TIMEOUT);
        send("low", "_SYS_MSG_PRIORITY_=0");

        cluster.ok("group close " + lane);

        assertThat(UTF_8.decode(Records.of(brokers.get(0).call(pop).body())
                                .get(0)
                                .body())
                        .toString())
                .isEqualTo("high");
    }

    @Test
    void groupWithABacklogThatNobodyWouldGetCannotBecomeALane() {
        cluster.ok("topic create abandoned -q 1");
        cluster.ok("group create abandoned");
        brokers.get(0).commit("abandoned", "abandoned", 0, 0);
        Messages.send(brokers.get(0), "abandoned", "waiting");

        assertThat(cluster.fails(
                        "group update abandoned -b a --attribute lane.of=successor --attribute lane.percent=5"))
                .contains("would drop its backlog");
    }

    @Test
    void idleBaseGroupCanBeDeletedBeforeItsLane() {
        create("dismantled", "lane.percent=5");
        openAndStop();

        cluster.ok("group delete -y " + base);
        send("waiting", "env=gray");
        assertThat(cluster.ok("group describe " + lane)).contains("lag 1");
        cluster.ok("group delete -y " + lane);

        assertThat(brokers.get(0).groups()).doesNotContainKeys(base, lane);
    }

    @Test
    void laneKeepsTheOrderAndThePauseOfADeletedBaseGroup() {
        create("outlived", "lane.percent=5 --attribute key.max.inflight=4");
        cluster.ok("group update outlived --ordered");
        cluster.ok("group pause outlived");

        cluster.ok("group delete -y outlived");
        cluster.ok("group promote " + lane);

        assertThat(brokers).map(broker -> broker.groups().get(lane)).allSatisfy(group -> {
            assertThat(group.consumeMessageOrderly()).isTrue();
            assertThat(group.attributes()).isEqualTo(Map.of("consume.paused", "true"));
        });
    }

    @Test
    void removingTheBaseGroupByHandKeepsWhatTheChangeDoesNotReplace(@TempDir Path directory) throws IOException {
        cluster.ok("group create manual --attribute key.max.inflight=4");
        List<String> lanes = List.of("manual-mqadmin", "manual-plain", "manual-ordered", "manual-applied");
        lanes.forEach(
                name -> cluster.ok("group create " + name + " --attribute lane.of=manual --attribute lane.percent=5"));
        cluster.ok("group pause manual");
        String detach = "group update --remove-attribute lane.of --remove-attribute lane.percent ";

        brokers.forEach(broker -> broker.call(new CreateGroup(
                broker.groups().get("manual-mqadmin").withAttributes(Map.of("-lane.of", "", "-lane.percent", "")))));
        cluster.ok(detach + "manual-plain");
        cluster.ok(detach + "manual-ordered --ordered");
        cluster.ok("apply -f "
                + Files.writeString(directory.resolve("cluster.yaml"), "groups: {manual-applied: {attributes: {}}}"));

        Map<String, String> paused = Map.of("consume.paused", "true");
        Map<String, String> limited = Map.of("consume.paused", "true", "key.max.inflight", "4");
        for (BrokerClient broker : brokers) {
            assertThat(lanes)
                    .map(name -> broker.groups().get(name).attributes())
                    .isEqualTo(List.of(limited, limited, paused, paused));
        }
    }

    @Test
    void laneForgetsATopicOnlyAfterItsHandBack() {
        create("forgotten", "lane.percent=100");
        openAndStop();
        String forget = "group forget forgotten-canary -t forgotten -y";

        assertThat(cluster.fails(forget)).contains("pharos group close " + lane);
        cluster.ok("group close " + lane);
        cluster.ok(forget);
    }

    @Test
    void applyFindsAnOrderThatWorksOrChangesNothing(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("cluster.yaml");
        String lanes =
                "groups: {swap-a: {attributes: {lane.of: swap, %s}}, swap-b: {attributes: {lane.of: swap, %s}}, swap: {ordered: true}}";
        cluster.ok("apply -f " + Files.writeString(file, lanes.formatted("lane.percent: 10", "lane.percent: 90")));
        cluster.ok("apply -f " + Files.writeString(file, lanes.formatted("lane.percent: 90%", "lane.percent: 10")));

        Files.writeString(file, lanes.formatted("lane.percent: 5", "lane.match: env=gray"));
        for (String option : List.of("", " --dry-run")) {
            assertThat(cluster.fails("apply -f " + file + option)).contains("line 1", "use lane.percent");
        }
        assertThat(cluster.ok("group describe swap")).contains("swap-a 90%", "swap-b 10%");
    }

    @Test
    void exportKeepsInvisibleCharacters(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("cluster.yaml");
        cluster.ok(
                "apply -f "
                        + Files.writeString(
                                file,
                                "groups: {joined: {attributes: {pop.broadcast: False, key.max.inflight: 2, key.property: a\u200Db}}}"));

        assertThat(cluster.ok("export")).contains("key.property: \"a\\u200Db\"");
    }

    @Test
    void applyKeepsALaneClosed(@TempDir Path directory) throws IOException {
        create("applied", "lane.percent=5");
        cluster.ok("group close applied-canary");
        cluster.ok("apply -f "
                + Files.writeString(
                        directory.resolve("cluster.yaml"),
                        "groups: {applied-canary: {attributes: {lane.of: applied, lane.match: env=gray}}}"));

        assertThat(cluster.ok("group describe applied")).contains("applied-canary env=gray closed");
    }

    @Test
    void doctorFindsALaneThatIsMissingOnABroker() {
        cluster.ok("group create half");
        cluster.ok("group update half -b a --attribute lane.of=nobody --attribute lane.percent=5");
        String remedy = "group update half --attribute lane.of=nobody --attribute lane.percent=5";

        assertThat(cluster.run("doctor").out())
                .contains("ordinary group on b", remedy, "base group nobody does not exist");
        cluster.ok(remedy);
        cluster.ok("group create nobody");
        assertThat(cluster.run("doctor").out()).doesNotContain("half");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    create x lane.percent=5                                    | name its base group
    create x lane.of=refusing                                  | either lane.match
    create x lane.of=refusing lane.match=gray                  | PROPERTY=VALUE
    create x lane.of=x lane.percent=5                          | another consumer group
    create x lane.of=refusing lane.percent=41                  | would take 101%
    create x lane.of=refusing-canary lane.percent=5            | both be a lane and have lanes
    create x lane.of=refusing lane.match=a=b --ordered         | use lane.percent
    create x lane.of=refusing lane.percent=5 lite.bind.topic=t | lite topics
    update refusing pop.broadcast=true                         | to every client
    update refusing key.max.inflight=1                         | cannot keep the order
    create x lane.of=refusng lane.percent=5                    | did you mean lane.of=refusing
    close refusing                                             | is not a lane
    """)
    void impossibleLanesAreRefused(String command, String reason) {
        create("refusing", "lane.percent=60");

        assertThat(cluster.fails("group " + command.replaceAll("\\S+=\\S+", "--attribute $0")))
                .contains(reason);
    }
}
