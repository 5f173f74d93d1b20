package io.pharos.app.admin.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.Cli;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.Directories;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Causes findings of {@code doctor} in one secured cluster, and runs the command that each prints. Afterwards, {@code doctor} must find
 * nothing, every broker group must have exactly the messages that it should, and no revoked secret may work.
 * {@link RemedyCoverageTest} names the tests that follow the other remedies.
 */
@Tag(Tags.INTEGRATION)
class RemediesTest {
    private static final List<String> SECURED = List.of(
            "authenticationEnabled=true",
            "authorizationEnabled=true",
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}");

    private static final Pattern CHOICE = Pattern.compile("'pharos (recover \\S+ --replica \\d+)'");

    @TempDir
    private Path directory;

    private final String controller = "127.0.0.1:" + TestPorts.reserve();
    /** The bodies in topic orders, by running broker group. */
    private final Map<String, List<String>> stored = new TreeMap<>();

    private final List<String> revoked = new ArrayList<>();
    private final Map<String, Integer> ports = new HashMap<>();
    private OperatedCluster cluster;
    private AdminClient admin;
    private String secret = "first-secret";
    private int count;

    /** {@code command} is how the remedy's command begins. {@code manualPart} runs before it, and {@code check} after it. */
    private record Row(String finding, String command, Executable cause, Executable manualPart, Executable check) {
        Row(String finding, String command, Executable cause, Executable check) {
            this(finding, command, cause, () -> {}, check);
        }

        Row(String finding, String command, Executable cause) {
            this(finding, command, cause, () -> {});
        }
    }

    private List<Row> table() {
        return List.of(
                new Row("[stop_write] b: fenced", "undrain", () -> ok("fence set b -y")),
                new Row("[stop_write] orders: fenced", "fence lift", () -> ok("fence set --topic orders -y")),
                new Row("[stop_write] b: is read-only", "undrain", () -> ok("config set brokerPermission=4 -b b -y")),
                new Row(
                        "[stop_write] b: is not readable",
                        "config set",
                        () -> ok("config set brokerPermission=2 -b b -y")),
                new Row(
                        "serves the requests that access control would deny",
                        "config set",
                        () -> ok("config set accessReportOnly=true -y")),
                new Row(
                        "fileReservedTime is 72 on b and 720 on a",
                        "config set",
                        () -> ok("config set fileReservedTime=720 -b a -y"),
                        () -> assertThat(broker("b").config().number("fileReservedTime"))
                                .isEqualTo(720)),
                new Row(
                        "fileReservedTime is",
                        "config set",
                        () -> ok("config set fileReservedTime=24 -b a -y"),
                        () -> assertThat(broker("b").config().number("fileReservedTime"))
                                .isEqualTo(720)),
                new Row("[drift] orders", "topic update", () -> ok("topic update orders --permission r -b b")),
                new Row("[drift] billing", "group update", () -> ok("group update billing --max-retries 9 -b b")),
                new Row("limitsApacheClients is not set on b and true on a", "group update", () -> {
                    GroupConfig billing = broker("b").groups().get("billing");
                    broker("b").putGroup(RetryPolicy.withLimit(billing, billing.retryMaxTimes(), false));
                }),
                new Row(
                        "[quotas_differ] b",
                        "broker copy-metadata",
                        () -> ok("quota set --topic orders --messages-in 5000 -b a")),
                new Row("[paused_group] resting", "group resume", () -> {
                    ok("group create resting");
                    ok("group pause resting");
                }),
                new Row("its base group nobody does not exist", "group promote", () -> {
                    ok("group create orphan");
                    ok("group update orphan -b a -b b --attribute lane.of=nobody --attribute lane.percent=5");
                }),
                new Row("clerk (only on b)", "broker copy-metadata", () -> ok("user create clerk -b b")),
                new Row(
                        "[left_topic] mover",
                        "group forget",
                        this::leaveTopic,
                        () -> assertThat(broker("a").offsets().get("mover", "orders", 0))
                                .isNegative()),
                new Row(
                        "[stop_write] b: is read-only",
                        "undrain",
                        () -> {
                            drain("b");
                            stop("b");
                            ok("topic create late");
                            launch("b");
                        },
                        () -> assertThat(broker("b").topics()).containsKey("late")),
                new Row("the name servers refuse it: purge topic orders", "undrain", () -> {
                    drain("b");
                    stop("b");
                    rotate();
                    ok("topic purge orders -y");
                    stored.values().forEach(List::clear);
                    launch("b");
                }),
                new Row(
                        "[duplicate_broker] d",
                        "broker add",
                        () -> {
                            stop("b");
                            copyStore("b", "d");
                            launch("b");
                            awaitHealthy("b", 1);
                            launch("d");
                        },
                        () -> {
                            assertThat(cluster.fails(signed("broker add d"))).contains("has a copy of the store of b");
                            cluster.stopBroker("d");
                            discard("d");
                            launch("d");
                            awaitHealthy("d", 1);
                            stored.put("d", new ArrayList<>());
                        },
                        () -> {}),
                new Row("[store_replaced] b", "broker add", () -> {
                    failMountTwice();
                    stop("b");
                    discard("b");
                    stored.get("b").clear();
                    launch("b");
                }),
                new Row("[replication] b/1", "broker remove", () -> {
                    launch("slave", "brokerName=b", "brokerId=1", "brokerRole=SLAVE");
                    awaitHealthy("b", 2);
                    cluster.stopBroker("slave");
                }),
                new Row("[group_down] b", "broker remove", () -> {
                    stop("b");
                    stored.remove("b");
                }),
                new Row("[replication] c/4", "replica remove", () -> {
                    launchElected(4);
                    awaitHealthy("c", 4);
                    add("c");
                    cluster.stopBroker("c4");
                    await().until(() ->
                            cluster().group("c").orElseThrow().syncStateSet().size() == 3);
                }),
                new Row(
                        "c: is running, but lacks changes from after its drain or removal, so the name servers refuse it",
                        "undrain",
                        () -> {
                            retireElected();
                            ok("topic delete late -y");
                            launchElected(3);
                        }),
                new Row(
                        "[no_master] c",
                        "recover",
                        () -> {
                            retireElected();
                            for (String node : List.of("c1", "c2", "c3")) {
                                discard(node);
                            }
                            launchElected(3);
                        },
                        () -> {
                            awaitHealthy("c", 3);
                            add("c");
                        }),
                new Row("[group_down] c", "replica remove", () -> {
                    stopElected();
                    stored.remove("c");
                }));
    }

