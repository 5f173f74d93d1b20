package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.Promotion;
import io.pharos.admin.internal.mirror.RegionChanges;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.retention.tier.Restore;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import io.pharos.store.object.S3Settings;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.BusyMachine;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Apache RocketMQ's push, lite pull and broadcasting consumers keep running while new messages take the offsets that they have
 * read. Their process is frozen meanwhile, so each queue has passed their position when they pull again.
 */
@Tag(Tags.INTEGRATION)
class ReusedOffsetsInteropTest {
    private static final List<String> WAYS = List.of("concurrently", "pull", "broadcasting");
    private static final String SERVER = "bindAddress=127.0.0.1 metricsPort=-1 eventLoopThreads=1 probeAfterMillis=0";

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(ReusedOffsetsInteropTest.class);
    private final List<NameServer> nameServers = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private Inspector inspector;
    private Receiver receiver;

    /** A broker that keeps its address and directory. */
    private final class Node {
        private final Path store = directory.resolve("broker" + nodes.size());
        private final Map<String, String> flags;
        private Broker broker;

        Node(String settings) throws Exception {
            flags = parse(SERVER + " " + BusyMachine.SETTING + " brokerIP1=127.0.0.1 brokerName=" + Inspector.GROUP
                    + " mappedFileSizeCommitLog=65536 maxMessageSize=16384 maxHashSlotNum=100 maxIndexNum=400"
                    + " listenPort=" + TestPorts.reserve() + " namesrvAddr=" + routes() + " " + settings);
            flags.put("storePathRootDir", store.toString());
            nodes.add(this);
            start();
        }

        void start() throws Exception {
            broker = Broker.start(BrokerConfig.reader().flags(flags).build(), Clock.system());
        }

        long logEnd() {
            return inspector.broker(broker.address()).runtime().stats().number("commitLogMaxOffset");
        }

        void awaitRouted() {
            Inspector.nowOrEventually("the route").until(inspector::routedMaster, broker.address()::equals);
        }
    }

    @AfterEach
    void stop() {
        lab.close();
        inspector.close();
        nameServers.forEach(NameServer::close);
        nodes.forEach(node -> node.broker.close());
    }

    @Test
    void consumersPassARecreatedTopicAndARestore() throws Exception {
        recreateAndRestore(Release.V5_5_0);
    }

    @Test
    @Tag(Tags.SOAK)
    void consumersOfVersion4PassThemToo() throws Exception {
        recreateAndRestore(Release.V4_9_7);
    }

    private void recreateAndRestore(Release release) throws Exception {
        startNameServer("");
        Path bucket = directory.resolve("bucket");
        Node node = new Node("tieredStoreUrl=file://" + bucket + " tieredWindowSeconds=1 tieredBackup=true");
        startConsumers(release);

        receiver.child().freeze();
        // These end the waiting pulls, which would otherwise learn of the deletion.
        send("unread", 2);
        assertThat(new TopicAdmin(inspector.client).delete(null, Inspector.TOPIC))
                .allMatch(Outcome::ok);
        inspector.createTopic(Inspector.TOPIC);
        thawAndAwait(send("recreated", 12));

        long end = node.logEnd();
        Inspector.nowOrEventually("a backup")
                .until(() -> FileOps.system().list(bucket.resolve("backups")).stream()
                        .map(file -> file.getFileName().toString())
                        .anyMatch(name -> name.matches("[0-9].*zip") && Long.parseLong(name.split("-", -1)[1]) >= end));
        node.broker.close();
        Path older = copy(bucket);
        node.start();
        awaitConsumed(send("lost", 3));

        receiver.child().freeze();
        node.broker.close();
        Server.delete(node.store);
        Server.delete(bucket);
        Files.move(older, bucket);
        try (ObjectStore objects = ObjectStores.openExisting("file://" + bucket, S3Settings.DEFAULTS)) {
            Restore.run(objects, node.store, true);
        }
        node.start();
        thawAndAwait(send("restored", 8));
    }

