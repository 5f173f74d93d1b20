package io.pharos.app.admin.roster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.catchup.Readmission;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker groups that join, or return after changes. The two name servers have no peers. */
@Tag(Tags.INTEGRATION)
class ReturningGroupTest {
    private static final String SERVERS =
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}";

    @TempDir
    private Path directory;

    private OperatedCluster cluster;
    private BrokerClient a;
    private BrokerClient b;

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 2);
        a = cluster.startBroker("a", SERVERS);
        b = cluster.startBroker("b", SERVERS);
        ok("topic create orders -q 1", "group create billing", "user create shop");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void ok(String... lines) {
        Stream.of(lines).forEach(cluster::ok);
    }

    private void stopB() {
        cluster.stopBroker("b");
        await().until(() -> !Roster.read(a.client()).registered().contains("b"));
    }

    private void startRefused(String... settings) throws Exception {
        cluster.launchBroker(
                "b", Stream.concat(Stream.of(SERVERS), Stream.of(settings)).toArray(String[]::new));
        await().until(() -> Roster.read(a.client()).refused().stream().anyMatch(broker -> broker.id() == 0));
        b = Readmission.target(Roster.read(a.client()), "b");
    }

    @Test
    void undrainRepeatsWhatTheGroupHasMissedAndKeepsWhatDifferedBefore() throws Exception {
        ok(
                "topic create reused -q 1",
                "topic create gone",
                "topic create pinned -b a",
                "group create former",
                "user create former",
                "quota set --user shop --messages-in 5",
                "config set maxMsgsNumBatch=7 -b a -y");
        Messages.send(b, "orders", "kept");
        Messages.send(b, "reused", "deleted");
        ok("drain b -y --ignore-topic orders,reused");
        stopB();
        assertThat(cluster.fails("undrain b")).contains("b was drained or removed", "start it");
        ok(
                "user create clerk",
                "acl grant clerk Pub Topic:orders",
                "user delete former -y",
                "quota delete --user shop",
                "topic delete reused -y",
                "topic create reused -q 2",
                "topic update orders -q 3",
                "group delete former -y",
                "config set fileReservedTime=720 -y");
        ok("topic delete gone -y", "group update billing --max-retries 4");
        startRefused();

        assertThat(cluster.fails("cluster"))
                .contains("b - FAILED", "is running, but not registered", "pharos undrain b");
        assertThat(cluster.ok("undrain b --dry-run"))
                .contains("delete topic gone", "delete group former", "create topic reused");
        assertThat(b.topics()).containsKey("gone");
        assertThatThrownBy(() -> Messages.read(b, "reused", 0)).hasMessageContaining("refuse this broker's store");
        ok("undrain b", "acl check clerk Pub Topic:orders -b b");

        assertThat(BrokerUsers.of(b).list()).isEqualTo(BrokerUsers.of(a).list());
        assertThat(b.groups()).isEqualTo(a.groups());
        assertThat(QuotaAdmin.read(b)).contains(List.of());
        assertThat(b.topics())
                .doesNotContainKeys("gone", "pinned")
                .containsAllEntriesOf(a.topics(Set.of("orders", "reused")));
        assertThat(b.config().values())
                .containsEntry("fileReservedTime", "720")
                .doesNotContainEntry("maxMsgsNumBatch", "7");
        assertThat(Messages.read(b, "orders", 0)).hasSize(1);
        assertThat(Messages.read(b, "reused", 0)).isEmpty();
        for (String nameServer : a.client().nameServers()) {
            assertThat(new TopicRoutes(a.client()).writableBrokers(nameServer, "reused"))
                    .hasSize(2);
        }
        await().untilAsserted(
                        () -> assertThat(cluster.ok("kv list PHAROS_CHANGED_b")).hasLineCount(1));
    }

    /** Pharos 1.1.0 has left only the state, and 1.2.0 these records. */
    @Test
    void refusedGroupOfAnEarlierReleaseNeedsItsRecords() throws Exception {
        ok("topic create gone", "group create former");
        Messages.send(b, "orders", "purged");
        stopB();
        a.call(UserRequest.of(UserRequest.Kind.DELETE, "shop"));
        a.call(new DeleteTopicInBroker("gone"));
        a.call(new DeleteGroup("former", true));
        Roster.read(a.client()).set("b", RosterEntry.State.OUTDATED);
        startRefused();
        assertThat(cluster.fails("broker add b")).contains("the catalog does not have it", "--keep-data");

        cluster.stopBroker("b");
        for (String key : List.of(
                "PURGED_TOPIC:orders",
                "DELETED_TOPIC:gone",
                "DELETED_GROUP:former",
                "USER:fb54f3c5-992b-36d0-81bb-16e8e92d968d")) {
            ok("kv put PHAROS_MISSED_b " + key + " " + Clock.system().wallMillis());
        }
        cluster.launchBroker("b", SERVERS);
        await().ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(cluster.ok("undrain b --dry-run")).contains("purge topic orders"));
        ok("undrain b");

        b = Roster.read(a.client()).broker("b");
        assertThat(Messages.read(b, "orders", 0)).isEmpty();
        assertThat(cluster.ok("export") + cluster.ok("user list")).doesNotContain("shop", "gone", "former");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void purgedMessagesReturnOnlyOnRequest(boolean keepsData) throws Exception {
        Messages.send(b, "orders", "purged");
        stopB();
        assertThat(cluster.fails("topic purge orders -y")).contains("b has no registered replica");
        ok("broker remove b -y", "topic purge orders -y");
        int metricsPort = TestPorts.reserve();
        startRefused("metricsPort=" + metricsPort);
        await().until(() -> {
            try (InputStream metrics = URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                    .toURL()
                    .openStream()) {
                // As the chart's job reads it.
                return Pattern.compile("\npharos_awaits_undrain[^ ]* 1")
                        .matcher(new String(metrics.readAllBytes(), UTF_8))
                        .find();
            }
        });

        ok("broker add b" + (keepsData ? " --keep-data -y" : ""));

        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(Messages.read(b, "orders", 0)).hasSize(keepsData ? 1 : 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void snapshotFromBeforeAnAdmissionFollowsTheOperatorsDecision(boolean keepsData) throws Exception {
        Messages.send(b, "orders", "purged");
        stopB();
        copyStore("b", "snapshot");
        String address = b.ref().address();
        String port = "listenPort=" + address.substring(address.indexOf(':') + 1);
        ok("broker remove b -y", "topic purge orders -y");
        startRefused(port);
        ok("broker add b" + (keepsData ? " --keep-data -y" : ""));
        assertThat(cluster.ok("kv get PHAROS_KEPT b").strip())
                .as("the stored form, which later releases must read")
                .matches(keepsData ? "\\d{13}" : "0");
        stopB();
        Files.move(directory.resolve("b"), directory.resolve("replaced"));
        copyStore("snapshot", "b");
        b = cluster.startBroker("b", SERVERS, port);

        ok("group create after");
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(Messages.read(b, "orders", 0)).hasSize(keepsData ? 1 : 0));
    }

    private void copyStore(String from, String to) throws Exception {
        assertThat(new ProcessBuilder("cp", "-a", from, to)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void groupThatCannotFollowTheCatalogIsNotReopenedWithADeletedUser() throws Exception {
        ok("drain b -y");
        stopB();
        ok("user delete shop -y");
        b = cluster.startBroker("b", "authenticationEnabled=true", "accessReportOnly=true");

        assertThat(cluster.fails("undrain b")).contains("lacks a change of users", "--keep-data");
        stopB();
        b = cluster.startBroker("b", SERVERS);
        ok("undrain b");
        assertThat(cluster.ok("user list")).doesNotContain("shop");
    }

    @Test
    void keepDataDoesNotOpenAGroupThatCannotReadTheUsersSecrets() throws Exception {
        Path admin = directory.resolve("admin.json");
        ok("user create admin --super --save " + admin, "drain b -y");
        stopB();
        ok("user delete shop -y");
        b = cluster.startBroker("b", "authenticationEnabled=true", "accessReportOnly=true");

        String signed = " --credentials " + admin;
        assertThat(cluster.fails("broker add b --keep-data -y" + signed)).contains("the same credential");
        assertThat(cluster.fails("undrain b" + signed)).contains("lacks a change of users");
    }

    @Test
    void refusedDeletionOfAGroupDoesNotHitItsSuccessor() throws Exception {
        ok(
                "group update billing --max-retries 7",
                "group create canary --attribute lane.of=billing --attribute lane.percent=5");
        Messages.send(b, "orders", "finished");
        Messages.send(b, "orders", "owed");
        b.commit("billing", "orders", 0, 1);
        stopB();
        ok("group delete billing -y");
        b = cluster.startBroker("b", SERVERS);
        await().until(() -> cluster.run("doctor").out().contains("not deleted"));

        ok("group create billing");
        await().until(() -> !cluster.run("doctor").out().contains("not deleted"));
        ok("group delete canary -y");
        var unused = ClusterCatalog.sync(b);

        assertThat(b.groups().get("billing").retryMaxTimes()).isEqualTo(16);
        assertThat(b.offsets().get("billing", "orders", 0)).isOne();
    }

    @Test
    void keepDataAlsoEvensOutTheUsersOfAGroupThatIsAlreadyAdmitted() {
        a.call(UserRequest.of(UserRequest.Kind.DELETE, "shop"));

        ok("broker add b --keep-data -y");
        assertThat(cluster.ok("user list")).doesNotContain("shop");
    }

    @Test
    void undrainWarnsOfChangesThatTheCatalogDidNotBring() throws Exception {
        cluster.startBroker("c", "authenticationEnabled=true", "accessReportOnly=true");
        ok("drain b -y");
        stopB();
        ok("group create late");
        assertThat(cluster.ok("kv get PHAROS_UNREACHED b").strip())
                .as("the stored form, which later releases must read")
                .isEqualTo("0");
        b = cluster.startBroker("b", SERVERS);

        assertThat(cluster.ok("undrain b")).contains("may lack changes", "pharos broker add b");
        ok("broker add b");
        assertThat(b.groups()).containsKey("late");
    }

    @Test
    void revocationWhileOnlyASlaveRunsIsNoted() throws Exception {
        cluster.startBroker("slave", SERVERS, "brokerName=b", "brokerId=1", "brokerRole=SLAVE");
        await().until(() -> Roster.read(a.client()).lastAddressesOf("b").size() == 2);
        cluster.stopBroker("b");
        await().until(() -> Roster.read(a.client()).addressesOf("b").values().stream()
                .noneMatch(addresses -> addresses.containsKey(0L)));

        assertThat(cluster.run("user delete shop -y").out()).contains("deleted");
        assertThat(cluster.ok("kv list PHAROS_CHANGED_b")).contains("USER:");
    }

    @Test
    void noteOfAnEndedAbsenceDoesNotBlockALaterUndrain() throws Exception {
        ok("kv put PHAROS_MISSED_b incomplete 0");
        stopB();
        ok("topic delete orders -y", "broker remove b -y");
        startRefused();

        ok("undrain b");
        assertThat(b.topics()).doesNotContainKey("orders");
    }

    private void startBWithoutItsDisk() throws Exception {
        cluster.startBroker("unmounted", SERVERS, "brokerName=b");
    }

    private void stopBWithoutItsDisk() {
        cluster.stopBroker("unmounted");
        await().until(() -> !Roster.read(a.client()).registered().contains("b"));
    }

    @Test
    void changeThatMissesAnUnmountedDiskIsNoSuccess() throws Exception {
        Messages.send(b, "orders", "kept");
        stopB();
        startBWithoutItsDisk();

        assertThat(cluster.fails("topic delete orders -y")).contains("nothing was changed", "--accept-store");
        assertThat(cluster.fails("user delete shop -y")).contains("a ok deleted", "b runs without its earlier store");
        ok("broker add b");
        stopBWithoutItsDisk();
        b = cluster.startBroker("b", SERVERS);

        await().untilAsserted(() -> assertThat(cluster.ok("user list")).doesNotContain("shop"));
        assertThat(Messages.read(b, "orders", 0)).hasSize(1);
    }

    @Test
    void startWithoutTheDiskDoesNotAdmitAnOutdatedStore() throws Exception {
        Messages.send(b, "orders", "kept");
        stopB();
        ok("broker remove b -y", "user delete shop -y", "group delete billing -y");
        startBWithoutItsDisk();
        stopBWithoutItsDisk();
        // The old store returns at another address.
        ok("broker remove b -y");
        startRefused();

        ok("undrain b");

        assertThat(cluster.ok("user list")).doesNotContain("shop");
        assertThat(Messages.read(b, "orders", 0)).hasSize(1);
    }

    @Test
    void removedStoreDoesNotUndoARevocationThatItsSuccessorReceived() throws Exception {
        Messages.send(b, "orders", "kept");
        stopB();
        ok("broker remove b -y");
        startBWithoutItsDisk();
        ok("broker add b", "user delete shop -y");
        stopBWithoutItsDisk();
        ok("broker remove b -y");
        startRefused();

        assertThat(cluster.run("doctor").out()).contains("pharos broker add b --keep-data");
        ok("broker add b --keep-data -y");

        assertThat(cluster.ok("user list")).doesNotContain("shop");
        assertThat(Messages.read(b, "orders", 0)).hasSize(1);
        assertThat(cluster.run("doctor").out()).doesNotContain("store_replaced");
        ok("topic delete orders -y");
    }

    @Test
    void synchronousMasterReturnsWithItsSlave() throws Exception {
        String[] slave = {SERVERS, "brokerName=b", "brokerId=1", "brokerRole=SLAVE"};
        cluster.startBroker("slave", slave);
        await().until(() -> cluster.snapshot().group("b").orElseThrow().replicas().stream()
                        .filter(Replica::isHealthy)
                        .count()
                == 2);
        ok("drain b -y");
        cluster.stopBroker("slave");
        stopB();
        ok("user delete shop -y", "group delete billing -y", "topic create late");
        cluster.launchBroker("slave", slave);
        startRefused("brokerRole=SYNC_MASTER");

        ok("undrain b");

        assertThat(cluster.ok("user list")).doesNotContain("shop");
        await().ignoreExceptions().untilAsserted(() -> Messages.send(b, "late", "replicated"));
    }

    @Test
    void brokerServesWhileOneNameServerAdmitsItsStore() throws Exception {
        stopB();
        a.client().call(cluster.nameServer(2).address(), new ChangeBrokerRoster("b", RosterEntry.State.OUTDATED, null));
        startRefused();
        await().until(() -> Roster.read(a.client()).registered().contains("b"));

        await().ignoreExceptions().untilAsserted(() -> Messages.send(b, "orders", "served"));
        assertThat(Messages.read(b, "orders", 0)).hasSize(1);
    }

    @Test
    void purgeOutsideTheCatalogNeedsEachNameServerThatCannotLearnOfItFromAPeer() throws Exception {
        stopB();
        cluster.stopBroker("a");
        a = cluster.startBroker("a", SERVERS, "brokerAllow=127.0.0.9");
        cluster.startBroker("b", SERVERS, "brokerAllow=127.0.0.9");
        await().untilAsserted(() -> assertThat(cluster.run("doctor").out()).contains("a cannot fetch from b"));
        stopB();
        ok("broker remove b -y");
        Messages.send(a, "orders", "one");
        assertThat(cluster.fails(
                        "topic purge orders -y -n " + cluster.nameServer(1).address()))
                .contains("give all of them with -n");
        cluster.nameServer(2).stop();

        assertThat(cluster.fails("topic purge orders -y"))
                .contains("nothing was changed", "would admit the retired group b");
        assertThat(cluster.fails("user delete shop -y")).contains("a ok deleted", "would admit the retired group b");
        assertThat(Messages.read(a, "orders", 0)).hasSize(1);

        cluster.restartNameServer(1, List.of("peers=" + cluster.addresses()));
        await().until(() -> Roster.read(a.client()).registered().contains("a"));
        ok("topic purge orders -y");
    }

    @Test
    void newGroupGetsRunTimeSettingsButNoUserOnWhichTheOthersDisagree() throws Exception {
        ok("config set fileReservedTime=720 -y", "user rotate shop --overlap 0s -b b");
        BrokerClient c = cluster.startBroker("c", SERVERS);
        assertThat(cluster.fails("broker add c")).contains("disagree on user shop");
        assertThat(c.topics()).doesNotContainKey("orders");

        ok("user rotate shop --overlap 0s -b a -b b", "broker add c");

        assertThat(c.config().number("fileReservedTime")).isEqualTo(720);
    }

    @Test
    void noCommandMovesTopicsToAnUnprotectedGroup() throws Exception {
        stopB();
        ok("broker remove b -y");
        cluster.stopBroker("a");
        a = cluster.startBroker("a", SERVERS, "clientAllow=127.0.0.1");
        BrokerClient open = cluster.startBroker("c", SERVERS);
        Path file = Files.writeString(directory.resolve("cluster.yaml"), "topics:\n  orders:\n    queues: 1\n");

        for (String command : List.of(
                "broker copy-metadata a c",
                "broker add c",
                "topic create orders -b c",
                "topic create new",
                "apply -f " + file)) {
            assertThat(cluster.fails(command)).as(command).contains("c would admit callers", "clientAllow=");
        }
        assertThat(open.topics()).doesNotContainKeys("orders", "new");
        open.putTopic(a.topics().get("orders"));
        await().untilAsserted(() -> assertThat(cluster.fails("drain a -y")).contains("c would admit callers"));
    }

    @Test
    void storedCopyOfTheServersCredentialIsDropped() throws Exception {
        ok("user create inner --super", "user create admin --super");
        stopB();

        b = cluster.startBroker(
                "b",
                SERVERS.replace("servers", "inner"),
                "authenticationEnabled=true",
                "authorizationEnabled=true",
                "accessReportOnly=true");

        await().untilAsserted(() -> assertThat(BrokerUsers.of(b).list())
                .filteredOn(BrokerUsers::isUser)
                .map(UserDetails::name)
                .containsExactly("admin", "shop"));
    }
}
