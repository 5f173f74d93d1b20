package io.pharos.app.admin.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.QueryRouteRequest;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.restart.RestartStatus;
import io.pharos.admin.internal.restart.RollingRestart;
import io.pharos.admin.internal.restart.RollingRestart.Options;
import io.pharos.admin.internal.restart.RollingRestart.Resume;
import io.pharos.app.Cli;
import io.pharos.app.fixture.RegionRig;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.grpc.GrpcPort;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.CommandHook;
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
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The procedures of restart.md, with servers in this process. */
@Tag(Tags.INTEGRATION)
class RestartTest {
    private static final String SERVERS = "{\"accessKey\":\"servers\",\"secretKey\":\"server-secret\"}";

    @TempDir
    private Path directory;

    private ReplicaRig rig;
    private CommandHook hook;
    private final List<String> calls = new ArrayList<>();

    @BeforeEach
    void createHook() throws IOException {
        hook = new CommandHook(directory);
    }

    @AfterEach
    void stop() {
        Stream.ofNullable(rig).forEach(ReplicaRig::close);
    }

    @Test
    void securedClusterRestartsInOrderAndResumesAfterAFailure() throws Exception {
        Path admin = Files.writeString(
                directory.resolve("admin.json"),
                "{\"credentials\":[{\"accessKey\":\"admin\",\"secretKey\":\"admin-secret\"}]}");
        Path key = Files.writeString(
                directory.resolve("users.key"), Base64.getEncoder().encodeToString(new byte[32]));
        for (Path secret : List.of(admin, key)) {
            Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        }
        rig = new ReplicaRig(
                directory,
                3,
                Map.of("authenticationEnabled", "true", "innerClientAuthenticationCredentials", SERVERS),
                "authenticationEnabled=true",
                "authorizationEnabled=true",
                "innerClientAuthenticationCredentials=" + SERVERS,
                "initAuthenticationUser={\"username\":\"admin\",\"password\":\"admin-secret\"}",
                "userKeyFile=" + key);
        rig.signWith(new Credential("admin", "admin-secret"));
        rig.startGroup(3);
        int master = rig.awaitHealthy();
        int[] slaves =
                IntStream.rangeClosed(1, 3).filter(machine -> machine != master).toArray();
        List<String> sent = rig.send(master, "m", 3, 10);
        String restart = "restart --credentials " + admin + " --exec " + hook.command();
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(rig.run(restart + " --dry-run"))
                        .containsSubsequence("nameserver", "slave", "slave", "master"));
        assertThat(RestartStatus.read(rig.admin())).isEmpty();
        assertThat(rig.run("doctor")).contains("[not_checked]", "--credentials").doesNotContain("[replication]");
        assertThat(rig.run("cluster")).contains("code 16").doesNotContain("DOWN", "does not respond", "manual");

        assertThat(run(restart, (role, address) -> {
                    assertThat(RestartStatus.read(rig.admin()).orElseThrow().state())
                            .isEqualTo(RestartStatus.State.RUNNING);
                    if (address.equals(address(slaves[1]))) {
                        rig.stop(slaves[1]);
                        throw new IOException("the new version does not start");
                    }
                    restart(role, address);
                }))
                .contains("the command for " + address(slaves[1]) + " exited with 7", "run the command again");
        RestartStatus failed = RestartStatus.read(rig.admin()).orElseThrow();
        assertThat(failed.state()).isEqualTo(RestartStatus.State.FAILED);
        assertThat(failed.stepsDone()).isEqualTo(4);

        assertThat(run(restart, this::restart))
                .contains("4 of 6 servers done", "moved the master of b", "Restarted 2 servers", "The other 4");
        assertThat(calls)
                .containsExactly(
                        "nameserver " + rig.nameServer(1),
                        "nameserver " + rig.nameServer(2),
                        "nameserver " + rig.nameServer(3),
                        "slave " + address(slaves[0]),
                        "slave " + address(slaves[1]),
                        "master " + address(master));
        assertThat(RestartStatus.read(rig.admin()).orElseThrow().state()).isEqualTo(RestartStatus.State.DONE);
        rig.awaitMessagesEverywhere(sent);

