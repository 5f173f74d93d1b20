package io.pharos.interop.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.CommandRunner;
import io.pharos.interop.peer.DeferredClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Two secured broker groups under load follow the guide to Pharos, back to Apache RocketMQ 5.5.0, and to Pharos again. The gRPC clients use
 * its proxy. A soak run has retries of a minute, and also a drain between the Pharos brokers.
 */
@Tag(Tags.CLUSTER)
@Tag(Tags.SCALED)
class ThereAndBackTest {
    private static final Logger LOG = LoggerFactory.getLogger(ThereAndBackTest.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int RETRY_SECONDS = Soak.count(20, 60);
    private static final List<String> USERS = List.of("admin", "first", "second", "third");
    private static final String SERVERS = "{\"accessKey\":\"servers\",\"secretKey\":\"secret-of-servers\"}";

    private final Lab lab = new Lab(
            getClass(),
            "-Daccess.key=app",
            "-Dsecret.key=secret-of-app",
            "-Drocketmq.client.rebalance.waitInterval=1000",
            "-Drocketmq.client.rebalance.lockInterval=2000");
    private final NameServer nameServer = lab.nameServer(NameServer.Kind.PHAROS);
    private final List<Broker> brokers = List.of(start("broker-a"), start("broker-b"));
    private final CommandRunner commands = new CommandRunner(lab, Lab.ownClasspath(), nameServer.address());
    private final AdminClient unsigned = Fixtures.client(nameServer);
    private final AdminClient client = unsigned.signedBy(new Credential("servers", "secret-of-servers"));

    /** The messages that the test itself has sent. */
    private final List<String> extras = new ArrayList<>();

    private DeferredClient remoting;
    private DeferredClient grpc;

    private Broker start(String name) {
        String auth = "org.apache.rocketmq.auth.";
        return lab.broker(BrokerSpec.master(name, nameServer.address())
                .with("authenticationEnabled", "true")
                .with(
                        "authenticationMetadataProvider",
                        auth + "authentication.provider.LocalAuthenticationMetadataProvider")
                .with("authorizationEnabled", "true")
                .with(
                        "authorizationMetadataProvider",
                        auth + "authorization.provider.LocalAuthorizationMetadataProvider")
                .with("initAuthenticationUser", "{\"username\":\"admin\",\"password\":\"secret-of-admin\"}")
                .with("innerClientAuthenticationCredentials", SERVERS)
                .with("messageDelayLevel", (RETRY_SECONDS + "s ").repeat(18).strip())
                .with("permissionGraceSeconds", "4")
                // Each of these queues adds seconds to a stop of Apache RocketMQ.
                .with("reviveQueueNum", "1")
                .with("metricsPort", "0"));
    }

    @AfterEach
    void close() {
        unsigned.close();
        lab.close();
    }

    @Test
    void nothingIsLostAndOnlyTheCurrentUsersGetIn() throws IOException {
        startOnApache();
        moveIn();
        assertAdmitted("first");
        usePharos();

        goBack(brokers.get(0));
        drainToApache();
        goBack(brokers.get(1));
        assertAdmitted("second");
        changeOnApache();

        moveIn();
        assertAdmitted("third");
        for (Broker broker : brokers) {
            assertThat(at(broker).config().values()).containsEntry("maxMessageSize", "3000000");
            assertThat(GroupPause.isPaused(at(broker).groups().get("audit"))).isFalse();
        }
        assertThat(pop(brokers.get(0), "audit", "notes")).contains("new note").doesNotContain("old note");
        assertNothingIsLost();
    }

    private void startOnApache() throws IOException {
        Path credentials =
                Files.writeString(commands.directory().resolve("servers.json"), "{\"credentials\":[" + SERVERS + "]}");
        Files.setPosixFilePermissions(credentials, PosixFilePermissions.fromString("rw-------"));
        brokers.forEach(this::awaitServing);
        createUser("first");
        brokers.forEach(broker -> {
            BrokerUsers.of(at(broker))
                    .add(new UserDetails(new UserInfo("app", "secret-of-app", false, true), List.of()));
            // The configuration still has its first secret.
            at(broker)
                    .call(UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo("admin", "another-secret", null, null)));
        });
        run("pharos acl grant app All Topic:* Group:*");
        Stream.of("jobs", "tasks", "notes", "orders", "events --attribute message.type=FIFO")
                .forEach(topic -> run("pharos topic create " + topic + " --queues 2"));
        Stream.of("jobs", "tasks", "audit", "orders", "events --ordered")
                .forEach(group -> run("pharos group create " + group));
        for (Broker broker : brokers) {
            Stream.of("tasks", "events")
                    .forEach(name -> List.of(0, 1).forEach(queue -> at(broker).commit(name, name, queue, 0)));
        }
        PopPeers peers = new PopPeers(lab);
        remoting = peers.steadyRemotingClient(nameServer.address());
        String proxy = peers.proxy(nameServer.address(), """
                "enableTopicMessageTypeCheck": true, "topicRouteServiceCacheRefreshSeconds": 1, "topicConfigCacheRefreshSeconds": 1,
                "grpcClientConsumerMinLongPollingTimeoutMillis": 500, "enableAclRpcHookForClusterMode": true,
                "innerClientAuthenticationCredentials": "%s",
                """.formatted(SERVERS.replace("\"", "\\\"")));
        grpc = peers.steadyGrpcClient(proxy, "-Dretry.seconds=" + RETRY_SECONDS);
    }

