package io.pharos.app.admin.roster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.app.Cli;
import io.pharos.app.fixture.ManualPage;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of docs/cluster/nameserver.md, as an operator types them. */
@Tag(Tags.INTEGRATION)
class RosterGuideTest {
    private static final ManualPage PAGE = new ManualPage("cluster/nameserver.md");

    @TempDir
    private Path directory;

    private OperatedCluster cluster;
    private BrokerClient first;

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 2);
        first = cluster.startBroker("broker-a");
        cluster.ok("topic create orders --queues 1");
        cluster.ok("topic create old --queues 1");
        cluster.ok("group create billing");
        first.commit("billing", "orders", 0, 0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void type(String heading, int block) throws IOException {
        String line = PAGE.blocks(heading, "sh").get(block).substring("pharos ".length());
        Cli.Result result = cluster.runOnTerminal(line, "y\n");
        assertThat(result.code()).as("%s%n%s", line, result).isZero();
    }

    private BrokerClient addSecond() throws Exception {
        BrokerClient second = cluster.startBroker("broker-b");
        type("Add a broker group", 0);
        return second;
    }

    private void stopSecond() {
        cluster.stopBroker("broker-b");
        await().until(() -> !Roster.read(first.client()).registered().contains("broker-b"));
    }

    @Test
    void groupIsAddedRemovedAndAdmittedAgain() throws Exception {
        assertThat(addSecond().offsets().get("billing", "orders", 0)).isZero();
        cluster.ok("group create audit");
        stopSecond();
        cluster.fails("topic purge old -y");

        type("The roster", 0);
        cluster.ok("topic delete old -y");

        cluster.launchBroker("broker-b");
        type("When a group returns", 1);
        assertThat(cluster.ok("topic describe old")).contains("broker-b");
    }

    @Test
    void groupThatIsAdmittedBeforeItStartsKeepsItsData() throws Exception {
        addSecond();
        cluster.ok("group create audit");
        stopSecond();
        cluster.ok("topic delete old -y");
        type("The roster", 0);
        Roster.read(first.client()).set("broker-b", RosterEntry.State.MEMBER);
        BrokerClient second = cluster.startBroker("broker-b");

        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(Messages.read(second, "old", 0)).isEmpty());
        assertThat(ClusterCatalog.sync(second).excludedTopics()).isEmpty();
        assertThat(second.topics()).containsKey("old");
    }

    @Test
    void brokersThatTheNameServersRefuseAreNotCalledDown() throws Exception {
        String[] slave = {"brokerName=broker-a", "brokerId=1", "brokerRole=SLAVE", "listenPort=" + TestPorts.reserve()};
        cluster.startBroker("slave", slave);
        await().until(() -> cluster.snapshot().groups().get(0).replicas().size() == 2);
        cluster.stopBroker("slave");
        for (int server = 1; server <= 2; server++) {
            cluster.restartNameServer(server, List.of("brokerAllow=192.0.2.1", "routeCopyEnable=false"));
        }

        cluster.launchBroker("slave", slave);

        await().untilAsserted(() -> assertThat(cluster.run("doctor").out())
                .contains("[group_down] broker-a", "is running, but not registered", "refused with code 16")
                .doesNotContain("not running", "start its brokers"));
    }

    @Test
    void theFirstTopicOfANewBrokerGroupBringsTheGroupsThatKeepAnOrder() throws Exception {
        cluster.ok("group update billing --attribute key.max.inflight=1");
        cluster.ok("group create ledger --ordered");
        BrokerClient second = cluster.startBroker("broker-b");

        cluster.ok("topic create payments");

        assertThat(second.groups().get("billing").attributes()).containsEntry("key.max.inflight", "1");
        assertThat(second.groups().get("ledger").consumeMessageOrderly()).isTrue();
    }

    @Test
    void singleTopicIsExtended() throws Exception {
        BrokerClient second = cluster.startBroker("broker-b");

        type("Add a broker group", 1);

        assertThat(second.topics()).containsKey("orders").doesNotContainKey("old");
        assertThat(second.offsets().get("billing", "orders", 0)).isZero();
    }

    @Test
    void replacedStoreIsReportedUntilItReturnsOrIsAccepted() throws Exception {
        String address = addSecond().ref().address();
        stopSecond();
        cluster.startBroker("copy", "brokerName=broker-b");
        await().untilAsserted(() -> assertThat(cluster.run("doctor").out())
                .contains(
                        "[store_replaced] broker-b",
                        "another store than the group had at " + address,
                        "another brokerName"));
        cluster.stopBroker("copy");
        cluster.startBroker("broker-b");
        await().untilAsserted(() -> assertThat(cluster.run("doctor").out()).startsWith("No problems"));

        stopSecond();
        Files.move(directory.resolve("broker-b"), directory.resolve("lost"));
        BrokerClient emptied = cluster.startBroker("broker-b");
        await().untilAsserted(() -> assertThat(cluster.run("doctor").out()).contains("[store_replaced] broker-b"));
        type("When a store is replaced", 0);

        assertThat(emptied.topics()).containsKey("orders");
        await().untilAsserted(() -> assertThat(cluster.run("doctor").out()).startsWith("No problems"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumerOfAReplacedStoreReadsTheNewOneFromTheStart(boolean isRemoved) throws Exception {
        BrokerClient second = addSecond();
        assertThat(nextOffsetOfAPullInTheMiddle(second))
                .as("a group's first store")
                .isEqualTo(3);

        stopSecond();
        Files.move(directory.resolve("broker-b"), directory.resolve("lost"));
        if (isRemoved) {
            type("The roster", 0);
        }
        BrokerClient emptied = cluster.startBroker("broker-b");
        type("When a store is replaced", 0);

        assertThat(nextOffsetOfAPullInTheMiddle(emptied)).isZero();
    }

    /** Stores three messages, and pulls at offset 2 as Apache RocketMQ's pull consumer does. */
    private static long nextOffsetOfAPullInTheMiddle(BrokerClient broker) {
        for (int i = 0; i < 3; i++) {
            Messages.send(broker, "orders", "order " + i);
        }
        PullMessage pull = new PullMessage(
                false, "billing", "orders", 0, 2, 32, PullMessage.SUBSCRIPTION, 0, 0, "*", 1, Subscription.TAG, null);
        return PullMessage.Answer.from(
                        broker.call(pull, ResponseCode.PULL_OFFSET_MOVED).ext())
                .nextOffset();
    }

    @Test
    void brokerWithAStoreThatAnotherGroupGaveUpIsReportedAsRefused() throws Exception {
        String address = addSecond().ref().address();
        cluster.stopBroker("broker-a");
        cluster.startBroker("new disk", "brokerName=broker-a");
        await().untilAsserted(() -> assertThat(cluster.run("doctor").out()).contains("[store_replaced] broker-a"));
        cluster.ok("broker add broker-a --accept-store");
        stopSecond();

        cluster.launchBroker(
                "broker-a", "brokerName=broker-b", "listenPort=" + address.substring(address.indexOf(':') + 1));

        await().untilAsserted(() -> assertThat(cluster.run("doctor").out())
                .contains("broker-a has continued without this store", "empty directory", "runs but is refused")
                .doesNotContain("start its brokers", "secret"));
    }

    @Test
    void onlyGroupAcceptsItsNewStore() throws Exception {
        cluster.stopBroker("broker-a");
        cluster.startBroker("new disk", "brokerName=broker-a");
        await().untilAsserted(() -> assertThat(cluster.run("doctor").out()).contains("[store_replaced] broker-a"));

        cluster.ok("broker add broker-a --accept-store");

        assertThat(cluster.run("doctor").out()).doesNotContain("store_replaced");
    }

    @Test
    void nameServerWithAnEmptyDirectoryLearnsAMissingGroupFromItsPeer() throws Exception {
        addSecond();
        stopSecond();
        String peers = PAGE.blocks("Run several name servers", "properties")
                .get(0)
                .replace("ns1:9876;ns2:9876", cluster.addresses());

        cluster.restartNameServer(2, List.of(peers, "dataDir=" + directory.resolve("empty")));

        await().until(() -> Roster.read(
                        first.client(), List.of(cluster.nameServer(2).address()))
                .isMember("broker-b"));
    }
}
