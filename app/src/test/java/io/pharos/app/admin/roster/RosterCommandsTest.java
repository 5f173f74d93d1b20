package io.pharos.app.admin.roster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.app.Cli;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GroupForbidden;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands while broker groups join and leave. {@code OutageCommandsTest} has the outages. */
@Tag(Tags.INTEGRATION)
class RosterCommandsTest {
    /** Brokers need a shared secret to copy users. */
    private static final String SERVERS =
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}";

    @TempDir
    private Path directory;

    private OperatedCluster cluster;
    private BrokerClient first;

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 2);
        first = cluster.startBroker("a", SERVERS);
        cluster.ok("topic create orders --queues 1");
        cluster.ok("group create billing --max-retries 3");
        Messages.send(first, "orders", "old");
        first.commit("billing", "orders", 0, 0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private BrokerClient addSecond() throws Exception {
        BrokerClient second = cluster.startBroker("b", SERVERS);
        cluster.ok("broker add b");
        return second;
    }

    private void stopGroup(String name) {
        cluster.stopBroker(name);
        await().until(() -> !Roster.read(first.client()).registered().contains(name));
    }

    private static TopicConfig orders(BrokerClient broker) {
        return broker.topics().get("orders");
    }

    @Test
    void missingGroupOutlastsTheNameServersUntilItIsRemoved() throws Exception {
        addSecond();
        assertThat(cluster.fails("broker remove b -y")).contains("b is running", "pharos drain b");
        stopGroup("b");
        cluster.restartNameServer(1, List.of("routeCopyEnable=false"));
        cluster.restartNameServer(2, List.of("routeCopyEnable=false"));
        await().until(() -> Roster.read(first.client()).registered().contains("a"));

        assertThat(cluster.fails("user list")).contains("b has no registered replica", "pharos broker remove b");
        assertThat(cluster.fails("topic list --broker b")).contains("b has no registered replica");
        cluster.ok("topic list --broker a");
        cluster.expect(2, "broker remove b");

        cluster.ok("broker remove b -y");
        cluster.ok("topic list");

        cluster.startBroker("b", SERVERS);
        stopGroup("b");
        assertThat(cluster.fails("topic list")).as("it has rejoined").contains("b has no registered replica");
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic delete orders -y", "topic purge orders -y", "group delete billing -y"})
    void retiredGroupThatLacksARemovalReturnsOnlyEmptyOrOnRequest(String change) throws Exception {
        addSecond();
        cluster.ok("drain b -y");
        stopGroup("b");

        cluster.ok(change);

        cluster.launchBroker("b", SERVERS);
        await().untilAsserted(() -> assertThat(cluster.run("cluster").out()).contains("has missed a deletion"));
        assertThat(Roster.read(first.client()).registered()).containsExactly("a");
        cluster.stopBroker("b");
        if (change.startsWith("topic")) {
            Files.move(directory.resolve("b"), directory.resolve("old"));
            cluster.startBroker("b", SERVERS);
        } else {
            cluster.launchBroker("b", SERVERS);
            cluster.ok("broker add b --keep-data -y");
        }
        await().until(() -> Roster.read(first.client()).isMember("b"));
    }

    @Test
    void removedGroupGetsARevocationWithoutACommand() throws Exception {
        addSecond();
        cluster.ok("user create shop");
        stopGroup("b");
        assertThat(cluster.ok("user delete shop -y")).contains("b ok is down");
        assertThat(cluster.expect(0, "broker remove b -y").err()).doesNotContain("pharos broker add b");
        assertThat(Roster.read(first.client()).groups().get("b").state()).isEqualTo(State.RETIRED);

        cluster.startBroker("b", SERVERS);

        await().untilAsserted(() -> assertThat(cluster.ok("user list -b b")).doesNotContain("shop"));
    }

    @Test
    void addRefusesAGroupWithLaxerSecurityAndWarnsOfAFence() throws Exception {
        cluster.stopBroker("a");
        cluster.startBroker("a", SERVERS, "clientAllow=127.0.0.1");
        BrokerClient open = cluster.startBroker("b", SERVERS);

        assertThat(cluster.fails("broker add b")).contains("b would admit callers", "clientAllow=");
        assertThat(open.topics()).doesNotContainKey("orders");

        cluster.stopBroker("b");
        cluster.startBroker("b", SERVERS, "clientAllow=127.0.0.1");
        cluster.ok("fence set b -y");
        assertThat(cluster.expect(0, "broker add b").err()).contains("gets no messages", "pharos undrain b");
    }

    @Test
    void addGivesANewGroupWhatAllOthersHave() throws Exception {
        BrokerClient second = addSecond();
        cluster.ok("topic create events --batched --queues 2");
        cluster.ok("topic create ledger --ordered");
        cluster.ok("topic create pinned --broker a");
        cluster.ok("user create shop");
        cluster.ok("quota set --topic orders --messages-in 7");
        cluster.ok("group create audit --broker b");
        second.commit("audit", "events", 1, 0);
        BrokerClient third = cluster.startBroker("c", SERVERS);

        assertThat(cluster.expect(2, "broker add c").err()).contains("keys of these ordered topics move", "ledger");
        assertThat(cluster.ok("broker add c --dry-run")).contains("Topics to create on c: events, ledger, orders");
        assertThat(third.topics()).doesNotContainKey("orders");
        // As an interrupted run leaves it.
        third.putTopic(orders(first).withPermission(0));
        Cli.Result added = cluster.expect(0, "broker add c -y");

        assertThat(added.err()).contains("only some broker groups have them: pinned");
        assertThat(cluster.ok("user list --broker c")).contains("shop");
        assertThat(cluster.ok("quota list --broker c")).contains("orders");
        for (String topic : List.of("orders", "events", "ledger")) {
            assertThat(third.topics().get(topic)).isEqualTo(first.topics().get(topic));
        }
        assertThat(third.groups().get("billing").retryMaxTimes()).isEqualTo(3);
        assertThat(third.offsets().get("billing", "orders", 0)).isZero();
        assertThat(third.offsets().get("audit", "events", 0)).isZero();
        assertThat(cluster.ok("broker add c")).contains("Topics created on c: none");
        await().untilAsserted(() -> assertThat(cluster.run("doctor").out()).contains("No problems found"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic create orders", "topic create orders --broker b", "apply -f FILE", "broker add b"})
    void everyWayToExtendATopicKeepsItsSettingsOffsetsModesAndBans(String command) throws Exception {
        Path file = Files.writeString(directory.resolve("cluster.yaml"), "topics:\n  orders:\n    queues: 1\n");
        cluster.ok("group create banned");
        first.call(new GroupForbidden("banned", "orders", false));
        cluster.ok("group create workers");
        SetRequestMode pop = new SetRequestMode("orders", "workers", true, 2);
        first.call(pop);
        BrokerClient second = cluster.startBroker("b", SERVERS);

        cluster.ok(command.replace("FILE", file.toString()));

        assertThat(orders(second)).isEqualTo(orders(first));
        assertThat(second.offsets().get("billing", "orders", 0)).isZero();
        assertThat(second.groups().get("billing").retryMaxTimes()).isEqualTo(3);
        assertThat(second.groupTable().forbidden()).containsOnlyKeys("banned");
        assertThat(second.read(new GetAllRequestModes(), GetAllRequestModes::decodeTable))
                .containsExactly(pop);
    }

    @Test
    void groupJoinsUnderLoadWithoutAFailedSendOrASkippedMessage() throws Exception {
        Set<String> sent = ConcurrentHashMap.newKeySet();
        Set<String> received = ConcurrentHashMap.newKeySet();
        try (PharosClient client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            Producer producer =
                    client.producer().sendTimeout(Duration.ofMinutes(1)).start();
            CompletableFuture<Void> load = CompletableFuture.runAsync(
                    () -> {
                        for (int onSecond = 0; onSecond < 50; ) {
                            String body = "m" + sent.size();
                            onSecond += producer.send(Message.of("orders", body))
                                            .queue()
                                            .brokerName()
                                            .equals("b")
                                    ? 1
                                    : 0;
                            sent.add(body);
                        }
                    },
                    task -> new Thread(task, "load").start());

            addSecond();
            load.get(2, TimeUnit.MINUTES);

            PushConsumer consumer = client.consumer("billing")
                    .subscribe("orders")
                    .startFrom(StartPosition.LATEST)
                    .listen(message -> received.add(message.text()));
            await().until(() -> received.containsAll(sent));
            consumer.close();
        }
    }

    @Test
    void doctorReportsDrift() throws Exception {
        BrokerClient second = addSecond();
        second.putTopic(orders(second).withPermission(4).withAttributes(Map.of("dedup.window", "5m")));
        cluster.ok("group update billing --max-retries 9 --broker b");

        assertThat(cluster.fails("doctor"))
                .contains(
                        "[drift] orders",
                        "dedup.window is 5m on b and not set on a",
                        "permission is r on b and rw on a",
                        "retries is 3 on a and 9 on b");
    }

    @Test
    void doctorNamesBothMastersWithOneName() throws Exception {
        cluster.startBroker("twin", "brokerName=a");
        await().until(() -> !Roster.read(first.client()).broker("a").ref().equals(first.ref()));
        // A change makes a broker register at once.
        first.putTopic(orders(first).withPermission(4));

        await().untilAsserted(() -> assertThat(cluster.run("doctor").out())
                .contains("[duplicate_broker] a", first.ref().address(), "both have this name and id 0"));
    }

    @Test
    void changeOfQueuesNeedsConfirmationOnlyIfItLosesAnOrder() {
        cluster.ok("topic create ledger --queues 2 --ordered");
        cluster.ok("topic create chats --queues 2 --attribute message.type=LITE");
        cluster.ok("topic update chats --queues 4");

        assertThat(cluster.expect(2, "topic update ledger --queues 4").err()).contains("moves its keys");
        cluster.ok("topic update ledger --queues 4 -y");
    }

    @Test
    void deadSlaveCanBeRemoved() throws Exception {
        addSecond();
        cluster.startBroker("slave", "brokerName=b", "brokerId=1", "brokerRole=SLAVE");
        await().until(() ->
                Roster.read(first.client()).groups().get("b").replicas().containsKey(1L));
        cluster.stopBroker("slave");

        assertThat(cluster.fails("broker remove b --slave 2")).contains("b has no slave 2");
        await().until(() -> cluster.run("broker remove b --slave 1").code() == 0);

        assertThat(cluster.run("doctor").out()).doesNotContain("b/1");
    }
}
