package io.pharos.http;

import static io.pharos.http.ProblemCode.ACCESS_DENIED;
import static io.pharos.http.ProblemCode.TOO_MANY_REQUESTS;
import static io.pharos.http.ProblemCode.UNAUTHENTICATED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.pharos.admin.PharosAdmin;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.http.ApiClient.Reply;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.internal.PortGuard;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.TestCluster;
import io.pharos.testcluster.Users;
import io.pharos.testkit.TestCertificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Users, rights, quotas and TLS. The topics are on the group b, so a forwards all requests. */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpAccessTest {
    private static final String SECRET = "sé:cret";

    private TestCertificate certificate;
    private TestCluster cluster;
    private List<ApiClient> brokers;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        certificate = TestCertificate.create(directory, "localhost");
        cluster = TestCluster.local(directory)
                .secured()
                .master(
                        "a",
                        "tls.server.certPath=" + certificate.certificate(),
                        "tls.server.keyPath=" + certificate.key())
                .master("b", "autoCreateSubscriptionGroup=false")
                .start();
        brokers = List.of(ApiClient.open(cluster.broker("a-1")), ApiClient.open(cluster.broker("b-1")));
        try (PharosAdmin admin = PharosAdmin.builder(cluster.namesrvAddr())
                .credentials("root", "root-secret")
                .connect()) {
            admin.groups().create("workers", 2, Map.of());
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private void asRoot(BrokerNode node, Request request) {
        Command response = node.server()
                .core()
                .cluster()
                .call(node.address(), new SignedRequest(request, Users.ROOT), Duration.ofMinutes(1))
                .join();
        assertThat(response.code()).as(response.remark()).isZero();
    }

    /** Creates a user, and a topic of the same name on which it has these rights. */
    private void addUser(String name, AclAction... actions) {
        addUser(name, Map.of(), AclEntry.allow("Topic:" + name, actions));
    }

    private void addUser(String name, Map<String, String> topicAttributes, AclEntry onTopic) {
        asRoot(
                cluster.broker("b-1"),
                new CreateTopic(
                        new TopicConfig(name, 1, 1, 6, 0, false, "SINGLE_TAG", topicAttributes), "TBW102", null));
        List<AclEntry> rights = List.of(onTopic, AclEntry.allow("Group:*", AclAction.SUB));
        cluster.brokers()
                .forEach(node ->
                        asRoot(node, new AddUser(new UserDetails(new UserInfo(name, SECRET, false, true), rights))));
        await().until(() -> cluster.broker("a-1")
                .server()
                .core()
                .cluster()
                .route(name)
                .join()
                .isPresent());
    }

    @Test
    void guessesAreThrottledOnAConnectionThatHasCarriedTheRightSecret() {
        addUser("guessed", AclAction.PUB);
        ApiClient broker = brokers.get(1);
        broker.as("guessed", SECRET).send("guessed", "x").ok();

        await().pollInterval(Duration.ofMillis(1))
                .untilAsserted(() ->
                        broker.as("guessed", "wrong").send("guessed", "x").refused(TOO_MANY_REQUESTS, "too often"));
        await().untilAsserted(
                        () -> broker.as("guessed", SECRET).send("guessed", "x").ok());
    }

    @Test
    void onlyAUserWithItsSecretIsServed() {
        addUser("owner", AclAction.PUB, AclAction.SUB);
        for (ApiClient broker : brokers) {
            Reply anonymous = broker.send("owner", "x").refused(UNAUTHENTICATED).storedNothing();
            assertThat(anonymous.headers().firstValue("WWW-Authenticate"))
                    .get()
                    .asString()
                    .startsWith("Basic ");
            broker.with("Authorization", "Bearer token").send("owner", "x").refused(UNAUTHENTICATED);
            broker.with("Authorization", "Basic !").send("owner", "x").refused(UNAUTHENTICATED, "Base64");
            broker.as("owner", "").send("owner", "x").refused(UNAUTHENTICATED);
            broker.as("nobody", SECRET).send("owner", "x").refused(UNAUTHENTICATED, "not found");

            ApiClient owner = broker.as("owner", SECRET);
            owner.send("owner", "mine").ok();
            // On the connection that the owner has just used.
            broker.as("owner", "wrong").receive("workers", "owner", "").refused(UNAUTHENTICATED);
            Reply received = owner.receive("workers", "owner", "{'max':9}");
            assertThat(received.texts()).containsExactly("mine");
            broker.ack("workers", "owner", received.receipts()).refused(UNAUTHENTICATED);
            owner.ack("workers", "owner", received.receipts()).ok();
            owner.receive("absent", "owner", "").refused(ProblemCode.GROUP_NOT_FOUND);
        }
    }

    @Test
    void rightsApplyToEachOperation() {
        addUser("writer", AclAction.PUB);
        addUser("reader", AclAction.SUB);
        ApiClient root = brokers.get(1).as("root", "root-secret");
        root.send("writer", "x").ok();
        List<String> receipts = root.receive("workers", "writer", "").receipts();
        String handle = root.send("reader", "x", "Pharos-Delay", "1h").ok().field("recallHandle");

        for (ApiClient broker : brokers) {
            ApiClient writer = broker.as("writer", SECRET);
            writer.receive("workers", "writer", "{'waitSeconds':60}").refused(ACCESS_DENIED, "Topic:writer");
            writer.ack("workers", "writer", receipts).refused(ACCESS_DENIED);
            writer.extend("workers", "writer", receipts, 0).refused(ACCESS_DENIED);
            for (String outcome : List.of("", ",'cause':'x','deadLetter':true")) {
                String failure = "{'failures':[{'receipt':'" + receipts.get(0) + "'" + outcome + "}]}";
                writer.post(Operation.ACK, "workers", "writer", failure).join().refused(ACCESS_DENIED);
            }
            ApiClient reader = broker.as("reader", SECRET);
            reader.send("reader", "x").refused(ACCESS_DENIED, "Topic:reader").storedNothing();
            reader.send("reader", "x", "Idempotency-Key", "once").refused(ACCESS_DENIED);
            reader.batch("reader", "{'text':'x','key':'k'}", "{'text':'y'}")
                    .refused(ACCESS_DENIED)
                    .storedNothing();
            reader.recall("reader", handle).refused(ACCESS_DENIED);
            reader.post(Operation.CANCEL_TIMER, "", "reader", "{'name':'n'}")
                    .join()
                    .refused(ACCESS_DENIED);
            reader.post(Operation.LIST_TIMERS, "", "writer", "").join().refused(ACCESS_DENIED);
            reader.backlog("workers", "writer").refused(ACCESS_DENIED);
            writer.batch("writer", "{'text':'x','key':'k'}", "{'text':'y','key':'k'}")
                    .ok();
            assertThat(reader.receive("workers", "reader", "").messages()).isEmpty();
        }
    }

    @Test
    void backlogNeedsTheRightToGetAndHealthNeedsNoUser() {
        addUser("scaler", Map.of(), AclEntry.allow("Topic:scaler", AclAction.GET));
        List<AclEntry> rights =
                List.of(AclEntry.allow("Topic:scaler", AclAction.GET), AclEntry.allow("Group:workers", AclAction.GET));
        cluster.brokers()
                .forEach(node ->
                        asRoot(node, new AddUser(new UserDetails(new UserInfo("keda", SECRET, false, true), rights))));

        for (ApiClient broker : brokers) {
            assertThat(broker.as("keda", SECRET)
                            .backlog("workers", "scaler")
                            .ok()
                            .field("messages"))
                    .isEqualTo("0");
            broker.as("scaler", SECRET).backlog("workers", "scaler").refused(ACCESS_DENIED, "Group:workers");
            broker.backlog("workers", "scaler").refused(UNAUTHENTICATED);
            broker.call(Operation.HEALTH, "", "", new byte[0]).join().ok();
        }
    }

    @Test
    void denialNamesTheBalancerIfOnlyItsAddressLacksTheRight() throws IOException {
        addUserAt("direct", "192.0.2.7");
        addUserAt("balanced", "192.0.2.7", "127.0.0.1");

        for (ApiClient broker : brokers) {
            assertThat(sendThroughBalancer(broker, "direct", "192.0.2.7"))
                    .contains("access_denied", "from 192.0.2.7", "its proxy 127.0.0.1 is not");
            assertThat(sendThroughBalancer(broker, "balanced", "192.0.2.8"))
                    .contains("access_denied", "from 192.0.2.8")
                    .doesNotContain("proxy");
            assertThat(sendThroughBalancer(broker, "balanced", "192.0.2.7")).startsWith("HTTP/1.1 200");
        }
    }

    private void addUserAt(String name, String... addresses) {
        AclResource topic = AclResource.parse("Topic:" + name);
        addUser(
                name,
                Map.of(),
                new AclEntry(AclEntry.Policy.CUSTOM, topic, Set.of(AclAction.PUB), List.of(addresses), true));
    }

    private static String sendThroughBalancer(ApiClient broker, String user, String source) throws IOException {
        String send = RawClient.post(
                "/v1/topics/" + user + "/messages", "x", "Authorization: " + ApiClient.basic(user, SECRET));
        return RawClient.exchange(broker.port(), "PROXY TCP4 " + source + " 127.0.0.1 4711 80\r\n" + send);
    }

    @ParameterizedTest
    @CsvSource({"python, python3, Order 7 is paid;Order 8 is paid", "php, php, Order 9 is shipped in attempt 2"})
    void exampleOfTheGuideLogsInAndRetries(String language, String program, String printed, @TempDir Path directory)
            throws Exception {
        Prerequisites.requirePrograms("the HTTP guide's examples", program);
        addUser(
                language,
                Map.of("+dedup.window", "10m"),
                AclEntry.allow("Topic:" + language, AclAction.PUB, AclAction.SUB));
        String page = Files.readString(Path.of("../docs/applications/http.md"));
        String example = page.split("```" + language + "\n", -1)[1].split("```", -1)[0];

        try (FlakyBalancer balancer = new FlakyBalancer(brokers.get(0).port())) {
            Path script = Files.writeString(
                    directory.resolve("mailer"),
                    example.replace(":8082", ":" + balancer.port())
                            .replace("emails", language)
                            .replace("mailers", "workers")
                            .replace("sleep(", "sleep(0 * "));

            assertThat(run(program, script, language + ":" + SECRET).lines()).containsExactly(printed.split(";", -1));
            assertThat(run(program, script, language + ":wrong")).contains(UNAUTHENTICATED.remedy());
        }
    }

    /** Returns the output and the errors. The login goes through a file, because the JVM's locale may lack its characters. */
    private static String run(String program, Path script, String login) throws Exception {
        Path output = script.resolveSibling("output");
        Process process = new ProcessBuilder(
                        "sh", "-c", "MAILER_LOGIN=$(cat) exec \"$0\" \"$1\"", program, script.toString())
                .redirectInput(
                        Files.writeString(script.resolveSibling("login"), login).toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void quotaRefusesWithRetryAfter() {
        addUser("limited", AclAction.PUB);
        asRoot(
                cluster.broker("b-1"),
                new SetQuota(new Quota(QuotaSubject.user("limited"), Map.of(Limit.BYTES_IN, 1L))));
        brokers.get(0).as("limited", SECRET).send("limited", "x".repeat(10_000)).ok();

        for (ApiClient broker : brokers) {
            broker.as("limited", SECRET)
                    .send("limited", "x")
                    .refused(TOO_MANY_REQUESTS, "quota")
                    .storedNothing();
        }
    }

    @Test
    void connectionCountsAtTheBrokerThatForwardsItsRequests() {
        addUser("connected", AclAction.PUB, AclAction.SUB);
        asRoot(
                cluster.broker("a-1"),
                new SetQuota(new Quota(QuotaSubject.user("connected"), Map.of(Limit.CONNECTIONS, 1L))));
        ApiClient forwarding = brokers.get(0).as("connected", SECRET);

        // A waiting receive occupies its connection, so the other one needs a second.
        List<CompletableFuture<Reply>> receives = List.of(
                forwarding.post(Operation.RECEIVE, "workers", "connected", "{'waitSeconds':20}"),
                forwarding.post(Operation.RECEIVE, "workers", "connected", "{'waitSeconds':20}"));

        receives.get(0).applyToEither(receives.get(1), first -> first).join().refused(TOO_MANY_REQUESTS, "quota");
        brokers.get(1).as("connected", SECRET).send("connected", "x").ok();
        assertThat(receives)
                .map(CompletableFuture::join)
                .filteredOn(reply -> reply.status() == 200)
                .flatMap(Reply::texts)
                .containsExactly("x");
    }

    @Test
    void brokerGroupThatRefusesTheForwardingBrokerIsReported(@TempDir Path directory) throws Exception {
        try (TestCluster closed = TestCluster.local(directory)
                .master("a")
                .master("b", "clientAllow=192.0.2.1")
                .start()) {
            BrokerCore core = closed.broker("a-1").server().core();
            Request create =
                    new CreateTopic(new TopicConfig("T", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null);
            closed.brokers()
                    .forEach(node -> core.cluster()
                            .call(node.address(), create, Duration.ofMinutes(1))
                            .join());
            await().until(() -> core.cluster()
                    .route("T")
                    .join()
                    .filter(route -> route.queues().size() == 2)
                    .isPresent());
            ApiClient a = ApiClient.open(closed.broker("a-1"));
            a.send("T", "local").ok();

            assertThat(a.receive("g", "T", "").texts()).containsExactly("local");
            a.receive("g", "T", "").refused(ProblemCode.FORBIDDEN, "clientAllow");
        }
    }

    @Test
    void portServesTlsAndAUserUnderAnyHostName() throws Exception {
        addUser("remote", AclAction.PUB);
        Socket socket = TestCertificate.trustingFactory(certificate)
                .createSocket("127.0.0.1", brokers.get(0).port());
        try (RawClient client = new RawClient(socket)) {
            client.write(RawClient.post(
                    "/v1/topics/remote/messages",
                    "x",
                    "Host: mq.example.com",
                    "Authorization: " + ApiClient.basic("remote", SECRET)));

            assertThat(client.read()).startsWith("HTTP/1.1 200");
        }
    }

    /** The channel's peer has no loopback address. */
    @Test
    void secretInPlainTextIsRefusedBeyondLoopback() {
        BrokerCore core = cluster.broker("a-1").server().core();
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter()) {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress("192.0.2.1", 50_000);
            }
        };
        PortGuard.Peer peer = core.portGuard().admit(channel.pipeline().firstContext(), "http/1.1");
        HttpHeaders headers = new DefaultHttpHeaders().add("Authorization", ApiClient.basic("root", "root-secret"));

        assertThatThrownBy(() -> HttpCaller.of(peer, headers, core))
                .isInstanceOfSatisfying(
                        Problem.class, problem -> assertThat(problem.code()).isEqualTo(ProblemCode.TLS_REQUIRED));
        channel.finishAndReleaseAll();
    }

    @Test
    void descriptionNeedsNoUser() {
        assertThat(brokers.get(0)
                        .call(Operation.OPENAPI, "", "", new byte[0])
                        .join()
                        .ok()
                        .json())
                .isEqualTo(Description.FILE);
    }
}
