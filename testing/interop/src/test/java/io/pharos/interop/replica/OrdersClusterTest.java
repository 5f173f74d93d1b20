package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.DeferredClient;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.OutsideProject;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Release;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.Minio;
import io.pharos.testkit.TestCertificate;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A secured cluster of three nodes with tiered storage serves a Spring Boot application and Apache RocketMQ's clients, which keep
 * running through a failover and a restore. The tier is on MinIO if the PATH has it, and otherwise in a directory.
 */
@Tag(Tags.CLUSTER)
@Tag(Tags.SOAK)
class OrdersClusterTest {
    private static final String SECRET = "secret";
    private static final int NODES = 3;
    private static final int ORDER_EXISTS = 409;

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(OrdersClusterTest.class, "-Drocketmq.client.rebalance.waitInterval=1000");
    private final List<String> nameServerAddresses = newAddresses();
    private final List<String> controllers = newAddresses();
    private final List<String> grpcEndpoints = newAddresses();
    private final String nameServers = String.join(";", nameServerAddresses);
    private final Inspector inspector = new Inspector(nameServers, new Credential("admin", "a"));
    private final int shopPort = TestPorts.reserve();
    private final HttpClient http = HttpClient.newHttpClient();

    /** Those that the shop has confirmed. */
    private final List<String> orders = new ArrayList<>();

    private final List<String> receivedByGrpc = new ArrayList<>();
    private Optional<Minio> minio = Optional.empty();
    private DeferredClient remoting;
    private GrpcClient grpc;

    @AfterEach
    void stop() {
        inspector.close();
        lab.close();
        minio.ifPresent(Minio::close);
    }

    private static List<String> newAddresses() {
        return Stream.generate(() -> "127.0.0.1:" + TestPorts.reserve())
                .limit(NODES)
                .toList();
    }

    @Test
    void noConfirmedOrderIsLostOrRepeatedByAFailoverAndARestore() throws Exception {
        Path application = buildApplication();
        minio = Minio.start(directory.resolve("minio"), "a secured cluster with a tier on MinIO");
        String tierUrl =
                minio.isPresent() ? "s3://" + Minio.BUCKET + "/broker-a" : "file://" + directory.resolve("tier");
        List<String> tier = new ArrayList<>(List.of("tieredStoreUrl=" + tierUrl, "tieredBackup=true"));
        minio.ifPresent(s3 -> s3.settings().forEach((key, value) -> tier.add(key + "=" + value)));
        TestCertificate certificate = TestCertificate.create(directory, "cluster");
        List<Server> brokers = startCluster(certificate, tier);
        String master = inspector.awaitHealthy(NODES);
        startApplications(application, certificate, master);
        serve("before");

        Server lost = brokers.stream()
                .filter(broker -> broker.address.equals(master))
                .findFirst()
                .orElseThrow();
        lost.process().kill();
        serve("failover");
        lost.restart();

        awaitBackup(inspector.broker(inspector.awaitHealthy(NODES)));
        List<String> backedUp = List.copyOf(orders);
        // The running consumer reads on, so the restored log reuses offsets that it has passed.
        placeOrders("unsaved");
        brokers.forEach(broker -> broker.process().kill());
        orders.retainAll(backedUp);
        restore(brokers, tierUrl, Files.write(directory.resolve("broker.conf"), tier));
        serve("restored");

        assertThatThrownBy(
                        () -> send("shop", Message.of(Inspector.TOPIC, "again").withIdempotencyKey(backedUp.get(0))))
                .as("a message with the key of a restored order")
                .hasMessageContaining("transaction");
        assertThat(inspector.records(inspector.routedMaster(), Inspector.TOPIC))
                .map(record -> StandardCharsets.UTF_8.decode(record.body()).toString())
                .map(json -> json.replaceAll("^\\{\"id\":\"|\"}$", ""))
                .filteredOn(order -> !order.startsWith("unsaved"))
                .containsExactlyInAnyOrderElementsOf(orders);
        assertThatThrownBy(() -> send("remoting", Message.of(Inspector.TOPIC, "forged")))
                .hasMessageContaining("no permission");
    }

