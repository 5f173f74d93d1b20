package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Where Apache RocketMQ's 4.9.7 consumers continue after a reset or a restart, when the broker lacks some of their offsets. */
@Tag(Tags.INTEGRATION)
class PositionsInteropTest {
    private final Lab lab = new Lab(PositionsInteropTest.class);
    private NameServer server;
    private Broker broker;
    private Inspector inspector;
    private Receiver receiver;

    @BeforeEach
    void start() {
        server = lab.nameServer(NameServer.Kind.PHAROS);
        broker = lab.broker(BrokerSpec.master(Inspector.GROUP, server.address()).as(Broker.Kind.PHAROS))
                .awaitRegistered(server);
        inspector = new Inspector(server.address());
        inspector.createTopic(Inspector.TOPIC);
        receiver = lab.receiver(Release.V4_9_7, server.address());
    }

    @AfterEach
    void stop() {
        inspector.close();
        lab.close();
    }

    @Test
    void broadcastingConsumerFollowsAResetWhileItRunsAndWhenItStarts() {
        receiver.start("reader", "broadcasting", "readers", Inspector.TOPIC);
        List<String> first = send("first", 5, "one");
        awaitBodies("reader", first);

        resetToStart();
        awaitBodies("reader", send("running", 5, "one"));
        Inspector.nowOrEventually("the repeats")
                .untilAsserted(() ->
                        assertThat(bodies("reader")).filteredOn(first::contains).hasSize(10));

        receiver.stop("reader");
        resetToStart();
        receiver.start("reader", "broadcasting", "readers", Inspector.TOPIC);
        awaitBodies("reader", send("offline", 5, "one"));
    }

    @Test
    void litePullGroupReceivesExactlyWhatFollowsItsStart() {
        sendToAllQueues("purged");
        master().call(new PurgeTopic(Inspector.TOPIC, PurgeTopic.ALL, false, List.of()));
        sendToAllQueues("old");
        receiver.start("first", "pull", "readers", Inspector.TOPIC, "from=LAST");
        Inspector.nowOrEventually("a commit").until(() -> {
            send("busy", 1, "one");
            return !master().offsets().entries().isEmpty();
        });
        receiver.stop("first");
        broker.child().terminate();
        broker.restart();
        broker.awaitRegistered(server);
        List<String> missed = sendToAllQueues("missed");

        receiver.start("second", "pull", "readers", Inspector.TOPIC, "from=LAST");

        awaitBodies("second", missed);
        assertThat(bodies("second")).noneMatch(body -> body.startsWith("old"));
    }

    /** The push consumer needs a minute for its heartbeat and its rebalance. */
    @Test
    @Tag(Tags.SOAK)
    void runningConsumersReceiveTheWaitingMessagesOfADiskThatReturns() throws IOException {
        List<String> waiting = send("waiting", 100, null);
        Path store = broker.child().directory().resolve("store");
        broker.child().terminate();
        Path disk = Files.move(store, store.resolveSibling("unmounted"));
        broker.restart();
        broker.awaitRegistered(server);
        inspector.createTopic(Inspector.TOPIC);
        List<String> ways = List.of("push", "pull");
        List<String> meanwhile = send("meanwhile", 60, null);
        ways.forEach(way -> receiver.start(way, way, way, Inspector.TOPIC));
        ways.forEach(way -> awaitBodies(way, meanwhile));

        broker.child().terminate();
        Files.move(store, store.resolveSibling("temporary"));
        Files.move(disk, store);
        broker.restart();
        for (String way : ways) {
            awaitBodies(way, waiting);
            assertThat(bodies(way)).doesNotHaveDuplicates();
        }
    }

    private BrokerClient master() {
        return inspector.broker(broker.address());
    }

    private void resetToStart() {
        master().call(new InvokeBrokerToResetOffset("readers", Inspector.TOPIC, -1, null, 0, true));
    }

    private List<String> sendToAllQueues(String prefix) {
        return send(prefix, 40, null);
    }

    /** Without a key, each message has its own. */
    private List<String> send(String prefix, int count, String key) {
        List<String> bodies =
                IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        try (PharosClient client = PharosClient.connect(server.address())) {
            Producer producer = client.producer().sendTimeout(Inspector.TIMEOUT).start();
            bodies.forEach(
                    body -> producer.send(Message.of(Inspector.TOPIC, body).withOrderingKey(key == null ? body : key)));
        }
        return bodies;
    }

    private List<String> bodies(String consumer) {
        return receiver.consumed(consumer).stream().map(Receiver.Consumed::body).toList();
    }

    private void awaitBodies(String consumer, List<String> bodies) {
        Inspector.nowOrEventually(consumer)
                .untilAsserted(() -> assertThat(bodies(consumer)).containsAll(bodies));
    }
}
