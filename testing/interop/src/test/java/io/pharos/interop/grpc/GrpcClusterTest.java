package io.pharos.interop.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.TimerPage;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.DeferredClient;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.LiteClient;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Release;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The released gRPC clients, Apache RocketMQ's pop consumer and its proxy against two brokers. */
@Tag(Tags.INTEGRATION)
class GrpcClusterTest extends GrpcClientCases {
    @Override
    Cluster startCluster() {
        NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
        int port = TestPorts.reserve();
        Broker first = lab.broker(BrokerSpec.master("a", server.address())
                .as(Broker.Kind.PHAROS)
                .with("grpcServerPort", Integer.toString(port)));
        Broker second = lab.broker(
                BrokerSpec.master("b", server.address()).as(Broker.Kind.PHAROS).with("grpcServerPort", "0"));
        return new Cluster(
                server.address(),
                List.of(
                        first.awaitRegistered(server).address(),
                        second.awaitRegistered(server).address()),
                "127.0.0.1:" + port);
    }

    @Test
    void apacheRocketMqsRemotingConsumerPops() {
        String topic = topic("Remoting");
        String group = group("remoting", false);
        onAllBrokers(new SetRequestMode(topic, group, true, 0));
        List<String> expected = new ArrayList<>(List.of("fails|0|pop", "fails|1|pop"));
        try (Producer producer = remoting.producer().sendTimeout(TIMEOUT).start()) {
            producer.send(Message.of(topic, "fails"));
            for (int i = 0; i < 40; i++) {
                producer.send(Message.of(topic, "m" + i));
                expected.add("m" + i + "|0|pop");
            }
        }

        Supplier<List<String>> seen = peers.remotingConsumer(cluster.nameServer(), group, topic);

        awaitNoLag(group, topic);
        assertThat(seen.get()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void severalInstancesOfApachesProducersNameAndReplaceTimersInTwoGroups() {
        String topic = topic("Deadlines");
        List<GrpcClient> byGrpc = List.of(client("java"), peers.java(cluster.endpoint(), PopPeers.LONG_TIMEOUT));
        List<DeferredClient> byRemoting = List.of(
                lab.deferredClient(Release.V5_5_0, cluster.nameServer(), "first"),
                lab.deferredClient(Release.V5_5_0, cluster.nameServer(), "second"));
        long later = System.currentTimeMillis() + 3_600_000;
        for (int name = 0; name < 8; name++) {
            for (GrpcClient instance : byGrpc) {
                instance.setTimer(topic, "replaced", "grpc-" + name, later);
            }
        }
        for (DeferredClient instance : byRemoting) {
            // It takes the four queues in turn.
            for (int send = 0; send < 4; send++) {
                instance.order("send", topic, "cancelled", "PHAROS_TIMER_NAME=remoting", "TIMER_DELAY_SEC=3600");
            }
        }

        try (PharosAdmin timers = PharosAdmin.connect(cluster.nameServer());
                Producer producer = remoting.producer().sendTimeout(TIMEOUT).start()) {
            assertThat(timers.timers().find(topic, "remoting"))
                    .extracting(TimerPage.Timer::broker)
                    .containsExactlyInAnyOrder("a", "b");
            assertThat(producer.cancelTimer(topic, "remoting")).isTrue();
            assertThat(timers.timers().list(topic, 100, null).timers())
                    .hasSize(8)
                    .extracting(TimerPage.Timer::broker)
                    .contains("a", "b");
            for (int name = 0; name < 8; name++) {
                Message now = Message.of(topic, "due" + name)
                        .withTimerName("grpc-" + name)
                        .withDelay(Duration.ZERO);
                assertThat(producer.setTimer(now).replaced()).isTrue();
            }

            assertThat(client("java").receive(group("deadlines", false), topic, "*", 8))
                    .hasSize(8)
                    .allMatch(message -> message.startsWith("due"));
            eventually()
                    .until(() -> timers.timers().list(topic, 100, null).timers().isEmpty());
        }
    }

    @Test
    void liteTopicsAreShownByMqadmin() {
        String topic = liteParent("LiteShown");
        String group = liteGroup("lite-shown", topic, "Shared");
        LiteClient lite = client("java").lite();
        lite.simple("shown", group, topic);
        lite.subscribe("shown", "alice");
        IntStream.range(0, 37).forEach(number -> lite.send(topic, "alice", "x"));
        MqAdmin admin = lab.mqAdmin();
        Function<String, String> run =
                line -> admin.run(cluster.nameServer(), line.split(" ", -1)).out();

        String name = run.apply("getLiteTopicInfo -p LiteShown -l alice -s");
        assertThat(name).containsPattern("0 +37 ").contains(group);
        assertThat(run.apply("getBrokerLiteInfo -c lab -d")).contains(topic, group);
        assertThat(run.apply("getParentTopicInfo -p LiteShown")).containsPattern("a +-1 ");
        assertThat(run.apply("getLiteGroupInfo -p LiteShown -g lite-shown")).contains("alice", "37");
        assertThat(run.apply("getLiteGroupInfo -p LiteShown -g lite-shown -l alice"))
                .containsPattern("37 +0 ");
        String client = Pattern.compile("[\\w.-]+@\\d+@\\d+@\\w+")
                .matcher(name)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        assertThat(run.apply("getLiteClientInfo -p LiteShown -g lite-shown -s -c " + client))
                .contains("alice");
    }

    @Test
    void leasesAndAcknowledgementsSurviveAKill() {
        NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
        Broker broker = lab.broker(BrokerSpec.master("killed", server.address())
                        .as(Broker.Kind.PHAROS)
                        .with("autoCreateTopicEnable", "true"))
                .awaitRegistered(server);
        try (PharosClient client =
                PharosClient.builder(server.address()).requestTimeout(TIMEOUT).connect()) {
            Producer producer = client.producer().sendTimeout(TIMEOUT).start();
            List.of("acknowledged", "held", "returned").forEach(body -> producer.send(Message.of("Killed", body)));
            PopConsumer consumer = client.consumer("killed").subscribe("Killed").startPopping();
            Map<String, PoppedMessage> held = new HashMap<>();
            while (held.size() < 3) {
                consumer.receive(3, Duration.ofHours(1), TIMEOUT)
                        .forEach(popped -> held.put(popped.message().text(), popped));
            }
            consumer.ack(held.get("acknowledged"));

            broker.restart();

            eventually()
                    .ignoreExceptions()
                    .untilAsserted(() -> consumer.changeInvisibleTime(held.get("returned"), Duration.ofMillis(1)));
            assertThat(consumer.receive(32, Duration.ofHours(1), TIMEOUT))
                    .extracting(popped -> popped.message().text())
                    .containsExactly("returned");
            assertThat(consumer.receive(32, TIMEOUT, Duration.ZERO)).isEmpty();
            consumer.changeInvisibleTime(held.get("held"), TIMEOUT);
            assertThatThrownBy(() -> consumer.changeInvisibleTime(held.get("acknowledged"), TIMEOUT))
                    .hasMessageContaining("already acknowledged");
        }
    }

    @Test
    void apacheRocketMqsProxyServesGrpcClients() throws Exception {
        String topic = topic("Proxied");
        String simple = group("proxied-simple", false);
        String fifo = group("proxied-fifo", true);
        GrpcClient client = peers.java(peers.proxy(cluster.nameServer()), "-Dawait.millis=5000");
        // The proxy's first calls to the brokers can outlast the client's timeout.
        String warmUp = topic("ProxyWarmUp");
        eventually().ignoreExceptions().untilAsserted(() -> client.send(warmUp, "x", "t"));
        List.of("1", "fails", "2").forEach(body -> client.sendFifo(topic, body, "key"));

        client.push(fifo, topic);

        assertThat(client.receiveTwice(simple, topic, 3))
                .anyMatch(message -> message.matches("1\\|fifo\\|k1,k2\\|.*color=fifo\\|key\\|2"))
                .doesNotHaveDuplicates();
        awaitNoLag(simple, topic);
        awaitNoLag(fifo, topic);
        assertThat(bodies(client.pushed(fifo))).containsExactly("1", "fails", "fails", "fails", "2");
    }
}
