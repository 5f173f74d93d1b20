package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.Shop;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.remoting.TlsClientConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestCertificate;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Boot 4 web service sends orders in slow transactions to a bare worker, on a batch topic, with TLS and users. The three
 * nodes of the region east die while the standbys lack the last orders. West is promoted, and east returns and takes over.
 */
@Tag(Tags.CLUSTER)
@Tag(Tags.SOAK)
class SlowOrdersTest {
    private static final int NODES = 3;
    private static final String SERVERS = "{\"accessKey\":\"servers\",\"secretKey\":\"" + Shop.SECRET + "\"}";

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(SlowOrdersTest.class);
    private final List<Server> east = new ArrayList<>();
    private TestCertificate certificate;
    private SmallRegion west;
    private String nameServers;
    private Inspector inspector;

    @AfterEach
    void stop() {
        lab.close();
        if (inspector != null) {
            inspector.close();
        }
    }

    @Test
    void exactlyTheCommittedOrdersArriveThroughAPromotionAndTheSwitchBack() throws Exception {
        certificate = TestCertificate.create(directory, "server");
        Shop shop =
                new Shop(directory.resolve("shop"), certificate, List.of(Shop.BOOT_4), List.of("Checkout", "Worker"));
        startRegions();
        provision(inspector.broker(inspector.awaitHealthy(NODES)));
        int port = TestPorts.reserve();
        shop.start(
                lab,
                nameServers,
                "Checkout",
                Shop.BOOT_4,
                "--server.port=" + port,
                "--pharos.producer.group=checkout",
                "--pharos.producer.send-timeout=10s",
                "--pharos.producer.transaction-topics=orders");
        ChildJvm worker = shop.start(
                lab,
                nameServers,
                "Worker",
                Shop.BOOT_4,
                "--worker=shipping",
                "--pharos.listener.retry-delay-level=1",
                "--pharos.listener.pop-invisible-time=10s");

        try (Customers customers = new Customers(port)) {
            customers.awaitProgress();
            Inspector.eventually("the worker").until(() -> worker.logged("^pulled ") > 0);
            awaitStandbys("west", 2);
            west.brokers.forEach(broker -> broker.process().freeze());
            customers.awaitProgress();
            east.forEach(server -> server.process().kill());
            west.brokers.forEach(broker -> broker.process().thaw());

            pharos("servers", "mirror promote west --yes");
            customers.awaitProgress();
            east.forEach(Server::restart);
            awaitStandbys("east", NODES);
            assertThat(pharos("admin", "mirror recover " + Inspector.GROUP + " --resend"))
                    .containsPattern("Sent [1-9]");
            pharos("admin", "mirror switch --to east");
            customers.awaitProgress();
            customers.halt();

            Set<String> committed = customers.committed();
            assertThat(committed).containsAll(customers.confirmed()).isSubsetOf(customers.placed());
            awaitDecisions();
            for (String way : List.of("pulled ", "popped ")) {
                Inspector.eventually("the orders that the worker has " + way)
                        .untilAsserted(() -> assertThat(printed(worker, way)).containsAll(committed));
                assertThat(printed(worker, way)).isEqualTo(committed);
            }
        }
    }

