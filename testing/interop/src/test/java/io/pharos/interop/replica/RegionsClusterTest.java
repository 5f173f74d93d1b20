package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.Promotion;
import io.pharos.admin.internal.mirror.RegionChanges;
import io.pharos.admin.internal.mirror.TailRecovery;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two regions of real processes, under load from Apache's remoting and gRPC clients and ours. In every run,
 * {@link RegionRoundTrip} switches regions under load, and {@code MirrorCommandsTest} has the disaster.
 */
@Tag(Tags.CLUSTER)
@Tag(Tags.SOAK)
class RegionsClusterTest {
    private static final int ROUND_TRIPS = Soak.count(1, 3);
    private static final String STREAM = "stream";
    private static final String GRPC = "grpc";

    /** The client repeats a send, but not the decision on a transaction. ClusterFaultTest has those. */
    private static final List<History.Kind> KINDS = List.of(
            History.Kind.PLAIN, History.Kind.ORDERED, History.Kind.DELAYED, History.Kind.TIMED, History.Kind.CHECKED);

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(RegionsClusterTest.class);
    private SmallRegion east;
    private SmallRegion west;
    private String nameServers;
    private Inspector inspector;

    @BeforeEach
    void start() {
        east = new SmallRegion(lab, List.of(), "127.0.0.1", directory.resolve("east"));
        west = new SmallRegion(lab, List.of(), "127.0.0.1", directory.resolve("west"));
        nameServers = east.nameServer.address + ";" + west.nameServer.address;
        east.startBrokers(settings("mirrorRegion=east"));
        west.startBrokers(settings("mirrorRegion=west", "mirrorStandby=true"));
        inspector = new Inspector(nameServers);
        String master = inspector.awaitHealthy(2);
        List.of(Inspector.TOPIC, STREAM, GRPC).forEach(inspector::createTopic);
        inspector.broker(master).putGroup(GroupConfig.of(GRPC));
    }

    private List<String> settings(String... more) {
        return Stream.concat(
                        Stream.of(
                                "brokerName=" + Inspector.GROUP,
                                "namesrvAddr=" + nameServers,
                                "enableControllerMode=true",
                                "haAllow=127.0.0.1",
                                "grpcRouteMode=PROXY",
                                "mappedFileSizeCommitLog=4194304",
                                History.DELAY_LEVELS,
                                "transactionTimeOut=2000",
                                "transactionCheckInterval=2000",
                                "transactionCheckMax=1000",
                                // A loaded machine must not cause a failover of its own.
                                "controllerHeartBeatTimeoutMills=20000",
                                "haMaxTimeSlaveNotCatchup=20000",
                                "slaveTimeout=20000"),
                        Stream.of(more))
                .toList();
    }

    @AfterEach
    void stop() {
        inspector.close();
        lab.close();
    }

    @Test
    void roundTripsLoseNothingAndADisasterLeavesTheRestInTheSavedTail() throws Exception {
        roundTrips();
        disaster();
    }

    private void roundTrips() throws Exception {
        GrpcClient grpc = new PopPeers(lab).java(String.join(";", east.grpcEndpoints), PopPeers.LONG_TIMEOUT);
        Inspector.eventually("a gRPC send").untilAsserted(() -> grpc.send(GRPC, "first", "t"));
        grpc.push(GRPC, GRPC);
        Receiver receiver = lab.receiver(Release.V5_5_0, nameServers);
        receiver.start(STREAM, "concurrently", STREAM, STREAM);
        Sender sender = lab.sender(Release.V5_5_0, nameServers, STREAM);
        sender.stream(STREAM, 50, 1, 0);
        Inspector.eventually("the remoting consumer")
                .until(() -> !receiver.consumed(STREAM).isEmpty());
        Queue<String> sentByGrpc = new ConcurrentLinkedQueue<>();
        AtomicBoolean halted = new AtomicBoolean();
        CompletableFuture<Void> grpcLoad = CompletableFuture.runAsync(
                () -> {
                    while (!halted.get()) {
                        String body = "g" + sentByGrpc.size();
                        grpc.send(GRPC, body, "t");
                        sentByGrpc.add(body + "|");
                        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                    }
                },
                task -> new Thread(task, "send-grpc").start());
        try (History history = new History(nameServers, KINDS)) {
            String master = "";
            for (String region : Stream.generate(() -> Stream.of("west", "east"))
                    .limit(ROUND_TRIPS)
                    .flatMap(trip -> trip)
                    .toList()) {
                history.awaitMoreAcknowledged(200);
                master = SmallRegion.switchTo(inspector.client, region);
                history.awaitProgress();
            }
            history.halt();
            halted.set(true);
            grpcLoad.join();
            sender.halt();

            history.awaitAllConsumed();
            assertThat(history.failures()).isEmpty();
            history.check(inspector.messages(master));
        }
        assertThat(sender.sent()).isNotEmpty().filteredOn(send -> !send.ok()).isEmpty();
        List<String> sent = sender.sent().stream().map(Sender.Sent::body).toList();
        Inspector.eventually("every message at Apache's consumers").untilAsserted(() -> {
            assertThat(receiver.consumed(STREAM)).map(Receiver.Consumed::body).containsAll(sent);
            assertThat(grpc.pushed(GRPC))
                    .map(text -> text.substring(0, text.indexOf('|') + 1))
                    .containsAll(sentByGrpc);
        });
        receiver.close();
        sender.close();
    }

