package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.InProcessCommand;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.internal.Route;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.LabRestart;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.interop.peer.Tmpfs;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Each kind of change has finished in a topic that a group reads in order, and then broker group b has an ordinary outage.
 * Producers that follow the routes must fare as in a topic that no change has touched, where no send fails.
 */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BystandersTest {
    private static final String UNTOUCHED = "untouched";

    /** No topic has more slots, so each of them gets a message of a producer that takes turns. */
    private static final int SENDS = 16;

    private static final List<String> MODES = List.of("sync", "async", "oneway", "ordered");

    private final Lab lab = new Lab(getClass());
    private final Lab zone = new Lab("BystandersTest-zone", "-Drocketmq.zone.mode=true", "-Drocketmq.zone=zone-a");
    private final List<String> changed = new ArrayList<>();
    private final List<Sender> senders = new ArrayList<>();
    private Optional<Tmpfs> diskOfB = Optional.empty();
    private NameServer nameServer;

    /** A rolling restart needs it. The producers use only the first one. */
    private NameServer second;

    private AdminClient admin;
    private PharosClient client;
    private Producer own;
    private GrpcClient behindProxy;
    private Sender inZoneA;
    private Broker a;
    private Broker b;

    @BeforeAll
    void changeTheCluster() throws IOException, InterruptedException {
        nameServer = lab.nameServer(NameServer.Kind.PHAROS);
        second = lab.nameServer(NameServer.Kind.PHAROS);
        admin = new AdminClient(
                new AdminConfig(List.of(nameServer.address(), second.address()), Duration.ofSeconds(30), null, null),
                Clock.system());
        a = start(spec("a"));
        run("group create billing --ordered");
        createOrdered("added");
        Path disk = lab.home("disk");
        diskOfB = Tmpfs.mount(disk);
        b = start(spec("b").with("storePathRootDir", disk.toString()));
        run("broker add b -y");

        // A change of a whole group also moves the keys of the earlier topics.
        change("drained", "drain b -y", "undrain b -y");
        change("fenced", "fence set b -y", "fence lift b");
        change("closed", "config set brokerPermission=4 -b b -y", "config set brokerPermission=6 -b b -y");
        createOrdered("restarted");
        LabRestart.roll(admin, List.of(nameServer, second), List.of(a, b));
        createOrdered("removed");
        b.child().terminate();
        run("broker remove b -y");
        b.restart();
        b.awaitRegistered(nameServer, second);
        run("broker add b -y");
        change("grown", "topic update grown -q 8");
        change("shrunk", "topic update shrunk --write-queues 2");
        change("rebalanced", "topic rebalance rebalanced");
        createOrdered("extended -b a");
        run("topic create extended -q 4 -b b");
        createOrdered(UNTOUCHED);
        changed.remove(UNTOUCHED);

        senders.add(lab.sender(Release.V4_9_7, nameServer.address(), "shop"));
        senders.add(lab.sender(Release.V5_5_0, nameServer.address(), "shop"));
        inZoneA = zone.sender(Release.V5_5_0, nameServer.address(), "shop");
        PopPeers peers = new PopPeers(lab);
        behindProxy = peers.java(peers.proxy(nameServer.address(), "\"topicRouteServiceCacheRefreshSeconds\": 1,"));
        client = PharosClient.builder(nameServer.address()).connect();
        own = client.producer().sendTimeout(Duration.ofMinutes(1)).start();
    }

    private BrokerSpec spec(String name) {
        return BrokerSpec.master(name, String.join(";", admin.nameServers()))
                .as(Broker.Kind.PHAROS)
                .with("zoneName", "zone-" + name)
                .with("permissionGraceSeconds", "0");
    }

    private Broker start(BrokerSpec spec) {
        return lab.broker(spec).awaitRegistered(nameServer, second);
    }

    private void createOrdered(String arguments) {
        run("topic create " + arguments + " -q 4");
        String topic = arguments.split(" ", -1)[0];
        BrokerClient.at(admin, a.address()).commit("billing", topic, 0, 0);
        changed.add(topic);
    }

    private void change(String topic, String... commands) {
        createOrdered(topic);
        Stream.of(commands).forEach(this::run);
    }

    private void run(String line) {
        InProcessCommand command =
                InProcessCommand.run((line + " -n " + String.join(";", admin.nameServers())).split(" ", -1));
        assertThat(command.exitCode()).as(command.output()).isZero();
    }

    @AfterAll
    void stop() {
        zone.close();
        lab.close();
        diskOfB.ifPresent(Tmpfs::close);
        Stream.ofNullable(client).forEach(PharosClient::close);
        Stream.ofNullable(admin).forEach(AdminClient::close);
    }

    /** The producers also get routes that have both groups. */
    @BeforeEach
    void slotsAreOnBothGroups() {
        awaitWritable(Set.of("a", "b"));
        for (String topic : changed) {
            await().untilAsserted(
                            () -> assertThat(slots(topic).owners()).as(topic).containsExactly("a", "b"));
            assertThat(route(topic).fixedOrder()).isEmpty();
            senders.forEach(sender -> sender.refreshRoute(topic));
            behindProxy.send(topic, "before", "tag");
        }
        assertThat(slots(UNTOUCHED)).isEqualTo(Slots.NONE);
    }

    private Slots slots(String topic) {
        return BrokerClient.at(admin, a.address())
                .read(new GetSlots(topic), GetSlots::decodeStatus)
                .get(0)
                .slots();
    }

    @Test
    void producerInAZoneSendsOnlyThere() {
        topics().forEach(topic -> assertAllReachA(inZoneA, topic));
    }

    @Test
    void killedGroupGetsNoSends() {
        b.child().kill();
        try {
            assertNobodyNotices();
        } finally {
            b.restart();
        }
    }

    /** The simulation freezes groups under such producers in every run. */
    @Test
    @Tag(Tags.SOAK)
    void frozenGroupGetsNoSends() {
        b.child().freeze();
        try {
            assertNobodyNotices();
        } finally {
            b.child().thaw();
        }
    }

    /** The simulation fills disks under such producers in every run. */
    @Test
    @Tag(Tags.SOAK)
    void fullGroupGetsNoSends() throws IOException {
        Assumptions.assumeTrue(diskOfB.isPresent());
        Tmpfs disk = diskOfB.orElseThrow();
        disk.resize(disk.usedBytes() * 100 / 97);
        try {
            assertNobodyNotices();
        } finally {
            disk.restoreSize();
        }
    }

    /** Apache RocketMQ's usual restart of a broker. It comes last, because the masters then move the keys. */
    @Test
    @Order(Order.DEFAULT + 1)
    void groupWhoseWritesMqadminHasStoppedWarnsAfterItsRestart() {
        MqAdmin mqadmin = lab.mqAdmin();
        String warning = "run 'mqadmin addWritePerm -b b' or 'pharos fence lift b'";
        assertThat(b.child().logged(warning)).isZero();
        mqadmin.run(nameServer.address(), "wipeWritePerm", "-b", "b");
        awaitWritable(Set.of("a"));
        b.child().terminate();
        long before = b.child().logged(warning);

        b.restart();

        await().until(() -> b.child().logged(warning) > before);
        assertNobodyNotices();
        mqadmin.run(nameServer.address(), "addWritePerm", "-b", "b");
        awaitWritable(Set.of("a", "b"));
    }

    private void assertNobodyNotices() {
        awaitWritable(Set.of("a"));
        for (String topic : topics()) {
            senders.forEach(sender -> assertAllReachA(sender, topic));
            for (int number = 0; number < SENDS; number++) {
                assertThat(own.send(Message.of(topic, "own")).queue().brokerName())
                        .isEqualTo("a");
            }
        }
        // The proxy refreshes a route only when it uses it.
        for (String topic : topics()) {
            await(topic).ignoreExceptions().untilAsserted(() -> sendThroughTheProxy(topic));
        }
    }

    /** The messages have keys, so that no retry at the other group hides a failure. */
    private void sendThroughTheProxy(String topic) {
        for (int number = 0; number < SENDS; number++) {
            behindProxy.sendFifo(topic, "proxied", "key-" + number);
        }
    }

    private void assertAllReachA(Sender sender, String topic) {
        sender.refreshRoute(topic);
        for (String mode : MODES) {
            long before = storedAtA(topic);
            int earlier = sender.sent().size();
            sender.send(mode, topic, 0, SENDS);

            assertThat(sender.sent().stream()
                            .skip(earlier)
                            .map(Sender.Sent::outcome)
                            .distinct())
                    .as("%s sends to %s", mode, topic)
                    .containsExactly("ok");
            await("%s sends to %s".formatted(mode, topic)).until(() -> storedAtA(topic) >= before + SENDS);
        }
    }

    private long storedAtA(String topic) {
        BrokerClient broker = BrokerClient.at(admin, a.address());
        return broker.ranges(topic, 8).stream().mapToLong(QueueRange::max).sum();
    }

    private List<String> topics() {
        return Stream.concat(Stream.of(UNTOUCHED), changed.stream()).toList();
    }

    private void awaitWritable(Set<String> groups) {
        for (String topic : topics()) {
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> groupsOf(route(topic).writable()).equals(groups));
        }
    }

    private static Set<String> groupsOf(List<MessageQueue> queues) {
        return queues.stream().map(MessageQueue::brokerName).collect(Collectors.toSet());
    }

    private Route route(String topic) {
        return Route.of(
                topic,
                admin.read(nameServer.address(), new GetRouteInfo(topic, true, false, null), RouteCodec::decode));
    }
}
