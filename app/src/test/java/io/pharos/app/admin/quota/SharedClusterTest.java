package io.pharos.app.admin.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.doctor.Doctor;
import io.pharos.admin.internal.doctor.Finding;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.Main;
import io.pharos.app.fixture.ServerProcess;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.console.Console;
import io.pharos.console.ConsoleConfig;
import io.pharos.console.auth.SignIn;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.BusyMachine;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * In a secured cluster with 5,000 topics and 10,000 groups, team big goes to one limit after the other, and team small keeps working.
 * The brokers have half of the default heap, and the name server a quarter, so that their limits are reached sooner.
 */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SOAK)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SharedClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int QUEUES = 512;

    private final Node first = new Node("a");
    private final Node second = new Node("b");

    /** It has none of the 5,000 topics, so its own limit lies beyond the name server's. */
    private final Node added = new Node("c");

    private final Deque<AutoCloseable> running = new ArrayDeque<>();
    private final HttpClient http =
            HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    private AdminConfig config;
    private AdminClient root;
    private AdminClient big;
    private AdminClient small;
    private String consoleUrl;

    private record Node(String name, String address, int metricsPort) {
        Node(String name) {
            this(name, "127.0.0.1:" + TestPorts.reserve(), TestPorts.reserve());
        }
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        String names = "127.0.0.1:" + TestPorts.reserve();
        List<ServerProcess> servers = new ArrayList<>();
        servers.add(keep(new ServerProcess(
                List.of("-Xmx64m"),
                Main.class,
                List.of(
                        "nameserver",
                        "--listen",
                        names,
                        "--data",
                        directory.resolve("names").toString(),
                        "--set",
                        "metricsPort=-1"))));
        for (Node node : List.of(first, second, added)) {
            servers.add(keep(startBroker(directory, node, names)));
        }
        for (ServerProcess server : servers) {
            server.untilReady();
            server.discardOutput();
        }
        config = new AdminConfig(List.of(names), TIMEOUT, null, credential("root"));
        root = keep(new AdminClient(config, Clock.system()));
        big = root.signedBy(credential("big"));
        small = root.signedBy(credential("small"));
        await().atMost(TIMEOUT).until(() -> Roster.read(root).brokers().size() == 3);
        List.of(first, second, added).forEach(this::addTeams);
        root.map(List.of(first, second), this::populate);
        Console console = keep(Console.bind(
                new ConsoleConfig(
                        config,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        null,
                        Set.of(),
                        TIMEOUT,
                        null,
                        new SignIn(true, null, SignIn.DEFAULT_HEADER)),
                Clock.system()));
        console.start();
        consoleUrl = console.url();
        post("/api/session", "{\"name\":\"small\",\"password\":\"small-secret\"}");
    }

    private <T extends AutoCloseable> T keep(T resource) {
        running.push(resource);
        return resource;
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable resource : running) {
            resource.close();
        }
    }

    @Test
    @Order(1)
    void listAndDoctorSendNoRequestForEachRunningGroup() throws Exception {
        try (AdminClient consumers = new AdminClient(config, Clock.system())) {
            for (int from = 0; from < 10_000; from += HeartBeatBody.MOST_GROUPS) {
                SortedMap<String, Membership> groups = new TreeMap<>();
                IntStream.range(from, from + HeartBeatBody.MOST_GROUPS)
                        .forEach(n -> groups.put(
                                "g" + n,
                                new Membership(
                                        "g" + n,
                                        "CONSUME_ACTIVELY",
                                        "CLUSTERING",
                                        "CONSUME_FROM_FIRST_OFFSET",
                                        false,
                                        new TreeMap<>(Map.of(topicOf(n), Subscription.toTags(topicOf(n), "*", 1))))));
                consumers.call(
                        first.address, HeartBeat.of(new HeartBeatBody("c" + from, new TreeSet<>(), groups, 0, false)));
            }
            long began = System.nanoTime();
            List<GroupAdmin.Summary> groups =
                    new GroupAdmin(root).list(Scope.ALL, false).value();
            System.out.printf("list of %d groups: %d ms%n", groups.size(), (System.nanoTime() - began) / 1_000_000);
            assertThat(groups)
                    .hasSize(10_000)
                    .allMatch(group -> group.members() == 1)
                    .filteredOn(group -> group.lag() == 2 && group.ageMillis() != null)
                    .hasSize(1_000);
            assertThat(new Doctor(root).examine()).noneMatch(finding -> finding.check() == Finding.Check.NOT_CHECKED);
        }
        Map<Boolean, Double> requests = metrics(first, "rocketmq_rpc_latency_milliseconds_count")
                .collect(Collectors.partitioningBy(
                        line -> line.contains("update_consumer_offset"),
                        Collectors.summingDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))));
        assertThat(requests.get(true)).isPositive();
        assertThat(requests.get(false)).isLessThan(5_000);
    }

    @Test
    @Order(2)
    void queuesWithPopState() throws Exception {
        createTopic(second, "big-pops", QUEUES, Map.of());
        createGroup(second, "big-all", Map.of("+pop.broadcast", "true"));
        fill(second, "group[big-all]", n -> new NamedPop(pop("big-all", "big-pops"), "client" + n, 0));
        checkSmall(second, "pops", "pop", "group[big-all]");
        root.call(second.address, new DeleteTopicInBroker("big-pops"));
    }

    @Test
    @Order(3)
    void idsInDeduplicationWindows() throws Exception {
        createTopic(first, "big-ids", 1, Map.of("+dedup.window", "1h"));
        fill(first, "topic[big-ids]", n -> send("big-ids", Map.of("UNIQ_KEY", "id" + n)));
        checkSmall(first, "ids", "deduplication", "topic[big-ids]");
    }

    @Test
    @Order(4)
    void liteSubscriptions() throws Exception {
        for (String name : List.of("big-chats", "small-chats")) {
            createTopic(second, name, 1, Map.of("+message.type", LiteTopics.TYPE));
            createGroup(second, name, Map.of("+" + LiteGroup.BIND_TOPIC, name));
        }
        fill(second, "group[big-chats]", n -> subscribe("big-chats", n));
        small.call(second.address, subscribe("small-chats", 0));
        checkSmall(second, "lite", "lite subscriptions", "group[big-chats]");
    }

    /** A pop with a long filter counts as several, and each topic may take half of what is left. */
    @Test
    @Order(5)
    void waitingPops() throws Exception {
        createGroup(second, "big-waits", Map.of());
        createGroup(second, "small-waits", Map.of());
        createTopic(second, "small-waits", 1, Map.of());
        List<TopicConfig> topics =
                IntStream.range(0, 24).mapToObj(n -> topic("big-waits" + n, 1)).toList();
        root.call(second.address, new CreateTopics(topics));
        try (EventLoop timer = new EventLoop("timer");
                RemotingClient client =
                        new RemotingClient("big", RemotingClientConfig.DEFAULT, Clock.system(), timer)) {
            for (int n = 0; n < topics.size(); n++) {
                Request request = new SignedRequest(
                        waitingPop("big-waits", topics.get(n).name(), 600_000, "x".repeat(Math.max(1, 65_536 >> n))),
                        credential("big"));
                CompletableFuture<?>[] pops = Stream.generate(
                                () -> client.call(second.address, request, Duration.ofMinutes(10)))
                        .limit(32)
                        .toArray(CompletableFuture<?>[]::new);
                assertThat(((Command) CompletableFuture.anyOf(pops).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                                .remark())
                        .contains("group[big-waits]");
            }
            assertThat(small.call(
                                    second.address,
                                    waitingPop("small-waits", "small-waits", 200, "tag"),
                                    PopCodes.POLLING_TIMEOUT)
                            .code())
                    .isEqualTo(PopCodes.POLLING_TIMEOUT);
            checkSmall(second, "polls", "waiting pops", "group[big-waits]");
        }
    }

    @Test
    @Order(6)
    void consumerOffsets() throws Exception {
        createGroup(added, "big-offsets", Map.of());
        List<String> topics = new ArrayList<>();
        fillInBatches("group[big-offsets]", size -> {
            String topic = "big-offsets" + topics.size();
            topics.add(topic);
            createTopic(added, topic, 8 * size, Map.of());
            big.call(added.address, new InvokeBrokerToResetOffset("big-offsets", topic, -1, null, -1, true));
        });
        checkSmall(added, "offsets", "consumer offsets", "group[big-offsets]");
        root.call(added.address, new DeleteGroup("big-offsets", true));
    }

    /** Transactions, topics and groups come last, because they stay. */
    @Test
    @Order(7)
    void openTransactions() throws Exception {
        createTopic(second, "big-halves", 1, Map.of());
        fill(second, "topic[big-halves]", n -> half("big-halves", "id" + n));
        checkSmall(second, "halves", "transactions", "topic[big-halves]");
    }

    @Test
    @Order(8)
    void topicsOfABroker() throws Exception {
        fillTopics(first, 0, "creator[user big]");
        checkSmall(first, "topics", " topics, and", "creator[user big]");
    }

    @Test
    @Order(9)
    void routesOfTheNameServer() throws Exception {
        fillTopics(added, 1_000_000, "the routes of a name server");
        checkSmall(added, "routes", "name server's routes", "creator[user big]");
    }

    @Test
    @Order(10)
    void groups() throws Exception {
        AtomicInteger next = new AtomicInteger();
        fillInBatches(
                "creator[user big]",
                size -> big.call(
                        added.address,
                        new CreateGroups(
                                longNames(next, size, 120).map(GroupConfig::of).toList())));
        checkSmall(added, "groups", " groups", "creator[user big]");
    }

    private void fillTopics(Node node, int firstNumber, String refusal) {
        AtomicInteger next = new AtomicInteger(firstNumber);
        fillInBatches(
                refusal,
                size -> big.call(
                        node.address,
                        new CreateTopics(longNames(next, size, 127)
                                .map(name -> topic(name, 1))
                                .toList())));
    }

    /** Such a name counts several times. */
    private static Stream<String> longNames(AtomicInteger next, int count, int length) {
        return Stream.generate(() -> "big-" + "x".repeat(length - 12) + "%08d".formatted(next.getAndIncrement()))
                .limit(count);
    }

    private static ServerProcess startBroker(Path directory, Node node, String nameServer) throws IOException {
        Path settings = Files.write(
                directory.resolve(node.name + ".conf"),
                List.of(
                        "namesrvAddr=" + nameServer,
                        "brokerName=" + node.name,
                        "metricsPort=" + node.metricsPort,
                        "dedupMaxIds=4000",
                        "maxLiteSubscriptionCount=1600",
                        "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}",
                        BusyMachine.SETTING,
                        "mappedFileSizeCommitLog=33554432",
                        "authenticationEnabled=true",
                        "authorizationEnabled=true",
                        "initAuthenticationUser={\"username\":\"root\",\"password\":\"root-secret\"}"));
        return new ServerProcess(
                List.of("-Xmx128m"),
                Main.class,
                List.of(
                        "broker",
                        "-c",
                        settings.toString(),
                        "--listen",
                        node.address,
                        "--data",
                        directory.resolve(node.name).toString()));
    }

    private void addTeams(Node node) {
        for (String team : List.of("big", "small")) {
            root.call(
                    node.address,
                    new AddUser(new UserDetails(
                            new UserInfo(team, team + "-secret", false, true),
                            List.of(
                                    AclEntry.allow("Topic:" + team + "-*", AclAction.ALL),
                                    AclEntry.allow("Group:" + team + "-*", AclAction.ALL)))));
        }
    }

    /** Every tenth group lags. The others have offsets only on the first broker. */
    private Node populate(Node node) {
        root.call(
                node.address,
                new CreateTopics(IntStream.range(0, 5_000)
                        .mapToObj(n -> topic("t" + n, 4))
                        .toList()));
        for (int from = 0; from < 10_000; from += 5_000) {
            root.call(
                    node.address,
                    new CreateGroups(IntStream.range(from, from + 5_000)
                            .mapToObj(n -> GroupConfig.of("g" + n))
                            .toList()));
        }
        root.call(node.address, send("t0", Map.of()));
        root.map(
                IntStream.range(0, 10_000)
                        .filter(n -> node.equals(first) || n % 10 == 9)
                        .boxed()
                        .toList(),
                n -> root.call(node.address, new UpdateConsumerOffset("g" + n, topicOf(n), 0, 0)));
        return node;
    }

    private static String topicOf(int group) {
        return "t" + (group % 10 == 9 ? 0 : 1 + group % 4_999);
    }

    private void createTopic(Node node, String name, int queues, Map<String, String> attributes) {
        root.call(node.address, new CreateTopic(topic(name, queues).withAttributes(attributes), "", null));
    }

    private void createGroup(Node node, String name, Map<String, String> attributes) {
        root.call(node.address, new CreateGroup(GroupConfig.of(name).withAttributes(attributes)));
    }

    private void fill(Node node, String refusal, IntFunction<Request> requests) {
        assertThatThrownBy(() -> root.map(
                        IntStream.range(0, 200_000).boxed().toList(),
                        n -> big.call(node.address, requests.apply(n), PopCodes.POLLING_TIMEOUT)))
                .hasMessageContaining(refusal);
    }

    /** Large batches are cheap, and small ones leave nothing but the reserve. */
    private static void fillInBatches(String refusal, IntConsumer batch) {
        for (int size : List.of(4_096, 1_024, 256, 64, 16, 4, 1)) {
            assertThatThrownBy(() -> IntStream.range(0, 100).forEach(n -> batch.accept(size)))
                    .hasMessageContaining(refusal);
        }
    }

    /** Team small creates, sends, receives and opens its pages. The alerts have their series, and doctor names the owner. */
    private void checkSmall(Node node, String name, String entries, String owner) throws Exception {
        String own = "small-" + name;
        post(
                "/api/topics",
                "{\"name\":\"%s\",\"queues\":%d,\"attributes\":[\"dedup.window=1h\"]}".formatted(own, QUEUES));
        post("/api/groups", "{\"name\":\"%s\"}".formatted(own));
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> root.read(
                                        config.nameServers().get(0),
                                        new GetRouteInfo(own, true, false, null, null),
                                        RouteCodec::decode)
                                .queues()
                                .size()
                        == 3);
        small.call(node.address, send(own, Map.of("UNIQ_KEY", "plain")));
        small.call(node.address, half(own, own));
        small.call(node.address, new UpdateConsumerOffset(own, own, 0, 0));
        assertThat(small.call(node.address, pop(own, own)).body().remaining()).isPositive();
        for (String page : List.of("/api/groups?sort=lag", "/api/topics", "/api/topics/" + own, "/api/groups/" + own)) {
            assertThat(fetch(HttpRequest.newBuilder(URI.create(consoleUrl + page))))
                    .contains(own, "\"failures\":[]")
                    .doesNotContain("big-");
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                metrics(node.equals(added) ? first : node, "rocketmq_consumer_lag_latency")
                                        .filter(line -> line.contains("\"t0\""))
                                        .count())
                        .isEqualTo(1_000));
        assertThat(new Doctor(root).examine())
                .filteredOn(finding -> finding.check() == Finding.Check.LIMIT
                        && finding.subject().equals(node.name))
                .anyMatch(finding ->
                        finding.problem().contains(entries) && finding.problem().contains(owner));
    }

    /** A broker ends a scrape after ten seconds, which a loaded machine can exceed. */
    private Stream<String> metrics(Node node, String prefix) {
        HttpRequest scrape = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.metricsPort + "/metrics"))
                .build();
        return await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> http.send(scrape, HttpResponse.BodyHandlers.ofString()),
                        response -> response.statusCode() == 200)
                .body()
                .lines()
                .filter(line -> line.startsWith(prefix));
    }

    private static PopMessage waitingPop(String group, String topic, long millis, String tag) {
        return new PopMessage(group, topic, -1, 1, 60_000, millis, 0, true, Subscription.TAG, tag, false, null);
    }

    private static Request subscribe(String name, int client) {
        List<String> names =
                IntStream.range(0, 10).mapToObj(n -> client + "-" + n).toList();
        return new ChangeLiteSubscriptions(List.of(
                new LiteSubscription(LiteSubscription.Action.PARTIAL_ADD, "client" + client, name, name, names, null)));
    }

    private void post(String path, String json) throws IOException, InterruptedException {
        fetch(HttpRequest.newBuilder(URI.create(consoleUrl + path))
                .header("X-Requested-With", "test")
                .POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    private String fetch(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response =
                http.send(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
        return response.body();
    }

    private static Credential credential(String user) {
        return new Credential(user, user + "-secret");
    }

    private static TopicConfig topic(String name, int queues) {
        return new TopicConfig(name, queues, queues, 6, 0, false, "SINGLE_TAG", Map.of());
    }

    private static PopMessage pop(String group, String topic) {
        return new PopMessage(group, topic, -1, 1, 60_000, 0, 0, true, null, null, false, null);
    }

    private static SendMessage half(String topic, String id) {
        return send(topic, Map.of("TRAN_MSG", "true", "PGROUP", "p", "UNIQ_KEY", id));
    }

    private static SendMessage send(String topic, Map<String, String> properties) {
        return new SendMessage(
                SendMessage.Form.SHORT,
                "p",
                topic,
                "TBW102",
                1,
                0,
                0,
                1,
                0,
                MessageProperties.format(properties),
                0,
                false,
                null,
                false,
                ByteBuffer.allocate(1));
    }
}
