package io.pharos.app.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.BrokerHealth;
import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.Availability.Status;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.Cli;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.fixture.LostResponses;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.base.Clock;
import io.pharos.console.Console;
import io.pharos.console.ConsoleConfig;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Runs every administrative command, {@link PharosAdmin} and the console against each outage. Group a is healthy, and b is not. */
@Tag(Tags.INTEGRATION)
class OutageCommandsTest {
    private static final String SERVERS =
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}";

    /** Workloads, and procedures that need another machine, region or tier. Their own tests stop servers. */
    private static final Pattern NOT_IN_THE_TABLE = Pattern.compile(
            "completion names|console|push|produce|consume|perf .*|migrate|go-back|acl export"
                    + "|(nameserver|controller|replica) (add|replace|retire)|(nameserver|controller) remove|mirror .*|storage verify");

    @TempDir
    private Path directory;

    private OperatedCluster cluster;
    private BrokerClient a;
    private BrokerClient b;
    private boolean isMounted;
    private String secondNameServer = "";
    private String recallHandle = "";
    private String userBeforeRotation = "";

    /** In the order of the exit codes in the table, with what the tools say of b. */
    enum Outage {
        NAME_SERVER(Status.OK, "up", "[unreachable]"),
        SLAVE(Status.OK, "up down", "pharos broker remove b --slave 1"),
        MAJORITY(Status.TOO_FEW_REPLICAS, "up down down", "sends are rejected"),
        BROKER_GROUP(Status.GROUP_DOWN, "down", "[group_down] b"),
        FULL_DISK(Status.STORE_FAILURE, "up", "[disk] b: cannot accept sends");

        private final Status sends;
        private final String replicas;
        private final String finding;

        Outage(Status sends, String replicas, String finding) {
            this.sends = sends;
            this.replicas = replicas;
            this.finding = finding;
        }
    }

    /** Where a command has its effect. */
    private enum Reach {
        /** On both groups if it succeeds, and otherwise still on a. */
        EACH,
        /** On both groups if it succeeds, and otherwise on neither. */
        ALL_OR_NONE,
        /** On a, if and only if it succeeds. */
        ONE
    }

    /** {@code exits} has a digit for each {@link Outage}. The output of a success contains {@code shows}. */
    private record Row(
            String exits,
            String command,
            String shows,
            Reach reach,
            @Nullable Predicate<BrokerClient> effect) {}

    private static Row query(String exits, String command, String shows) {
        return new Row(exits, command, shows, Reach.ONE, null);
    }

    private static Row each(String exits, String command, Predicate<BrokerClient> effect) {
        return new Row(exits, command, "", Reach.EACH, effect);
    }

    private static Row allOrNone(String exits, String command, Predicate<BrokerClient> effect) {
        return new Row(exits, command, "", Reach.ALL_OR_NONE, effect);
    }

    private static Row one(String exits, String command, Predicate<BrokerClient> effect) {
        return new Row(exits, command, "", Reach.ONE, effect);
    }

    private List<Row> queries() {
        return List.of(
                query("10111", "cluster", "rw Pharos"),
                query("11111", "doctor", ""),
                query("00010", "topic list", "orders"),
                query("00010", "topic describe orders", "billing"),
                query("00000", "topic rebalance orders --give-up-order -y", "no group waits"),
                query("00000", "explain orders", "orders"),
                query("00010", "group list", "billing"),
                query("00010", "group describe billing", "orders"),
                query("00010", "message find orders --key first", "first"),
                query("00110", "timer list orders", "DUE"),
                query("00110", "timer cancel orders unknown", "none pending"),
                query("00010", "message trace orders --key first", "billing"),
                query("00010", "lite list chats", "alice"),
                query("00010", "dlq list", "billing"),
                query("00010", "dlq export billing", "a-second"),
                query("00010", "transaction list", "kept"),
                query("00010", "user list", "shop"),
                query("00010", "acl list", "Topic:orders"),
                query("00010", "acl check shop Pub Topic:orders", ""),
                query("00010", "acl denials", ""),
                query("00010", "quota list", "chats"),
                query("00010", "storage status", "orders"),
                query("00010", "config get brokerName", "brokerName"),
                query("00010", "export", "orders"),
                query("10000", "fence list", ""),
                query("10000", "kv list flags", "old"),
                query("10000", "kv get flags old", "1"),
                query("10111", "restart --dry-run", "slave b"),
                query("10000", "ok-to-stop " + secondNameServer, ""),
                query("00000", "recover --dry-run", ""),
                query("11111", "broker elect b", ""),
                query("11111", "replica remove b 9", ""));
    }

    private List<Row> changes() throws IOException {
        Path declared = Files.writeString(directory.resolve("cluster.yaml"), "topics:\n  declared:\n    queues: 1\n");
        Path accounts = Files.writeString(
                directory.resolve("acl.yml"), "accounts:\n- accessKey: imported\n  secretKey: imported-secret\n");
        String secret = " --secret-file " + Files.writeString(directory.resolve("secret"), "a-long-secret");
        return List.of(
                each("00100", "topic create new", on -> on.topics().containsKey("new")),
                each("00100", "topic update orders --queues 2", on -> orders(on).readQueues() == 2),
                each("00100", "apply -f " + declared, on -> on.topics().containsKey("declared")),
                each("00100", "group create new", on -> on.groups().containsKey("new")),
                each(
                        "00100",
                        "group update billing --max-retries 5",
                        on -> on.groups().get("billing").retryMaxTimes() == 5),
                each(
                        "00100",
                        "group pause billing",
                        on -> GroupPause.isPaused(on.groups().get("billing"))),
                each(
                        "00100",
                        "group resume billing",
                        on -> !GroupPause.isPaused(on.groups().get("billing"))),
                each(
                        "00100",
                        "quota set --topic orders --messages-in 7",
                        on -> quotas(on).contains("orders")),
                each("00100", "user create clerk" + secret, on -> user(on, "clerk") != null),
                each("00100", "user update clerk --super", on -> listed(on, "user list", "clerk super")),
                each(
                        "00100",
                        "user rotate shop",
                        on -> !String.valueOf(user(on, "shop")).equals(userBeforeRotation)),
                each("00100", "acl grant shop Sub Group:billing", on -> listed(on, "acl list", "Group:billing")),
                each("00100", "acl deny shop Pub Topic:chats", on -> listed(on, "acl list", "Topic:chats")),
                each("00100", "acl import " + accounts, on -> user(on, "imported") != null),
                each(
                        "00100",
                        "config set -y fileReservedTime=99",
                        on -> on.config().number("fileReservedTime") == 99),
                each(
                        "10000",
                        "kv put flags new 1",
                        on -> cluster.run("kv list flags").out().contains("new")),
                each(
                        "10000",
                        "kv delete flags old -y",
                        on -> !cluster.run("kv list flags").out().contains("old")),
                each(
                        "10000",
                        "fence set --topic chats -y",
                        on -> cluster.run("fence list").out().contains("chats")),
                each(
                        "10000",
                        "fence lift --topic chats",
                        on -> !cluster.run("fence list").out().contains("chats")),
                each("00110", "transaction commit kept -y", on -> !listed(on, "transaction list", "kept")),
                each(
                        "00100",
                        "group close canary",
                        on -> LaneSettings.of(on.groups().get("canary")).closed()),
                each(
                        "00100",
                        "group open canary",
                        on -> !LaneSettings.of(on.groups().get("canary")).closed()),
                each(
                        "00100",
                        "group promote canary",
                        on -> LaneSettings.of(on.groups().get("canary")) == null),
                each("00110", "transaction rollback dropped -y", on -> !listed(on, "transaction list", "dropped")),
                one(
                        "00000",
                        "message recall " + recallHandle,
                        on -> on.runtime().stats().number("timerCongestNum") == 0),
                one("00000", "group skip billing -t orders --queue 0 --broker a -y", on -> offset(on) == 1),
                one(
                        "00000",
                        "dlq drop billing --id a-second -y",
                        on -> !cluster.run("dlq list billing").out().contains("a-second")),
                each(
                        "00110",
                        "dlq resend billing -y",
                        on -> on.offsets().get("PHAROS_DLQ_RESEND", "%DLQ%billing", 0) > 0),
                query("00110", "lite reset chats alice -g gateways --to latest -y", "b ok continues at offset 1"));
    }

    private List<Row> removals() {
        return List.of(
                each("00100", "acl revoke shop Topic:orders", on -> !listed(on, "acl list", "Topic:orders")),
                each("00100", "user delete shop -y", on -> user(on, "shop") == null),
                each("00100", "quota delete --topic chats", on -> !quotas(on).contains("chats")),
                allOrNone(
                        "00100",
                        "topic update orders --retention 2d -y",
                        on -> !orders(on).attributes().isEmpty()),
                allOrNone("00110", "group reset billing --topic orders --to latest -y", on -> offset(on) == 2),
                allOrNone(
                        "00110",
                        "topic purge orders -y",
                        on -> on.ranges("orders", 1).get(0).min() == 2),
                allOrNone("00110", "group forget billing --topic orders -y", on -> offset(on) < 0),
                allOrNone("00100", "group delete billing -y", on -> !on.groups().containsKey("billing")),
                allOrNone("00100", "topic delete orders -y", on -> !on.topics().containsKey("orders")));
    }

    private List<Row> membership() {
        return List.of(
                query("00110", "broker copy-metadata a b", ""),
                query("00110", "broker add b", ""),
                query("00010", "broker resolve b", "No change waits"),
                query("00111", "drain a --dry-run", ""),
                query("11111", "drain status a", ""),
                query("10000", "undrain a", ""),
                one(
                        "11101",
                        "broker remove b -y",
                        on -> Roster.read(on.client()).isRetired("b")));
    }

    private static @Nullable UserDetails user(BrokerClient broker, String name) {
        return BrokerUsers.of(broker).list().stream()
                .filter(user -> user.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static TopicConfig orders(BrokerClient broker) {
        return broker.topics().get("orders");
    }

    private static long offset(BrokerClient broker) {
        return broker.offsets().get("billing", "orders", 0);
    }

    private static String quotas(BrokerClient broker) {
        return QuotaAdmin.read(broker).toString();
    }

    private boolean listed(BrokerClient broker, String query, String text) {
        return cluster.ok(query + " --broker " + broker.name()).contains(text);
    }

    @ParameterizedTest
    @EnumSource
    void toolsTellTheTruth(Outage outage) throws Exception {
        start(outage);
        fill();
        begin(outage);

        checkVerdicts(outage);
        SoftAssertions softly = new SoftAssertions();
        for (Row row : table()) {
            boolean hadEffect = row.effect != null && row.effect.test(a);
            Cli.Result result = cluster.run(row.command);
            String label = row.command + "\n" + result.out() + result.err();
            boolean isDone = result.code() == 0;
            softly.assertThat(result.code())
                    .as(label)
                    .isEqualTo(row.exits.charAt(List.of(Outage.values()).indexOf(outage)) - '0');
            softly.assertThat(label).doesNotContain("does not exist", "unexpected");
            if (isDone) {
                softly.assertThat(result.out()).as(label).contains(row.shows);
            }
            if (row.effect != null) {
                softly.assertThat(hadEffect).as("before: %s", label).isFalse();
                softly.assertThat(row.effect.test(a))
                        .as("on a: %s", label)
                        .isEqualTo(isDone || row.reach == Reach.EACH);
                if (isDone && outage == Outage.BROKER_GROUP && row.exits.equals("00100")) {
                    softly.assertThat(label).contains("is down, and catches up");
                } else if (isDone && row.reach != Reach.ONE) {
                    softly.assertThat(row.effect.test(b)).as("on b: %s", label).isTrue();
                }
            }
        }
        softly.assertAll();
    }

    /** Each kind of request is served once without a response, as if the broker or the command had been killed then. */
    @Test
    void interruptedChangeSucceedsWhenItIsRepeated() throws Exception {
        LostResponses faults = new LostResponses();
        cluster = new OperatedCluster(directory, 2);
        b = cluster.startExtendedBroker("b", faults, SERVERS);
        a = cluster.startExtendedBroker("a", faults, SERVERS);
        fill();

        SoftAssertions softly = new SoftAssertions();
        for (Row row : Stream.of(
                        changes(),
                        removals(),
                        List.of(
                                query("", "broker copy-metadata a b", ""),
                                query("", "broker add b", ""),
                                query("", "topic rebalance probes -y", ""),
                                query("", "go-back b --abort", ""),
                                query("", "undrain b -y", "")))
                .flatMap(List::stream)
                .toList()) {
            faults.arm();
            Cli.Result result = cluster.run(row.command);
            while (faults.hasLostOne() && result.code() != 0) {
                result = cluster.run(row.command);
            }
            faults.disarm();
            String label = row.command + "\n" + result.all();
            softly.assertThat(result.code()).as(label).isZero();
            for (BrokerClient broker : row.reach == Reach.ONE ? List.of(a) : List.of(a, b)) {
                softly.assertThat(row.effect == null || row.effect.test(broker))
                        .as("on %s: %s", broker, label)
                        .isTrue();
            }
        }
        softly.assertAll();

        cluster.ok("fence set --topic chats -y");
        cluster.nameServer(2).stop();
        List<String> failed = List.of("fence lift --topic chats", "kv delete flags new -y");
        failed.forEach(cluster::fails);
        cluster.restartNameServer(2, List.of());
        failed.forEach(cluster::ok);
        assertThat(cluster.ok("kv list PHAROS_UNFINISHED_DefaultCluster") + cluster.ok("kv list PHAROS_UNFINISHED_"))
                .doesNotContain("127.0.0.1");
        assertThat(cluster.fails("topic delete orders -y")).contains("does not exist");
    }

    private List<Row> table() throws IOException {
        return Stream.of(queries(), changes(), removals(), membership())
                .flatMap(List::stream)
                .toList();
    }

    /** The name servers still list b, by its slave or by their saved routes. That changes nothing for a command. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void changesGoOnWithoutAMaster(boolean hasSlave) throws Exception {
        start(hasSlave ? Outage.SLAVE : Outage.BROKER_GROUP);
        fill();
        if (hasSlave) {
            cluster.stopBroker("b");
        } else {
            List.of(1, 2).forEach(number -> cluster.nameServer(number).stop());
            cluster.stopBroker("b");
            cluster.restartNameServer(1, List.of());
            cluster.restartNameServer(2, List.of());
        }
        await().until(() -> Roster.read(a.client()).unconfirmed().equals(hasSlave ? Set.of() : Set.of("b")));
        assertThat(Roster.read(a.client()).addressesOf("b")).hasSize(2);

        SoftAssertions softly = new SoftAssertions();
        for (Row row : Stream.concat(changes().stream(), removals().stream()).toList()) {
            Cli.Result result = cluster.run(row.command);
            String label = row.command + "\n" + result.all();
            softly.assertThat(result.code())
                    .as(label)
                    .isEqualTo(row.exits.charAt(List.of(Outage.values()).indexOf(Outage.BROKER_GROUP)) - '0');
            if (row.exits.equals("00100")) {
                softly.assertThat(label)
                        .contains(hasSlave ? "has no master, and catches up" : "is down, and catches up");
                softly.assertThat(row.effect.test(a)).as("on a: %s", label).isTrue();
            }
        }
        softly.assertAll();

        b = cluster.startBroker("b", SERVERS);
        await().untilAsserted(() -> {
            assertThat(b.topics()).containsKeys("new", "declared").doesNotContainKey("orders");
            assertThat(b.groups())
                    .containsKey("new")
                    .containsEntry("canary", a.groups().get("canary"))
                    .doesNotContainKey("billing");
            assertThat(BrokerUsers.of(b).list()).map(UserDetails::name).containsOnly("clerk", "imported", "servers");
            assertThat(quotas(b)).isEqualTo(quotas(a));
        });
    }

    /** Compares each tool's verdict on b with a real send and a real read. */
    private void checkVerdicts(Outage outage) throws Exception {
        boolean sends = outage.sends == Status.OK;
        boolean reads = outage != Outage.BROKER_GROUP;
        await().untilAsserted(() -> assertThat(cluster.run("doctor").out()).contains(outage.finding));
        await().until(() -> sends || catchThrowable(() -> Messages.send(b, "probes", "probe")) != null);
        assertThat(catchThrowable(() -> Messages.send(b, "probes", "probe")) == null)
                .isEqualTo(sends);
        assertThat(catchThrowable(
                                () -> assertThat(Messages.read(b, "orders", 0)).hasSize(2))
                        == null)
                .isEqualTo(reads);

        assertThat(cluster.run("cluster").out().contains("fail: b ")).isEqualTo(!sends);
        try (PharosAdmin admin = PharosAdmin.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            assertThat(admin.brokers())
                    .map(
                            BrokerHealth::name,
                            group -> group.sendProblem().isEmpty(),
                            group -> group.readProblem().isEmpty())
                    .containsExactly(tuple("a", true, true), tuple("b", sends, reads));
        }
        ConsoleConfig config = new ConsoleConfig(
                new AdminConfig(a.client().nameServers(), Duration.ofMinutes(1), null, null),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                Set.of(),
                Duration.ofMinutes(1));
        try (Console console = Console.bind(config, Clock.system())) {
            console.start();
            String overview = get(console, "/api/cluster");
            assertThat(values(overview, "status"))
                    .isEqualTo("ok ok "
                            + (outage.sends + " " + (reads ? Status.OK : outage.sends)).toLowerCase(Locale.ROOT));
            assertThat(values(overview, "state")).isEqualTo("up " + outage.replicas);
            assertThat(overview + get(console, "/api/doctor"))
                    .doesNotContain("with -n", "failed with error", "no connection to");
        }
    }

    private static String get(Console console, String path) throws IOException {
        try (InputStream in = URI.create(console.url() + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String values(String json, String field) {
        return Pattern.compile("\"" + field + "\":\"(\\w+)\"")
                .matcher(json)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" "));
    }

    private void start(Outage outage) throws Exception {
        cluster = new OperatedCluster(directory, 2);
        if (outage == Outage.MAJORITY) {
            startReplicas();
        } else if (outage == Outage.FULL_DISK) {
            isMounted = exec(
                    "mount",
                    "-t",
                    "tmpfs",
                    "-o",
                    "size=32m",
                    "tmpfs",
                    Files.createDirectory(directory.resolve("b")).toString());
            Prerequisites.require(isMounted, "a real disk that fills up", "no mount is allowed");
            cluster.startBroker("b", SERVERS, "diskSpaceCleanForciblyRatio=60", "diskSpaceWarningLevelRatio=60");
        } else {
            cluster.startBroker("b", SERVERS);
        }
        if (outage == Outage.SLAVE) {
            cluster.startBroker("b1", SERVERS, "brokerName=b", "brokerId=1", "brokerRole=SLAVE");
            awaitReplicas(2);
        }
        secondNameServer = cluster.nameServer(2).address();
        a = cluster.startBroker("a", SERVERS);
        b = Roster.read(a.client()).broker("b");
    }

    private void startReplicas() throws Exception {
        String controller = "127.0.0.1:" + TestPorts.reserve();
        cluster.restartNameServer(
                1,
                List.of(
                        "enableControllerInNamesrv=true",
                        "controllerDLegerPeers=n0-" + controller,
                        "controllerDLegerSelfId=n0",
                        "controllerRaftPortOffset=1"));
        for (int replica = 1; replica <= 3; replica++) {
            cluster.startBroker(
                    "b" + replica,
                    SERVERS,
                    "brokerName=b",
                    "enableControllerMode=true",
                    "controllerAddr=" + controller,
                    "controllerHeartBeatTimeoutMills=30000",
                    "slaveTimeout=30000",
                    "leaveRelaySeconds=0");
            if (replica > 1) {
                awaitReplicas(replica);
            }
        }
    }

    private void awaitReplicas(int healthy) {
        await().until(() -> cluster.snapshot().group("b").orElseThrow().replicas().stream()
                        .filter(Replica::isHealthy)
                        .count()
                == healthy);
    }

    private void fill() {
        Stream.of(
                        "topic create orders --queues 1",
                        "topic create probes --queues 1",
                        "topic create chats --queues 1 --attribute message.type=LITE",
                        "group create billing --max-retries 3",
                        "group create stable",
                        "group create canary --attribute lane.of=stable --attribute lane.percent=5",
                        "group create gateways --attribute lite.bind.topic=chats",
                        "user create shop",
                        "acl grant shop Pub Topic:orders",
                        "quota set --topic chats --messages-in 1000",
                        "kv put flags old 1")
                .forEach(cluster::ok);
        for (BrokerClient broker : List.of(a, b)) {
            for (String key : List.of("first", "second")) {
                MessageId id =
                        Messages.send(broker, "orders", key, "KEYS=" + key, "UNIQ_KEY=" + broker.name() + "-" + key);
                Messages.sendBack(broker, "billing", id, -1);
            }
            Messages.send(broker, "chats", "hello", "__LITE_TOPIC=alice");
            broker.commit("billing", "orders", 0, 0);
        }
        for (String id : List.of("kept", "dropped")) {
            Messages.send(a, "probes", id, "TRAN_MSG=true", "PGROUP=producers", "UNIQ_KEY=" + id);
        }
        cluster.ok("topic create timed --broker a");
        await().until(() -> cluster.run("explain timed").code() == 0);
        recallHandle = cluster.ok("produce timed later --key timed --delay 1h")
                .replaceAll("(?s).*recall handle: (\\S+).*", "$1");
        cluster.ok("topic create timed");
        userBeforeRotation = String.valueOf(user(a, "shop"));
    }

    private void begin(Outage outage) throws Exception {
        switch (outage) {
            case NAME_SERVER -> cluster.nameServer(1).stop();
            case SLAVE -> cluster.stopBroker("b1");
            case MAJORITY -> List.of("b2", "b3").forEach(cluster::stopBroker);
            case BROKER_GROUP -> cluster.stopBroker("b");
            case FULL_DISK -> Files.write(directory.resolve("b/ballast"), new byte[20 << 20]);
        }
    }

    private static boolean exec(String... command) throws Exception {
        return new ProcessBuilder(command).start().waitFor() == 0;
    }

    @AfterEach
    void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
        assertThat(!isMounted || exec("umount", "--lazy", directory.resolve("b").toString()))
                .isTrue();
    }

    @Test
    void tableHasEveryAdministrativeCommand() throws IOException {
        List<String> lines = table().stream().map(row -> row.command + " ").toList();
        CommandLine root =
                new CommandLine(CommandLine.Model.CommandSpec.create().name("pharos"));
        Cli.addCommandsTo(root);

        assertThat(clientCommands(root).map(name -> name.substring("pharos ".length())))
                .isNotEmpty()
                .filteredOn(name -> !NOT_IN_THE_TABLE.matcher(name).matches())
                .filteredOn(name -> lines.stream().noneMatch(line -> line.startsWith(name + " ")))
                .isEmpty();
    }

    private static Stream<String> clientCommands(CommandLine line) {
        return Stream.concat(
                line.getCommand() instanceof ClientCommand
                        ? Stream.of(line.getCommandSpec().qualifiedName())
                        : Stream.empty(),
                line.getSubcommands().values().stream().distinct().flatMap(OutageCommandsTest::clientCommands));
    }
}