    List<String> findingsAndCommands() {
        return table().stream().map(row -> row.finding + " " + row.command).toList();
    }

    @Test
    void rotationReplacesTheSecretsOfALostUserKey() throws Exception {
        cluster = new OperatedCluster(directory, 1);
        admin = connect("servers", "servers-secret");
        launch("a", userKey("lost"));
        awaitHealthy("a", 1);
        ok("topic create orders --queues 1");
        ok("user create shop --secret-file " + credentials("shop", secret));
        ok("acl grant shop Pub Topic:orders");
        stored.put("a", new ArrayList<>());
        checkMessagesAndRights();
        stop("a");
        launch("a", userKey("new"));
        await().untilAsserted(() -> assertThat(doctor()).contains("run 'pharos user rotate' for each user"));

        rotate();

        awaitNoFinding();
        checkMessagesAndRights();
    }

    private String userKey(String name) throws IOException {
        String key = Base64.getEncoder().encodeToString("%32s".formatted(name).getBytes(UTF_8));
        return "userKeyFile="
                + Files.setPosixFilePermissions(
                        Files.writeString(directory.resolve(name + ".key"), key),
                        PosixFilePermissions.fromString("rw-------"));
    }

    @TestFactory
    Stream<DynamicTest> everyRemedyWorksAsPrinted() throws Exception {
        cluster = new OperatedCluster(directory, 1);
        cluster.restartNameServer(
                1,
                List.of(
                        SECURED.get(0),
                        SECURED.get(2),
                        "enableControllerInNamesrv=true",
                        "controllerDLegerPeers=n0-" + controller,
                        "controllerDLegerSelfId=n0",
                        "controllerRaftPortOffset=1"));
        admin = connect("servers", "servers-secret");
        launch("a");
        launch("b");
        awaitHealthy("a", 1);
        awaitHealthy("b", 1);
        ok("topic create orders --queues 1");
        ok("group create billing --max-retries 3");
        ok("user create shop --secret-file " + credentials("shop", secret));
        ok("acl grant shop Pub Topic:orders");
        stored.putAll(Map.of("a", new ArrayList<>(), "b", new ArrayList<>()));
        AtomicBoolean isHealthy = new AtomicBoolean(true);
        return table().stream()
                .map(row -> DynamicTest.dynamicTest(row.finding, () -> {
                    assertThat(isHealthy.getAndSet(false))
                            .as("the previous row has left a healthy cluster")
                            .isTrue();
                    row.cause.execute();
                    Pattern remedy = Pattern.compile(
                            Pattern.quote(row.finding) + ".*\n Remedy: .*?'pharos (" + row.command + "[^']*)'");
                    AtomicReference<String> printed = new AtomicReference<>();
                    await().untilAsserted(() -> {
                        printed.set(doctor());
                        assertThat(printed.get()).containsPattern(remedy);
                    });
                    String command = remedy.matcher(printed.get())
                            .results()
                            .findFirst()
                            .orElseThrow()
                            .group(1);

                    row.manualPart.execute();
                    Cli.Result result = cluster.runOnTerminal(signed(command), "y\n");
                    Matcher choice = CHOICE.matcher(result.out());
                    if (choice.find()) {
                        result = cluster.run(signed(choice.group(1) + " --yes"));
                    }

                    assertThat(result.code()).as("%s%n%s", command, result).isZero();
                    row.check.execute();
                    awaitNoFinding();
                    checkMessagesAndRights();
                    isHealthy.set(true);
                }));
    }

