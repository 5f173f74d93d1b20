package io.pharos.broker;

import static io.pharos.broker.AccessRig.ROOT;
import static io.pharos.broker.AccessRig.consumer;
import static io.pharos.broker.AccessRig.entry;
import static io.pharos.broker.AccessRig.half;
import static io.pharos.broker.AccessRig.offsetOf;
import static io.pharos.broker.AccessRig.pop;
import static io.pharos.broker.AccessRig.pull;
import static io.pharos.broker.AccessRig.send;
import static io.pharos.broker.AccessRig.signed;
import static io.pharos.broker.AccessRig.text;
import static io.pharos.protocol.internal.access.AclAction.PUB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.nameserver.NameServer;
import io.pharos.protocol.broker.CheckTransactionState;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.controller.KnowsGroup;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.testcluster.NameServerNode;
import io.pharos.testcluster.TestCluster;
import io.pharos.testcluster.Users;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rights where they meet waiting requests, transactions, replicas and failovers. */
class AccessSeamsTest {
    @TempDir
    private Path directory;

    private AccessRig rig;
    private final EventLoop timer = new EventLoop("test");
    private final List<RemotingClient> clients = new ArrayList<>();

    @AfterEach
    void stop() {
        clients.forEach(RemotingClient::close);
        timer.close();
        rig.close();
    }

    private Broker single(String... settings) throws Exception {
        rig = new AccessRig(directory, false);
        Broker broker = rig.start(0, settings);
        rig.addTeam(broker, "app");
        return broker;
    }

    /** A connection of its own, which collects the transaction checks that it gets. */
    private Connection connect(Broker broker, Queue<String> checks) throws Exception {
        RequestTable table = RequestTable.builder()
                .onEventLoop(CheckTransactionState.SPEC, Handler.answering((check, exchange) -> {
                    checks.add(check.transactionId());
                    return Reply.OK;
                }))
                .build();
        clients.add(new RemotingClient("client", RemotingClientConfig.DEFAULT, table, Clock.system(), timer));
        return clients.get(clients.size() - 1).connect(broker.address()).get();
    }

    private Connection connect(Broker broker) throws Exception {
        return connect(broker, new ArrayDeque<>());
    }

    private static Command call(Connection connection, Request request) {
        return connection.call(request, BrokerRig.TIMEOUT).join();
    }

