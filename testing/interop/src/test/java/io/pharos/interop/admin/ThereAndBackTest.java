package io.pharos.interop.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.CommandRunner;
import io.pharos.interop.peer.DeferredClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.GetTopicStatsInfo;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Two broker groups that were secured by the manual go back to Apache RocketMQ 5.5.0 under load, and move in again. Timers and retries are
 * due in every second. The gRPC clients use its proxy. A soak run has retries of a minute, and also a drain between the Pharos brokers.
 */
@Tag(Tags.CLUSTER)
@Tag(Tags.SCALED)
class ThereAndBackTest {
    private static final Logger LOG = LoggerFactory.getLogger(ThereAndBackTest.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int RETRY_SECONDS = Soak.count(20, 60);
    private static final List<String> USERS =
            List.of("admin", "first", "second", "third", "disabled", "rotated", "remote", "denied");
    private static final Pattern BLOCK = Pattern.compile("```\\w*\\n(.*?)```", Pattern.DOTALL);

    private final Lab lab = new Lab(
            getClass(),
            "-Daccess.key=app",
            "-Dsecret.key=secret-of-app",
            "-Drocketmq.client.rebalance.waitInterval=1000",
            "-Drocketmq.client.rebalance.lockInterval=2000");
    private final Path etc = lab.home("etc");
    private final List<String> recipe = startRecipe();
    private final NameServer nameServer = lab.nameServer(NameServer.Kind.PHAROS, settings(1, 8));
    private final List<Broker> brokers = List.of(start("broker-a"), start("broker-b"));
    private final CommandRunner commands = new CommandRunner(lab, Lab.ownClasspath(), nameServer.address());
    private final AdminClient unsigned = Fixtures.client(nameServer);
    private final AdminClient client = unsigned.signedBy(new Credential("servers", "SERVER-SECRET"));

    /** The messages that the test itself has sent. */
    private final List<String> extras = new ArrayList<>();

    private DeferredClient remoting;
    private DeferredClient grpc;
    private RetryPolicy policy;

    /** Returns the code blocks of the manual's recipe, after it has run the first. */
    private List<String> startRecipe() {
        try {
            String page = Files.readString(Path.of("../../docs/security/security.md"));
            List<String> blocks = BLOCK.matcher(
                            page.substring(page.indexOf("## Secure a cluster")).split("\n## ", -1)[0])
                    .results()
                    .map(block -> block.group(1).stripIndent().strip().replace("/etc/pharos", etc.toString()))
                    .toList();
            assertThat(new ProcessBuilder("sh", "-c", blocks.get(0))
                            .start()
                            .onExit()
                            .join()
                            .exitValue())
                    .isZero();
            return blocks;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Map<String, String> settings(int... blocks) {
        return IntStream.of(blocks)
                .boxed()
                .flatMap(block -> recipe.get(block).lines())
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private Broker start(String name) {
        Map<String, String> keys = new LinkedHashMap<>(settings(1, 3));
        keys.put("messageDelayLevel", (RETRY_SECONDS + "s ").repeat(18).strip());
        keys.put("permissionGraceSeconds", "4");
        keys.putAll(Fixtures.FOR_APACHE);
        return lab.broker(new BrokerSpec(Broker.Kind.PHAROS, name, 0, nameServer.address(), keys, null));
    }

    @AfterEach
    void close() {
        unsigned.close();
        lab.close();
    }

    @Test
    void nothingIsLostAndOnlyTheCurrentUsersGetIn() throws IOException {
        secure();
        startLoad();
        usePharos();
        changeUsers();
        useBatches();
        useLiteTopic("alice");
        sendTyped("before");
        assertAdmitted("second");

        goBack(brokers.get(0));
        drainToApache();
        goBack(brokers.get(1));
        assertAdmitted("second");
        changeOnApache();
        sendTyped("away");

        moveIn();
        useLiteTopic("bob");
        sendTyped("after");
        assertAdmitted("third");
        for (Broker broker : brokers) {
            assertThat(at(broker).config().values()).containsEntry("maxMessageSize", "3000000");
            assertThat(GroupPause.isPaused(at(broker).groups().get("audit"))).isFalse();
            // Apache RocketMQ drops the member by which the limit also binds its remoting clients.
            assertThat(policyOn(broker)).isEqualTo(new RetryPolicy(policy.maxRetries(), false, policy.backoff()));
        }
        run("pharos group update timers --max-retries 5");
        assertThat(brokers).map(this::policyOn).containsOnly(policy);
        assertThat(pop(brokers.get(0), "audit", "notes")).contains("new note").doesNotContain("old note");
        awaitTyped("before", "away", "after");
        assertNothingIsLost();
    }

    private void secure() throws IOException {
        brokers.forEach(this::awaitServing);
        Path admin = Files.writeString(commands.directory().resolve("admin.json"), recipe.get(4));
        Files.setPosixFilePermissions(admin, PosixFilePermissions.fromString("rw-------"));
        Stream.of(5, 6, 7).flatMap(block -> recipe.get(block).lines()).forEach(this::run);
    }

    private void startLoad() throws IOException {
        createUser("app");
        run("pharos acl grant app All Topic:* Group:*");
        Stream.of(
                        "jobs",
                        "tasks",
                        "notes",
                        "orders",
                        "events --attribute message.type=FIFO",
                        "timers --attribute message.type=DELAY",
                        "plain --attribute message.type=NORMAL",
                        "payments --attribute message.type=TRANSACTION",
                        "urgent --attribute message.type=PRIORITY",
                        "chats --attribute message.type=LITE",
                        "batches --attribute queue.type=BatchCQ")
                .forEach(topic -> run("pharos topic create " + topic + " --queues 2"));
        Stream.of("jobs", "tasks", "audit", "orders", "events --ordered")
                .forEach(group -> run("pharos group create " + group));
        run("pharos group create timers --max-retries 5 --backoff " + RETRY_SECONDS + "s..10m");
        policy = policyOn(brokers.get(0));
        assertThat(policy.limitOr(-1)).isEqualTo(5);
        for (Broker broker : brokers) {
            Stream.of("tasks", "events")
                    .forEach(name -> List.of(0, 1).forEach(queue -> at(broker).commit(name, name, queue, 0)));
        }
        PopPeers peers = new PopPeers(lab);
        remoting = peers.steadyRemotingClient(nameServer.address());
        remoting.order("filter", "timers", "timers", "kind = 'timer'");
        remoting.order("timers", Integer.toString(RETRY_SECONDS));
        String proxy =
                peers.proxy(nameServer.address(), """
                "enableTopicMessageTypeCheck": true, "topicRouteServiceCacheRefreshSeconds": 1, "topicConfigCacheRefreshSeconds": 1,
                "grpcClientConsumerMinLongPollingTimeoutMillis": 500, "enableAclRpcHookForClusterMode": true,
                "innerClientAuthenticationCredentials": "%s",
                """.formatted("{'accessKey':'servers','secretKey':'SERVER-SECRET'}"));
        grpc = peers.steadyGrpcClient(proxy, "-Dretry.seconds=" + RETRY_SECONDS);
    }

    private void moveIn() throws IOException {
        for (Broker broker : brokers) {
            List<String> guide = guide("Take over a store", broker);
            awaitNewRetries();
            run(guide.get(0));
            assertThat(run(guide.get(1))).contains("events, orders move without order");
            replace(broker, Broker.Kind.PHAROS);

            if (broker.equals(brokers.get(0))) {
                // The other group still runs Apache RocketMQ, and has the same users.
                run("pharos acl import --from-broker " + brokers.get(1).address());
            }
            guide.subList(2, guide.size()).forEach(this::run);
        }
    }

    private void usePharos() {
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
                .containsPattern("end the slots of the topics (chats, )?(events, )?orders");
        remoting.order("stop-canary");
    }

    /** Of these users, only the second may read the statistics of a topic in the end. */
    private void changeUsers() throws IOException {
        for (String user : USERS.subList(1, USERS.size())) {
            if (!user.equals("third")) {
                createUser(user);
                run("pharos acl grant " + user + " Get *" + (user.equals("remote") ? " --from 10.0.0.0/8" : ""));
            }
        }
        run("pharos user delete first --yes");
        run("pharos user update disabled --disable");
        run("pharos user rotate rotated --overlap 0s");
        run("pharos acl deny denied Get Topic:jobs");
        run("pharos acl revoke shop Topic:orders");
        // The configuration still has its first secret.
        run("pharos user rotate admin --overlap 0s");
    }

    private void useBatches() {
        remoting.order("batches");
        assertThat(attempt("pharos go-back broker-a --dry-run").out())
                .contains("loss: batches in batches that no group has read");
        remoting.order("filter", "batches", "batches", "wanted");
        IntStream.range(0, 20).forEach(number -> extras.add("batches " + number));
    }

    private RetryPolicy policyOn(Broker broker) {
        return RetryPolicy.of(at(broker).groups().get("timers"));
    }

    /** A move waits for the backlog of a lite group, so the group skips it. */
    private void useLiteTopic(String name) {
        run("pharos group create gateways --attribute lite.bind.topic=chats");
        Fixtures.send(at(brokers.get(0)), "chats", "to " + name, Map.of(LiteTopics.PROPERTY, name));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(run("pharos lite list chats")).contains(name));
        assertThat(run("pharos lite reset chats " + name + " -g gateways --to latest --yes"))
                .contains("continues at offset 1");
    }

    /** Nobody reads these messages until the end. */
    private void sendTyped(String stage) {
        BrokerClient broker = at(brokers.get(0));
        Fixtures.send(broker, "plain", "plain " + stage, Map.of());
        Fixtures.send(broker, "urgent", "urgent " + stage, Map.of(Priorities.PROPERTY, "1"));
        String id = "payments " + stage;
        SendMessage.Answer half =
                Fixtures.send(broker, "payments", id, Map.of(MessageProperties.HALF, "true", "PGROUP", "producers"));
        long offset = MessageId.parse(half.msgId()).physicalOffset();
        broker.call(new EndTransaction("payments", "producers", half.queueOffset(), offset, SysFlag.COMMIT, false, id));
    }

    private void awaitTyped(String... stages) {
        for (String topic : List.of("plain", "urgent", "payments")) {
            StringBuilder received = new StringBuilder();
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(received.append(pop(brokers.get(0), "audit", topic)))
                            .contains(Stream.of(stages)
                                    .map(stage -> topic + " " + stage)
                                    .toList()));
        }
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
                .contains("events, orders move without order");
        assertThat(run(guide.get(1))).contains(broker.name() + " is ready for Apache RocketMQ", guide.get(4));
        run(guide.get(2));
        replace(broker, Broker.Kind.STOCK);
        run(guide.get(3));
        assertThat(run(guide.get(4))).contains("events", "move without order");
        assertThat(at(broker).config().values()).containsEntry("maxMessageSize", "2000000");
        assertThat(at(broker).groups().get("timers").retryMaxTimes()).isEqualTo(5);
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

    private void changeOnApache() throws IOException {
        run("pharos user delete second --yes");
        createUser("third");
        run("pharos acl grant third Get *");
        run("pharos config set maxMessageSize=3000000 --yes");
        run("pharos topic delete notes --yes");
        run("pharos topic create notes --queues 2");
        Fixtures.send(at(brokers.get(0)), "notes", "new note", Map.of());
        remoting.order("recall");
        // It starts only if the broker supports SQL, and matches nothing, so that it hides no loss of the other group.
        remoting.order("filter", "late", "timers", "kind = 'none'");
        Files.writeString(commands.directory().resolve("cluster.yaml"), "topics:\n  jobs:\n    queues: 3\n");
        run("pharos apply -f cluster.yaml --yes");
        assertThat(at(brokers.get(0)).topics().get("jobs").readQueues()).isEqualTo(3);
        // The topic had no type.
        extras.add("tasks 3000001");
        grpc.order("remind", "tasks 3000001");
    }

    private void assertNothingIsLost() {
        for (DeferredClient application : List.of(remoting, grpc)) {
            application.order("halt");
        }
        awaitConsumed("jobs", "orders", "tasks", "events", "timers");
        assertThat(both("finished")).doesNotContain("timers -1", "batches 100");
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

    private void createUser(String name) throws IOException {
        Files.writeString(commands.directory().resolve("secret"), secretOf(name));
        run("pharos user create " + name + " --secret-file secret");
    }

    private static String secretOf(String user) {
        return user.equals("admin") ? "ADMIN-SECRET" : "secret-of-" + user;
    }

    private void assertAdmitted(String user) {
        for (Broker broker : brokers) {
            assertThat(USERS)
                    .filteredOn(name -> unsigned.signedBy(new Credential(name, secretOf(name)))
                                    .call(broker.address(), new GetTopicStatsInfo("jobs"), ResponseCode.NO_PERMISSION)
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
        String signed =
                line.contains("--credentials") ? line : line + " --credentials " + etc.resolve("credentials.json");
        CommandRunner.Result result =
                commands.run(List.of(signed.substring("pharos ".length()).split(" ", -1)));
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