        rig.startNameServer(4);
        String signed = " --credentials " + admin;
        assertThat(rig.run("nameserver add " + rig.nameServer(4) + signed)).contains("added name server");
        assertThat(rig.run("controller add n4 " + rig.controller(4) + signed)).contains("added controller");
    }

    @Test
    void brokersWithoutReplicasAreFencedWhileTheOperatorRestartsThem() throws Exception {
        rig = new ReplicaRig(directory, 1, "enableControllerMode=false", "permissionGraceSeconds=0");
        rig.start(1);
        rig.awaitOutput("topic create orders", " ok ");
        rig.awaitOutput(
                "restart", "the only name server", "no other writable broker has these topics: orders", "--force");

        CompletableFuture<String> result = start("restart --force");
        awaitDetail("restart " + rig.nameServer(1) + " now");
        restart("nameserver", rig.nameServer(1));
        awaitDetail("restart " + address(1) + " now");
        assertThat(rig.run("fence list")).contains("restart");
        restart("broker", address(1));

        assertThat(result.join()).contains("Restarted 2 servers");
        assertThat(rig.run("fence list")).doesNotContain("restart");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slaveWithAFixedRoleIsFencedOnlyIfSendsNeedIt(boolean isNeeded) throws Exception {
        try (TestCluster cluster = TestCluster.local(directory.resolve("fixed"))
                .nameServers(2)
                .brokerSettings("permissionGraceSeconds=0")
                .master("a")
                .masterWithSlaves("b", 1, "inSyncReplicas=2")
                .build()) {
            BrokerNode master = cluster.group("b").replica(1);
            BrokerNode slave = cluster.group("b").replica(2);
            master.set("brokerRole=" + (isNeeded ? "SYNC_MASTER" : "ASYNC_MASTER"));
            cluster.startNameServers();
            cluster.group("a").start();
            cluster.group("b").start().awaitHealthy();
            String addresses = cluster.namesrvAddr();
            Cli.expect(0, addresses, "topic create orders");
            Map<String, Boolean> fenced = new HashMap<>();
            ManagedChannel grpcClient = connectOverGrpc(cluster.group("a").replica(1));

            CompletableFuture<Cli.Result> result = CompletableFuture.supplyAsync(
                    () -> Cli.run(addresses, "restart --wait 2m --exec " + hook.command()),
                    task -> new Thread(task).start());
            hook.serve(result::isDone, (role, address) -> {
                fenced.put(address, Cli.run(addresses, "fence list").out().contains("restart"));
                Stream.concat(cluster.nameServers().stream(), cluster.brokers().stream())
                        .filter(node -> node.address().equals(address))
                        .findFirst()
                        .orElseThrow()
                        .restart();
            });

            grpcClient.shutdownNow();

            assertThat(result.join().all()).contains("gRPC clients are reconnecting", "Restarted 5 servers");
            assertThat(fenced).containsEntry(master.address(), true).containsEntry(slave.address(), isNeeded);
            assertThat(Cli.run(addresses, "fence list").out()).doesNotContain("restart");
        }
    }

    private static ManagedChannel connectOverGrpc(BrokerNode broker) throws IOException {
        int port = TestPorts.reserve();
        GrpcPort.open(broker.server().core(), port);
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "producer");
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        QueryRouteRequest.Builder query = QueryRouteRequest.newBuilder();
        query.getTopicBuilder().setName("orders");
        query.getEndpointsBuilder().addAddressesBuilder().setHost("127.0.0.1").setPort(port);
        MessagingServiceGrpc.newBlockingStub(channel).queryRoute(query.build());
        return channel;
    }

    @Test
    void restartThatWasFinishedByHandIsNotResumedByTheNextOne() throws Exception {
        rig = new ReplicaRig(directory, 1, "enableControllerMode=false", "permissionGraceSeconds=0");
        rig.start(1);
        rig.awaitOutput("topic create orders", " ok ");
        String restart = "restart --force --exec " + hook.command();
        assertThat(run(restart, (role, address) -> {
                    if (role.equals("broker")) {
                        throw new IOException("ssh failed");
                    }
                    restart(role, address);
                }))
                .contains("exited with 7");
        assertThat(rig.run(restart + " --dry-run")).contains("1 of 2 servers done", "resuming it");
        rig.advanceClock(Duration.ofDays(1));
        assertThat(new RollingRestart(rig.admin(), new Options(null, Duration.ZERO, true, Resume.IF_RECENT), line -> {})
                        .plan()
                        .steps())
                .noneMatch(RestartStatus.Step::done);
        rig.advanceClock(Duration.ZERO);

        rig.restart(1);
        calls.clear();
        rig.awaitOutput(restart + " --dry-run --resume", address(1), "yes");

        assertThat(run(restart, this::restart)).contains("starting over", "Restarted 2 servers");
        assertThat(calls).containsExactly("nameserver " + rig.nameServer(1), "broker " + address(1));
        assertThat(rig.run("fence list")).doesNotContain("restart");
    }

    /** The command cannot tell a server that was down from one that was frozen. */
    @Test
    void returnOfAnUnresponsiveServerIsNoRestart() throws Exception {
        rig = new ReplicaRig(directory, 3);
        rig.awaitOutput("controller remove n7", "does not exist");
        rig.stopNameServer(1);
        assertThat(rig.run("restart --exec false")).contains(rig.nameServer(1) + " exited with 1");
        rig.startNameServers();
        assertThat(rig.run("restart --resume --exec false")).contains(rig.nameServer(1) + " exited with 1");

        rig.stopNameServer(1);
        CompletableFuture<String> manual = start("restart --start-over");
        awaitDetail(rig.nameServer(1) + " does not respond");
        rig.startNameServers();
        for (int machine = 1; machine <= 3; machine++) {
            awaitDetail("restart " + rig.nameServer(machine) + " now");
            restart("nameserver", rig.nameServer(machine));
        }
        assertThat(manual.join()).contains("Restarted 3 servers");
    }

    @Test
    void deadGroupIsNamedBesideBrokersWithoutAController() throws Exception {
        rig = new ReplicaRig(directory, 1, "minInSyncReplicas=1");
        rig.start(1, "enableControllerMode=false");
        rig.start(2, "brokerName=lost");
        rig.awaitOutput("topic create orders --broker lost", " ok ");
        rig.stop(2);

        rig.awaitOutput("doctor", "[group_down] lost", address(2) + " is not running");
        rig.awaitOutput("restart --dry-run", "restart: lost would not be restarted");
        rig.awaitOutput("cluster", "lost has no registered replica");
        rig.awaitOutput("dlq list", "lost has no registered replica");
    }

    @Test
    void deadGroupIsNamedUntilItIsRemoved() throws Exception {
        rig = new ReplicaRig(directory, 1, "minInSyncReplicas=1");
        rig.start(1);
        rig.start(2, "brokerName=lost");
        rig.awaitOutput("cluster", address(1), address(2));
        rig.stop(2);
        rig.stopNameServers();
        rig.startNameServers();

        rig.awaitOutput("doctor", "[group_down] lost", address(2) + " is not running", "replica remove lost --all");
        rig.awaitOutput("restart --dry-run", "lost would not be restarted", "nothing was restarted");
        rig.awaitOutput("user list", "lost has no registered replica");
        rig.stop(1);
        rig.awaitOutput("doctor", "[group_down] b:", "[group_down] lost");

        assertThat(rig.run("replica remove lost")).contains("ID or --all");
        rig.awaitOutput("replica remove lost --all", "confirmation required");
        rig.awaitOutput("replica remove lost --all --yes", "Removed all replicas of lost");
        assertThat(rig.run("doctor")).doesNotContain("[group_down] lost");
    }

    @Test
    void everyServerIsReplacedWhileTheOthersRun() throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.startGroup(3);
        List<String> sent = new ArrayList<>(rig.send(1, "m", 3, 10));
        rig.awaitOutput("fence set --topic orders --reason closed --yes", " ok ");
        assertThat(rig.run("controller remove n1")).contains("only 0 of 0");
        assertThat(rig.run("controller remove n7")).contains("does not exist");
        assertThat(rig.run("controller add n1 127.0.0.1:1")).contains("is in use");
        assertThat(rig.run("nameserver remove " + rig.nameServer(1))).contains("add another one first");

        rig.startNameServer(2);
        assertThat(rig.run("controller replace n1 n2 " + rig.controller(2)))
                .contains("controllerDLegerPeers=n2-" + rig.controller(2) + "\n");
        assertThat(rig.run("nameserver replace " + rig.nameServer(1) + " " + rig.nameServer(2)))
                .contains("namesrvAddr=" + rig.nameServer(2) + "\n");
        String outdated = "restart --dry-run -n " + rig.nameServer(1) + ";" + rig.nameServer(2);
        // The brokers unregister from the old name server in the background. Until then, it counts as in use.
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(rig.run(outdated))
                        .contains(rig.nameServer(2))
                        .doesNotContain(rig.nameServer(1)));
        rig.stopNameServer(1);
        assertThat(rig.run(outdated)).contains(rig.nameServer(2)).doesNotContain(rig.nameServer(1));
        String there = " -n " + rig.nameServer(2);
        assertThat(rig.run("fence list" + there)).contains("closed");

        // Their files still name only the first machine.
        rig.stopNameServer(2);
        rig.stop(3);
        rig.startNameServer(2);
        rig.start(3);
        rig.start(4, "namesrvAddr=" + rig.nameServer(2), "controllerAddr=" + rig.controller(2));
        rig.awaitOutput("broker elect b --replica 1" + there, "is the master");
        assertThat(run(
                        "replica replace b 1 " + address(4) + " --exec " + hook.command() + there,
                        (role, address) -> rig.stop(machine(address))))
                .contains("moved the master of b", "removed replica 1 of b");
        sent.addAll(rig.send(rig.awaitHealthy(), "after", 1, 10));
        rig.awaitMessagesEverywhere(sent);
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(rig.run("cluster" + there))
                        .contains(address(3), address(4))
                        .doesNotContain(address(1), rig.controller(1)));
    }

    @Test
    void removedNameServerServesNoIncompleteRoute() throws Exception {
        rig = new ReplicaRig(directory, 3);
        rig.startGroup(2);
        rig.awaitOutput("topic create orders", " ok ");
        String removed = rig.nameServer(1);
        GetRouteInfo query = new GetRouteInfo("orders", true, false, null);
        await().ignoreExceptions()
                .until(() -> !new TopicRoutes(rig.admin())
                        .writableBrokers(removed, "orders")
                        .isEmpty());
        try (PharosClient client = PharosClient.connect(removed)) {
            Producer producer = client.producer().start();
            assertThat(producer.send(Message.of("orders", "before"))).isNotNull();

            assertThat(rig.run("nameserver remove " + removed)).contains("removed name server");
            await().until(() -> rig.admin()
                    .read(removed, new GetBrokerClusterInfo(), ClusterInfo::decode)
                    .brokers()
                    .isEmpty());

            assertThatThrownBy(() -> rig.admin().call(removed, query)).hasMessageContaining("was removed");
            assertThat(producer.send(Message.of("orders", "after"))).isNotNull();
        }
        assertThat(rig.run("nameserver add " + removed)).contains("added name server");
        assertThat(rig.admin().call(removed, query).code()).isZero();
    }

    @Test
    void nameServerChangesAndDoctorReachTheStandbys() throws Exception {
        rig = new ReplicaRig(directory.resolve("new"), 1);
        try (RegionRig regions = new RegionRig(directory)) {
            regions.startAll();

            assertThat(regions.ok("nameserver add " + rig.nameServer(1))).doesNotContain("is down");

            assertThat(regions.west.broker(1).config().values().get("namesrvAddr"))
                    .contains(rig.nameServer(1));

            BrokerClient standby = regions.west.broker(1);
            standby.updateConfig(Map.of("diskMaxUsedSpaceRatio", "10"));
            // No lower limit is allowed, so an almost empty disk cannot show it.
            if (standby.runtime().diskPercent() > 12) {
                assertThat(regions.expect(1, "doctor"))
                        .contains("[disk] broker-a at " + standby.ref().address());
            }
        }
    }

    @Test
    void controllerChangeWaitsForALeader() throws Exception {
        rig = new ReplicaRig(directory, 3);
        rig.awaitOutput("controller remove n7", "does not exist");
        rig.stopNameServers();
        rig.startNameServer(1);
        assertThat(rig.run("controller remove n7 --wait 0s")).contains("gave up", "no controller is the leader");

        CompletableFuture<String> result = start("controller remove n7");
        rig.startNameServers();

        assertThat(result.join()).contains("the controllers are [n1, n2, n3]");
    }

    private void awaitDetail(String text) {
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                RestartStatus.read(rig.admin()).orElseThrow().detail())
                        .contains(text));
    }

    private CompletableFuture<String> start(String line) {
        return CompletableFuture.supplyAsync(() -> rig.run(line + " --wait 2m"), task -> new Thread(task).start());
    }

    private String run(String line, CommandHook.Action action) throws Exception {
        CompletableFuture<String> result = start(line);
        hook.serve(result::isDone, action);
        return result.join();
    }

    private void restart(String role, String address) throws Exception {
        calls.add(role + " " + address);
        if (role.equals("nameserver")) {
            rig.stopNameServer(IntStream.rangeClosed(1, 3)
                    .filter(machine -> rig.nameServer(machine).equals(address))
                    .findFirst()
                    .orElseThrow());
            rig.startNameServers();
        } else {
            rig.restart(machine(address));
        }
    }

    private int machine(String address) {
        return IntStream.rangeClosed(1, 4)
                .filter(machine -> address(machine).equals(address))
                .findFirst()
                .orElseThrow();
    }

    private String address(int machine) {
        return rig.broker(machine).ref().address();
    }
}
