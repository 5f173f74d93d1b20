package io.pharos.app.admin.declaration;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.Cli;
import io.pharos.app.cli.Environment;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.broker.state.topic.TopicAttribute;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testkit.TestPorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code pharos apply} and {@code pharos export}, with the example of the manual, on two broker groups. */
class ApplyCommandTest {
    @TempDir
    private Path directory;

    private OperatedCluster cluster;
    private List<BrokerClient> brokers;
    private String example;
    private String secret = "first";

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 1);
        brokers = List.of(cluster.startBroker("broker-a"), cluster.startBroker("broker-b"));
        example = Files.readString(Path.of("../docs/security/apply.md"))
                .split("```", -1)[1]
                .replaceFirst("yaml\n", "");
        Files.writeString(Files.createDirectory(directory.resolve("secrets")).resolve("billing"), "billing-secret\n");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String apply(int code, String text, String options) throws IOException {
        Path file = Files.writeString(directory.resolve("cluster.yaml"), text);
        Map<String, String> variables = Map.of("NAMESRV_ADDR", cluster.addresses(), "SHOP_SECRET", secret);
        Cli.Result result = Cli.run(
                new Environment(variables, InputStream.nullInputStream(), false, false),
                "apply --timeout 1m -f " + file + options);
        assertThat(result.code()).as("%s", result).isEqualTo(code);
        return result.out() + result.err();
    }

    private RetryPolicy policyOf(String group) {
        assertThat(brokers.get(0).groups().get(group))
                .isEqualTo(brokers.get(1).groups().get(group));
        return RetryPolicy.of(brokers.get(0).groups().get(group));
    }

    @Test
    void fileAndCommandSetTheSameRetryPolicy() throws Exception {
        cluster.ok("group create typed --max-retries 5 --backoff 1s..10m");
        apply(0, "groups: {filed: {maxRetries: 5, backoff: 1s..10m}}", "");
        assertThat(policyOf("filed"))
                .isEqualTo(policyOf("typed"))
                .isEqualTo(new RetryPolicy(5, true, RetryBackoff.parse("1s..10m")));
        assertThat(apply(0, exported(), "")).isEqualTo("No changes.\n");
        assertThat(apply(0, "groups: {filed: {attributes: {}}}", "")).startsWith("No changes.\n");
        assertThat(cluster.run("group update typed --backoff 5").all()).contains("such as 1s..10m");
        assertThat(apply(1, "groups: {filed: {backoff: 5m..1s}}", "")).contains("such as 1s..10m");

        cluster.ok("group update typed --max-retries 16 --backoff default");
        apply(0, "groups: {filed: {maxRetries: 16, backoff: default}}", "");
        assertThat(policyOf("filed")).isEqualTo(policyOf("typed")).isEqualTo(RetryPolicy.DEFAULT);
    }

    @Test
    void earlierRetryLimitKeepsItsMeaningThroughAFile() throws Exception {
        brokers.forEach(broker -> broker.putGroup(RetryPolicy.withLimit(GroupConfig.of("earlier"), 3, false)));

        assertThat(apply(0, "groups: {earlier: {maxRetries: 3}}", "")).isEqualTo("No changes.\n");
        apply(0, exported().replace("earlier", "copied"), "");
        assertThat(policyOf("copied")).isEqualTo(new RetryPolicy(3, false, null));
        assertThat(cluster.ok("group describe copied")).contains("3 retries (not for Apache RocketMQ's consumers");

        apply(0, "groups: {copied: {limitsApacheClients: true}}", "");
        assertThat(policyOf("copied").limitsApacheClients()).isTrue();
    }

    @Test
    void negativeRetryLimitGetsAWarning() throws Exception {
        String file = "groups: {jobs: {maxRetries: -1}}";
        assertThat(apply(0, file, "")).contains("each first failure makes a dead letter");
        assertThat(apply(0, file, "")).isEqualTo("No changes.\n");
    }

    @Test
    void attributeOfAFeatureIsSetByCommandsAndByAFile() throws Exception {
        TopicAttribute stamp = new TopicAttribute("note.stamp", List.of("true", "false")::contains, "true or false");
        cluster.startExtendedBroker("extended", broker -> broker.extend(TopicAttribute.class, stamp));
        String file = "topics: {notes: {brokers: extended, attributes: {note.stamp: true}}}";

        cluster.ok("topic create notes -b extended --attribute note.stamp=true");
        assertThat(apply(0, file, "")).isEqualTo("No changes.\n");
        cluster.ok("topic update notes -b extended --attribute note.stamp=false");
        assertThat(apply(0, file, "")).contains("{note.stamp=false} -> {note.stamp=true}");
        assertThat(apply(0, file, "")).isEqualTo("No changes.\n");

        assertThat(apply(1, file.replace("true", "yes"), "")).contains("use true or false");
        assertThat(apply(1, file.replace("stamp", "stomp"), " --dry-run")).contains("line 1", "does not support it");
        assertThat(apply(1, file.replace("extended", "broker-a"), " --dry-run")).contains("does not support it");
    }

    @Test
    void oneNameServerIsEnough() {
        String withAbsent = " -n 127.0.0.1:" + TestPorts.reserve() + ";" + cluster.addresses();
        assertThat(cluster.ok("export" + withAbsent)).isEqualTo(cluster.ok("export"));
    }

    @Test
    void groupThatIsDownIsNamedUnlessItWasDrained() throws Exception {
        cluster.startBroker("retired");
        cluster.ok("group create billing");
        cluster.ok("drain retired -y");
        cluster.stopBroker("retired");
        cluster.stopBroker("broker-b");

        assertThat(apply(0, "topics: {orders: }", ""))
                .contains("+ topic orders on broker-a", "broker-b is down, and catches up")
                .doesNotContain("retired");
        assertThat(apply(0, "topics: {ledger: {ordered: true}}", ""))
                .contains("broker-b is down, and gets no queues", "'pharos broker add broker-b'");
    }

    @Test
    void secondRunAndExportedFileChangeNothing() throws Exception {
        String empty = cluster.ok("export");
        assertThat(apply(0, example, " --dry-run"))
                .contains("+ topic orders on broker-b: queues 4", "Changes to make: 14");
        assertThat(cluster.ok("export")).isEqualTo(empty);

        assertThat(apply(0, example, "")).endsWith("Changes made: 14\n").doesNotContain("billing-secret");
        assertThat(apply(0, example, "")).isEqualTo("No changes.\n");
        assertThat(cluster.ok("acl check shop Pub Topic:orders --from 10.1.0.1"))
                .contains("broker-b allow");
        assertThat(cluster.ok("quota list")).contains("shop", "5000");

        cluster.ok("topic create 007 -b broker-b --read-queues 4 --write-queues 2");
        cluster.ok("topic update audit -b broker-a --queues 16");
        cluster.ok("user create true");
        cluster.ok("acl deny true All * --default");
        String exported = exported();
        assertThat(exported).doesNotContain("first", "billing-secret");
        assertThat(apply(0, exported, " --prune")).isEqualTo("No changes.\n");
        assertThat(apply(0, cluster.ok("export -o json"), " --prune")).isEqualTo("No changes.\n");
    }

    @Test
    void everySettingSurvivesAnExportToAnEmptyCluster() throws Exception {
        GroupConfig group = GroupConfig.decode(StandardCharsets.UTF_8.encode("""
                {"groupName": "billing", "retryMaxTimes": -1, "retryQueueNums": 0, "consumeTimeoutMinute": 3, "brokerId": 2,
                 "consumeFromMinEnable": false, "notifyConsumerIdsChangedEnable": false, "whichBrokerWhenConsumeSlowly": 3,
                 "groupSysFlag": 1, "subscriptionDataSet":[{"expression":"7","topic":"closed","version":5000000000}],
                 "groupRetryPolicy":{"exponentialRetryPolicy":{"initial":100,"max":9000,"multiplier":3},"type":"EXPONENTIAL"}}
                """));
        for (BrokerClient broker : brokers) {
            boolean first = broker.name().equals("broker-a");
            broker.call(new CreateGroup(first ? group : GroupConfig.of("billing")));
            Stream.of(
                            new TopicConfig("closed", 32, 0, 6, 0, false, "SINGLE_TAG", Map.of()),
                            new TopicConfig("growing", 2, 4, 7, 1, true, "MULTI_TAG", Map.of()),
                            new TopicConfig("uneven", 32, first ? 0 : 16, 6, 0, false, "SINGLE_TAG", Map.of()),
                            new TopicConfig(
                                    "unequal", first ? 2 : 4, 2, first ? 4 : 6, 0, false, "SINGLE_TAG", Map.of()))
                    .forEach(topic -> broker.call(new CreateTopic(topic, "TBW102", null)));
        }
        String exported = exported();
        assertThat(apply(0, exported, "")).isEqualTo("No changes.\n");
        List<List<Object>> wanted = settings();
        cluster.close();
        cluster = new OperatedCluster(Files.createDirectory(directory.resolve("empty")), 1);
        brokers = List.of(cluster.startBroker("broker-a"), cluster.startBroker("broker-b"));

        assertThat(apply(0, exported, "")).contains("more write queues than read queues");

        assertThat(settings()).isEqualTo(wanted);
        assertThat(apply(0, exported, "")).isEqualTo("No changes.\n");
        assertThat(apply(1, exported.replace("initial", "inital"), "")).contains("did you mean initial?");
    }

    private List<List<Object>> settings() {
        return brokers.stream()
                .map(broker -> List.of(
                        Stream.of("closed", "growing", "uneven", "unequal")
                                .map(name -> broker.topics().get(name))
                                .toList(),
                        broker.groups().get("billing")))
                .toList();
    }

    /** With its indentation. */
    private String exported() {
        StringWriter out = new StringWriter();
        assertThat(Cli.run(
                        Environment.empty(),
                        new PrintWriter(out, true),
                        new PrintWriter(new StringWriter()),
                        "export",
                        "--timeout=1m",
                        "-n",
                        cluster.addresses()))
                .isZero();
        return out.toString();
    }

    @Test
    void savedCredentialAndVariableWithANewlineGiveTheSecretItself() throws Exception {
        cluster.ok("user create billing --save " + directory.resolve("billing.json"));
        cluster.ok("user create shop --secret-file " + Files.writeString(directory.resolve("shop"), "first"));
        secret = "first\n";

        assertThat(apply(
                        0,
                        "users:\n  billing: {secret: {file: billing.json}}\n  shop: {secret: {env: SHOP_SECRET}}",
                        ""))
                .isEqualTo("No changes.\n");
    }

    @Test
    void readsUtf16FromStandardInputAndMergesLists() {
        String text =
                "topics: # \u0093\n  a: &a {queues: 2}\n  b: &b {queues: 3, ordered: true}\n  c: {<<: [*a, *b]}\n";
        Environment piped = new Environment(
                Map.of("NAMESRV_ADDR", cluster.addresses()),
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_16)),
                false,
                false);

        assertThat(Cli.run(piped, "apply --dry-run -f -").out())
                .containsPattern("topic c on broker-a: .*queues 2.*ordered|topic c on broker-a: .*ordered.*queues 2");
    }

    @Test
    void changesAreShownAsDifferences() throws Exception {
        apply(0, example, "");
        secret = "second";
        String changed = example.replace("queues: 4", "queues: 8")
                .replace("{dedup.window: 10m}", "{message.type: FIFO}")
                .replace("maxRetries: 5", "ordered: true")
                .replace("allow: Sub, resource: \"Group:billing\"", "allow: [Sub, Get], resource: \"Group:bill*\"")
                .replace(", bytesIn: 10MiB", "");

        assertThat(apply(0, changed, ""))
                .contains(
                        "~ topic orders on broker-a: queues 4 -> 8, attributes {dedup.window=10m} -> {message.type=FIFO}")
                .contains("~ group billing on broker-b: ordered false -> true\n")
                .contains(
                        "~ user billing on broker-a: set Allow Sub,Get on Group:bill*",
                        "remove Allow Sub on Group:billing")
                .contains("~ user shop on broker-a: new secret, the previous one ends in 24h")
                .contains("~ quota of user shop on broker-a: bytesIn 10485760 -> none");
        assertThat(apply(0, changed, "")).isEqualTo("No changes.\n");

        assertThat(apply(0, changed, " --overlap 0s"))
                .contains("~ user shop on broker-a: the previous secret ends now");
        assertThat(apply(0, changed, " --overlap 0s")).isEqualTo("No changes.\n");
    }

    @Test
    void otherSpellingsWithOneMeaningAreUnderstood() throws Exception {
        String file = """
                topics:
                  first: {attributes: {message.type: fifo, reserve.time: 3d}}
                  second: {attributes: {+message.type: DELAY, queue.type: batchcq}}
                quotas:
                  topics: {first: {bytesIn: 10MB}}
                """;

        apply(0, file, "");

        assertThat(exported().replace("'", "").replace("\"", ""))
                .contains("message.type: FIFO", "reserve.time: 72", "message.type: DELAY", "BatchCQ", "10000000");
        assertThat(apply(0, file, "")).startsWith("No changes.");
    }

    @Test
    void deletingNeedsTheFlagAndAConfirmation() throws Exception {
        apply(0, example, "");
        String before = exported();
        String smaller = "topics:\n  orders:\nusers:\nquotas:\n";

        assertThat(apply(0, smaller, "")).contains("No changes.", "kept without --prune: topic audit");
        assertThat(apply(2, smaller, " --prune")).contains("confirmation required");
        assertThat(apply(1, smaller.replace("orders:", "orders: {queues: 2}"), " --yes"))
                .contains("would hide messages of topic orders");
        assertThat(exported()).isEqualTo(before);

        assertThat(apply(0, smaller, " --prune --yes")).contains("- topic audit on all", "- user shop on broker-b");
        assertThat(exported()).contains("orders:", "billing:").doesNotContain("audit", "shop", "connections");
    }

    @Test
    void faultyFileChangesNothingAndNamesTheLine() throws Exception {
        String before = exported();
        List<List<String>> faults = List.of(
                List.of("queues: 4", "queus: 4", "line 3: unknown key [queus]; did you mean queues?"),
                List.of("queues: 4", "queues: 0", "line 2: the number of queues must be 1 to"),
                List.of("  audit:", "  orders:", "line 5: [orders] appears twice"),
                List.of("  audit:", "\taudit:", "line 5: "),
                List.of("  audit:", "  audit: {brokers: broker-c}", "line 5: broker 'broker-c' does not exist"),
                List.of("  audit:", "  TBW102:", "line 5: TBW102 is a system"),
                List.of("10m}", "10 years}", "line 2: topic[orders]: attribute[dedup.window] cannot be"),
                List.of("{env: SHOP_SECRET}", "hunter2", "line 11: a secret must be a reference"),
                List.of("SHOP_SECRET", "OTHER", "line 11: the variable OTHER is not set"),
                List.of(
                        "SHOP_SECRET",
                        "OTHER, optional: true",
                        "line 10: user shop is new on broker-a and needs its secret"),
                List.of("allow: Pub", "allow: Write", "line 13: unknown action [Write]"),
                List.of("[10.1.0.0/16]", "[]", "line 13: a value is missing"),
                List.of("10MiB", "10M", "line 22: [10M] is no amount"));
        for (List<String> fault : faults) {
            assertThat(apply(1, example.replace(fault.get(0), fault.get(1)), ""))
                    .contains("cluster.yaml, " + fault.get(2))
                    .doesNotContain("hunter2");
        }
        assertThat(apply(1, "# nothing\n", " --prune --yes")).contains("is empty");
        assertThat(exported()).isEqualTo(before);
    }
}
