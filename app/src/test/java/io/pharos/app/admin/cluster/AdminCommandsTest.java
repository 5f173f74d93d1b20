package io.pharos.app.admin.cluster;

import static io.pharos.app.fixture.Messages.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.Cli;
import io.pharos.app.cli.Environment;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.nameserver.NameServer;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.message.SysFlag;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.TestCertificate;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The administrative verbs against a healthy cluster of two name servers and two brokers. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdminCommandsTest {
    private OperatedCluster cluster;
    private BrokerClient a;
    private BrokerClient b;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 2);
        a = cluster.startBroker("broker-a");
        b = cluster.startBroker("broker-b");
        cluster.ok("topic create orders");
        cluster.ok("group create billing");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void topicLifecycle() {
        assertThat(cluster.ok("topic create life -q 2 --ordered -b broker-a"))
                .contains("broker-a ok created")
                .doesNotContain("broker-b");
        assertThat(cluster.ok("topic create life -q 2")).contains("broker-a ok already exists", "broker-b ok created");
        assertThat(cluster.fails("topic create life -q 3")).contains("use 'pharos topic update'");
        send(a, "life", "one");
        cluster.ok("topic update life --permission r");
        assertThat(cluster.ok("topic describe life"))
                .contains("broker-a 2 2 r yes 1", "broker-b 2 2 r yes 0", "broker-a 0 0 1");
        assertThat(cluster.ok("topic update life --no-ordered")).doesNotContain("ordered");
        assertThat(cluster.ok("topic list"))
                .contains("life 4 4 r broker-a,broker-b")
                .doesNotContain("TBW102");
        assertThat(cluster.ok("topic list --all -o json"))
                .startsWith("{\"failures\":[],\"topics\":[")
                .contains("TBW102", "{\"name\":\"life\",\"readQueues\":4,");
        assertThat(cluster.runOnTerminal("topic delete life", "n\n").code()).isEqualTo(1);
        cluster.ok("explain life");
        assertThat(cluster.runOnTerminal("topic delete life", "y\n").code()).isZero();
        assertThat(cluster.fails("explain life")).contains("not found");
        assertThat(b.topics()).doesNotContainKey("life");
    }

    @Test
    void groupLagResetAndDelete() {
        cluster.ok("topic create lagging -q 1");
        cluster.ok("group create readers");
        IntStream.range(0, 5).forEach(i -> send(a, "lagging", "m" + i));
        a.commit("readers", "lagging", 0, 2);
        assertThat(cluster.ok("group list --sort age --state offline --min-lag 3"))
                .containsPattern("readers 0 3 \\d+ 0 lagging");
        assertThat(cluster.ok("group list --min-age 1h")).doesNotContain("readers");
        assertThat(cluster.ok("message find lagging --backward --limit 1")).contains("STORED");
        assertThat(cluster.ok("group list")).contains("readers 0 3 0 lagging").doesNotContain("TOOLS_CONSUMER");
        assertThat(cluster.ok("group reset readers -t lagging --to latest --dry-run"))
                .contains("redelivers 0 messages and skips 3");
        assertThat(cluster.expect(2, "group reset readers -t lagging --to 1h").out())
                .contains("redelivers 2 messages and skips 0");
        assertThat(cluster.ok("group reset readers -t lagging --to 20200615120000 --dry-run"))
                .contains("at or after 2020-06-1", "redelivers 2 messages and skips 0");
        assertThat(cluster.ok("group describe readers"))
                .contains("offline, lag 3", "lagging broker-a 0 2 5 3")
                .containsPattern("0 2 5 3 \\d+[ms]");
        cluster.ok("group reset readers -t lagging --to earliest -y");
        assertThat(a.offsets().get("readers", "lagging", 0)).isZero();
        cluster.ok("group delete readers -y");
        assertThat(cluster.ok("group list")).doesNotContain("readers");
    }

    @Test
    void writeOnlyDeadLetterTopicGetsARemedyThatWorks() {
        cluster.ok("group create old");
        cluster.ok("topic create failing -q 1 -b broker-a");
        Messages.sendBack(a, "old", send(a, "failing", "letter"), -1);
        a.putTopic(a.topics().get("%DLQ%old").withPermission(2));
        String remedy = "topic update %DLQ%old --permission rw";

        assertThat(List.of(cluster.fails("dlq list old"), cluster.fails("dlq resend old -y")))
                .allMatch(error -> error.contains("'pharos " + remedy + "'"));

        cluster.ok(remedy);
        assertThat(cluster.ok("dlq list old")).contains("letter");
        assertThat(cluster.ok("dlq resend old -y")).contains("1 resent");
    }

    @Test
    void searchByKeyContinuesBeyondTheBrokersLimit() {
        cluster.ok("topic create keyed -q 1 -b broker-a");
        for (int i = 0; i < 70; i++) {
            send(a, "keyed", "found", "KEYS=k");
        }

        assertThat(cluster.ok("message find keyed --key k --limit 100").lines())
                .filteredOn(line -> line.contains("found"))
                .hasSize(70);
    }

    @Test
    void lagOfAPopGroupLeavesOutAcknowledgedMessages() {
        cluster.ok("topic create popped -q 1 -b broker-a");
        cluster.ok("group create poppers");
        IntStream.range(0, 5).forEach(i -> send(a, "popped", "m" + i));
        Command popped =
                a.call(new PopMessage("poppers", "popped", -1, 4, 600_000, 0, 0, true, null, null, false, null));
        PopMessage.Answer answer = PopMessage.Answer.from(popped.ext());
        Records.of(popped.body()).stream()
                .skip(1)
                .forEach(record -> a.call(AckMessage.of("poppers", "popped", answer.receipt(record, "broker-a"))));

        assertThat(cluster.ok("group list")).contains("poppers 0 2 0 popped");
        assertThat(cluster.ok("group describe poppers")).containsPattern("popped broker-a 0 0 5 2 \\d+[ms]");
        cluster.ok("group delete poppers -y");
        cluster.ok("topic delete popped -y");
    }

    @Test
    void onlineGroupShowsItsMembersAndCannotBeDeleted() {
        cluster.join(a, "busy", "host\033[2J@1", "CLUSTERING", Subscription.toTags("orders", "paid", 1));
        assertThat(cluster.ok("group describe busy")).contains("1 online", "Subscription: orders paid", "host?[2J@1");
        assertThat(cluster.fails("group delete busy -y")).contains("has online members");
    }

    @Test
    void findsMessagesByIdKeyAndTime() {
        cluster.ok("topic create found -q 1");
        MessageId first = send(a, "found", "first", "KEYS=Aa other", "UNIQ_KEY=U1");
        send(b, "found", "second", "KEYS=BB");
        await().untilAsserted(() -> assertThat(cluster.ok("message find found --key Aa"))
                .contains("first")
                .doesNotContain("second"));
        assertThat(cluster.ok("message find found --id U1")).containsOnlyOnce("Body first");
        assertThat(cluster.ok("message find found --id " + first.text()))
                .containsOnlyOnce("Body first")
                .doesNotContain("second");
        assertThat(cluster.ok("message find found --from 1h")).contains("first", "second");
        assertThat(cluster.ok("message find found --from 1h --limit 1")).hasLineCount(2);
        assertThat(cluster.fails("message find found --to 1h")).contains("no matching message");
        assertThat(cluster.fails("message find orders --id " + first.text())).contains("no matching message");
    }

    @Test
    void bodiesAreDecodedAndControlCharactersEscaped() throws IOException {
        cluster.ok("topic create bodies -q 1");
        send(a, "bodies", "a\033[2Jb\u009bc\nd");
        send(a, "bodies", 0, new byte[] {-1, -2});
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(compressed)) {
            out.write("inflated".getBytes(UTF_8));
        }
        send(a, "bodies", SysFlag.COMPRESSED, compressed.toByteArray());
        send(a, "bodies", BodyCodec.LZ4, BodyCodec.compress(BodyCodec.LZ4, "from lz4".getBytes(UTF_8)));
        send(a, "bodies", BodyCodec.ZSTD, BodyCodec.compress(BodyCodec.ZSTD, "from zstd".getBytes(UTF_8)));
        assertThat(cluster.ok("message find bodies --from 1h"))
                .contains("a?[2Jb?c?d", "base64://4=", "inflated", "from lz4", "from zstd");
        assertThat(cluster.ok("message find bodies --from 1h -o json"))
                .contains("a\\u001B[2Jb\\u009Bc\\nd")
                .hasLineCount(1);
    }

    @Test
    void deadLettersAreResentOnceAndOnlyToTheirGroup() {
        cluster.ok("topic create poison -q 1");
        cluster.ok("group create failing");
        IntStream.range(0, 40)
                .forEach(i -> Messages.sendBack(a, "failing", send(a, "poison", "m" + i, "UNIQ_KEY=D" + i), -1));
        assertThat(cluster.ok("dlq list")).contains("failing broker-a 40 40");
        assertThat(cluster.ok("dlq list failing --limit 100")).hasLineCount(41);
        assertThat(cluster.ok("dlq resend failing -y")).contains("broker-a ok 40 resent");
        assertThat(cluster.ok("dlq resend failing -y")).contains("broker-a ok 0 resent");
        assertThat(cluster.ok("dlq list")).contains("failing broker-a 0 40");
        cluster.ok("dlq resend failing --id D7 -y");
        List<MessageRecord> retries = Messages.read(a, "%RETRY%failing", 0);
        assertThat(retries).hasSize(41).allMatch(record -> record.reconsumeTimes() == 0);
        assertThat(MessageProperties.parse(retries.get(40).properties()))
                .containsEntry("UNIQ_KEY", "D7")
                .containsEntry("RETRY_TOPIC", "poison");
        assertThat(Messages.read(a, "poison", 0)).hasSize(40);
    }

    @Test
    void configIsChangedAndReadBack() {
        assertThat(cluster.ok("config set fileReservedTime=48 -b broker-b -y")).contains("fileReservedTime: 72 -> 48");
        assertThat(cluster.ok("config get fileReservedTime"))
                .contains("broker-a fileReservedTime 72", "broker-b fileReservedTime 48");
        assertThat(cluster.fails("config set fileReservedTime=soon -y")).contains("failed on 2 of 2");
        assertThat(cluster.ok("config set --nameserver orderMessageEnable=true -y"))
                .contains("false -> true")
                .hasLineCount(3);
    }

    @Test
    void fencesReachEveryNameServer() {
        cluster.ok("fence set broker-a -t orders --reason disk --for 1h -y");
        assertThat(cluster.ok("fence list")
                        .lines()
                        .filter(line -> line.contains("broker-a orders") && line.endsWith("disk")))
                .hasSize(2);
        assertThat(cluster.fails("fence lift broker-a")).contains("no such fence");
        cluster.ok("fence lift broker-a -t orders");
        assertThat(cluster.ok("fence list")).hasLineCount(1);
    }

    @Test
    void kvReportsNameServersThatDisagree() {
        cluster.ok("kv put space key @value");
        assertThat(cluster.ok("kv get space key")).isEqualTo("@value\n");
        cluster.ok("kv put space key other -n " + cluster.nameServer(2).address());
        assertThat(cluster.fails("kv get space key")).contains("@value", "other", "disagree");
        cluster.ok("kv delete space key -y");
        assertThat(cluster.ok("kv list space")).hasLineCount(1);
    }

    @Test
    void connectsWithTls(@TempDir Path directory) throws Exception {
        TestCertificate own = TestCertificate.create(directory, "server");
        TestCertificate other = TestCertificate.create(directory, "other");
        try (NameServer server = TestCluster.loneNameServer(directory.resolve("data"))
                .start(
                        "tls.server.mode=enforcing",
                        "tls.server.certPath=" + own.certificate(),
                        "tls.server.keyPath=" + own.key())) {
            String address = " -n " + server.address();
            cluster.ok("cluster --tls-ca " + own.certificate() + address);
            assertThat(cluster.fails("explain orders --tls-insecure" + address)).contains("not found");
            cluster.fails("cluster --tls-ca " + other.certificate() + address);
            assertThat(cluster.fails("cluster" + address)).contains("add --tls");
            assertThat(cluster.fails("produce orders x" + address)).contains("add --tls");
            assertThat(cluster.fails("produce orders x --tls-insecure" + address))
                    .contains("no broker has registered");
        }
    }

    @Test
    void completionKnowsVerbsAndOptions() {
        Environment offline = new Environment(Map.of(), InputStream.nullInputStream(), false, false);

        assertThat(Cli.run(offline, "completion").out()).contains("copy-metadata", "--ignore-group", "complete -F");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1|topic describe ordrs|did you mean 'orders'?",
                "1|topic update absent -q 2|does not exist",
                "1|group describe biling|did you mean 'billing'?",
                "1|drain brokr-a -y|did you mean 'broker-a'?",
                "1|drain broker-a --ignore-group biling -y|did you mean 'billing'?",
                "1|config set fileReserveTime=1 -y|did you mean 'fileReservedTime'?",
                "1|topic list -c DefaultClustr|did you mean 'DefaultCluster'?",
                "2|topic lsit|did you mean 'list'?",
                "2|drain broker-a --handovr|did you mean '--handover'?",
                "2|topic create a/b|a/b",
                "2|topic create t -q 0|must be 1 to 65535",
                "2|topic create t --read-queues 2|at least as many read queues",
                "2|topic update orders|give a setting",
                "2|topic update orders -q 1|--yes",
                "2|topic delete orders|--yes",
                "2|group create a.b|must be 1 to 255",
                "2|group reset billing -t orders --to soon|--to must be",
                "2|group reset billing -t orders --to 29991229210525 -y|in the future",
                "2|group reset billing -t orders --to 202612292105 -y|--to must be",
                "2|lite reset orders a -g billing --to 1769846400 -y|--to must be",
                "2|lite reset orders a -g billing --to 2999-01-01 -y|in the future",
                "2|produce orders x --delay 30|such as 30s",
                "2|message find orders|give either --id",
                "2|message find orders --from 1m --to 1h|after its end",
                "2|drain|BROKER",
                "2|drain broker-a --deadline 30|not a duration",
                "2|drain --force status|after 'status'",
                "2|broker copy-metadata broker-a broker-a|same broker",
                "2|fence set -y|name a broker",
                "2|cluster -n nowhere|HOST:PORT",
                "2|cluster --tls-ca absent.pem|absent.pem",
            })
    void badInputGetsOneLine(int code, String line, String message) {
        Cli.Result result = cluster.expect(code, line);
        assertThat(result.err()).contains(message).hasLineCount(1);
        assertThat(result.out()).isEmpty();
    }
}
