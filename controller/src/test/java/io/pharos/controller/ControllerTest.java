package io.pharos.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.controller.GetControllerMetadata;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.controller.RemoveReplicas;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Health;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.internal.PemFiles;
import io.pharos.server.ServerMetrics;
import io.pharos.server.config.InvalidConfig;
import io.pharos.server.config.KeyCatalog;
import io.pharos.server.config.Settings;
import io.pharos.server.config.SettingsReader;
import io.pharos.server.peer.OperatorCheck;
import io.pharos.server.peer.RemotingPeers;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.LogLines;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.TestCertificate;
import io.pharos.testkit.TestPorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three controllers on Ratis, in this JVM. */
@Tag(Tags.INTEGRATION)
class ControllerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    private final List<String> addresses =
            Stream.generate(() -> "127.0.0.1:" + TestPorts.reserve()).limit(3).toList();
    private final Map<Integer, Controller> running = new ConcurrentHashMap<>();
    private final EventLoop timer = new EventLoop("test");
    private RemotingClient client;
    private long sequence;

    @BeforeEach
    void connect() throws IOException {
        client = new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer);
    }

    @AfterEach
    void stop() {
        List<Thread> closing = running.values().stream()
                .map(controller -> new Thread(controller::close))
                .toList();
        closing.forEach(Thread::start);
        await().until(() -> closing.stream().noneMatch(Thread::isAlive));
        client.close();
        timer.close();
    }

    private Settings settings(int number, String... more) throws InvalidConfig {
        Map<String, String> flags = new HashMap<>(Map.of(
                "bindAddress",
                "127.0.0.1",
                "controllerDLegerPeers",
                "n0-%s;n1-%s;n2-%s".formatted(addresses.toArray()),
                "controllerDLegerSelfId",
                "n" + number,
                "controllerRaftPortOffset",
                "1"));
        for (int i = 0; i < more.length; i += 2) {
            flags.put(more[i], more[i + 1]);
        }
        SettingsReader reader = new SettingsReader(KeyCatalog.of("controller", Object.class, ControllerKeys.ALL));
        reader.flags(flags);
        return reader.build(ControllerKeys::problems);
    }

    private void start(int number, String... more) throws Exception {
        running.put(
                number,
                new Controller(
                        settings(number, more),
                        folder.resolve("n" + number),
                        new ServerMetrics("controller", List.of()),
                        OperatorCheck.NONE,
                        Clock.system()));
    }

    private void startAll(String... more) throws Exception {
        for (int number = 0; number < 3; number++) {
            start(number, more);
        }
    }

    private Command ask(int number, Request request) throws Exception {
        return client.call(addresses.get(number), request, TIMEOUT).get();
    }

    private int leader() {
        return await().ignoreExceptions()
                .until(
                        () -> {
                            for (int number : running.keySet()) {
                                if (GetControllerMetadata.Answer.from(ask(number, new GetControllerMetadata())
                                                .ext())
                                        .isLeader()) {
                                    return number;
                                }
                            }
                            return -1;
                        },
                        number -> number >= 0);
    }

    /** Registers the only replica of a group, which becomes its master. */
    private BrokerGroupState register(String group, long incarnation) {
        ReplicaHeartbeat.Identity identity = new ReplicaHeartbeat.Identity(
                "c", group, "token of " + group, addresses.get(0), incarnation, incarnation - 1, 1, 600_000);
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .ignoreExceptions()
                .until(
                        () -> ReplicaHeartbeat.Answer.decode(
                                        ask(leader(), heartbeat(identity)).body())
                                .group(),
                        state -> state.masterId() == 1);
    }

    private String syncState(String group) throws Exception {
        return StandardCharsets.UTF_8
                .decode(ask(leader(), new GetSyncStateData(List.of(group))).body())
                .toString();
    }

    @Test
    void decisionsSurviveTheLeaderAndAWipedVoter() throws Exception {
        startAll();
        long epoch = register("g", 1).masterEpoch();
        int first = leader();
        running.remove(first).close();
        assertThat(register("g", 2).masterEpoch()).isGreaterThan(epoch);

        Files.move(folder.resolve("n" + first), folder.resolve("wiped"));
        try (LogLines log = new LogLines(Formation.class.getName())) {
            start(first);
            await().untilAsserted(
                            () -> assertThat(log.of("controller has rejoined")).isNotEmpty());
            assertThat(log.of("controller has lost its state")).isNotEmpty();
        }
        running.remove((first + 1) % 3).close();

        // Only with the wiped voter's vote is there a quorum.
        assertThat(register("g", 3).masterEpoch()).isGreaterThan(epoch + 2);
    }

    private static String[] raftTls(TestCertificate own, Path trusted, String... more) {
        return Stream.concat(
                        Stream.of(
                                "controllerRaftTls",
                                "true",
                                "tls.server.certPath",
                                own.certificate().toString(),
                                "tls.server.keyPath",
                                own.key().toString(),
                                "tls.server.trustCertPath",
                                trusted.toString()),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    /** The procedure of docs/security/security.md. */
    @Test
    void raftTlsIsTurnedOnByRestartsInTurnAndChecksItsPeers() throws Exception {
        TestCertificate own = TestCertificate.create(folder, "controller");
        TestCertificate application = TestCertificate.create(folder, "application");
        TestCertificate stranger = TestCertificate.create(folder, "stranger");
        Path trusted = Files.writeString(
                folder.resolve("trusted.pem"),
                Files.readString(own.certificate()) + Files.readString(application.certificate()));
        String[] named = raftTls(own, trusted, "controllerPeerCertificates", "controller");
        startAll();
        long epoch = register("g", 1).masterEpoch();
        for (int number = 0; number < 3; number++) {
            running.remove(number).close();
            start(number, named);
            assertThat(register("g", 2 + number).masterEpoch()).isGreaterThan(epoch + number);
        }

        assertThat(raftPortAccepts(own, own)).isTrue();
        assertThat(raftPortAccepts(own, null)).isFalse();
        assertThat(raftPortAccepts(own, stranger)).isFalse();
        assertThat(raftPortAccepts(own, application)).isFalse();

        TestCertificate renewed =
                TestCertificate.create(Files.createDirectory(folder.resolve("renewed")), "controller");
        Files.writeString(trusted, Files.readString(own.certificate()) + Files.readString(renewed.certificate()));
        assertThat(raftPortAccepts(own, renewed)).isTrue();

        try (LogLines log = new LogLines(RaftTls.class.getName())) {
            // A follower connects to nobody. The voter that checks host names must be without a leader, so that it asks
            // for votes.
            for (int number = 0; number < 3; number++) {
                running.remove(number).close();
            }
            String[] checking =
                    raftTls(own, trusted, "tls.client.authServer", "true", "tls.client.verifyHostName", "true");
            start(0, checking);
            start(2, checking);
            await().untilAsserted(() -> assertThat(
                            log.of("certificate of a Raft peer refused").toString())
                    .contains("subject alternative names"));
        }
    }

    @Test
    void peerOfARemovedAuthorityCannotResumeItsTlsSession() throws Exception {
        TestCertificate own = TestCertificate.create(folder, "controller");
        TestCertificate former = TestCertificate.create(folder, "former");
        Path trusted = Files.writeString(
                folder.resolve("trusted.pem"),
                Files.readString(own.certificate()) + Files.readString(former.certificate()));
        startAll(raftTls(own, trusted));
        register("g", 1);
        Map<String, SSLContext> peers = Map.of("TLSv1.2", context(own, former), "TLSv1.3", context(own, former));
        for (var peer : peers.entrySet()) {
            assertThat(raftPortAccepts(peer.getValue(), peer.getKey()))
                    .as(peer.getKey())
                    .isTrue();
        }

        Files.writeString(trusted, Files.readString(own.certificate()));

        List<String> accepted = new ArrayList<>();
        for (var peer : peers.entrySet()) {
            if (raftPortAccepts(peer.getValue(), peer.getKey())) {
                accepted.add(peer.getKey());
            }
        }
        assertThat(accepted).isEmpty();
    }

    private boolean raftPortAccepts(TestCertificate server, TestCertificate shown) throws Exception {
        return raftPortAccepts(context(server, shown), "TLSv1.3");
    }

    private static SSLContext context(TestCertificate server, TestCertificate shown) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("server", PemFiles.certificates(Files.readAllBytes(server.certificate()))[0]);
        char[] password = "test".toCharArray();
        if (shown != null) {
            store.setKeyEntry(
                    "own",
                    shown.pair().getPrivate(),
                    password,
                    PemFiles.certificates(Files.readAllBytes(shown.certificate())));
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, password);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    /** An HTTP/2 server sends its settings once it has accepted the handshake. */
    private boolean raftPortAccepts(SSLContext context, String protocol) throws Exception {
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory()
                .createSocket("127.0.0.1", Voters.of(settings(0)).raftPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setProtocols(new String[] {protocol});
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(60_000);
            return socket.getInputStream().read() >= 0;
        } catch (SSLException | SocketException refused) {
            return false;
        }
    }

    @Test
    void raftTlsWithoutUsableFilesFailsTheStartup() throws Exception {
        TestCertificate own = TestCertificate.create(folder, "controller");
        assertThatThrownBy(() -> start(0, "controllerRaftTls", "true"))
                .hasMessageContaining("tls.server.trustCertPath");
        assertThatThrownBy(() -> start(0, "controllerPeerCertificates", "a"))
                .hasMessageContaining("controllerRaftTls=true");
        assertThatThrownBy(() -> start(0, "tls.client.verifyHostName", "true"))
                .hasMessageContaining("tls.client.authServer=true");
        assertThatThrownBy(() -> start(0, raftTls(own, folder.resolve("missing.pem"))))
                .hasMessageContaining("missing.pem");
    }

    @Test
    void emptyVotersFormNoGroupWithoutTheThird() throws Exception {
        start(0);
        start(1);

        await().untilAsserted(() ->
                assertThat(ask(0, new GetControllerMetadata()).remark()).contains("waiting for [n2]"));
        assertThat(ask(0, new GetSyncStateData(List.of())).code()).isEqualTo(ReplicaHeartbeat.NOT_LEADER);
    }

    @Test
    void stateIsRestoredFromASnapshotAlsoOnAVoterThatMissedIt() throws Exception {
        startAll();
        register("g", 1);
        int absent = (leader() + 1) % 3;
        running.remove(absent).close();
        // Each new group waits a second for the absent voter.
        List<CompletableFuture<BrokerGroupState>> registrations = IntStream.range(0, 40)
                .mapToObj(group ->
                        CompletableFuture.supplyAsync(() -> register("g" + group, 1), task -> new Thread(task).start()))
                .toList();
        registrations.forEach(CompletableFuture::join);
        for (int number : List.copyOf(running.keySet())) {
            running.remove(number).close();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files.map(file -> file.getFileName().toString())).anyMatch(name -> name.startsWith("snapshot."));
        }

        start(absent);
        start((absent + 1) % 3);

        await().untilAsserted(() -> assertThat(syncState("g39")).contains("\"masterBrokerId\":1"));
        assertThat(register("g39", 2).masterEpoch()).isGreaterThan(1);
    }

    @Test
    void voterWhoseLogFailsReportsItAndRestartsOnceItsDiskWorks() throws Exception {
        Voters voters = Voters.of(settings(0, "controllerDLegerPeers", "n0-" + addresses.get(0)));
        PeerFilter filter = new PeerFilter(
                () -> voters, AddressList.parse(""), new LogLimiter(Clock.system(), "refused", TIMEOUT, 1));
        List<RatisStateMachine> machines = new ArrayList<>();
        ManualClock clock = new ManualClock();
        Path directory = folder.resolve("ratis");
        Formation.Launcher launcher = how -> {
            machines.add(0, new RatisStateMachine(new ControllerState(), roster -> {}, () -> {}));
            return new RaftNode(membership(voters), how, directory, "127.0.0.1", machines.get(0), filter, null);
        };
        Formation formation =
                new Formation(membership(voters), directory, new RemotingPeers(client, null), launcher, clock);
        formation.stepIfDue();
        await().until(() -> formation.node().leadingTerm() >= 0);

        // A directory in its place makes the write probe fail.
        Path obstacle = Files.createDirectories(folder.resolve("probe/obstacle"));
        machines.get(0).notifyLogFailed(new IOException("File too large"), null);
        formation.stepIfDue();
        assertThat(formation.problem()).contains("Raft log has failed", "File too large");
        clock.advance(Duration.ofSeconds(1));
        formation.stepIfDue();
        assertThat(formation.problem()).contains("disk cannot be written");
        assertThat(formation.node()).isNull();
        assertThatThrownBy(formation::status).hasMessageContaining("not loaded");

        Files.delete(obstacle);
        Files.delete(obstacle.getParent());
        clock.advance(Duration.ofSeconds(1));
        formation.stepIfDue();
        try (RaftNode node = formation.node()) {
            assertThat(formation.problem()).isNull();
            await().until(() -> node.leadingTerm() > 1);
        }
    }

    private ReplicaHeartbeat heartbeat(ReplicaHeartbeat.Identity identity) {
        return new ReplicaHeartbeat(identity, ++sequence, 0, new ReplicaHeartbeat.Position(0, 0, 0), Health.OK, null);
    }

    @Test
    void httpProbesOfTheRaftPortAreNotLogged() throws Exception {
        Voters voters = Voters.of(settings(0));
        PeerFilter filter = new PeerFilter(
                () -> voters, AddressList.parse(""), new LogLimiter(Clock.system(), "refused", TIMEOUT, 1));
        RatisStateMachine machine = new RatisStateMachine(new ControllerState(), roster -> {}, () -> {});
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(logged, new SimpleFormatter());
        Logger.getLogger("").addHandler(handler);
        try (RaftNode node =
                new RaftNode(membership(voters), RaftNode.Start.JOIN, folder, "127.0.0.1", machine, filter, null)) {
            for (int i = 0; i < 100; i++) {
                try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), voters.raftPort())) {
                    probe.getOutputStream()
                            .write("GET /health HTTP/1.1\r\nHost: pharos\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    probe.getInputStream().readAllBytes();
                }
            }
            assertThat(node.failure()).isNull();
        } finally {
            Logger.getLogger("").removeHandler(handler);
            handler.flush();
        }
        assertThat(logged.toString(StandardCharsets.UTF_8).lines().count()).isLessThanOrEqualTo(60);
    }

    @Test
    void raftPortAcceptsAnAllowedAddress() throws Exception {
        Voters voters = Voters.of(settings(0));
        Voters elsewhere = new Voters("g", "n0", new TreeMap<>(Map.of("n0", "192.0.2.1:1")), 1);
        PeerFilter filter = new PeerFilter(
                () -> elsewhere,
                AddressList.parse("127.0.0.0/8"),
                new LogLimiter(Clock.system(), "refused", TIMEOUT, 1));
        RatisStateMachine machine = new RatisStateMachine(new ControllerState(), roster -> {}, () -> {});
        try (RaftNode node = new RaftNode(
                        membership(voters), RaftNode.Start.JOIN, folder, "127.0.0.1", machine, filter, null);
                RaftClient peer = raftClient(voters)) {
            assertThat(peer.getGroupManagementApi(RaftPeerId.valueOf("n0"))
                            .list()
                            .getGroupIds())
                    .hasSize(1);
            assertThat(node.hasEntries()).isFalse();
        }
    }

    private static RaftClient raftClient(Voters voters) {
        RaftProperties properties = new RaftProperties();
        // The default of 3 s includes the loading of gRPC's classes.
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.ONE_MINUTE);
        return RaftClient.newBuilder()
                .setProperties(properties)
                .setRetryPolicy(RetryPolicies.noRetry())
                .setRaftGroup(RaftGroup.valueOf(
                        RaftGroupId.randomId(),
                        RaftPeer.newBuilder()
                                .setId("n0")
                                .setAddress(voters.raftAddress("n0"))
                                .build()))
                .build();
    }

    @Test
    void peerListsThatDisagreeAreNamed() throws Exception {
        start(0);
        start(1, "controllerDLegerPeers", "n0-%s;n1-%s".formatted(addresses.get(0), addresses.get(1)));

        await().untilAsserted(() ->
                assertThat(ask(1, new GetControllerMetadata()).remark()).contains("peer lists disagree", "n2:"));
        assertThat(ask(1, new GetControllerMetadata()).ext().get("isLeader")).isEqualTo("false");
    }

    @Test
    void electionsNeedTheOperatorPlane() throws Exception {
        start(0, "operatorAllow", "192.0.2.1");
        assertThat(ask(0, new ElectMaster("g", 1, false)).code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(ask(0, new RemoveReplicas("g", List.of())).code()).isEqualTo(ResponseCode.NO_PERMISSION);
    }

    @Test
    void raftPortRefusesHostsThatAreNotListed() throws Exception {
        Voters voters = Voters.of(settings(0));
        Voters elsewhere = new Voters("g", "n0", new TreeMap<>(Map.of("n0", "192.0.2.1:1")), 1);
        PeerFilter filter = new PeerFilter(
                () -> elsewhere, AddressList.parse(""), new LogLimiter(Clock.system(), "refused", TIMEOUT, 1));
        RatisStateMachine machine = new RatisStateMachine(new ControllerState(), roster -> {}, () -> {});
        try (RaftNode node = new RaftNode(
                        membership(voters), RaftNode.Start.JOIN, folder, "127.0.0.1", machine, filter, null);
                RaftClient stranger = raftClient(voters)) {
            assertThatThrownBy(() -> stranger.getGroupManagementApi(RaftPeerId.valueOf("n0"))
                            .list())
                    .hasStackTraceContaining("not a host of controllerDLegerPeers");
            assertThat(node.hasEntries()).isFalse();
        }
    }

    @Test
    void invalidPeersAreNamed() {
        assertThatThrownBy(() -> settings(0, "controllerDLegerPeers", "10.0.0.1:9878"))
                .hasMessageContaining("is not id-host:port");
        assertThatThrownBy(() -> settings(7)).hasMessageContaining("[n0, n1, n2] as controllerDLegerSelfId");
    }

    private CurrentControllers membership(Voters voters) throws IOException {
        return new CurrentControllers(voters, folder.resolve("roster"));
    }
}
