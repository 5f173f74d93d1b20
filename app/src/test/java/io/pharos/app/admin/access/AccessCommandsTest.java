package io.pharos.app.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.app.Cli;
import io.pharos.app.fixture.LostResponses;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.broker.state.access.AccessFeature;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.LogLines;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for users and rights, and the recipe of the manual. */
@Tag(Tags.INTEGRATION)
class AccessCommandsTest {
    private static final Pattern BLOCK = Pattern.compile("```(\\w*)\\n(.*?)```", Pattern.DOTALL);
    private static final String[] SECURED = {
        "authenticationEnabled=true",
        "authorizationEnabled=true",
        "initAuthenticationUser={\"username\":\"admin\",\"password\":\"admin-secret\"}",
        "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}"
    };

    @TempDir
    private Path directory;

    private OperatedCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Path privateFile(String name, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), text), PosixFilePermissions.fromString("rw-------"));
    }

    private String as(String user) {
        return " --credentials " + directory.resolve(user + ".json");
    }

    private void secure(String... brokers) throws Exception {
        privateFile("admin.json", "{\"credentials\": [{\"accessKey\": \"admin\", \"secretKey\": \"admin-secret\"}]}");
        for (String broker : brokers) {
            cluster.startBroker(broker, SECURED);
        }
    }

    private String admin(String line) {
        return cluster.ok(line + as("admin"));
    }

    /** The code blocks of a section, without their indentation, and with this test's paths. */
    private List<String> blocks(String page, String heading) throws IOException {
        String text = Files.readString(Path.of("..", "docs", "security", page));
        String section = text.substring(text.indexOf(heading)).split("\\n##", -1)[0];
        return BLOCK.matcher(section)
                .results()
                .map(block -> block.group(2)
                        .stripIndent()
                        .strip()
                        .replace("/etc/pharos", directory.toString())
                        .replaceAll(" ([\\w-]+\\.json)", " " + directory + "/$1"))
                .toList();
    }

    private String run(String commands) {
        return commands.lines()
                .map(line ->
                        cluster.ok(line.strip().replaceFirst("^pharos ", "").replace("'", "")))
                .collect(Collectors.joining());
    }

    @Test
    void recipeSecuresARunningClusterWithoutRefusingAnyApplication() throws Exception {
        List<String> steps = new ArrayList<>(blocks("security.md", "## Secure a cluster"));
        // ArchiveTest runs this one, with servers of another user.
        assertThat(steps.remove(2)).contains("chown");
        assertThat(steps).hasSize(9);
        List<String> brokers = List.of("a", "b");
        for (String broker : brokers) {
            cluster.startBroker(broker);
        }
        cluster.ok("topic create orders");

        assertThat(new ProcessBuilder("sh", "-c", steps.get(0))
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
        for (String broker : brokers) {
            cluster.stopBroker(broker);
            cluster.startBroker(
                    broker, (steps.get(1) + "\n" + steps.get(2)).lines().toArray(String[]::new));
            cluster.ok("produce orders unsigned");
        }
        cluster.restartNameServer(1, steps.get(1).lines().toList());
        privateFile("admin.json", steps.get(3));
        await().untilAsserted(() -> assertThat(admin("user list")).contains("a,b"));
        assertThat(run(steps.get(4))).doesNotContain("Secret");
        cluster.ok("produce orders signed" + as("shop"));
        assertThat(run(steps.get(5))).contains("- 127.0.0.1 Pub Topic:orders").doesNotContain("shop");
        assertThat(cluster.fails("doctor" + as("admin")))
                .contains("serves the requests that access control would deny");
        run(steps.get(6));
        cluster.restartNameServer(
                1, (steps.get(1) + "\n" + steps.get(7)).lines().toList());
        await().untilAsserted(() -> assertThat(admin("user list")).contains("shop normal yes 1 stored - a,b"));
        await().untilAsserted(() -> run(steps.get(8)));

        assertThat(cluster.fails("produce orders unsigned")).contains("username cannot be null");
        assertThat(cluster.fails("produce orders foreign" + as("billing"))).contains("User:billing has no permission");
        assertThat(cluster.ok("consume orders -g billing --count 3" + as("billing"))
                        .lines())
                .containsExactlyInAnyOrder("unsigned", "unsigned", "signed");
        // A consumer's rights are enough to learn that the group must pop, and to start it at a time.
        admin("group update billing --attribute key.max.inflight=1");
        cluster.ok("produce orders popped" + as("shop"));
        assertThat(cluster.ok("consume orders -g billing --from 1h --count 1 -o json" + as("billing")))
                .contains("popped");
        assertThat(Files.readString(directory.resolve("a/commitlog/00000000000000000000"), StandardCharsets.ISO_8859_1)
                        .contains("ADMIN-SECRET"))
                .isFalse();

        run(blocks("users.md", "### Recover a lost").get(0));
        cluster.ok("user list" + as("new-admin"));
        assertThat(cluster.fails("user list" + as("admin"))).contains("signature");
    }

    @Test
    void examplesOfTheManualGrantDenyAndExplain() throws Exception {
        secure("broker-a");
        admin("topic create orders");
        admin("user create billing --save " + directory.resolve("billing.json"));
        run(blocks("users.md", "## Give an application").get(0).replaceAll("(?m)$", as("admin")));

        List<String> check = blocks("users.md", "## How a request is decided")
                .get(0)
                .replaceAll(" +", " ")
                .lines()
                .toList();
        assertThat(cluster.fails(check.get(0).replace("$ pharos ", "") + as("admin"))
                        .lines())
                .containsExactlyElementsOf(check.subList(1, 3));
        assertThat(admin("acl check billing pub Topic:billing-x --from 10.1.2.3"))
                .contains("allow", "Topic:billing-* from 10.1.0.0/16");
        assertThat(admin("acl grant billing Pub Topic:orders")).contains("Allow Pub,Sub on Topic:orders");
        assertThat(admin("acl list billing -o json"))
                .contains("\"resource\":\"Topic:orders\",\"actions\":[\"Pub\",\"Sub\"]");

        cluster.ok("produce orders one --key k" + as("billing"));
        admin("acl grant billing Sub Group:TOOLS_CONSUMER");
        assertThat(cluster.ok("consume orders --count 1" + as("billing"))).isEqualTo("one\n");
        cluster.ok("produce payroll secret" + as("admin"));
        assertThat(cluster.fails("consume payroll --count 1" + as("billing")))
                .contains("no permission to access Topic:payroll");
        admin("acl grant billing All Topic:chats");
        cluster.ok("topic create chats --attribute message.type=LITE" + as("billing"));
        cluster.ok("lite list chats" + as("billing"));
        admin("acl grant billing List *");
        admin("acl grant billing Create Topic:invoices");
        cluster.ok("topic create invoices" + as("billing"));
        assertThat(cluster.ok("message find orders --key k" + as("billing"))).contains("one");
        admin("user create monitor --save " + directory.resolve("monitor.json"));
        admin("acl grant monitor Get,List *");
        for (String query : List.of("topic list", "group list", "cluster", "doctor")) {
            cluster.ok(query + as("monitor"));
        }

        assertThat(admin("acl revoke billing Topic:orders")).contains("removed Allow Pub,Sub on Topic:orders");
        assertThat(cluster.fails("acl revoke billing Topic:orders" + as("admin")))
                .contains("has no custom entry for Topic:orders");
        assertThat(cluster.expect(2, "acl grant billing Write Topic:orders" + as("admin"))
                        .err())
                .contains("unknown action [Write]; use Pub");
        assertThat(cluster.fails("acl grant nobody Pub Topic:orders" + as("admin")))
                .contains("nobody is not found");
    }

    @Test
    void entryIsNotReplacedOrIneffectiveWithoutNotice() throws Exception {
        secure("a");
        admin("user create shop");
        admin("acl deny shop Pub Topic:audit");

        assertThat(cluster.expect(2, "acl grant shop Sub Topic:audit" + as("admin"))
                        .err())
                .contains("--yes to replace [Deny Pub on Topic:audit]");
        assertThat(admin("acl grant shop Sub Topic:audit --yes")).contains("instead of Deny Pub");
        assertThat(cluster.expect(2, "acl deny shop Pub Topic:a.b" + as("admin"))
                        .err())
                .contains("matches nothing");
        assertThat(cluster.fails("acl deny admin Pub Topic:audit" + as("admin")))
                .contains("is a super user");
        Path file = privateFile("cluster.yaml", "users: {shop: {super: true, rights: [{deny: Pub, resource: '*'}]}}");
        assertThat(cluster.expect(0, "apply -f " + file + as("admin")).err()).contains("shop is a super user");
    }

    @Test
    void backupOfPlainSecretsCausesAWarning() throws Exception {
        try (LogLines log = new LogLines(AccessFeature.class.getName())) {
            Stream<String> backup = Stream.of(
                    "tieredBackup=true",
                    "tieredStoreUrl="
                            + Files.createDirectory(directory.resolve("tier")).toUri());
            cluster.startBroker("a", Stream.concat(Stream.of(SECURED), backup).toArray(String[]::new));

            assertThat(log.of("configuration remark").toString()).contains("secrets in plain text; set userKeyFile");
        }
    }

    @Test
    void changesAtASecuredNameServerNeedARight() throws Exception {
        cluster.restartNameServer(1, List.of(SECURED[0], SECURED[3]));
        secure("a");
        admin("topic create orders");
        for (String user : List.of("monitor", "team", "operator")) {
            admin("user create " + user + " --save " + directory.resolve(user + ".json"));
            admin("acl grant " + user + " Get,List *");
        }
        admin("acl grant team All Topic:orders");
        admin("acl grant operator Update Cluster:*");
        privateFile("forged.json", "{\"credentials\": [{\"accessKey\": \"admin\", \"secretKey\": \"guess\"}]}");
        admin("fence set a --reason drain --yes");

        for (String change : List.of("kv put space key value", "fence set a --reason x --yes", "fence lift a")) {
            assertThat(cluster.fails(change)).contains("it is not signed");
            assertThat(cluster.fails(change + as("forged"))).contains("check signature failed");
            assertThat(cluster.fails(change + as("monitor"))).contains("User:monitor has no permission");
            assertThat(cluster.fails(change + as("team"))).contains("User:team has no permission");
        }
        assertThat(admin("fence list -o json")).contains("admin");
        cluster.ok("fence lift a" + as("operator"));
        assertThat(cluster.ok("topic delete orders --yes" + as("team"))).contains("route deleted");
        cluster.fails("kv put PHAROS_UNFINISHED_DefaultCluster TOPIC:other 1" + as("team"));
        cluster.ok("kv put PHAROS_UNFINISHED_DefaultCluster TOPIC:orders 1" + as("team"));
        cluster.ok("topic delete orders --yes" + as("team"));
        assertThat(admin("kv list PHAROS_UNFINISHED_DefaultCluster")).doesNotContain("orders");

        cluster.stopBroker("a");
        privateFile("servers.json", "{\"credentials\": [{\"accessKey\": \"servers\", \"secretKey\": \"s\"}]}");
        assertThat(cluster.fails("kv put space key value" + as("admin"))).contains("rights cannot be checked");
        cluster.ok("kv put space key value" + as("servers"));
    }

    @Test
    void checksOfABrokersReleaseNeedNoRightOnTheCluster() throws Exception {
        secure("a");
        admin("user create team --save " + directory.resolve("team.json"));
        admin("acl grant team All Topic:codes");

        cluster.ok("topic create codes --ttl 1h" + as("team"));

        assertThat(admin("topic describe codes")).contains("1h");
        assertThat(admin("acl denials")).doesNotContain("team");
    }

    @Test
    void teamNotesOnlyItsOwnChangesForAGroupThatIsDown() throws Exception {
        cluster.restartNameServer(1, List.of(SECURED[0], SECURED[3]));
        secure("a", "b");
        admin("user create team --save " + directory.resolve("team.json"));
        admin("acl grant team Get,Create Topic:orders Group:billing");
        cluster.stopBroker("b");

        await().untilAsserted(() -> cluster.ok("kv put PHAROS_CHANGED_b TOPIC:orders 1" + as("team")));
        cluster.ok("kv put PHAROS_CHANGED_b GROUP:billing 1" + as("team"));
        for (String other : List.of(
                "b TOPIC:billing 1",
                "b GROUP:orders 1",
                "b USER:orders 1",
                "b TOPIC:orders text",
                "a TOPIC:orders 1",
                "c TOPIC:orders 1")) {
            assertThat(cluster.fails("kv put PHAROS_CHANGED_" + other + as("team")))
                    .contains("User:team has no permission");
        }
    }

    @Test
    void teamThatFillsTheNotesLeavesAReserveForTheOthers() throws Exception {
        secure("a", "b");
        for (String team : List.of("shop", "bank")) {
            admin("user create " + team + " --secret-file " + privateFile(team, team + "-secret"));
            privateFile(
                    team + ".json",
                    "{\"credentials\": [{\"accessKey\": \"%s\", \"secretKey\": \"%s-secret\"}]}".formatted(team, team));
            admin("acl grant " + team + " All Group:" + team + "-*");
            admin("group create " + team + "-jobs");
        }
        cluster.stopBroker("b");
        Files.writeString(
                directory.resolve("nameserver1/kvConfig.json"),
                IntStream.range(0, 1_000)
                        .mapToObj(i -> "\"TOPIC:shop-old" + i + "\":\"1\"")
                        .collect(Collectors.joining(",", "{\"configTable\":{\"PHAROS_CHANGED_b\":{", "}}}")));
        cluster.restartNameServer(1, List.of(SECURED[0], SECURED[3]));
        AdminClient shop = cluster.newClient().signedBy(new Credential("shop", "shop-secret"));
        for (int i = 0; i < 100; i++) {
            shop.call(cluster.addresses(), new PutKvConfig("PHAROS_CHANGED_b", "GROUP:shop-" + i, "1"));
        }

        assertThat(cluster.expect(0, "group pause shop-jobs" + as("shop")).err())
                .contains("start b only while another broker group runs");
        assertThat(cluster.expect(0, "group pause bank-jobs" + as("bank")).err())
                .doesNotContain("warning");
        assertThat(admin("kv list PHAROS_CHANGED_b"))
                .contains("GROUP:bank-jobs")
                .doesNotContain("GROUP:shop-jobs");
        cluster.ok("kv put PHAROS_CHANGED_b GROUP:shop-0 2" + as("shop"));
    }

    @Test
    void addedGroupGetsTheRotatedSecretInsteadOfTheOneInItsFile() throws Exception {
        secure("a");
        privateFile("servers.json", "{\"credentials\": [{\"accessKey\": \"servers\", \"secretKey\": \"s\"}]}");
        admin("topic create orders");
        admin("user create shop");
        admin("user rotate admin --overlap 0s --save " + directory.resolve("rotated.json"));
        cluster.startBroker("b", SECURED);
        cluster.ok("user create shop --broker b" + as("servers"));

        assertThat(cluster.fails("broker add b" + as("servers"))).contains("b was not opened", "cluster: shop;");
        cluster.ok("user delete shop --broker b --yes" + as("servers"));
        cluster.ok("broker add b" + as("rotated"));

        assertThat(cluster.fails("user list --broker b" + as("admin"))).contains("check signature failed");
        assertThat(cluster.ok("user list --broker b" + as("rotated"))).contains("shop");
    }

    @Test
    void groupThatMissedARevocationDecidesOnlyForItself() throws Exception {
        cluster.restartNameServer(1, List.of(SECURED[0], SECURED[3]));
        secure("a", "b");
        admin("user create former --save " + directory.resolve("former.json"));
        admin("acl grant former All *");
        admin("user update former --disable --broker b");

        for (String change : List.of("kv put space key value", "fence set b --reason x --yes")) {
            assertThat(cluster.fails(change + as("former"))).contains("code 16: broker b: ");
        }
        cluster.ok("fence set a --reason x --yes" + as("former"));

        // A group that cannot decide leaves that to the others.
        cluster.startBroker("open", SECURED[3]);
        assertThat(cluster.fails("fence set open --reason x --yes" + as("former")))
                .contains("code 16: broker b: ");
        admin("fence set open --reason x --yes");
        admin("kv put space key value");
    }

    @Test
    void doctorComparesTheSecuritySettingsOfReplicas() throws Exception {
        cluster.startBroker("a", "clientAllow=127.0.0.1", "proxyAllow=", "operatorAllow=*");
        cluster.startBroker("slave", "brokerName=a", "brokerId=1", "brokerRole=SLAVE");

        await().untilAsserted(() -> assertThat(cluster.fails("doctor"))
                .contains("because it has clientAllow=*, proxyAllow=*", "because it has operatorAllow=*"));
    }

    @Test
    void deletedNameLeavesNoRightAndNoQuotaAlsoAfterAnInterruption() throws Exception {
        LostResponses faults = new LostResponses();
        secure("a");
        cluster.startExtendedBroker("b", faults, SECURED);
        admin("user create shop");
        admin("acl grant shop Sub Topic:orders Topic:kept Topic:planned Group:workers Topic:%DLQ%workers");
        admin("quota set --topic orders --messages-in 5");
        admin("topic create orders");
        admin("topic create kept");
        admin("group create workers");

        faults.arm();
        assertThat(cluster.fails("topic delete orders --yes" + as("admin"))).contains("run the command again");
        cluster.fails("group delete workers --yes" + as("admin"));
        faults.disarm();
        assertThat(admin("topic delete orders --yes")).contains("removed Allow Sub on Topic:orders from shop");
        admin("topic delete kept --keep-rights --yes");
        admin("group delete workers --yes");
        assertThat(cluster.fails("topic delete planned --yes" + as("admin"))).contains("does not exist");

        assertThat(admin("acl list shop"))
                .contains("Topic:kept", "Topic:planned")
                .doesNotContain("orders", "workers");
        assertThat(admin("quota list")).doesNotContain("orders");
    }

    @Test
    void editedExportIsCheckedWholeBeforeAnythingIsWritten() throws Exception {
        secure("a");
        privateFile("servers.json", "{\"credentials\": [{\"accessKey\": \"servers\", \"secretKey\": \"s\"}]}");
        List.of("user create shop", "acl grant shop Pub Topic:orders --from 10.0.0.0/8", "user update shop --disable")
                .forEach(this::admin);
        Path file = directory.resolve("users.json");
        cluster.ok("acl export " + file + " --broker a" + as("servers"));
        String exported = "[{\"username\": \"new\", \"password\": \"hidden\"},\n"
                + Files.readString(file).substring(1);
        List.of("user create later", "acl grant shop Sub Group:billing").forEach(this::admin);
        // The broker stores its first user in the background, which changes that user's source.
        await().untilAsserted(() -> assertThat(admin("user list")).contains("admin super yes 0 stored"));
        String before = admin("acl list") + admin("user list");
        String command = "acl import " + file + " --replace --broker a";

        for (List<String> edit : List.of(
                List.of("sourceIps", "sourceIp", "unknown member [sourceIp]; did you mean sourceIps?"),
                List.of("userStatus", "status", "unknown member [status]"),
                List.of("\"disable\"", "[\"disable\"]", "a single value"),
                List.of("10.0.0.0/8", "10.0.0/99", "sourceIps"),
                List.of("\"Pub\"", "\"Publish\"", "unknown action"),
                List.of("\"shop\"", "\"new\"", "user new appears twice"),
                List.of("\"decision\"", "\"decision\":\"Deny\",\"decision\"", "decision appears twice"),
                List.of("\"admin-secret\"", "\"\"", "needs a password"),
                List.of("\"admin-secret\"", "hidden", "JSON syntax error"))) {
            Files.writeString(file, exported.replace(edit.get(0), edit.get(1)));
            assertThat(cluster.fails(command + as("admin")))
                    .contains("line 2", edit.get(2))
                    .doesNotContain("hidden");
        }
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Files.writeString(file, "\uFEFF\r\n" + exported.replace("\n", "\r\n"), charset);
            assertThat(admin(command + " --dry-run"))
                    .contains(
                            "a would delete user later", "a would delete the entry Allow Sub on Group:billing of shop")
                    .doesNotContain("delete user admin", "entry Allow Pub");
        }
        assertThat(admin("acl list") + admin("user list")).isEqualTo(before);

        assertThat(admin(command)).contains("removed later");
        assertThat(admin("acl list shop")).contains("10.0.0.0/8").doesNotContain("billing");
    }

    @Test
    void documentedRightsSufficeToReadMessagesAndDeadLetters() throws Exception {
        secure("a");
        admin("topic create orders");
        admin("produce orders first --key k");
        admin("topic create %DLQ%billing");
        admin("produce %DLQ%billing dead");
        admin("user create billing --save " + directory.resolve("billing.json"));
        assertThat(cluster.fails("dlq list billing" + as("billing"))).contains("Topic:%DLQ%billing");
        admin("acl grant billing Sub Topic:orders Topic:%DLQ%billing");

        assertThat(cluster.ok("dlq list billing" + as("billing"))).contains("dead");
        assertThat(cluster.ok("message find orders --key k" + as("billing"))).contains("first");
        assertThat(cluster.ok("message trace orders --key k" + as("billing"))).contains("stored");
    }

    @Test
    void eachRepairNeedsItsDocumentedRights() throws Exception {
        secure("a");
        admin("topic create orders -q 1");
        admin("produce orders first");
        admin("group create billing");
        admin("user create oncall --save " + directory.resolve("oncall.json"));
        admin("acl grant oncall Get Topic:orders Group:billing Group:audit Topic:%DLQ%billing");

        deniedUntilGranted("group reset billing -t orders --queue 0 --offset 0", "Update Group:billing Topic:orders");
        String id = admin("group skip billing -t orders --queue 0 --dry-run -o json")
                .replaceAll("(?s).*\"id\":\"(\\w+)\".*", "$1");
        deniedUntilGranted("group skip billing -t orders --queue 0", "Sub Topic:orders");
        admin("acl grant oncall Sub Topic:%DLQ%billing");
        deniedUntilGranted("dlq resend billing --topic orders", "Sub Group:billing");
        admin("acl grant oncall Create Group:billing");
        cluster.ok("group pause billing" + as("oncall"));
        deniedUntilGranted("dlq drop billing --id " + id, "Delete Topic:%DLQ%billing");
        deniedUntilGranted("topic purge orders", "Delete Topic:orders");
        admin("group create audit");
        assertThat(cluster.fails("group pause audit" + as("oncall"))).contains("has no permission");
        deniedUntilGranted("group forget audit -t orders", "Update Group:audit");
    }

    private void deniedUntilGranted(String command, String rights) {
        assertThat(cluster.fails(command + " -y" + as("oncall"))).contains("has no permission");
        admin("acl grant oncall " + rights);
        cluster.ok(command + " -y" + as("oncall"));
    }

    @Test
    void secretsAreShownOnceAndRotated() throws Exception {
        secure("a");
        String secret = admin("user create shop").replaceAll("(?s).*not shown again: (\\S+).*", "$1");
        assertThat(secret).hasSize(32);
        assertThat(admin("user create shop --secret-file " + privateFile("secret", secret + "\n")))
                .contains("exists already")
                .doesNotContain(secret);
        assertThat(cluster.fails("user create shop" + as("admin"))).contains("exists with another secret");
        privateFile("old.json", "{\"credentials\": [{\"accessKey\": \"shop\", \"secretKey\": \"" + secret + "\"}]}");
        admin("acl grant shop Get,List *");

        admin("user rotate shop --save " + directory.resolve("new.json"));
        cluster.ok("topic list" + as("old"));
        admin("user rotate shop --overlap 0s --secret-file " + directory.resolve("new.json"));
        assertThat(cluster.fails("topic list" + as("old"))).contains("check signature failed");
        admin("user update shop --disable");
        assertThat(cluster.fails("topic list" + as("new"))).contains("User:shop is disabled");
        admin("user delete shop --yes");
        assertThat(cluster.fails("user delete admin --yes" + as("admin"))).contains("last super user");
    }

    @Test
    void newGroupGetsTheUsersAndDoctorReportsDifferences() throws Exception {
        secure("a");
        admin("topic create orders");
        admin("user create shop --save " + directory.resolve("shop.json"));
        admin("acl grant shop Pub Topic:orders");
        admin("user rotate shop --save " + directory.resolve("next.json"));
        secure("b");
        assertThat(cluster.fails("doctor" + as("admin"))).contains("shop (only on a)");

        assertThat(admin("broker copy-metadata a b --dry-run")).contains("Users to create on b: shop");
        assertThat(admin("broker copy-metadata a b"))
                .contains("Users created on b: shop")
                .doesNotContain("keep their own");
        admin("doctor");
        admin("group create billing");
        admin("user rotate shop --overlap 0s -b a");
        assertThat(cluster.fails("doctor" + as("admin"))).contains("shop (secret)");
        cluster.stopBroker("a");
        cluster.ok("produce orders m" + as("shop"));
        cluster.ok("produce orders m" + as("next"));

        assertThat(admin("user delete shop --yes")).contains("b ok deleted", "a ok is down");
    }

    /** Apache RocketMQ has the servers' credential among its users, as the group "old" has here. */
    @Test
    void copyOfUsersLeavesOutTheServersCredential() throws Exception {
        secure("a");
        cluster.startBroker("old", SECURED[0], SECURED[1], SECURED[2], SECURED[3].replace("servers", "others"));
        Path file =
                privateFile("plain_acl.yml", "accounts: [{accessKey: servers, secretKey: old-secret, admin: true}]");
        assertThat(admin("acl import " + file))
                .containsPattern("a +ok +0 created")
                .containsPattern("old +ok +1 created");

        assertThat(admin("broker copy-metadata old a --dry-run")).doesNotContain("servers");
        assertThat(cluster.run("doctor" + as("admin")).out()).doesNotContain("users differ");
    }

    @Test
    void importOfAPlainFileCanBeRepeatedAndChangesNoUser() throws Exception {
        secure("a");
        String example =
                blocks("../reference/access-control.md", "### ACL 1.0 files").get(0);
        Path file = privateFile("plain_acl.yml", example + "\nglobalWhiteRemoteAddresses: [192.168.0.*]\n");
        Cli.Result preview = cluster.expect(0, "acl import --dry-run " + file + as("admin"));
        assertThat(preview.out())
                .contains("billing-app Allow Pub on Topic:invoices")
                .doesNotContain("random text");
        assertThat(preview.err()).contains("address lists are not imported");

        assertThat(admin("acl import " + file)).contains("1 created, 0 unchanged");
        assertThat(admin("acl import " + file)).contains("0 created, 1 unchanged");
        Files.writeString(file, example.replace("orders=SUB", "orders=PUB|SUB"));
        assertThat(cluster.fails("acl import " + file + as("admin"))).contains("keep their own secrets and rights");
        cluster.fails("acl check billing-app Pub Topic:orders" + as("admin"));
        Files.writeString(file, example.replace("orders=SUB", "orders=READ"));
        assertThat(cluster.fails("acl import " + file + as("admin"))).contains("line 7: unknown permission [READ]");
    }
}
