package io.pharos.broker.state.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.nameserver.NameServer;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.testcluster.Settings;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.TestPorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the registrar against real name servers over sockets. */
class RealNameServerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** A registration may take 24 seconds. */
    private static final Duration LONG_BEFORE_A_TIMEOUT = Duration.ofSeconds(10);

    private static final int ABSENT = -1;

    private final EventLoop loop = new EventLoop("registrar");
    private final EventLoop timer = new EventLoop("timer");
    private final Topics topics = new Topics();
    private final List<NameServer> servers = new ArrayList<>();
    private final List<String> orderTables = new CopyOnWriteArrayList<>();
    private final NameServerCalls calls = new NameServerCalls();

    @TempDir
    private Path folder;

    private RemotingClient client;
    private RemotingClient queryClient;

    @BeforeEach
    void open() throws Exception {
        client = new RemotingClient(
                "registrar",
                RemotingClientConfig.DEFAULT,
                calls.enterInto(RequestTable.builder()).build(),
                List.of(calls),
                Clock.system(),
                timer);
        queryClient = new RemotingClient("asking", RemotingClientConfig.DEFAULT, Clock.system(), timer);
    }

    @AfterEach
    void close() {
        client.close();
        queryClient.close();
        servers.forEach(NameServer::close);
        loop.close();
        timer.close();
    }

    @Test
    void brokerLearnsHowFullTheRoutesAre() throws Exception {
        NameServer server = server("one", 0);
        topics.put(Topics.topic("orders", 6));
        Registrar started = start(RegistrarSettings.DEFAULT, server.address());
        await().atMost(TIMEOUT).until(() -> started.routeUsage(0).isKnown());

        int registered = topics.get().topics().topics().size();
        long used = started.routeUsage(registered).used();
        assertThat(used).isPositive();
        assertThat(started.routeUsage(registered + 500).used()).isEqualTo(used + 500);
        server.close();
        await().atMost(TIMEOUT).until(() -> !started.routeUsage(0).isKnown());
    }

    @Test
    void routeHasTheBrokersPermissionUntilItUnregisters() throws Exception {
        NameServer server = server("one", 0);
        topics.put(Topics.topic("orders", 6));
        Registrar started = start(RegistrarSettings.DEFAULT, server.address());
        awaitRoute(server, "orders", 6);

        topics.permission(4);
        started.changed();
        awaitRoute(server, "orders", 4);
        topics.permission(6);
        started.changed();
        awaitRoute(server, "orders", 6);

        topics.put(Topics.topic("bills", 6));
        started.changed("bills");
        awaitRoute(server, "bills", 6);
        topics.remove("bills");
        started.changed("bills");
        awaitRoute(server, "bills", ABSENT);

        Farewell result = started.unregister(Duration.ofSeconds(3)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(result.told()).containsExactly(server.address());
        assertThat(route(server, "orders")).isEqualTo(ABSENT);
    }

    @Test
    void routeThatLacksABrokerIsReplacedByThatOfAnotherNameServer() throws Exception {
        NameServer leaving = server("one", 0);
        NameServer staying = server("two", 0);
        register(leaving, "a", 1);
        register(staying, "a", 1);
        register(staying, "b", 2);
        List<String> both = List.of(leaving.address(), staying.address());
        try (ClusterClient cluster =
                new ClusterClient(RemotingClientConfig.DEFAULT, () -> both, null, Clock.system(), timer)) {
            await().atMost(TIMEOUT)
                    .until(() -> cluster.route("orders")
                            .join()
                            .filter(route -> route.brokers().size() == 1)
                            .isPresent());

            var found = cluster.usableRoute("orders", route -> route.brokers().size() == 2)
                    .join();

            assertThat(found.orElseThrow().brokers()).hasSize(2);
            assertThat(cluster.usableRoute("orders", route -> false).join()).isPresent();
        }
    }

    @Test
    void topicIsNotAbsentUntilANameServerSaysSo() throws Exception {
        int port = TestPorts.reserve();
        List<String> only = List.of("127.0.0.1:" + port);
        try (ClusterClient cluster =
                new ClusterClient(RemotingClientConfig.DEFAULT, () -> only, null, Clock.system(), timer)) {
            assertThat(cluster.route("orders").join()).isEmpty();
            assertThat(cluster.hasOutage("orders")).isTrue();

            server("one", port);

            await().atMost(TIMEOUT)
                    .until(() -> cluster.route("orders").join().isEmpty() && !cluster.hasOutage("orders"));
        }
    }

    private void register(NameServer server, String broker, int port) {
        Registration registration = new Registration(
                new DataVersion(0, 1, 1), Map.of("orders", Topics.topic("orders", 6)), Map.of(), List.of());
        ByteBuffer body = ByteBuffer.wrap(RegistrationCodec.encodePlain(registration, 0));
        Request request =
                new RegisterBroker(broker, "127.0.0.1:" + port, "c", null, 0, null, null, false, 0, null, body);
        assertThat(queryClient.call(server.address(), request, TIMEOUT).join().code())
                .isZero();
    }

    @Test
    void aRestartedNameServerGetsTheRouteAgain() throws Exception {
        NameServer server = server("one", TestPorts.reserve());
        topics.put(Topics.topic("orders", 6));
        start(RegistrarSettings.DEFAULT, server.address());
        awaitRoute(server, "orders", 6);
        int port = server.port();
        server.close();
        // Another directory, so that nothing is restored from a route snapshot.
        NameServer fresh = server("two", port);
        awaitRoute(fresh, "orders", 6);
    }

    @Test
    void hangingNameServerDoesNotDelayTheOther() throws Exception {
        // Accepts connections but never serves them.
        try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            NameServer server = server("one", 0);
            Registrar started =
                    start(RegistrarSettings.DEFAULT, "127.0.0.1:" + hanging.getLocalPort(), server.address());
            for (int i = 0; i < 5; i++) {
                topics.put(Topics.topic("t" + i, 6));
                started.changed("t" + i);
                String name = "t" + i;
                await().atMost(LONG_BEFORE_A_TIMEOUT).until(() -> route(server, name) == 6);
            }
            assertThat(started.status())
                    .extracting(NameServerStatus::registered)
                    .containsExactly(false, true);
            long before = Clock.system().monotonicNanos();
            Farewell result = started.unregister(Duration.ofSeconds(1)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(Duration.ofNanos(Clock.system().monotonicNanos() - before))
                    .isLessThan(LONG_BEFORE_A_TIMEOUT);
            assertThat(result.told()).containsExactly(server.address());
        }
    }

    @Test
    void twentyThousandTopicsAreRegisteredPlainDeflatedAndInPieces() throws Exception {
        for (int i = 0; i < 20_000; i++) {
            topics.put(Topics.topic("a-topic-with-a-name-of-some-length-" + i, 6));
        }
        NameServer full = server("whole", 0);
        Registrar started = start(RegistrarSettings.DEFAULT, full.address());
        awaitRoute(full, "a-topic-with-a-name-of-some-length-19999", 6);
        await().atMost(TIMEOUT).until(() -> started.status().get(0).registered());
        assertThat(started.status().get(0).lastBytes()).isBetween(2L << 20, 16L << 20);
        topics.put(Topics.topic("one-more", 6));
        started.changed("one-more");
        awaitRoute(full, "one-more", 6);
        await().atMost(TIMEOUT).until(() -> started.status().get(0).registrations() == 2);

        NameServer deflated = server("deflated", 0);
        Registrar second = start(
                RegistrarSettings.DEFAULT.withSize(new RegistrarSettings.Size(2 << 20, 800, 1_000)),
                deflated.address());
        awaitRoute(deflated, "a-topic-with-a-name-of-some-length-19999", 6);
        await().atMost(TIMEOUT).until(() -> second.status().get(0).registered());
        assertThat(second.status().get(0).lastBytes()).isLessThan(1L << 20);

        NameServer pieces = server("pieces", 0);
        Registrar third = start(
                RegistrarSettings.DEFAULT.withSize(new RegistrarSettings.Size(50_000, 100, 1_000)), pieces.address());
        awaitRoute(pieces, "a-topic-with-a-name-of-some-length-19999", 6);
        topics.permission(4);
        third.changed();
        awaitRoute(pieces, "a-topic-with-a-name-of-some-length-0", 4);
        awaitRoute(pieces, "a-topic-with-a-name-of-some-length-19999", 4);
    }

    @Test
    void registrationsAreSignedIfRequiredAndReturnTheOrderTable() throws Exception {
        Path file = Files.writeString(
                folder.resolve("credentials.json"),
                "{\"credentials\": [{\"accessKey\": \"b\", \"secretKey\": \"hush\", \"planes\": [\"broker\"]}]}");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        NameServer server = server("signed", 0, "brokerSigned", "true", "credentialsFile", file.toString());
        Command put = call(server, new PutKvConfig("ORDER_TOPIC_CONFIG", "orders", "b:4"));
        assertThat(put.code()).as(String.valueOf(put.remark())).isZero();
        topics.put(Topics.topic("orders", 6));
        Registrar unsigned = start(RegistrarSettings.DEFAULT, server.address());
        await().atMost(TIMEOUT).until(() -> unsigned.status().get(0).failure() != null);
        assertThat(unsigned.status().get(0).failure()).contains("refused");
        assertThat(route(server, "orders")).isEqualTo(ABSENT);

        start(RegistrarSettings.DEFAULT.signedWith(() -> new Credential("b", "hush")), server.address());
        awaitRoute(server, "orders", 6);
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(orderTables).contains("{orders=b:4}"));
    }

    private NameServer server(String name, int port, String... settings) throws Exception {
        NameServer server = TestCluster.loneNameServer(folder.resolve(name), "listenPort=" + port, "metricsPort=0")
                .start(Settings.ofPairs(settings));
        servers.add(server);
        return server;
    }

    private Registrar start(RegistrarSettings settings, String... nameServers) {
        Registrar fresh = new Registrar(
                new BrokerIdentity(Topics.CLUSTER, Topics.BROKER, "127.0.0.1:10911"),
                settings,
                topics,
                table -> orderTables.add(table.toString()),
                calls,
                new Registrar.Tools(
                        client::connect, NameLookup.system(Runnable::run), Clock.system(), loop, new Random(1)));
        fresh.start(List.of(nameServers));
        return fresh;
    }

    private void awaitRoute(NameServer server, String topic, int permission) {
        await().atMost(TIMEOUT).until(() -> route(server, topic) == permission);
    }

    private int route(NameServer server, String topic) throws Exception {
        Command response = call(server, new GetRouteInfo(topic, true, false, null, null));
        return response.code() == 0
                ? RouteCodec.decode(response.body()).queues().get(0).permission()
                : ABSENT;
    }

    private Command call(NameServer server, Request request) throws Exception {
        return queryClient.call(server.address(), request, TIMEOUT).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
