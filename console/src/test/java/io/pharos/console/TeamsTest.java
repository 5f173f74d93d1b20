package io.pharos.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.admin.internal.topic.TopicExtension;
import io.pharos.console.auth.SignIn;
import io.pharos.console.auth.UserRole;
import io.pharos.console.auth.UsersFile;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.GroupForbidden;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.internal.group.GetActivity;
import io.pharos.protocol.internal.storage.GetInventory;
import io.pharos.protocol.message.MessageId;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The teams shop and bank share one console. Each has a topic with one message, and a group. */
@Tag(Tags.INTEGRATION)
class TeamsTest {
    private static final String PROXY = "127.0.0.2";

    @TempDir
    private Path directory;

    private ConsoleFixture cluster;
    private Console console;
    private ApiClient root;
    private BrokerClient broker;

    @BeforeEach
    void start() throws Exception {
        cluster = new ConsoleFixture(directory);
        Path credentials = Files.writeString(
                directory.resolve("credentials.json"),
                "{\"credentials\":[{\"accessKey\":\"peers\",\"secretKey\":\"peers-secret\"}]}");
        Files.setPosixFilePermissions(credentials, PosixFilePermissions.fromString("rw-------"));
        BrokerClient anonymous = cluster.startSecuredBroker(
                "a",
                Map.of(
                        "brokerSigned",
                        "true",
                        "credentialsFile",
                        credentials.toString(),
                        "innerClientAuthenticationCredentials",
                        "{\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}"));
        broker = new BrokerClient(cluster.admin.signedBy(new Credential("root", "root-secret")), anonymous.ref());
        console = cluster.startSharedConsole(null, PROXY);
        root = login("root");
        for (String team : List.of("shop", "bank")) {
            root.expect(200, "POST", "/users", "{'name':'%s','secret':'%s-secret'}".formatted(team, team));
            grant(team, "Topic:" + team + "-*", "All");
            grant(team, "Group:" + team + "-*", "All");
            grant(team, "Topic:%DLQ%" + team + "-*", "All");
            grant(team, "Group:TOOLS_CONSUMER", "Sub");
            root.expect(200, "POST", "/topics", "{'name':'%s-orders','queues':1}".formatted(team));
            MessageId id = ConsoleFixture.send(broker, team + "-orders", "body of " + team);
            ConsoleFixture.commit(broker, team + "-billing", team + "-orders", 0);
            ConsoleFixture.makeDeadLetter(broker, team + "-billing", id);
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void grant(String user, String resource, String actions) throws Exception {
        root.expect(
                200,
                "POST",
                "/users/" + user + "/entries",
                "{'resource':'%s','actions':'%s'}".formatted(resource, actions));
    }

    private ApiClient login(String name) throws Exception {
        ApiClient api = new ApiClient(console);
        assertThat(api.expect(200, "POST", "/session", "{'name':'%s','password':'%s-secret'}".formatted(name, name))
                        .toString())
                .doesNotContain("secret", "credential");
        return api;
    }

    private static String body(ApiClient api, String method, String path) throws Exception {
        return api.send(method, "/api" + path, "", "X-Requested-With", "test").body();
    }

    @Test
    void teamSeesAndChangesOnlyItsOwn() throws Exception {
        ApiClient shop = login("shop");
        for (String list : List.of("/topics?all=true", "/groups", "/groups?sort=lag")) {
            assertThat(root.get(list).toString()).contains("bank-");
            assertThat(shop.get(list).toString())
                    .contains("shop-", "\"failures\":[]")
                    .doesNotContain("bank");
        }
        for (String page : List.of("/topics/shop-orders", "/groups/shop-billing")) {
            assertThat(shop.get(page).path("failures")).isEmpty();
        }
        assertThat(body(shop, "POST", "/topics/shop-orders/scan")).contains("body of shop");
        assertThat(body(shop, "GET", "/groups/shop-billing/dead-letters")).contains("body of shop");
        assertThat(root.get("/denials?q=shop").path("denials")).isEmpty();

        assertThat(shop.get("/groups?all=true&sort=age").toString())
                .contains("shop-")
                .doesNotContain("bank");
        shop.expect(200, "POST", "/topics", "{'name':'shop-new'}");
        shop.expect(200, "POST", "/groups/shop-billing/reset", "{'topic':'shop-orders','to':'latest'}");
        shop.expect(200, "POST", "/groups/shop-billing/pause", "");
        shop.expect(200, "POST", "/groups/shop-billing/resume", "");
        for (String count : List.of("1 resent", "0 resent")) {
            assertThat(shop.expect(200, "POST", "/groups/shop-billing/dead-letters/resend", "")
                            .toString())
                    .contains(count);
        }
        shop.expect(
                200, "PATCH", "/topics/shop-new", "{'writeQueues':4,'attributes':['reserve.time=1'],'expire':true}");
        shop.expect(200, "POST", "/topics/shop-orders/purge", "");
        shop.expect(200, "POST", "/groups", "{'name':'shop-audit'}");
        shop.expect(200, "PATCH", "/groups/shop-audit", "{'maxRetries':3}");
        assertThat(root.get("/denials?q=shop").path("denials")).isEmpty();
        shop.expect(200, "DELETE", "/groups/shop-audit", "");
        shop.expect(200, "DELETE", "/topics/shop-new", "");
        assertThat(body(shop, "DELETE", "/topics/bank-order")).doesNotContain("bank-orders");
        assertThat(shop.send("POST", "/api/topics", "{\"name\":\"bank-new\"}", "X-Requested-With", "test")
                        .body())
                .contains("no permission");
        shop.expect(403, "POST", "/brokers/a/drain", "");
        for (String route : console.routes().stream()
                .filter(each -> each.matches(".*\\{(topic|group|user)}.*"))
                .toList()) {
            String[] request = route.replace("/api", "")
                    .replace("{topic}", "bank-orders")
                    .replace("{group}", "bank-billing")
                    .replace("{user}", "bank")
                    .split(" ", 2);
            assertThat(body(shop, request[0], request[1])).as(route).doesNotContain("body of bank", "\"ok\":true");
        }
        cluster.awaitRoute("bank-orders", 1);
        assertThat(body(login("bank"), "GET", "/topics/bank-orders/messages")).contains("body of bank");

        root.expect(200, "PATCH", "/users/shop", "{'enabled':false}");
        assertThat(body(shop, "POST", "/topics/shop-orders/scan")).doesNotContain("body of shop");
    }

    @Test
    void teamSeesNoSeriesLettersOrFindingsOfAnother() throws Exception {
        ConsoleFixture.commit(broker, "bank-reports", "shop-orders", 0);
        for (String group : List.of("shop-billing", "bank-billing")) {
            root.expect(200, "POST", "/groups/" + group + "/pause", "");
        }
        console.sample();
        console.sample();
        ApiClient shop = login("shop");

        assertThat(List.of(latestLag(root, ""), latestLag(root, "/topics/shop-orders")))
                .containsExactly(3L, 2L);
        assertThat(List.of(
                        latestLag(shop, ""),
                        latestLag(shop, "/groups/shop-billing"),
                        latestLag(shop, "/topics/shop-orders")))
                .containsExactly(1L, 1L, 0L);
        assertThat(shop.get("/groups").findValuesAsText("pending")).containsExactly("1");
        assertThat(shop.get("/doctor").toString()).contains("shop-billing").doesNotContain("bank");
        assertThat(root.get("/doctor").toString()).contains("bank-billing");
        assertThat(shop.get("/access").get("cluster").asBoolean()).isFalse();
        assertThat(root.get("/denials").path("denials").findValuesAsText("user"))
                .doesNotContain("shop", "servers");
        AdminClient view = cluster.admin.viewOf(new Credential("shop", "shop-secret"));
        assertThat(view.read(broker.ref().address(), new GetInventory(), GetInventory.Answer::decode)
                        .toString())
                .contains("shop-orders", "shop-billing")
                .doesNotContain("bank");
        assertThatThrownBy(() -> view.call(broker.ref().address(), new GetActivity()))
                .hasMessageContaining("no permission");
        shop.expect(403, "GET", "/groups/bank-billing/history", "");
        shop.expect(403, "GET", "/topics/bank-orders/history", "");

        grant("bank", "Cluster:DefaultCluster", "Get");
        assertThat(login("bank").get("/access").get("cluster").asBoolean()).isTrue();
    }

    private static long latestLag(ApiClient api, String subject) throws Exception {
        JsonNode points = api.get(subject + "/history").get("points");
        return points.get(points.size() - 1).get("lag").asLong();
    }

    @Test
    void consoleWithoutTheRightForChartsSaysSoAndDoesNotKeepAsking() throws Exception {
        Console limited = cluster.startConsoleAs("shop");
        for (int i = 0; i < 3; i++) {
            limited.sample();
        }

        assertThat(root.get("/denials?q=shop").findValuesAsText("count")).containsExactly("1");
        assertThat(new ApiClient(limited).get("/history").get("failures").toString())
                .contains("no permission");
    }

    @Test
    void teamCountsDeadLettersAndResetsByTimeWithoutTheToolsGroup() throws Exception {
        root.expect(200, "DELETE", "/users/shop/entries", "{'resource':'Group:TOOLS_CONSUMER'}");
        AdminClient shop = cluster.admin.actingAs(new Credential("shop", "shop-secret"));

        assertThat(new DeadLetters(shop).counts().value())
                .containsExactly(new DeadLetters.Count("shop-billing", "a", 1, 1));
        for (String topic : List.of("%DLQ%bank-billing", "shop-orders")) {
            assertThatThrownBy(() -> new BrokerClient(shop, broker.ref()).lag("TOOLS_CONSUMER", topic))
                    .hasMessageContaining("no permission");
        }
        long stored =
                new QueueCursor(broker, "shop-orders", 0, 0, 1).next().get(0).storeMillis();
        for (long after : List.of(0L, 1L)) {
            assertThat(new OffsetReset(
                                    shop,
                                    Scope.ALL,
                                    "shop-billing",
                                    "shop-orders",
                                    Instant.ofEpochMilli(stored + after))
                            .preview())
                    .map(OffsetReset.Move::to)
                    .containsExactly(after);
        }
    }

    @Test
    void deletionOfAGroupIsRefusedAtOnceWithoutTheRightToItsDeadLetters() throws Exception {
        root.expect(200, "DELETE", "/users/shop/entries", "{'resource':'Topic:%DLQ%shop-*'}");
        ApiClient shop = login("shop");

        assertThat(shop.expect(403, "DELETE", "/groups/shop-billing", "").toString())
                .contains("CHECK_GROUP_DELETION", "%DLQ%shop-billing");
        shop.expect(200, "POST", "/groups", "{'name':'shop-audit'}");
        shop.expect(200, "DELETE", "/groups/shop-audit", "");
        login("bank").expect(200, "DELETE", "/groups/bank-billing", "");
    }

    @Test
    void changeIsPlannedFromWhatConcernsTheTeam() throws Exception {
        BrokerClient shop =
                new BrokerClient(cluster.admin.actingAs(new Credential("shop", "shop-secret")), broker.ref());
        grant("shop", "Topic:blind", "Create");
        root.expect(200, "POST", "/topics", "{'name':'blind','queues':1}");
        ConsoleFixture.commit(broker, "bank-reports", "shop-orders", 0);

        assertThat(shop.topics())
                .containsKeys("shop-orders", "blind")
                .doesNotContainKeys("bank-orders", "%DLQ%bank-billing");
        assertThat(shop.groups()).containsOnlyKeys("shop-billing");
        assertThat(shop.offsets().entries().keySet())
                .map(GroupTopic::group)
                .containsOnly("shop-billing", "bank-reports");
        assertThat(shop.config().values().toString() + shop.runtime())
                .doesNotContain("root", "servers", "storePath", "putTps");
        ApiClient api = login("shop");
        assertThat(api.expect(409, "PATCH", "/topics/shop-orders", "{'attributes':['reserve.time=1']}")
                        .toString())
                .contains("retention changes");
        assertThatThrownBy(() -> TopicExtension.extend(
                        List.of(shop), shop, TopicAdmin.defaults("shop-orders"), permission -> {}))
                .hasMessageContaining("group bank-reports");
        SetRequestMode pops = new SetRequestMode("shop-orders", "shop-billing", true, 0);
        broker.call(pops);
        broker.call(new SetRequestMode("bank-orders", "bank-billing", true, 0));
        assertThat(TopicExtension.requestModes(List.of(shop))).containsExactly(pops);
        broker.call(new GroupForbidden("bank-billing", "shop-orders", false));
        assertThatThrownBy(() -> TopicExtension.extend(
                        List.of(shop), shop, TopicAdmin.defaults("shop-orders"), permission -> {}))
                .hasMessageContaining("group bank-billing");
        assertThatThrownBy(broker::offsets).hasMessageContaining("plane broker");
        assertThatThrownBy(() -> new BrokerClient(
                                cluster.admin.signedBy(new Credential("shop", "shop-secret")), broker.ref())
                        .topics())
                .hasMessageContaining("no permission");
    }

    @Test
    void whatATeamMayNotSeeIsNeitherMissingNorEmpty() throws Exception {
        ApiClient shop = login("shop");
        shop.expect(403, "GET", "/topics/bank-orders", "");
        shop.expect(403, "GET", "/groups/bank-billing", "");
        shop.expect(404, "GET", "/topics/shop-missing", "");
        shop.expect(404, "GET", "/groups/shop-missing", "");
        grant("shop", "Group:bank-billing", "Get");
        assertThat(body(shop, "GET", "/groups/bank-billing/dead-letters")).contains("no permission");

        root.expect(200, "POST", "/topics", "{'name':'bank-chats','queues':1,'attributes':['message.type=LITE']}");
        for (String group : List.of("shop-gateways", "bank-gateways")) {
            root.expect(
                    200,
                    "POST",
                    "/groups",
                    "{'name':'%s','attributes':['lite.bind.topic=bank-chats']}".formatted(group));
        }
        grant("shop", "Topic:bank-chats", "Pub,Sub");
        ConsoleFixture.makeDeadLetter(
                broker,
                "shop-gateways",
                ConsoleFixture.send(broker, "bank-chats", 0, new byte[1], "__LITE_TOPIC\1alice\2"));
        assertThat(shop.get("/groups").toString()).contains("shop-billing", "shop-gateways", "\"failures\":[]");
        assertThat(body(shop, "POST", "/groups/shop-gateways/dead-letters/resend"))
                .contains("no permission");
        grant("shop", "Topic:bank-chats", "Get");
        assertThat(body(shop, "POST", "/groups/shop-gateways/dead-letters/resend"))
                .contains("bank-gateways would receive them again");
        assertThat(broker.ranges("bank-chats", 1).get(0).max()).isEqualTo(1);
    }

    @Test
    void teamsTopicDoesNotOpenOnABrokerWithoutUsers() throws Exception {
        root.expect(200, "DELETE", "/topics/bank-orders", "");
        BrokerClient open = cluster.startBroker("open", Map.of());

        for (String team : List.of("shop", "bank")) {
            TopicAdmin topics = new TopicAdmin(cluster.admin.actingAs(new Credential(team, team + "-secret")));
            assertThat(topics.create(Scope.ALL, team + "-new", new TopicChange(1, 1, null, null, Map.of()))
                            .toString())
                    .contains("would admit callers");
            assertThat(open.topics()).doesNotContainKey(team + "-new");
        }
    }

    @Test
    void loginNeedsTheSecretAndBrokersThatCheckIt() throws Exception {
        ApiClient api = new ApiClient(console);
        api.expect(401, "GET", "/topics", "");
        api.expect(401, "POST", "/session", "{'name':'root','password':'wrong'}");
        assertThat(api.send("GET", "/api/session", "", SignIn.DEFAULT_HEADER, "root")
                        .statusCode())
                .isEqualTo(401);
        root.expect(200, "PATCH", "/brokers/a/config", "{'key':'accessReportOnly','value':'true'}");
        assertThat(api.expect(409, "POST", "/session", "{'name':'shop','password':'wrong'}")
                        .toString())
                .contains("accessReportOnly");
    }

    /** The location is that of the manual. */
    @Test
    void nginxNamesTheUser() throws Exception {
        Path users = directory.resolve("users");
        UsersFile.put(users, "vera", UserRole.VIEWER, "veras password");
        String manual = Files.readString(Path.of("../docs/start/console.md"));
        String location = manual.split("```nginx|```(?=\\s+The proxy)", -1)[1]
                .replace(
                        "http://10.0.0.5:8080",
                        cluster.startSharedConsole(users, PROXY).url())
                .replace(
                        "/etc/nginx/people",
                        Files.writeString(directory.resolve("people"), "shop:{PLAIN}p\nvera:{PLAIN}p\nguest:{PLAIN}p\n")
                                .toString());
        String address = "127.0.0.1:" + TestPorts.reserve();
        Process nginx = startNginx("listen " + address + "; proxy_bind " + PROXY + ";" + location);
        try {
            ApiClient api = new ApiClient("http://" + address);
            await().atMost(ConsoleFixture.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> api.send("GET", "/", "").statusCode() == 401);
            assertThat(through(api, "shop", "/topics")).contains("shop-orders").doesNotContain("bank");
            assertThat(through(api, "vera", "/session")).contains("viewer", "proxied");
            assertThat(through(api, "guest", "/topics")).contains("does not exist");
        } finally {
            nginx.destroyForcibly().waitFor();
        }
    }

    /** The proxy must replace the name that the browser sends. */
    private static String through(ApiClient proxy, String person, String path) throws Exception {
        return proxy.send(
                        "GET",
                        "/api" + path,
                        "",
                        SignIn.DEFAULT_HEADER,
                        "root",
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString((person + ":p").getBytes(UTF_8)))
                .body();
    }

    private Process startNginx(String server) throws IOException {
        String temporary = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(kind -> kind + "_temp_path " + kind + ";")
                .collect(Collectors.joining());
        Path config = Files.writeString(
                directory.resolve("nginx.conf"),
                "daemon off; master_process off; user " + System.getProperty("user.name")
                        + "; pid nginx.pid; events {} http { access_log off; " + temporary + " server { " + server
                        + " } }");
        try {
            return new ProcessBuilder("nginx", "-e", "stderr", "-p", directory.toString(), "-c", config.toString())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException missing) {
            System.out.println("NOT TESTED: single sign-on, because the PATH lacks nginx");
            Assumptions.assumeFalse(System.getenv().getOrDefault("CI", "").isEmpty());
            throw missing;
        }
    }
}