    private void moveIn() throws IOException {
        for (Broker broker : brokers) {
            List<String> guide = guide("Take over a store", broker);
            awaitNewRetries();
            run(guide.get(0));
            assertThat(run(guide.get(1))).contains("topics events, orders move without order");
            replace(broker, Broker.Kind.PHAROS);

            if (broker.equals(brokers.get(0))) {
                // The other group still runs Apache RocketMQ, and has the same users.
                run("pharos acl import --from-broker " + brokers.get(1).address());
            }
            guide.subList(2, guide.size()).forEach(this::run);
        }
    }

    private void usePharos() {
        run("pharos user delete first --yes");
        createUser("second");
        run("pharos config set maxMessageSize=2000000 --yes");
        Fixtures.send(at(brokers.get(0)), "notes", "old note", Map.of());
        assertThat(pop(brokers.get(0), "audit", "notes")).contains("old note");
        run("pharos group pause audit");
        run("pharos group create canary --attribute lane.of=jobs --attribute lane.percent=50");
        remoting.order("canary");
        await().atMost(TIMEOUT)
                .until(() -> brokers.stream().allMatch(broker -> broker.child().logged("lane opened") > 0));

        awaitConsumed("orders", "events");
        Stream.of(remoting, grpc).forEach(application -> application.order("late"));
        run("pharos group create keyed --attribute key.max.inflight=1");
        run("pharos topic rebalance orders");
        if (Soak.isRunning()) {
            // The paused group holds a message.
            run("pharos drain broker-a --handover --yes --ignore-group audit --deadline 170s");
            run("pharos undrain broker-a --yes");
        }
        awaitNewRetries();
        awaitConsumed("orders", "events");
        Stream.of(remoting, grpc)
                .forEach(application -> assertThat(application.order("late")).isEmpty());
        grpc.order("keyed");

        CommandRunner.Result refused = attempt("pharos go-back broker-a --yes");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.out())
                .contains("the lanes canary have consumers")
                .containsPattern("end the slots of the topics (events, )?orders");
        remoting.order("stop-canary");
    }

    private void goBack(Broker broker) throws IOException {
        List<String> guide = guide("Go back", broker);
        awaitNewRetries();
        extras.add("tasks " + (1_000_001 + extras.size()));
        Fixtures.send(
                at(broker), "tasks", extras.get(extras.size() - 1), Map.of("TIMER_DELAY_SEC", "" + RETRY_SECONDS));
        assertThat(run(guide.get(0)))
                .contains(
                        "timed messages", "maxMessageSize=2000000", "Paused groups: audit", "per key: keyed", "Users.")
                .contains("topics events, orders move without order");
        assertThat(run(guide.get(1))).contains(broker.name() + " is ready for Apache RocketMQ", guide.get(4));
        run(guide.get(2));
        replace(broker, Broker.Kind.STOCK);
        run(guide.get(3));
        assertThat(run(guide.get(4))).contains("topics events", "move without order");
        assertThat(at(broker).config().values()).containsEntry("maxMessageSize", "2000000");
    }

    /** The retries and a dead letter of a gRPC consumer go from Pharos to Apache RocketMQ. */
    private void drainToApache() {
        BrokerClient pharos = at(brokers.get(1));
        extras.add("tasks 2000001");
        for (String group : List.of("tasks", "events")) {
            Fixtures.createTopic(pharos, "%DLQ%" + group, 1);
            Fixtures.send(pharos, "%DLQ%" + group, "tasks 2000001", Map.of("RETRY_TOPIC", group));
        }
        awaitNewRetries();
        assertThat(run("pharos drain broker-b --handover --yes --ignore-group keyed"))
                .contains("broker-b is safe to stop");
        assertThat(run("pharos dlq resend tasks --yes")).contains("1 resent");
        CommandRunner.Result ordered = attempt("pharos dlq resend events --yes");
        assertThat(ordered.exitCode()).isEqualTo(1);
        assertThat(ordered.out() + ordered.err()).contains("its ordered groups read no retries");
        run("pharos undrain broker-b --yes");
    }

    private void changeOnApache() {
        run("pharos user delete second --yes");
        createUser("third");
        run("pharos config set maxMessageSize=3000000 --yes");
        run("pharos topic delete notes --yes");
        run("pharos topic create notes --queues 2");
        Fixtures.send(at(brokers.get(0)), "notes", "new note", Map.of());
        // The topic had no type.
        extras.add("tasks 3000001");
        grpc.order("remind", "tasks 3000001");
    }

    private void assertNothingIsLost() {
        for (DeferredClient application : List.of(remoting, grpc)) {
            application.order("halt");
        }
        awaitConsumed("jobs", "orders", "tasks", "events");
        awaitFinished(extras);
        LOG.info("nothing lost acknowledged=[{}]", both("acknowledged").size());
    }

    private List<String> both(String command) {
        return Stream.concat(remoting.order(command).stream(), grpc.order(command).stream())
                .toList();
    }

    private void awaitConsumed(String... topics) {
        awaitFinished(both("acknowledged").stream()
                .filter(body -> Stream.of(topics).anyMatch(body::startsWith))
                .toList());
    }

    private void awaitFinished(List<String> bodies) {
        Set<String> missing = new TreeSet<>(bodies);
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            missing.removeAll(Set.copyOf(both("finished")));
            assertThat(missing).isEmpty();
        });
    }

    /** Producers take turns with the queues, so the retries are on each broker that accepts writes. */
    private void awaitNewRetries() {
        for (DeferredClient application : List.of(remoting, grpc)) {
            Set<String> sent = Set.copyOf(application.order("acknowledged"));
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> application.order("retrying").stream()
                                    .filter(body -> !sent.contains(body))
                                    .count()
                            >= 6);
        }
    }

    private void replace(Broker broker, Broker.Kind next) {
        broker.child().terminate();
        assertThat(broker.child().exitCode()).isIn(0, 143);
        broker.install(next);
        broker.restart();
        awaitServing(broker);
    }

    /** Apache RocketMQ fails requests for its statistics until it has a first sample. */
    private void awaitServing(Broker broker) {
        broker.awaitRegistered(nameServer)
                .awaiting("its statistics")
                .until(() -> at(broker).runtime().stats().has("putTps"));
    }

    private void createUser(String name) {
        UserDetails user = new UserDetails(new UserInfo(name, "secret-of-" + name, true, true), List.of());
        Fixtures.succeeds(new AccessAdmin(client).addAll(Scope.ALL, List.of(user), false));
    }

    private void assertAdmitted(String user) {
        for (Broker broker : brokers) {
            assertThat(USERS)
                    .filteredOn(name -> unsigned.signedBy(new Credential(name, "secret-of-" + name))
                                    .call(broker.address(), new GetBrokerConfig(), ResponseCode.NO_PERMISSION)
                                    .code()
                            == ResponseCode.SUCCESS)
                    .as(broker.name())
                    .containsExactly(user);
        }
    }

    private String pop(Broker broker, String group, String topic) {
        PopMessage request = new PopMessage(
                group, topic, -1, 32, 3_600_000, 0, System.currentTimeMillis(), true, null, null, false, null);
        return UTF_8.decode(at(broker).call(request).body()).toString();
    }

    private BrokerClient at(Broker broker) {
        return BrokerClient.at(client, broker.name(), broker.address());
    }

    private static List<String> guide(String heading, Broker broker) throws IOException {
        return MigrationGuide.commands(heading).stream()
                .map(line -> line.replace("broker-a", broker.name()))
                .toList();
    }

    private CommandRunner.Result attempt(String line) {
        CommandRunner.Result result = commands.run(
                List.of((line.substring("pharos ".length()) + " --credentials servers.json").split(" ", -1)));
        LOG.info("command run line=[{}] output=[{}{}]", line, result.err(), result.out());
        return result;
    }

    /** Returns all that a successful command has printed. */
    private String run(String line) {
        CommandRunner.Result result = attempt(line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.err() + result.out();
    }
}