    private void send(String user, Message message) {
        try (PharosClient client = PharosClient.builder(nameServers)
                .credentials(user, SECRET)
                .requestTimeout(Inspector.TIMEOUT)
                .connect()) {
            client.producer().sendTimeout(Inspector.TIMEOUT).start().send(message);
        }
    }

    private Path buildApplication() throws Exception {
        try (OutsideProject project = new OutsideProject("spring-boot", directory.resolve("shop"))) {
            String unused = project.build("package", "-Dmaven.test.skip");
            return project.directory.resolve("target/orders.jar");
        }
    }

    private List<Server> startCluster(TestCertificate certificate, List<String> tier) {
        List<String> security = List.of(
                "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}",
                "authenticationEnabled=true",
                "tls.server.certPath=" + certificate.certificate(),
                "tls.server.keyPath=" + certificate.key());
        String peers = IntStream.range(0, NODES)
                .mapToObj(node -> "n" + node + "-" + controllers.get(node))
                .collect(Collectors.joining(";"));
        List<Server> brokers = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            List<String> controller = new ArrayList<>(security);
            controller.addAll(List.of(
                    "enableControllerInNamesrv=true",
                    "controllerDLegerPeers=" + peers,
                    "controllerDLegerSelfId=n" + node,
                    "controllerRaftPortOffset=1"));
            var unused = new Server(
                    lab,
                    List.of(),
                    "nameserver",
                    nameServerAddresses.get(node),
                    directory.resolve("n" + node),
                    controller);
            List<String> replica = new ArrayList<>(security);
            replica.addAll(tier);
            replica.addAll(List.of(
                    "authorizationEnabled=true",
                    "initAuthenticationUser={\"username\":\"admin\",\"password\":\"a\"}",
                    "brokerName=" + Inspector.GROUP,
                    "namesrvAddr=" + nameServers,
                    "enableControllerMode=true",
                    "controllerAddr=" + String.join(";", controllers),
                    "grpcServerPort=" + grpcEndpoints.get(node).split(":", -1)[1],
                    "grpcRouteMode=PROXY",
                    "tieredWindowSeconds=4",
                    "mappedFileSizeCommitLog=1048576",
                    "messageDelayLevel=1s 1s 1s 1s",
                    "transactionTimeOut=1000",
                    "transactionCheckInterval=1000",
                    "transactionCheckMax=1000",
                    // A loaded machine must not cause a failover of its own.
                    "controllerHeartBeatTimeoutMills=20000",
                    "haMaxTimeSlaveNotCatchup=20000",
                    "slaveTimeout=20000"));
            String address = "127.0.0.1:" + TestPorts.reserve();
            brokers.add(new Server(lab, List.of(), "broker", address, directory.resolve("b" + node), replica));
        }
        return brokers;
    }

    private void startApplications(Path jar, TestCertificate certificate, String master) {
        inspector.createTopic(Inspector.TOPIC, Map.of("dedup.window", "1h"));
        inspector.createTopic("shipments");
        addUser(master, "shop", List.of(Inspector.TOPIC, "shipments"), List.of("shipping", "tracking"));
        for (String team : List.of("remoting", "grpc")) {
            inspector.createTopic(team);
            addUser(master, team, List.of(team), List.of(team));
        }
        var unused = lab.springBoot(
                jar,
                List.of(
                        "--server.port=" + shopPort,
                        "--pharos.name-server=" + nameServers,
                        "--pharos.admin.auto-create=false",
                        "--pharos.access-key=shop",
                        "--pharos.secret-key=" + SECRET,
                        "--pharos.tls-ca=" + certificate.certificate()));
        remoting = lab.signedClient(Release.V5_5_0, nameServers, "remoting", SECRET);
        grpc = new PopPeers(lab)
                .java(
                        String.join(";", grpcEndpoints),
                        PopPeers.LONG_TIMEOUT,
                        "-Daccess.key=grpc",
                        "-Dsecret.key=" + SECRET);
    }

    private void addUser(String master, String name, List<String> topics, List<String> groups) {
        List<AclEntry> rights = Stream.concat(
                        topics.stream().map(topic -> AclEntry.allow("Topic:" + topic, AclAction.PUB, AclAction.SUB)),
                        groups.stream().map(group -> AclEntry.allow("Group:" + group, AclAction.SUB)))
                .toList();
        inspector.broker(master).call(new AddUser(new UserDetails(new UserInfo(name, SECRET, false, true), rights)));
    }

    /** Every application sends, and receives what it has sent. */
    private void serve(String round) {
        placeOrders(round);
        Inspector.nowOrEventually("a send").untilAsserted(() -> remoting.order("send", "remoting", round));
        Inspector.nowOrEventually("a half message")
                .untilAsserted(() -> remoting.order("half", "remoting", round + "-half"));
        Inspector.nowOrEventually("a gRPC send").untilAsserted(() -> grpc.send("grpc", round, "t"));
        Inspector.eventually("retries over remoting")
                .untilAsserted(() -> assertThat(remoting.order("retried")).contains(round, round + "-half"));
        Inspector.eventually("a message over gRPC").untilAsserted(() -> {
            receivedByGrpc.addAll(grpc.receiveAndRetry("grpc", "grpc"));
            assertThat(receivedByGrpc).anyMatch(text -> text.startsWith(round + "|"));
        });
    }

    private void placeOrders(String round) {
        for (int i = 0; i < 20; i++) {
            String order = round + "-" + i;
            place(order);
            orders.add(order);
        }
        Inspector.nowOrEventually("shipped orders")
                .untilAsserted(() -> assertThat(call("GET", "/shipped"))
                        .contains(
                                orders.stream().map(order -> '"' + order + '"').toList()));
    }

    /** Repeats the request until it succeeds, as a customer's browser would. */
    private void place(String order) {
        Inspector.nowOrEventually("order " + order).until(() -> call("POST", "/orders/" + order), id -> true);
    }

    private String call(String method, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + shopPort + path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200 && response.statusCode() != ORDER_EXISTS) {
            throw new IOException(response.body());
        }
        return response.body();
    }

    /** An idle broker uploads no backup, so this keeps changing a group. */
    private static void awaitBackup(BrokerClient master) {
        long now = Clock.system().wallMillis();
        Inspector.eventually("a backup").until(() -> {
            master.putGroup(GroupConfig.of("probe"), (int) (Clock.system().wallMillis() % 1_000));
            return StorageAdmin.read(master, null, 0).orElseThrow().tier().backupMillis() > now;
        });
    }

    /** Follows "Restore a broker group" in docs/cluster/backup.md. */
    private void restore(List<Server> brokers, String tierUrl, Path configuration) throws IOException {
        for (Server broker : brokers) {
            broker.destroy();
        }
        Server first = brokers.get(0);
        run("restore", "--from", tierUrl, "--data", first.directory.toString(), "-c", configuration.toString());
        first.restart();
        Path file = Files.writeString(
                directory.resolve("admin.json"),
                "{\"credentials\": [{\"accessKey\": \"admin\", \"secretKey\": \"a\"}]}");
        String credentials = Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
                .toString();
        Inspector.eventually("the forced election")
                .untilAsserted(() -> run(
                        "broker",
                        "elect",
                        Inspector.GROUP,
                        "--force",
                        "--yes",
                        "-n",
                        nameServers,
                        "--credentials",
                        credentials));
        brokers.stream().skip(1).forEach(Server::restart);
        String unused = inspector.awaitHealthy(NODES);
        Inspector.eventually("a verified tier")
                .untilAsserted(() -> run("storage", "verify", "-n", nameServers, "--credentials", credentials));
    }

    private void run(String... arguments) throws IOException {
        ChildJvm command = lab.pharos(arguments);
        Inspector.eventually("pharos " + arguments[0]).until(() -> !command.isAlive());
        assertThat(command.exitCode())
                .as("%s", Files.readString(command.directory().resolve("errors.log")))
                .isZero();
    }
}