    private void startRegions() throws IOException {
        List<String> secured = List.of(
                "tls.enable=true",
                "tls.server.mode=enforcing",
                "tls.server.certPath=" + certificate.certificate(),
                "tls.server.keyPath=" + certificate.key(),
                "authenticationEnabled=true",
                "innerClientAuthenticationCredentials=" + SERVERS);
        west = new SmallRegion(lab, List.of(), "127.0.0.1", directory.resolve("west"), secured.toArray(String[]::new));
        List<String> addresses = newAddresses();
        List<String> controllers = newAddresses();
        nameServers = String.join(";", addresses) + ";" + west.nameServer.address;
        String peers = IntStream.range(0, NODES)
                .mapToObj(node -> "n" + node + "-" + controllers.get(node))
                .collect(Collectors.joining(";"));
        List<String> broker = with(
                secured,
                "authorizationEnabled=true",
                "initAuthenticationUser={\"username\":\"admin\",\"password\":\"" + Shop.SECRET + "\"}",
                "userKeyFile=" + secretFile("users.key", Base64.getEncoder().encodeToString(new byte[32])),
                "autoCreateTopicEnable=false",
                "autoCreateSubscriptionGroup=false",
                "brokerName=" + Inspector.GROUP,
                "namesrvAddr=" + nameServers,
                "enableControllerMode=true",
                "mappedFileSizeCommitLog=4194304",
                "transactionTimeOut=1000",
                "transactionCheckInterval=1000",
                "transactionCheckMax=1000",
                // A loaded machine must not cause a failover of its own.
                "controllerHeartBeatTimeoutMills=20000",
                "haMaxTimeSlaveNotCatchup=20000",
                "slaveTimeout=20000");
        for (int node = 0; node < NODES; node++) {
            List<String> controller = with(
                    secured,
                    "enableControllerInNamesrv=true",
                    "controllerDLegerPeers=" + peers,
                    "controllerDLegerSelfId=n" + node,
                    "controllerRaftPortOffset=1");
            List<String> replica = with(broker, "mirrorRegion=east", "controllerAddr=" + String.join(";", controllers));
            east.add(new Server(
                    lab, List.of(), "nameserver", addresses.get(node), directory.resolve("n" + node), controller));
            east.add(new Server(lab, List.of(), "broker", newAddress(), directory.resolve("b" + node), replica));
        }
        west.startBrokers(with(broker, "mirrorRegion=west", "mirrorStandby=true"));
        inspector = Inspector.withTls(
                nameServers,
                new Credential("servers", Shop.SECRET),
                TlsClientConfig.trusting(certificate.certificate()));
    }

    private void provision(BrokerClient master) {
        inspector.createTopic("orders", Map.of("queue.type", "BatchCQ"));
        List<AclEntry> rights = new ArrayList<>(List.of(AclEntry.allow("Topic:orders", AclAction.SUB)));
        for (String group : List.of("shipping-pull", "shipping-pop")) {
            master.putGroup(GroupConfig.of(group));
            rights.add(AclEntry.allow("Group:" + group, AclAction.SUB));
        }
        master.call(user("Worker", rights));
        master.call(user("Checkout", List.of(AclEntry.allow("Topic:orders", AclAction.PUB))));
    }

    private static AddUser user(String name, List<AclEntry> rights) {
        return new AddUser(new UserDetails(new UserInfo(name, Shop.SECRET, false, true), rights));
    }

    private void awaitStandbys(String region, int count) {
        Inspector.nowOrEventually("the standbys in " + region)
                .until(() -> SmallRegion.mirror(inspector.client).in(region).values().stream()
                                .filter(status ->
                                        status.problem().isEmpty() && status.role() == GetMirrorStatus.Role.STANDBY)
                                .count()
                        == count);
    }

    /** Until then, a declined order could still be committed. */
    private void awaitDecisions() {
        Inspector.nowOrEventually("a decision on every transaction")
                .until(() -> inspector
                                .broker(inspector.routedMaster())
                                .runtime()
                                .stats()
                                .number("pharosOpenTransactions")
                        == 0);
    }

    /** Repeats a command until it succeeds, because it refuses while a server is not ready. Returns its output. */
    private String pharos(String user, String line) throws IOException {
        Path credentials = secretFile(user + ".json", "{\"credentials\":[" + SERVERS.replace("servers", user) + "]}");
        List<String> words = with(
                List.of(line.split(" ", -1)),
                "--namesrvAddr=" + nameServers,
                "--timeout=60s",
                "--tls-ca=" + certificate.certificate(),
                "--credentials=" + credentials);
        ChildJvm succeeded = Inspector.nowOrEventually(line + "; see the logs in target/lab/SlowOrdersTest")
                .until(
                        () -> {
                            ChildJvm command = lab.pharos(List.of(), words);
                            Inspector.eventually("the end of " + line).until(() -> !command.isAlive());
                            return command;
                        },
                        command -> command.exitCode() == 0);
        return Files.readString(succeeded.directory().resolve("output.log"));
    }

    private static Set<String> printed(ChildJvm worker, String prefix) throws IOException {
        return Files.readAllLines(worker.directory().resolve("output.log")).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .collect(Collectors.toSet());
    }

    private Path secretFile(String name, String content) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), content), PosixFilePermissions.fromString("rw-------"));
    }

    private static List<String> with(List<String> settings, String... more) {
        return Stream.concat(settings.stream(), Stream.of(more)).toList();
    }

    private static List<String> newAddresses() {
        return Stream.generate(SlowOrdersTest::newAddress).limit(NODES).toList();
    }

    private static String newAddress() {
        return "127.0.0.1:" + TestPorts.reserve();
    }
}
