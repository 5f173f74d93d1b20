package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.interop.peer.DeferredClient;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Release;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of client has only Pub and Sub on its topic and Sub on its group, and goes on while the master is killed. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class SecuredClientsTest {
    private static final String SERVERS =
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}";
    private static final String SECRET = "secret";

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(SecuredClientsTest.class, "-Drocketmq.client.rebalance.waitInterval=1000");
    private final String nameServer = newAddress();
    private final String controller = newAddress();

    /** Sends a message and an undecided transaction, and returns a check that both have come a second time. */
    private interface Application {
        Runnable use(String round);
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    private static String newAddress() {
        return "127.0.0.1:" + TestPorts.reserve();
    }

    @Test
    void leastRightsSufficeForRetriesTransactionsAndAFailover() {
        startController();
        List<Integer> grpcPorts = List.of(TestPorts.reserve(), TestPorts.reserve());
        List<Server> brokers = grpcPorts.stream().map(this::startBroker).toList();
        try (Inspector inspector = new Inspector(nameServer, new Credential("admin", "a"));
                PharosClient ours = PharosClient.builder(nameServer)
                        .credentials(new Credential("ours", SECRET))
                        .requestTimeout(Inspector.TIMEOUT)
                        .connect()) {
            String master = inspector.awaitHealthy(2);
            Release.ofThisRun().forEach(release -> addTeam(inspector, master, release.name()));
            List.of("java", "node", "ours").forEach(name -> addTeam(inspector, master, name));
            int slavePort = grpcPorts.get(brokers.get(0).address.equals(master) ? 1 : 0);
            PopPeers peers = new PopPeers(lab);
            List<Application> applications = new ArrayList<>(List.of(
                    grpc(
                            "java",
                            peers.java(
                                    "127.0.0.1:" + slavePort,
                                    PopPeers.LONG_TIMEOUT,
                                    "-Daccess.key=java",
                                    "-Dsecret.key=" + SECRET)),
                    ours(ours)));
            Release.ofThisRun().forEach(release -> applications.add(remoting(release)));
            if (Soak.isRunning()) {
                applications.add(grpc("node", peers.node("127.0.0.1:" + slavePort, "node", SECRET)));
            }

            use(applications, "before");
            assertThat(new AccessAdmin(inspector.client).denials(Scope.ALL).value())
                    .allMatch(denial -> denial.resource().equals("Topic:warm-up"));
            brokers.stream()
                    .filter(broker -> broker.address.equals(master))
                    .forEach(broker -> broker.process().kill());
            Inspector.eventually("a new master")
                    .until(() -> !inspector.routedMaster().equals(master));
            use(applications, "after");

            assertThatThrownBy(() -> ours.producer().start().send(Message.of("java", "m")))
                    .hasMessageContaining("User:ours has no permission to access Topic:java");
        }
    }

    private static void use(List<Application> applications, String round) {
        applications.stream()
                .map(application -> application.use(round))
                .toList()
                .forEach(check -> Inspector.eventually("retried messages").untilAsserted(check::run));
    }

    private static void addTeam(Inspector inspector, String master, String name) {
        inspector.createTopic(name);
        inspector
                .broker(master)
                .call(new AddUser(new UserDetails(
                        new UserInfo(name, SECRET, false, true),
                        List.of(
                                AclEntry.allow("Topic:" + name, AclAction.PUB, AclAction.SUB),
                                AclEntry.allow("Group:" + name, AclAction.SUB)))));
    }

    private static void retry(ThrowingRunnable send) {
        Inspector.eventually("a send").untilAsserted(send);
    }

    private Application remoting(Release release) {
        DeferredClient client = lab.signedClient(release, nameServer, release.name(), SECRET);
        return round -> {
            retry(() -> client.order("send", release.name(), round));
            retry(() -> client.order("half", release.name(), round + "-half"));
            return () -> assertThat(client.order("retried")).as("%s", release).contains(round, round + "-half");
        };
    }

    private static Application grpc(String name, GrpcClient client) {
        return round -> {
            retry(() -> client.send(name, round, "t"));
            retry(() -> client.transact(name, round + "-half", "by the check"));
            List<String> seen = new ArrayList<>();
            return () -> {
                seen.addAll(client.receiveAndRetry(name, name));
                assertThat(seen)
                        .as(name)
                        .anyMatch(text -> isRetry(text, round))
                        .anyMatch(text -> isRetry(text, round + "-half"));
            };
        };
    }

    private static boolean isRetry(String description, String body) {
        return description.startsWith(body + "|") && !description.endsWith("|1");
    }

    private static Application ours(PharosClient client) {
        Set<String> retried = ConcurrentHashMap.newKeySet();
        var unused = client.consumer("ours").subscribe("ours").listen(message -> {
            if (message.retries() == 0) {
                throw new IllegalStateException("the first delivery fails");
            }
            retried.add(message.text());
        });
        Producer producer = client.producer()
                .group("ours")
                .sendTimeout(Inspector.TIMEOUT)
                .transactionChecker(message -> TransactionChecker.Outcome.COMMIT, "ours")
                .start();
        return round -> {
            retry(() -> producer.send(Message.of("ours", round)));
            retry(() -> producer.prepare(Message.of("ours", round + "-half")));
            return () -> assertThat(retried).contains(round, round + "-half");
        };
    }

    private void startController() {
        var unused = new Server(
                lab,
                List.of(),
                "nameserver",
                nameServer,
                directory.resolve("nameserver"),
                List.of(
                        SERVERS,
                        "authenticationEnabled=true",
                        "enableControllerInNamesrv=true",
                        "controllerDLegerPeers=n0-" + controller,
                        "controllerDLegerSelfId=n0",
                        "controllerRaftPortOffset=1"));
    }

    private Server startBroker(int grpcPort) {
        return new Server(
                lab,
                List.of(),
                "broker",
                newAddress(),
                directory.resolve("broker-" + grpcPort),
                List.of(
                        SERVERS,
                        "authenticationEnabled=true",
                        "authorizationEnabled=true",
                        "initAuthenticationUser={\"username\":\"admin\",\"password\":\"a\"}",
                        "brokerName=" + Inspector.GROUP,
                        "namesrvAddr=" + nameServer,
                        "enableControllerMode=true",
                        "controllerAddr=" + controller,
                        "minInSyncReplicas=1",
                        "grpcServerPort=" + grpcPort,
                        "grpcRouteMode=PROXY",
                        "mappedFileSizeCommitLog=1048576",
                        "messageDelayLevel=1s 1s 1s 1s",
                        "transactionTimeOut=1000",
                        "transactionCheckInterval=1000",
                        "transactionCheckMax=1000",
                        // A loaded machine must not cause a failover of its own.
                        "controllerHeartBeatTimeoutMills=20000",
                        "haMaxTimeSlaveNotCatchup=20000",
                        "slaveTimeout=20000"));
    }
}