    @AfterEach
    void close() {
        admin.close();
        cluster.close();
    }

    private void checkMessagesAndRights() {
        await().untilAsserted(() -> assertThat(new TopicRoutes(admin).writableBrokers(cluster.addresses(), "orders"))
                .map(BrokerRef::name)
                .containsExactlyInAnyOrderElementsOf(stored.keySet()));
        stored.forEach((name, bodies) -> {
            BrokerClient broker = broker(name);
            bodies.add(send(broker, secret));
            revoked.forEach(old -> assertThatThrownBy(() -> send(broker, old)).hasMessageContaining("code 16"));
            assertThat(Messages.read(broker, "orders", 0))
                    .map(record -> UTF_8.decode(record.body()).toString())
                    .isEqualTo(bodies);
        });
    }

    private String send(BrokerClient broker, String withSecret) {
        String body = "order " + count++;
        try (AdminClient shop = connect("shop", withSecret)) {
            Messages.send(new BrokerClient(shop, broker.ref()), "orders", body);
        }
        return body;
    }

    private void leaveTopic() throws IOException {
        ok("group create mover");
        broker("a").commit("mover", "orders", 0, 0);
        Membership member = new Membership(
                "mover",
                "CONSUME_PASSIVELY",
                "CLUSTERING",
                "CONSUME_FROM_FIRST_OFFSET",
                false,
                new TreeMap<>(Map.of("other", Subscription.toTags("other", "*", 1))));
        broker("a")
                .call(HeartBeat.of(new HeartBeatBody(
                        "client", new TreeSet<>(), new TreeMap<>(Map.of("mover", member)), 0, false)));
    }

    private void rotate() throws IOException {
        revoked.add(secret);
        secret = "next-secret-" + count;
        cluster.ok(signed("user rotate shop --overlap 0s --secret-file " + credentials("shop", secret)));
    }