    /** The standbys freeze, the active region goes on and is killed, and a consumer runs through all of it. */
    private void disaster() throws Exception {
        Set<String> acknowledged = new HashSet<>();
        Set<String> consumed = ConcurrentHashMap.newKeySet();
        inspector.createTopic("disaster");
        try (PharosClient client = PharosClient.connect(nameServers)) {
            Producer producer = client.producer().sendTimeout(Inspector.TIMEOUT).start();
            var unused = client.consumer("survivor")
                    .subscribe("disaster")
                    .startFrom(StartPosition.EARLIEST)
                    .listen(message -> consumed.add(message.text()));
            sendAndConsume(producer, "copied", acknowledged, consumed);
            Inspector.eventually("the copy")
                    .untilAsserted(() ->
                            assertThat(bodies(west.brokers.get(0).address)).containsAll(acknowledged));
            west.brokers.forEach(broker -> broker.process().freeze());
            sendAndConsume(producer, "unsent", acknowledged, consumed);
            east.servers().forEach(server -> server.process().kill());
            west.brokers.forEach(broker -> broker.process().thaw());

            String master = Inspector.eventually("the promotion").until(this::promoteWest, address -> true);
            sendAndConsume(producer, "newer", acknowledged, consumed);
            east.servers().forEach(Server::restart);
            Inspector.eventually("the old region as standbys")
                    .until(() -> SmallRegion.mirror(inspector.client).in("east").values().stream()
                                    .filter(status ->
                                            status.problem().isEmpty() && status.role() == GetMirrorStatus.Role.STANDBY)
                                    .count()
                            == 2);

            // The name server that has returned serves its route snapshot until the new master has reconnected.
            Inspector.nowOrEventually("the new master in the routes").until(inspector::routedMaster, master::equals);
            assertThat(bodies(master)).hasSizeLessThan(acknowledged.size());
            TailRecovery recovery =
                    new TailRecovery(inspector.client, SmallRegion.mirror(inspector.client), Set.of(), Set.of());
            recovery.resend(recovery.list(0));
            assertThat(bodies(master)).containsExactlyInAnyOrderElementsOf(acknowledged);
            inspector.assertEqualLogs(
                    Stream.concat(east.brokers.stream(), west.brokers.stream()).toList());
        }
    }

    private String promoteWest() throws InterruptedException {
        Mirror mirror = SmallRegion.mirror(inspector.client);
        return new RegionChanges(inspector.client, Inspector.TIMEOUT)
                .promote(
                        mirror,
                        Promotion.previewAll(List.of(mirror), "west", false).getFirst())
                .master();
    }

    /** More messages, one by one, than a frozen standby has fetches in flight. */
    private static void sendAndConsume(
            Producer producer, String prefix, Set<String> acknowledged, Set<String> consumed) {
        for (int number = 0; number < 500; number++) {
            producer.send(Message.of("disaster", prefix + number));
            acknowledged.add(prefix + number);
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
        Inspector.eventually("the " + prefix + " messages at the consumer")
                .until(() -> consumed.containsAll(acknowledged));
    }

    private List<String> bodies(String address) {
        return inspector.records(address, "disaster").stream()
                .map(record -> StandardCharsets.UTF_8.decode(record.body()).toString())
                .toList();
    }
}