    private static Path copy(Path source) throws IOException {
        Path target = source.resolveSibling("older");
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(source.relativize(file)));
            }
        }
        return target;
    }

    @Test
    void consumersPassTwoPromotions() throws Exception {
        List<String> controllers = List.of(startController(), startController());
        String common = "enableControllerMode=true minInSyncReplicas=1 haAllow=127.0.0.1 leaveRelaySeconds=0"
                + " controllerHeartBeatTimeoutMills=120000 controllerAddr=";
        Node east = new Node(common + controllers.get(0) + " mirrorRegion=east");
        Node west = new Node(common + controllers.get(1) + " mirrorRegion=west mirrorStandby=true");
        startConsumers(Release.V5_5_0);

        promote(west, "west", east);
        promote(east, "east", west);
    }

    private void promote(Node standby, String region, Node active) throws Exception {
        Inspector.nowOrEventually("the copy").until(() -> standby.logEnd() == active.logEnd());
        standby.broker.close();
        awaitConsumed(send("lost before " + region, 3));
        receiver.child().freeze();
        active.broker.close();
        standby.start();
        Inspector.nowOrEventually("the promotion").untilAsserted(() -> {
            Mirror mirror = SmallRegion.mirror(inspector.client);
            new RegionChanges(inspector.client, Inspector.TIMEOUT)
                    .promote(
                            mirror,
                            Promotion.previewAll(List.of(mirror), region, false).getFirst());
        });
        standby.awaitRouted();
        List<String> bodies = send("promoted " + region, 8);
        active.start();
        thawAndAwait(bodies);
    }

    private void startConsumers(Release release) {
        inspector = new Inspector(routes());
        nodes.get(0).awaitRouted();
        inspector.createTopic(Inspector.TOPIC);
        List<String> bodies = send("first", 5);
        receiver = lab.receiver(release, routes());
        WAYS.forEach(way -> receiver.start(way, way, way, Inspector.TOPIC));
        awaitConsumed(bodies);
    }

    /** Sends to one queue, with a new client that has no old route. */
    private List<String> send(String prefix, int count) {
        List<String> bodies =
                IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        try (PharosClient client = PharosClient.connect(routes())) {
            Producer producer = client.producer().sendTimeout(Inspector.TIMEOUT).start();
            bodies.forEach(
                    body -> producer.send(Message.of(Inspector.TOPIC, body).withOrderingKey("one")));
        }
        return bodies;
    }

    private void thawAndAwait(List<String> bodies) {
        receiver.child().thaw();
        awaitConsumed(bodies);
    }

    private void awaitConsumed(List<String> bodies) {
        WAYS.forEach(way -> Inspector.nowOrEventually(way)
                .untilAsserted(() -> assertThat(receiver.consumed(way))
                        .map(Receiver.Consumed::body)
                        .containsAll(bodies)));
    }

    private String startController() throws Exception {
        String address = "127.0.0.1:" + TestPorts.reserve();
        startNameServer("enableControllerInNamesrv=true controllerDLegerSelfId=n1 controllerRaftPortOffset=1"
                + " controllerDLegerPeers=n1-" + address);
        return address;
    }

    private void startNameServer(String settings) throws Exception {
        Map<String, String> flags = parse(SERVER + " listenPort=" + TestPorts.reserve() + " " + settings);
        flags.put(
                "dataDir", directory.resolve("nameserver" + nameServers.size()).toString());
        nameServers.add(NameServer.start(NameServerConfig.reader().flags(flags).build(), Clock.system()));
    }

    private String routes() {
        return String.join(";", nameServers.stream().map(NameServer::address).toList());
    }

    private static Map<String, String> parse(String settings) {
        Map<String, String> flags = new HashMap<>();
        Stream.of(settings.strip().split(" ", -1))
                .map(setting -> setting.split("=", 2))
                .forEach(pair -> flags.put(pair[0], pair[1]));
        return flags;
    }
}