    static Stream<Request> revocations() {
        return Stream.of(
                new DeleteAcl("app", AclEntry.Policy.CUSTOM, AclResource.parse("Topic:app")),
                UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo("app", null, null, false)),
                UserRequest.of(UserRequest.Kind.DELETE, "app"),
                new RotateSecret("app", "another", 0));
    }

    @ParameterizedTest
    @MethodSource("revocations")
    void revocationEndsWaitingPollsAndMemberships(Request revocation) throws Exception {
        Broker broker = single();
        Connection member = connect(broker);
        assertThat(call(member, signed("app", consumer("app", "app"))).code()).isZero();
        CompletableFuture<Command> pulled = rig.group.rig.asking(broker, signed("app", pull("app", "app", 0, 600_000)));
        CompletableFuture<Command> popped = rig.group.rig.asking(broker, signed("app", pop("app", "app", 600_000)));
        await().untilAsserted(
                        () -> assertThat(GroupRig.page(broker, "/metrics")).contains("pharos_held_pops 1.0"));

        rig.ok(broker, ROOT, revocation);
        rig.ok(broker, ROOT, send("app", "after the revocation"));

        assertThat(List.of(pulled.get().code(), popped.get().code())).containsExactly(16, 16);
        await().until(() -> !member.isOpen());
        assertThat(BrokerRig.bodies(rig.ok(broker, ROOT, pop("app", "app", 60_000))))
                .as("not leased to the revoked pop")
                .containsExactly("after the revocation");
    }

    @Test
    void waitingPollOutlivesOtherChangesAndARotationWithOverlap() throws Exception {
        Broker broker = single();
        CompletableFuture<Command> pulled = rig.group.rig.asking(broker, signed("app", pull("app", "app", 0, 600_000)));
        rig.addUser(broker, "unrelated");
        rig.ok(broker, ROOT, new RotateSecret("app", "another", 600_000));
        rig.ok(broker, ROOT, send("app", "m"));
        assertThat(BrokerRig.bodies(pulled.get())).containsExactly("m");
    }

    @Test
    void onlyAProducerOfTheTopicIsAskedAboutATransactionOrEndsIt() throws Exception {
        Broker broker =
                single("transactionTimeOut", "100", "transactionCheckInterval", "100", "transactionCheckMax", "100000");
        rig.addTeam(broker, "spy");
        Queue<String> seenBySpy = new ConcurrentLinkedQueue<>();
        Queue<String> seenByOwner = new ConcurrentLinkedQueue<>();
        for (String user : List.of("spy", "app")) {
            HeartBeatBody producer =
                    new HeartBeatBody(user, new TreeSet<>(Set.of("producers")), new TreeMap<>(), 0, false);
            assertThat(call(
                                    connect(broker, user.equals("spy") ? seenBySpy : seenByOwner),
                                    signed(user, HeartBeat.of(producer)))
                            .code())
                    .isZero();
        }
        long offset = offsetOf(rig.ok(broker, "app", half("app", "m", "id")));
        await().until(() -> seenByOwner.size() >= 3);
        assertThat(seenBySpy).isEmpty();

        // Clients of 4.9 name no topic.
        for (String topic : Arrays.asList(null, "spy")) {
            rig.denied(
                    broker,
                    "spy",
                    new EndTransaction(topic, "producers", 0, offset, SysFlag.ROLLBACK, false, "id"),
                    "Topic:app");
        }
        rig.ok(broker, "app", new EndTransaction(null, "producers", 0, offset, SysFlag.COMMIT, false, "id"));
        assertThat(BrokerRig.bodies(rig.ok(broker, "app", pull("app", "app", 0, 60_000))))
                .containsExactly("m");
    }

    @Test
    void guessingIsThrottledWithoutLockingOutTheUser() throws Exception {
        Broker broker = single();
        Connection established = connect(broker);
        assertThat(call(established, signed("app", send("app", "m"))).code()).isZero();
        Connection guessing = connect(broker);
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> call(guessing, signed("app", "guess", send("app", "m")))
                        .remark()
                        .contains("too often"));
        assertThat(call(established, signed("app", send("app", "m"))).code()).isZero();
        assertThat(call(connect(broker), signed("app", send("app", "m"))).code())
                .isZero();
    }

    @Test
    void usersReachEveryReplicaAndSurviveAFailover() throws Exception {
        rig = new AccessRig(directory, true);
        Broker master = rig.start(1);
        await().until(() -> rig.info(master).get("pharosRole").equals("master"));
        Broker slave = rig.start(2);
        await().until(() -> Stream.of(master, slave).noneMatch(this::hasProblem));
        rig.addTeam(master, "app");
        rig.addUser(master, "remote", entry("Topic:app", true, "10.0.0.0/8", PUB));
        rig.addTeam(master, "gone");
        rig.ok(master, ROOT, UserRequest.of(UserRequest.Kind.DELETE, "gone"));

        await().untilAsserted(() -> rig.ok(slave, "app", send("app", "relayed")));
        await().untilAsserted(() -> rig.denied(slave, "remote", send("app", "m"), "no matched policies"));
        assertThat(rig.ask(slave, ROOT, UserRequest.of(UserRequest.Kind.DELETE, "app"))
                        .code())
                .isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);

        Broker empty = rig.start(3);
        await().until(() -> rig.group
                        .rig
                        .asking(rig.group.controller(), new ElectMaster("b", 3, false))
                        .get()
                        .code()
                == 0);
        await().untilAsserted(() -> rig.ok(empty, ROOT, new RotateSecret("remote", "next", 0)));
        master.close();
        rig.ok(empty, "app", send("app", "after the failover"));
        rig.denied(empty, "gone", send("gone", "m"), "not found");
        rig.denied(empty, null, send("app", "m"), "username");
    }

    private boolean hasProblem(Broker broker) {
        return assertDoesNotThrow(() -> rig.info(broker)).containsKey("pharosReplicationProblem");
    }

    @Test
    void evenASuperUserMayNotReplicate() throws Exception {
        Broker master = single();
        Broker slave = rig.start(
                1,
                "brokerRole",
                "SLAVE",
                "brokerId",
                "1",
                "authenticationEnabled",
                "false",
                "authorizationEnabled",
                "false",
                "innerClientAuthenticationCredentials",
                "{\"accessKey\":\"root\",\"secretKey\":\"root-secret\"}");
        await().untilAsserted(() -> assertThat(rig.group.problem(slave)).contains("not a server's credential"));
        assertThat(rig.group.info(slave).get("commitLogMaxOffset")).isEqualTo("0");

        slave.close();
        Broker trusted = rig.start(1, "brokerRole", "SLAVE", "brokerId", "1");
        rig.ok(master, "app", send("app", "m"));
        await().untilAsserted(() -> assertThat(BrokerRig.bodies(rig.ask(trusted, "app", pull("app", "app", 0, 0))))
                .containsExactly("m"));
    }

    @Test
    void controllerWithAuthenticationNeedsAServerOrARight() throws Exception {
        rig = new AccessRig(directory, false);
        try (TestCluster secured = TestCluster.local(directory.resolve("secured"))
                .controllers()
                .nameServerSettings("authenticationEnabled=true", Users.SERVER_CREDENTIAL)
                .start()) {
            String controller = secured.nameServer(1).controllerAddress();
            rig.addTeam(rig.start(0, "namesrvAddr", secured.namesrvAddr()), "app");
            Function<Request, String> ask =
                    request -> text(rig.group.rig.asking(controller, request).join());
            Request elect = new ElectMaster("b", 1, true);

            assertThat(ask.apply(new KnowsGroup("b"))).contains("it is not signed");
            assertThat(ask.apply(elect)).contains("it is not signed");
            await().untilAsserted(
                            () -> assertThat(ask.apply(signed("app", elect))).contains("User:app has no permission"));
            assertThat(ask.apply(signed(ROOT, elect))).doesNotContain("permission", "signed", "rights");
        }
    }

    @Test
    void nameServerWithAuthenticationRegistersOnlyServers() throws Exception {
        rig = new AccessRig(directory, false);
        NameServerNode secured = TestCluster.loneNameServer(directory.resolve("secured"), "authenticationEnabled=true");
        assertThatThrownBy(secured::start)
                .hasMessageContaining("give all servers the same innerClientAuthenticationCredentials");
        try (NameServer names = secured.start(Users.SERVER_CREDENTIAL)) {
            Broker rogue = rig.group.start(1, "brokerName", "rogue", "namesrvAddr", names.address());
            rig.start(2, "namesrvAddr", names.address());
            await().untilAsserted(
                            () -> assertThat(GroupRig.page(rogue, "/readyz")).contains("not signed"));
            await().untilAsserted(() -> assertThat(ClusterInfo.decode(rig.group
                                    .rig
                                    .asking(names.address(), new GetBrokerClusterInfo())
                                    .get()
                                    .body())
                            .brokers())
                    .containsOnlyKeys("b"));
        }
    }
}
