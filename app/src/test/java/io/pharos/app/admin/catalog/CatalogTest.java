package io.pharos.app.admin.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.Poller;
import io.pharos.app.fixture.ManualPage;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cluster-wide changes on two secured broker groups, of which b misses some. A user's secret is NAME-secret. */
@Tag(Tags.INTEGRATION)
class CatalogTest {
    private static final List<String> SECURED = List.of(
            "authenticationEnabled=true",
            "authorizationEnabled=true",
            "autoCreateTopicEnable=false",
            "autoCreateSubscriptionGroup=false",
            "initAuthenticationUser={\"username\":\"admin\",\"password\":\"admin-secret\"}",
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}");

    private static final String ALL_HOURS =
            IntStream.range(0, 24).mapToObj("%02d"::formatted).collect(Collectors.joining(";"));

    @TempDir
    private Path directory;

    private final Map<String, AdminClient> clients = new ConcurrentHashMap<>();
    private final Map<String, Integer> ports = new HashMap<>();
    private OperatedCluster cluster;
    private String credentials;
    private BrokerClient a;
    private BrokerClient b;

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 1);
        credentials = signedBy("admin");
        a = startGroup("a");
        b = startGroup("b");
        awaitExchange();
        ok("topic create orders -q 4", "group create billing");
        addUser("shop");
    }

    private void awaitExchange() {
        await().ignoreExceptions()
                .until(() -> Stream.of(a, b)
                        .allMatch(broker -> status(broker).followers().containsAll(List.of("a", "b"))));
    }

    private static GetCatalogStatus.Status status(BrokerClient broker) {
        return broker.read(new GetCatalogStatus(true, false), GetCatalogStatus.Status::decode);
    }

    @AfterEach
    void stop() {
        clients.values().forEach(AdminClient::close);
        cluster.close();
    }

    private Path file(String name, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), text), PosixFilePermissions.fromString("rw-------"));
    }

    private String signedBy(String user) throws IOException {
        return " --credentials "
                + file(
                        user + ".json",
                        "{\"credentials\": [{\"accessKey\": \"" + user + "\", \"secretKey\": \"" + user
                                + "-secret\"}]}");
    }

    private AdminClient client(String user, String secret) {
        return clients.computeIfAbsent(
                user + " " + secret,
                first -> new AdminClient(
                        new AdminConfig(
                                List.of(cluster.addresses()),
                                Duration.ofMinutes(1),
                                null,
                                new Credential(user, secret)),
                        Clock.system()));
    }

    private void launch(String name, String... settings) throws Exception {
        ports.putIfAbsent(name, TestPorts.reserve());
        cluster.launchBroker(
                name,
                Stream.of(SECURED, List.of("listenPort=" + ports.get(name)), List.of(settings))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
    }

    private BrokerClient startGroup(String name, String... settings) throws Exception {
        launch(name, settings);
        await().until(() -> isRegistered(name));
        return BrokerClient.at(client("admin", "admin-secret"), name, "127.0.0.1:" + ports.get(name));
    }

    private boolean isRegistered(String name) {
        return Roster.read(client("admin", "admin-secret")).registrations().values().stream()
                .anyMatch(group -> group.addresses().containsValue("127.0.0.1:" + ports.get(name)));
    }

    private void stopGroup(String name) {
        cluster.stopBroker(name);
        await().until(() -> !isRegistered(name));
    }

    /** Leaves a store as if Apache RocketMQ had run on it. It must no longer be new by then. */
    private void stopForApache(String name) throws IOException {
        await().until(() -> Files.notExists(directory.resolve(name).resolve("users-pending")));
        stopGroup(name);
        Files.createFile(directory.resolve(name).resolve("from-apache"));
    }

    private void ok(String... lines) {
        Stream.of(lines).forEach(line -> cluster.ok(line + credentials));
    }

    private String output(String line) {
        return cluster.run(line + credentials).out();
    }

    private void addUser(String name) throws IOException {
        ok(
                "user create " + name + " --secret-file " + file(name, name + "-secret"),
                "acl grant " + name + " Pub Topic:orders");
    }

    private boolean sends(BrokerClient broker, String user, String secret) {
        return catchThrowable(() -> Messages.send(new BrokerClient(client(user, secret), broker.ref()), "orders", user))
                == null;
    }

    private static List<Object> stateOf(BrokerClient broker) {
        return List.of(
                broker.topics().values().stream()
                        .filter(topic -> ResourceNames.isUserTopic(
                                topic.name(), new BrokerRef("DefaultCluster", broker.name(), null, List.of())))
                        .toList(),
                broker.groups(),
                BrokerUsers.of(broker).list(),
                QuotaAdmin.read(broker));
    }

    private void awaitEqual() {
        await().ignoreExceptions().untilAsserted(() -> {
            assertThat(stateOf(b)).isEqualTo(stateOf(a));
            assertThat(output("doctor")).doesNotContain("[drift]", "differ");
        });
    }

    @Test
    void groupThatWasDownCatchesUpAndNeverAdmitsADeletedUser() throws Exception {
        for (String user : List.of("former", "rotated", "revoked")) {
            addUser(user);
        }
        ok(
                "topic create gone",
                "topic create reused",
                "group create paused",
                "group pause paused",
                "group create former",
                "quota set --user shop --messages-in 5000",
                "group create ended --attribute lane.of=billing --attribute lane.percent=5",
                "group update billing --max-retries 7 --broker b");
        Messages.send(b, "reused", "deleted");
        Messages.send(b, "gone", "due at the restart", "TIMER_DELAY_SEC=600");
        assertThat(sends(b, "former", "former-secret")).isTrue();
        stopGroup("b");

        for (String change : List.of(
                "user delete former -y",
                "user rotate rotated --overlap 0s --secret-file " + file("next", "next-secret"),
                "acl revoke revoked Topic:orders",
                "group create audit --max-retries 2",
                "group create a-canary --attribute lane.of=audit --attribute lane.percent=5",
                "group pause billing",
                "group resume paused",
                "group delete former -y",
                "group delete ended -y",
                "topic create late -q 2",
                "topic update orders -q 6",
                "topic delete gone -y",
                "topic delete reused -y",
                "topic create reused -q 1",
                "quota delete --user shop",
                "quota set --topic late --messages-in 9",
                "config set fileReservedTime=720 -y")) {
            assertThat(cluster.ok(change + credentials)).as(change).contains("b ok is down");
        }
        addUser("clerk");
        ok("topic create ledger --ordered");
        assertThat(cluster.fails("topic update ledger -q 9 -y" + credentials)).contains("b FAILED");
        ok("topic delete ledger -y");
        ok("apply -f "
                + file(
                        "cluster.yaml",
                        "topics:\n  declared:\n    queues: 3\ngroups:\n  declared:\n    maxRetries: 4\n"));
        assertThat(cluster.fails("group update audit --attribute unknown=1" + credentials))
                .contains("a FAILED");

        cluster.advanceWallClock(Duration.ofMinutes(11));
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Boolean> admitted = CompletableFuture.supplyAsync(
                () -> {
                    while (!isDone.get()) {
                        if (sends(b, "former", "former-secret") || sends(b, "revoked", "revoked-secret")) {
                            return true;
                        }
                    }
                    return false;
                },
                task -> new Thread(task, "former user").start());
        try {
            startGroup("b");
            await().until(() -> GroupPause.isPaused(b.groups().get("billing")));
            assertThat(b.groups().get("billing").retryMaxTimes())
                    .as("a change to one broker")
                    .isEqualTo(7);
            b.putGroup(b.groups().get("billing"), 16);
            awaitEqual();
        } finally {
            isDone.set(true);
        }

        assertThat(admitted.get()).isFalse();
        await().until(() -> sends(b, "rotated", "next-secret") && sends(b, "clerk", "clerk-secret"));
        assertThat(sends(b, "rotated", "rotated-secret")).isFalse();
        assertThat(Messages.read(b, "reused", 0)).isEmpty();
        assertThat(b.config().number("fileReservedTime")).isEqualTo(720);
        await().untilAsserted(
                        () -> assertThat(output("kv list PHAROS_CHANGED_b")).doesNotContain(":"));
    }

    @Test
    void restoredGroupRepeatsTheDeletionsSinceItsSnapshot() throws Exception {
        ok("topic create gone");
        stopGroup("b");
        assertThat(new ProcessBuilder("cp", "-a", "b", "snapshot")
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        startGroup("b");
        ok("user delete shop -y", "topic delete gone -y");
        addUser("revoked");
        addUser("disabled");
        for (String group : List.of("a", "b")) {
            ok("acl revoke revoked Topic:orders --broker " + group, "user update disabled --disable --broker " + group);
        }
        stopGroup("b");
        Files.move(directory.resolve("b"), directory.resolve("replaced"));
        Files.move(directory.resolve("snapshot"), directory.resolve("b"));
        startGroup("b");

        assertThat(sends(b, "shop", "shop-secret")).isFalse();
        awaitEqual();
        assertThat(output("export")).doesNotContain("gone", "shop");
        assertThat(b.runtime().featureLevel()).as("the level of users").isEqualTo(2);
    }

    @Test
    void groupThatReachesNoPeerRefusesOnlyWhatHasChanged() throws Exception {
        startGroup("c");
        addUser("former");
        stopGroup("b");
        addUser("brief");
        stopGroup("c");
        ok("user delete former -y", "user delete brief -y");
        stopGroup("a");
        startGroup("b");

        assertThat(sends(b, "former", "former-secret")).isFalse();
        assertThat(sends(b, "shop", "shop-secret")).isTrue();
        assertThat(output("doctor")).contains("b: is behind the cluster: user former");
        assertThat(output("cluster")).contains("rw,behind");

        startGroup("c");
        assertThat(status(b).followers()).contains("c");
        assertThat(sends(b, "former", "former-secret"))
                .as("c has missed it too")
                .isFalse();
        var unused = ClusterCatalog.sync(b);
        assertThat(output("user list --broker b"))
                .as("c offers no deleted user")
                .doesNotContain("brief");
        assertThat(sends(b, "brief", "brief-secret")).isFalse();

        startGroup("a");
        awaitEqual();
    }

    private void assertWithheld(BrokerClient broker, String user) {
        var unused = ClusterCatalog.sync(broker);
        assertThatThrownBy(() -> new BrokerClient(client(user, user + "-secret"), broker.ref())
                        .call(new GetTopicConfig("orders", null)))
                .hasMessageContaining("user " + user + " has changed");
    }

    @Test
    void groupThatWasCutOffRefusesADeletedUserAlsoAtTheNameServer() throws Exception {
        cluster.restartNameServer(1, List.of("authenticationEnabled=true", SECURED.get(SECURED.size() - 1)));
        await().untilAsserted(() -> ok("user update shop --super"));
        Runnable change = () -> client("shop", "shop-secret").call(cluster.addresses(), new PutKvConfig("n", "k", "v"));
        await().ignoreExceptions().untilAsserted(change::run);
        b.call(new UpdateBrokerConfig(UTF_8.encode("namesrvAddr=127.0.0.1:" + TestPorts.reserve())));
        await().until(() -> !isRegistered("b"));
        var unused = ClusterCatalog.sync(b);
        ok("user delete shop -y");
        stopGroup("a");

        b.call(new UpdateBrokerConfig(UTF_8.encode("namesrvAddr=" + cluster.addresses())));

        await().until(() -> isRegistered("b"));
        await().untilAsserted(() -> assertWithheld(b, "shop"));
        assertThatThrownBy(change::run).hasMessageContaining("rights cannot be checked");
        ok("kv put n k v");
        assertThat(cluster.run("doctor" + signedBy("shop")).out())
                .contains("lacks a change of your own user")
                .doesNotContain("brokerIP1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void revocationOutlastsTheOnlyStoreThatHasIt(boolean isRemoved) throws Exception {
        ok("acl grant shop Get Topic:orders");
        String rotation = "user rotate shop --overlap 0s --secret-file " + file("next", "next-secret");
        stopGroup("b");
        ok(rotation);
        stopGroup("a");
        startGroup("b");

        ok("acl grant shop Sub Topic:orders");
        assertWithheld(b, "shop");
        if (isRemoved) {
            assertThat(cluster.expect(0, "broker remove a -y" + credentials).err())
                    .contains("changes that only a has are lost", "user shop");
        } else {
            Files.move(directory.resolve("a"), directory.resolve("unmounted"));
            startGroup("a");
        }
        assertWithheld(b, "shop");
        stopGroup("b");
        startGroup("b");
        assertWithheld(b, "shop");
        assertThat(output("doctor")).contains("repeat that 'pharos user rotate' command");

        ok(rotation + (isRemoved ? "" : " --broker b"));
        await().until(() -> sends(b, "shop", "next-secret"));
        assertThat(sends(b, "shop", "shop-secret")).isFalse();
    }

    @Test
    void onlyAChangeOfTheSameRightReplacesAMissedRevocation() throws Exception {
        ok("acl grant shop Pub Topic:payments", "acl grant shop Get Topic:orders");
        stopGroup("b");
        ok("acl revoke shop Topic:payments");
        stopGroup("a");
        startGroup("b");

        ok("acl grant shop Get Topic:other");
        assertWithheld(b, "shop");
        ok("acl revoke shop Topic:payments");
        await().until(() -> sends(b, "shop", "shop-secret"));
    }

    @Test
    void refusedUserIsAdmittedOnceItIsDeletedAndCreatedAgain() throws Exception {
        addUser("clerk");
        Map<String, String> scopes = Map.of("shop", "", "clerk", " --broker b");
        Path secret = file("again", "again-secret");
        stopGroup("b");
        ok("user update shop --disable", "user update clerk --disable");
        stopGroup("a");
        startGroup("b");
        ok("broker remove a -y");
        assertThat(output("doctor")).contains("delete the user and create it again");

        scopes.forEach((user, scope) -> {
            ok(
                    "user delete " + user + " -y" + scope,
                    "user create " + user + " --super --secret-file " + secret + scope);
            await().until(() -> sends(b, user, "again-secret"));
        });
        stopGroup("b");
        startGroup("b");
        assertThat(scopes.keySet()).allMatch(user -> sends(b, user, "again-secret"));
    }

    /** Never regenerate the file. The users have no stamps, so all its notes are later. */
    @Test
    void storedNotesRefuseEachUserUntilItsChangeIsRepeated() throws Exception {
        Map<String, String> changes = Map.of(
                "deleted", "user delete deleted -y",
                "rotated", "user rotate rotated",
                "disabled", "user update disabled --disable",
                "demoted", "user update demoted --normal",
                "revoked", "acl revoke revoked Topic:payments");
        for (String user : changes.keySet()) {
            ok("user create " + user + " --super --broker b --secret-file " + file(user, user + "-secret"));
        }
        ok("acl grant revoked Pub Topic:payments --broker b");
        stopGroup("b");
        try (InputStream stored = CatalogTest.class.getResourceAsStream("/formats/kvConfig-user-notes.json")) {
            Files.write(directory.resolve("nameserver1/kvConfig.json"), stored.readAllBytes());
        }
        cluster.restartNameServer(1, List.of());
        startGroup("b");

        changes.forEach((user, change) -> {
            assertWithheld(b, user);
            ok(change + " --broker b");
        });
        await().untilAsserted(() -> assertThat(output("cluster")).contains("rw").doesNotContain("behind"));
    }

    @Test
    void revocationOfOwnAccessWarnsThatItsNoteIsIncomplete() throws Exception {
        cluster.restartNameServer(1, List.of("authenticationEnabled=true", SECURED.get(SECURED.size() - 1)));
        await().untilAsserted(() -> ok("user update shop --super"));
        stopGroup("b");

        assertThat(cluster.expect(0, "user delete shop -y" + signedBy("shop")).err())
                .contains("b would admit user shop as before");
    }

    @Test
    void thawedBrokerRefusesUsersUntilItHasReachedANameServer() throws Exception {
        cluster.nameServer(1).stop();
        cluster.freezeBrokers(Duration.ofSeconds(16));
        assertThatThrownBy(() -> Messages.send(b, "orders", "m")).hasMessageContaining("was frozen");
        cluster.restartNameServer(1, List.of());
        await().until(() -> sends(b, "shop", "shop-secret"));
    }

    @Test
    void doctorWarnsBeforeItAdvisesALagLimitForAllGroups() {
        ok("config set mirrorMaxLagSeconds=30 --broker a -y");
        assertThat(output("doctor")).contains("stops the sends of a group whose standbys are down");
    }

    @Test
    void renamedGroupRefusesAUserThatWasDeletedDuringItsOutage() throws Exception {
        ok("acl grant shop Get Topic:orders");
        stopGroup("b");
        ok("user delete shop -y");
        stopGroup("a");

        assertWithheld(startGroup("b", "brokerName=renamed"), "shop");
        stopGroup("b");
        assertWithheld(startGroup("b", "brokerName=renamed"), "shop");
        assertThat(sends(b, "admin", "admin-secret")).isTrue();
    }

    @Test
    void slaveThatNoLongerFollowsItsMasterRefusesADeletedUser() throws Exception {
        ok("acl grant shop Get Topic:orders");
        String[] role = {"brokerName=b", "brokerId=1", "brokerRole=SLAVE"};
        BrokerClient slave = startGroup("slave", role);
        await().ignoreExceptions()
                .until(() -> status(slave).digest() == status(b).digest());
        stopGroup("slave");
        launch("slave", "brokerName=b", "namesrvAddr=127.0.0.1:" + TestPorts.reserve());
        await().until(() -> sends(slave, "shop", "shop-secret"));
        stopGroup("slave");
        startGroup("slave", role);

        ok("user delete shop -y");
        await().untilAsserted(() -> assertWithheld(slave, "shop"));
    }

    @Test
    void masterThatACommandDoesNotReachFetchesTheRotation() throws Exception {
        int closedPort = TestPorts.reserve();
        stopGroup("b");
        launch("b", "advertisedPort=" + closedPort);
        await().until(() -> output("cluster").contains(":" + closedPort));

        cluster.fails("user rotate shop --overlap 0s --secret-file " + file("next", "next-secret") + credentials);
        await().until(() -> sends(b, "shop", "next-secret"));
        assertThat(sends(b, "shop", "shop-secret")).isFalse();
    }

    @Test
    void teamDeletesNoDeadLettersOfAGroupThatIsDownWithoutTheRight() throws Exception {
        ok("acl grant shop Get,Delete Group:billing");
        stopGroup("b");

        assertThat(cluster.fails("group delete billing -y" + signedBy("shop"))).contains("Topic:%DLQ%billing");
        ok("acl grant shop Delete Topic:%DLQ%billing");
        cluster.ok("group delete billing -y" + signedBy("shop"));
    }

    @Test
    void recoverNamesTheUsersThatItDeletes() throws Exception {
        ok("user create local --broker b");
        stopGroup("b");
        deleteStoreId("b");
        startGroup("b");

        await().untilAsserted(() -> assertThat(output("recover b --replica 0")).contains("delete user local"));
        assertThat(output("user list")).as("before the confirmation").contains("local");
        ok("recover b --replica 0 -y");
        assertThat(output("user list")).contains("shop").doesNotContain("local");
    }

    @Test
    void groupThatItsPeerDeniesRefusesADeletedUser() throws Exception {
        stopGroup("b");
        ok("user delete shop -y", "topic delete orders -y");
        stopGroup("a");
        startGroup("a", "brokerAllow=127.0.0.9");

        startGroup("b");

        assertThatThrownBy(() -> Messages.send(new BrokerClient(client("shop", "shop-secret"), b.ref()), "orders", "m"))
                .hasMessageContaining("user shop has changed");
        assertThat(output("doctor"))
                .contains("b: is behind the cluster: user shop", "cannot fetch from a", "brokerAllow")
                .doesNotContain("delete the user");

        cluster.nameServer(1).stop();
        var unused = ClusterCatalog.sync(b);
        assertThatThrownBy(() -> Messages.send(b, "orders", "without a roster"))
                .hasMessageContaining("topic orders has changed");
    }

    @Test
    void refusedCommandLocksNobodyOutAndLeavesAnEarlierNote() throws Exception {
        ok("acl grant shop Get Topic:orders");
        stopGroup("b");
        ok("acl revoke shop Topic:orders");
        String notes = output("kv list PHAROS_CHANGED_b");
        cluster.fails("user update admin --disable" + credentials);
        cluster.expect(2, "acl grant shop Pub Topic:orders --from nowhere -y" + credentials);
        assertThat(output("kv list PHAROS_CHANGED_b")).isEqualTo(notes);
        stopGroup("a");

        startGroup("b");

        assertThat(sends(b, "admin", "admin-secret")).isTrue();
        assertWithheld(b, "shop");
    }

    @Test
    void refusedChangeLocksNobodyOutInALaterOutage() throws Exception {
        stopGroup("b");
        // A command that is killed leaves such a note.
        ok("kv put PHAROS_CHANGED_b " + NoteKeys.of(CatalogKind.USER, "admin") + " "
                + status(a).nextMillis());
        long before = status(a).digest();
        startGroup("b");
        await().ignoreExceptions().until(() -> status(a).digest() != before);
        stopGroup("a");
        stopGroup("b");

        startGroup("b");

        assertThat(sends(b, "admin", "admin-secret")).isTrue();
    }

    @Test
    void creationDuringAnOutageKeepsTheRetentionOfAnExistingTopic() throws Exception {
        ok("topic create archive --broker b --ordered --retention 30d");
        Map<String, String> before = b.topics().get("archive").attributes();
        stopGroup("b");
        ok("topic create archive --retention 1h");

        startGroup("b");

        await().ignoreExceptions().until(() -> status(b).digest() == status(a).digest());
        assertThat(b.topics().get("archive").attributes()).isEqualTo(before);
        assertThat(output("doctor")).contains("[drift]", "archive", "ordered is false on a and true on b");
    }

    @Test
    void orderedTopicReachesAGroupThatWasDownOnlyByACommand() throws Exception {
        stopGroup("b");
        assertThat(cluster.ok("topic create ledger --attribute message.type=FIFO" + credentials))
                .contains("b ok is down", "'pharos broker add b'");

        startGroup("b");

        await().ignoreExceptions().until(() -> status(b).digest() == status(a).digest());
        assertThat(b.topics()).as("its keys would have moved").doesNotContainKey("ledger");
        ok("broker add b -y");
        assertThat(b.topics()).containsKey("ledger");
    }

    @Test
    void longerRetentionKeepsTheMessagesOfAGroupThatWasDown() throws Exception {
        ok("topic update orders --retention 1h -y");
        Messages.send(b, "orders", "kept");
        stopGroup("b");
        try (PharosAdmin admin = PharosAdmin.builder(cluster.addresses())
                .credentials("admin", "admin-secret")
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            admin.topics().setAttributes("orders", Map.of("reserve.time", "100"));
            assertThatThrownBy(() -> admin.topics().setAttributes("orders", Map.of("reserve.time", "50")))
                    .hasMessageContaining("would expire");
        }
        assertThat(cluster.expect(2, "topic update orders --retention 30d" + credentials)
                        .out())
                .contains("b: is down, so it is not known how many");
        ok("topic update orders --retention 30d -y");
        stopGroup("a");
        cluster.advanceWallClock(Duration.ofHours(2));

        startGroup("b", "clockJumpHoldSeconds=0");
        // The expirer runs every 500 ms, and would be due at once.
        b.client().poller().pause(Duration.ofSeconds(2));
        startGroup("a");

        awaitEqual();
        assertThat(b.ranges("orders", 1)).containsExactly(new QueueRange(0, 1));
    }

    @Test
    void longerDefaultRetentionKeepsTheMessagesOfAGroupThatReturnsAlone() throws Exception {
        String[] settings = {"clockJumpHoldSeconds=0", "deleteWhen=" + ALL_HOURS, "cleanResourceInterval=100"};
        ok("config set fileReservedTime=1 -y");
        for (int i = 0; i < 4; i++) {
            Messages.send(b, "orders", "x".repeat(400_000));
        }
        stopGroup("b");
        ok("config set fileReservedTime=720 -y");
        stopGroup("a");
        cluster.advanceWallClock(Duration.ofHours(2));

        startGroup("b", settings);
        b.client().poller().pause(Duration.ofSeconds(2));
        Messages.send(b, "orders", "still served");
        startGroup("a");

        awaitEqual();
        assertThat(b.config().number("fileReservedTime")).isEqualTo(720);
        assertThat(b.ranges("orders", 1)).containsExactly(new QueueRange(0, 5));
    }

    @Test
    void groupThatComesFromApacheRepeatsNoEarlierDeletionAfterARestart() throws Exception {
        ok("topic create jobs", "topic delete jobs -y", "user delete shop -y");
        AddUser unrecorded = new AddUser(new UserDetails(new UserInfo("shop", "shop-secret", true, true), List.of()));
        a.call(unrecorded);
        b.putTopic(new TopicConfig("jobs", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()));
        Messages.send(b, "jobs", "kept");
        stopGroup("a");
        stopForApache("b");

        startGroup("b").call(unrecorded);
        stopGroup("b");
        startGroup("b");
        startGroup("a");

        await().ignoreExceptions().until(() -> status(b).digest() == status(a).digest());
        assertThat(b.ranges("jobs", 1)).containsExactly(new QueueRange(0, 1));
        assertThat(UTF_8.decode(b.call(new ListUsers("", false)).body()).toString())
                .contains("shop");
    }

    @Test
    void groupThatHasMissedADeletionGivesThatUserToNoOtherGroup() throws Exception {
        stopGroup("b");
        ok("user delete shop -y");
        stopForApache("a");
        startGroup("b");

        startGroup("a");

        await().ignoreExceptions().until(() -> output("doctor").contains("no running broker group has the change"));
        var unused = ClusterCatalog.sync(a);
        assertThat(UTF_8.decode(a.call(new ListUsers("", false)).body()).toString())
                .doesNotContain("shop");
    }

    @Test
    void recordOfAnEarlierReleaseDeletesNoRecreatedUser() throws Exception {
        long deleted = status(b).nextMillis() - 1;
        Stream.of(a, b).forEach(broker -> broker.call(UserRequest.of(UserRequest.Kind.DELETE, "shop")));
        ok(
                "user create shop --broker b --secret-file " + file("again", "again-secret"),
                "acl grant shop Pub Topic:orders --broker b");
        stopGroup("b");
        ok("kv put PHAROS_MISSED_b " + NoteKeys.of(CatalogKind.USER, "shop") + " " + deleted);

        startGroup("b");
        await().untilAsserted(
                        () -> assertThat(output("kv list PHAROS_MISSED_b")).doesNotContain(":"));
        ok("broker add b -y");

        await().until(() -> sends(b, "shop", "again-secret"));
    }

    @Test
    void withoutTheCatalogARevocationFailsAndDoctorSaysWhy() throws Exception {
        assertThat(output("doctor")).doesNotContain("catalog");
        stopGroup("b");
        startGroup(
                "b", "innerClientAuthenticationCredentials={\"accessKey\":\"other\",\"secretKey\":\"other-secret\"}");
        await().untilAsserted(() -> assertThat(output("doctor"))
                .contains("The catalog of DefaultCluster is not active", "a cannot fetch from b"));
        stopGroup("b");

        assertThat(cluster.fails("user delete shop -y" + credentials))
                .contains("a ok deleted", "b FAILED", "run this command again");
        assertThat(cluster.fails("topic delete orders -y" + credentials)).contains("b has no registered replica");
        assertThat(a.topics()).containsKey("orders");

        assertThat(cluster.expect(0, "broker remove b -y" + credentials).err()).contains("pharos broker add b");
        ok("topic purge orders -y");
        launch("b");
        await().until(() -> !Roster.read(a.client()).refused().isEmpty());
        assertThat(cluster.fails("undrain b" + credentials)).contains("the catalog does not have it", "--keep-data");
        ok("broker add b --keep-data -y");
        assertThat(sends(b, "shop", "shop-secret")).isFalse();
    }

    @Test
    void slaveWithoutItsMasterRefusesADeletedUser() throws Exception {
        String[] settings = {"brokerName=b", "brokerId=1", "brokerRole=SLAVE"};
        ok("acl grant shop Get Topic:orders");
        BrokerClient slave = startGroup("slave", settings);
        BrokerClient asShop = new BrokerClient(client("shop", "shop-secret"), slave.ref());
        await().ignoreExceptions().untilAsserted(() -> asShop.call(new GetTopicConfig("orders", null)));
        await().until(() -> status(slave).digest() == status(b).digest());
        stopGroup("slave");
        stopGroup("b");
        ok("user delete shop -y");
        launch("slave", settings);

        assertThatThrownBy(() -> asShop.call(new GetTopicConfig("orders", null)))
                .hasMessageContaining("user shop has changed");
    }

    @Test
    void slaveWithoutItsMasterRefusesOnlyWhatAChangeTakesAway() throws Exception {
        List<String> revoked = List.of("deleted", "disabled", "rotated", "limited", "denied");
        for (String user : Stream.concat(revoked.stream(), Stream.of("reader")).toList()) {
            addUser(user);
            ok("acl grant " + user + " Sub Topic:orders", "acl grant " + user + " Sub Group:billing");
        }
        Messages.send(b, "orders", "first");
        BrokerClient slave = startGroup("slave", "brokerName=b", "brokerId=1", "brokerRole=SLAVE");
        await().ignoreExceptions()
                .until(() -> status(slave).digest() == status(b).digest());
        revoked.forEach(user -> awaitPull(slave, user));
        stopGroup("b");

        ok(
                "topic update orders --retention 30d -y",
                "group update billing --max-retries 5",
                "quota set --topic orders --messages-in 1000",
                "acl grant reader Sub Topic:invoices",
                "acl grant reader Get Topic:orders");
        pull(slave, "reader");

        Map<String, String> revocations = Map.of(
                "deleted", "user delete deleted -y",
                "disabled", "user update disabled --disable",
                "rotated", "user rotate rotated --overlap 0s",
                "limited", "acl revoke limited Topic:orders",
                "denied", "acl deny denied Sub Topic:orders -y");
        revocations.forEach((user, command) -> {
            ok(command);
            assertThatThrownBy(() -> pull(slave, user)).hasMessageContaining("user " + user + " has changed");
        });
        pull(slave, "reader");

        ok("group pause billing");
        awaitRefusedPull(slave, "billing has changed");
        ok("group resume billing");
        awaitPull(slave, "reader");

        ok("topic delete orders -y");
        awaitRefusedPull(slave, "orders has changed");
        b = startGroup("b");
        await().ignoreExceptions()
                .until(() -> status(slave).digest() == status(a).digest());
        assertThat(slave.topics()).doesNotContainKey("orders");
    }

    private void pull(BrokerClient broker, String user) {
        PullMessage pull = new PullMessage(
                false, "billing", "orders", 0, 0, 8, PullMessage.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null);
        assertThat(Records.of(client(user, user + "-secret")
                        .call(broker.ref().address(), pull)
                        .body()))
                .hasSize(1);
    }

    private void awaitPull(BrokerClient broker, String user) {
        await().ignoreExceptions().untilAsserted(() -> pull(broker, user));
    }

    private void awaitRefusedPull(BrokerClient broker, String reason) {
        await().untilAsserted(
                        () -> assertThatThrownBy(() -> pull(broker, "reader")).hasMessageContaining(reason));
    }

    private ChangeTag tag(String... fields) {
        GetCatalogStatus.Status status = status(a);
        return new ChangeTag(
                ChangeTag.stampAt(status.nextMillis(), 0),
                status.ids().get(0),
                ChangeTag.Mode.UPDATE,
                List.of(fields),
                List.of("a", "b"),
                false);
    }

    @Test
    void overlappingAndKilledCommandsLoseNothing() {
        ok("topic create gone");
        GroupConfig readEarlier = a.groups().get("billing");
        ok("group update billing --max-retries 3");
        // Both commands are killed after their first request.
        a.call(tag("consumeMessageOrderly").addTo(new CreateGroup(readEarlier.withOrder(true))));
        a.call(tag().addTo(new DeleteTopicInBroker("gone")));

        await().until(() ->
                !b.topics().containsKey("gone") && b.groups().get("billing").consumeMessageOrderly());
        assertThat(List.of(a, b))
                .allMatch(broker -> broker.groups().get("billing").retryMaxTimes() == 3);

        b.putGroup(b.groups().get("billing").withOrder(false));
        assertThat(output("doctor")).contains("ordered is false on b and true on a");
    }

    @Test
    void topicThatWasServedWithoutItsDeletionWaitsForADecision() throws Exception {
        ok("topic create other -q 1", "topic create idle -q 1");
        List<String> topics = List.of("orders", "other", "idle");
        topics.forEach(topic -> Messages.send(b, topic, "deleted"));
        stopGroup("b");
        topics.forEach(topic -> ok("topic delete " + topic + " -y --keep-rights", "topic create " + topic + " -q 1"));
        topics.forEach(topic -> ok("kv delete PHAROS_CHANGED_b TOPIC:" + topic + " -y"));
        stopGroup("a");
        startGroup("b");
        Messages.send(b, "orders", "acknowledged later");
        Messages.send(b, "other", "acknowledged later");
        stopGroup("b");
        startGroup("a");
        int metricsPort = TestPorts.reserve();
        startGroup("b", "metricsPort=" + metricsPort);

        await().untilAsserted(() -> assertThat(output("doctor"))
                .contains(
                        "the deletion of topic orders waits for a decision",
                        "--apply deletes it with its 2 messages; --keep keeps its 2 messages",
                        "'pharos broker resolve b --topic orders --keep'"));
        try (InputStream metrics = URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                .toURL()
                .openStream()) {
            assertThat(new String(metrics.readAllBytes(), UTF_8))
                    .contains("pharos_catalog_conflicts{change=\"the deletion of topic orders\"");
        }
        assertThatThrownBy(() -> Messages.send(b, "orders", "closed")).hasMessageContaining("has changed");
        assertThat(Messages.read(b, "idle", 0)).isEmpty();
        assertThat(output("broker resolve b -o json"))
                .contains("orders", "other")
                .doesNotContain("idle");
        cluster.expect(2, "broker resolve b --apply" + credentials);
        assertThat(cluster.fails("broker resolve b --group orders --apply -y" + credentials))
                .contains("no such change");

        List<String> typed = new ManualPage("cluster/catalog.md")
                .blocks("A change that waits for a decision", "sh").stream()
                        .map(line -> line.strip().substring("pharos ".length()).replace("broker-b", "b"))
                        .toList();
        assertThat(output(typed.get(0))).contains("--apply deletes it with its 2 messages");
        ok(typed.get(1), "broker resolve b --apply -y");

        assertThat(Messages.read(b, "orders", 0)).hasSize(2);
        assertThat(Messages.read(b, "other", 0)).isEmpty();
        assertThat(sends(b, "shop", "shop-secret")).isTrue();
        assertThat(output("doctor")).doesNotContain("behind");
    }

    @Test
    void slaveThatTakesOverKeepsWhatItsMasterAcceptedWithoutTheDeletion() throws Exception {
        String[] role = {"brokerName=b", "brokerId=1", "brokerRole=SLAVE"};
        ok("topic create idle -q 1");
        List<String> topics = List.of("orders", "idle");
        topics.forEach(topic -> Messages.send(b, topic, "deleted"));
        BrokerClient slave = startGroup("slave", role);
        await().ignoreExceptions().until(() -> Messages.read(slave, "idle", 0).size() == 1);
        stopGroup("slave");
        stopGroup("b");
        topics.forEach(topic -> ok("topic delete " + topic + " -y --keep-rights", "topic create " + topic + " -q 1"));
        topics.forEach(topic -> ok("kv delete PHAROS_CHANGED_b TOPIC:" + topic + " -y"));
        stopGroup("a");
        startGroup("b");
        startGroup("slave", role);
        Messages.send(b, "orders", "acknowledged later");
        await().ignoreExceptions().until(() -> Messages.read(slave, "orders", 0).size() == 2);
        stopGroup("slave");
        stopGroup("b");

        startGroup("a");
        launch("slave", "brokerName=b");

        await().untilAsserted(() -> assertThat(output("broker resolve b"))
                .contains("topic orders", "--keep keeps its 2 messages")
                .doesNotContain("idle"));
    }

    @Test
    void namesThatAreRecreatedByApplyAndByAnApplicationNeedNobody() throws Exception {
        Messages.send(b, "orders", "deleted");
        b.commit("billing", "orders", 0, 1);
        ok("topic create declared -q 1");
        Messages.send(b, "declared", "deleted");
        stopGroup("b");
        ok("apply --prune -y -f " + file("empty.yaml", "topics: {}\ngroups: {}\nusers: {}\n"));
        ok("apply -f "
                + file(
                        "again.yaml",
                        "topics:\n  orders:\n    queues: 1\ngroups:\n  billing: {}\nusers:\n  shop:\n    super: true\n"
                                + "    secret: {file: " + file("again", "again-secret") + "}\n"));
        try (PharosAdmin admin = PharosAdmin.builder(cluster.addresses())
                .credentials("admin", "admin-secret")
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            admin.topics().create("declared", 1, Map.of());
        }
        // Its clock is now ahead of the deletions' stamps.
        cluster.advanceWallClock(Duration.ofMinutes(5));
        startGroup("b");

        awaitEqual();
        assertThat(Messages.read(b, "orders", 0)).isEmpty();
        assertThat(Messages.read(b, "declared", 0)).isEmpty();
        assertThat(b.offsets().get("billing", "orders", 0)).isNegative();
        assertThat(sends(b, "shop", "again-secret")).isTrue();
    }

    @Test
    void grantReturnsNoRightThatOneGroupHasRevoked() {
        ok("acl revoke shop Topic:orders --broker a", "acl grant shop Get Topic:orders");

        assertThat(status(a).digest()).isEqualTo(status(b).digest());
        assertThat(sends(a, "shop", "shop-secret")).isFalse();
        assertThat(sends(b, "shop", "shop-secret")).isTrue();
    }

    @Test
    void changesOfARemovedGroupEndWithItsRemoval() throws Exception {
        Messages.send(b, "orders", "finished");
        stopGroup("b");
        ok("group delete billing -y", "config set fileReservedTime=1 -y");
        stopGroup("a");
        startGroup("b");
        ok("broker remove a -y");
        await().ignoreExceptions().untilAsserted(() -> b.commit("billing", "orders", 0, 1));

        startGroup("a");

        await().ignoreExceptions().until(() -> status(b).digest() == status(a).digest());
        assertThat(b.offsets().get("billing", "orders", 0)).isOne();
        assertThat(b.config().number("fileReservedTime")).isEqualTo(72);
        assertThat(a.groups()).containsKey("billing");
        assertThat(output("doctor")).doesNotContain("behind");
    }

    @Test
    void laterChangeWinsOverOneWithAClockThatWasAhead() throws Exception {
        stopGroup("b");
        cluster.advanceWallClock(Duration.ofMinutes(5));
        ok("config set maxMsgsNumBatch=7 -y");
        stopGroup("a");
        cluster.advanceWallClock(Duration.ofMinutes(-5));
        startGroup("b");
        ok("config set maxMsgsNumBatch=9 -y");
        assertThat(output("kv get PHAROS_STAMPS latest").strip())
                .as("the stored form, which later releases must read")
                .matches("\\d{13}");

        startGroup("a");

        await().ignoreExceptions().until(() -> status(b).digest() == status(a).digest());
        assertThat(List.of(a, b)).allMatch(broker -> broker.config().number("maxMsgsNumBatch") == 9);
    }

    @Test
    void addAndUndrainKeepWhatDiffersOnPurpose() throws Exception {
        ok("topic create pinned --broker a", "broker add b");
        assertThat(b.topics()).doesNotContainKey("pinned");

        ok("drain b -y");
        stopGroup("b");
        startGroup("b");
        ok("topic update orders --broker b --queues 8", "undrain b");
        assertThat(b.topics().get("orders").writeQueues()).isEqualTo(8);

        ok("user delete shop --broker b -y");
        BrokerClient added = startGroup("c");
        assertThat(cluster.fails("broker add c" + credentials)).contains("disagree on user shop");
        await().until(() -> added.groups().containsKey("billing"));
        assertThat(added.topics()).doesNotContainKey("orders");
        assertThat(output("user list --broker c")).contains("admin").doesNotContain("shop");
    }

    /** Pharos 1.2.0 has sent the plain request, and has left these records. */
    @Test
    void recordsFromBeforeTheCatalogAreTakenOver() throws Exception {
        BrokerClient c = startGroup("c");
        await().ignoreExceptions().untilAsserted(() -> ok("broker add c"));
        stopGroup("b");
        stopGroup("c");
        a.call(UserRequest.of(UserRequest.Kind.DELETE, "shop"));
        for (String group : List.of("b", "c")) {
            ok("kv put PHAROS_MISSED_" + group + " USER:fb54f3c5-992b-36d0-81bb-16e8e92d968d 1");
        }

        startGroup("b");
        assertThat(sends(b, "shop", "shop-secret")).as("while c is down").isFalse();
        startGroup("c");

        assertThat(List.of(b, c)).noneMatch(broker -> sends(broker, "shop", "shop-secret"));
        awaitEqual();
    }

    /** Returns the settings of a replica of the group c. */
    private String[] startController() throws Exception {
        String controller = "127.0.0.1:" + TestPorts.reserve();
        cluster.restartNameServer(
                1,
                List.of(
                        "enableControllerInNamesrv=true",
                        "controllerDLegerPeers=n0-" + controller,
                        "controllerDLegerSelfId=n0",
                        "controllerRaftPortOffset=1",
                        SECURED.get(SECURED.size() - 1)));
        return new String[] {
            "brokerName=c",
            "enableControllerMode=true",
            "controllerAddr=" + controller,
            "controllerHeartBeatTimeoutMills=30000",
            "slaveTimeout=30000",
            "leaveRelaySeconds=0"
        };
    }

    @Test
    void electionAdmitsNoUserWhomTheOldMasterHasRefused() throws Exception {
        String[] elected = startController();
        List<BrokerClient> replicas = List.of(startGroup("c1", elected), startGroup("c2", elected));
        await().until(() -> output("doctor").contains("running replicas in sync: 2"));
        await().untilAsserted(() -> ok("broker add c"));
        ok("acl grant shop Get Topic:orders");
        stopGroup("c2");
        stopGroup("c1");
        ok("user delete shop -y");
        stopGroup("a");
        stopGroup("b");
        startGroup("c1", elected);
        startGroup("c2", elected);
        // The slave needs a round in which it sees its master.
        await().during(Duration.ofSeconds(4)).until(() -> !sends(replicas.get(0), "shop", "shop-secret"));
        replicas.forEach(replica -> assertWithheld(replica, "shop"));

        await().untilAsserted(() -> ok("broker elect c"));

        await().until(() -> sends(replicas.get(1), "admin", "admin-secret"));
        assertThat(sends(replicas.get(1), "shop", "shop-secret")).isFalse();
    }

    /** The store then has a new id, as after a restore. */
    private void deleteStoreId(String name) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(name))) {
            Files.delete(
                    files.filter(file -> file.endsWith("store-id")).findFirst().orElseThrow());
        }
    }

    @Test
    void restoredBackupRefusesADeletedUserWhileTheOthersAreDown() throws Exception {
        stopGroup("b");
        ok("user delete shop -y");
        stopGroup("a");
        deleteStoreId("b");
        startGroup("b");
        var unused = ClusterCatalog.sync(b);

        assertThat(sends(b, "shop", "shop-secret")).isFalse();
        startGroup("a");
        await().untilAsserted(() ->
                assertThat(output("user list --broker b")).contains("admin").doesNotContain("shop"));
    }

    @Test
    void electedMasterHasItsGroupsCatalogAndCatchesUp() throws Exception {
        String[] elected = startController();
        List<BrokerClient> replicas = List.of(startGroup("c1", elected), startGroup("c2", elected));
        await().until(() -> output("doctor").contains("running replicas in sync: 2"));
        await().untilAsserted(() -> ok("broker add c", "group pause billing"));
        stopGroup("c1");
        stopGroup("c2");
        ok("user delete shop -y", "group resume billing");
        launch("c2", elected);
        launch("c1", elected);

        assertThat(replicas).noneMatch(replica -> sends(replica, "shop", "shop-secret"));
        await().ignoreExceptions()
                .until(() -> replicas.stream()
                        .noneMatch(
                                replica -> GroupPause.isPaused(replica.groups().get("billing"))
                                        || status(replica).digest() != status(a).digest()));
    }

    @Test
    void fullCatalogRefusesOnlyAFurtherNameWhileAGroupIsDown() throws Exception {
        ok("user update shop --super");
        stopGroup("b");
        stopGroup("a");
        GenerationalFile file =
                GenerationalFile.sealed(directory.resolve("a/config/state/catalog"), 2, FileOps.system());
        byte[] snapshot = file.load().content().orElseThrow();
        int countAt = Long.BYTES + 1;
        int stored = ByteBuffer.wrap(snapshot).getInt(countAt);
        // Five entries of the reserve are left.
        int entries = 106_245;
        ByteBuffer.wrap(snapshot).putInt(countAt, entries);
        Encoder full = new Encoder().raw(snapshot);
        for (int i = stored; i < entries; i++) {
            full.bytes(new Encoder()
                    .text("TOPIC")
                    .text("former-" + i)
                    .number(1)
                    .text("~deleted")
                    .number(16)
                    .bool(false)
                    .toBytes());
        }
        file.write(full.toBytes());
        startGroup("a");

        ok("group create g1", "group create g2", "group create g3", "group create g4");
        assertThat(cluster.fails("topic create further" + credentials))
                .contains("the catalog is full with 106249 entries", "creator[user admin] has 4 of them");
        await().untilAsserted(() -> assertThat(output("doctor")).contains("limit of 100000 catalog entries"));
        cluster.ok("topic create other" + signedBy("shop"));
        assertThat(a.topics()).doesNotContainKey("further");
        ok("user delete shop -y", "topic update orders -q 5", "broker remove b -y", "topic create further");
    }

    /** Prints the CPU time of the threads that the exchange uses on both ends, with all else that they do. */
    @Test
    @Tag(Tags.SOAK)
    void twentyIdleGroupsWriteNothing() throws Exception {
        for (int i = 3; i <= 20; i++) {
            startGroup("g" + i);
        }
        await().until(() -> status(a).followers().size() == 20);
        Poller poller = a.client().poller();
        poller.pause(Duration.ofSeconds(30));
        long logEnd = a.runtime().stats().number("commitLogMaxOffset");
        long before = exchangeCpuNanos();
        poller.pause(Duration.ofSeconds(30));
        System.out.println(
                "idle exchange microsPerBrokerSecond=[" + (exchangeCpuNanos() - before) / 1_000 / 20 / 30 + "]");

        assertThat(a.runtime().stats().number("commitLogMaxOffset")).isEqualTo(logEnd);
    }

    private static long exchangeCpuNanos() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches(".*(catalog|cluster|lookups|broker).*"))
                .mapToLong(thread -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()))
                .sum();
    }
}