    /** The directory below the mount point has a secret that was revoked between the two failures. */
    private void failMountTwice() throws Exception {
        String address = broker("b").ref().address();
        String[] settings = {"brokerName=b", "listenPort=" + address.substring(address.indexOf(':') + 1)};
        swapDisk("b", "unmounted", settings);
        awaitHealthy("b", 1);
        ok("broker add b");
        swapDisk("unmounted", "b", settings);
        awaitNoFinding();
        rotate();

        swapDisk("b", "unmounted", settings);

        await().untilAsserted(() -> assertThat(doctor()).contains("mount the present disk"));
        assertThatThrownBy(() -> send(BrokerClient.at(admin, address), revoked.get(revoked.size() - 1)))
                .hasMessageContaining("refuse this broker's store");
        swapDisk("unmounted", "b", settings);
        awaitNoFinding();
        checkMessagesAndRights();
    }

    private void swapDisk(String from, String to, String... settings) throws Exception {
        cluster.stopBroker(from);
        awaitGone("b");
        launch(to, settings);
    }

    private void drain(String name) throws IOException {
        ok("drain " + name + " -y --ignore-topic orders");
    }

    private void add(String name) throws IOException {
        ok("broker add " + name + " --accept-store");
        stored.put(name, new ArrayList<>());
    }

    /** A group that was drained and stopped is no finding, and neither is its fence. */
    private void retireElected() throws IOException {
        drain("c");
        stopElected();
        awaitNoFinding();
        rotate();
    }

    private void launchElected(int replicas) throws Exception {
        for (int replica = 1; replica <= replicas; replica++) {
            int port = ports.computeIfAbsent("c" + replica, first -> TestPorts.reserve());
            launch(
                    "c" + replica,
                    "brokerName=c",
                    "listenPort=" + port,
                    "enableControllerMode=true",
                    "controllerAddr=" + controller,
                    "controllerHeartBeatTimeoutMills=30000",
                    "slaveTimeout=30000",
                    "leaveRelaySeconds=0");
            await().until(() -> !BrokerClient.at(admin, "127.0.0.1:" + port)
                    .runtime()
                    .stats()
                    .values()
                    .getOrDefault("pharosReplicaId", "0")
                    .equals("0"));
        }
    }

    private void stopElected() {
        List.of("c3", "c2", "c1").forEach(cluster::stopBroker);
        awaitGone("c");
    }

    private void launch(String node, String... settings) throws Exception {
        cluster.launchBroker(
                node, Stream.concat(SECURED.stream(), Stream.of(settings)).toArray(String[]::new));
    }

    private void stop(String name) {
        cluster.stopBroker(name);
        awaitGone(name);
    }

    private void copyStore(String from, String to) throws IOException {
        Directories.copy(directory.resolve(from), directory.resolve(to));
    }

    private void discard(String node) throws IOException {
        Files.move(directory.resolve(node), directory.resolve(node + "-lost"));
    }

    private void awaitGone(String name) {
        await().until(() -> !Roster.read(admin).registered().contains(name));
    }

    private void awaitHealthy(String name, int replicas) {
        await().until(() -> cluster().group(name).stream()
                        .flatMap(group -> group.replicas().stream())
                        .filter(Replica::isHealthy)
                        .count()
                == replicas);
    }

    private void awaitNoFinding() {
        await().untilAsserted(() -> assertThat(doctor()).startsWith("No problems"));
    }

    private ClusterSnapshot cluster() {
        return ClusterSnapshot.read(admin);
    }

    private BrokerClient broker(String name) {
        return Roster.read(admin).broker(name);
    }

    private String doctor() throws IOException {
        return cluster.run(signed("doctor")).out();
    }

    private void ok(String line) throws IOException {
        cluster.ok(signed(line));
    }

    private String signed(String line) throws IOException {
        return line + " --credentials " + credentials("servers", "servers-secret");
    }

    private Path credentials(String user, String userSecret) throws IOException {
        String text = "{\"credentials\": [{\"accessKey\": \"" + user + "\", \"secretKey\": \"" + userSecret + "\"}]}";
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(user + ".json"), text),
                PosixFilePermissions.fromString("rw-------"));
    }

    private AdminClient connect(String user, String userSecret) {
        return new AdminClient(
                new AdminConfig(
                        List.of(cluster.addresses()), Duration.ofMinutes(1), null, new Credential(user, userSecret)),
                Clock.system());
    }
}
