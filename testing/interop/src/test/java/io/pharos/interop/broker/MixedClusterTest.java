package io.pharos.interop.broker;

import static io.pharos.interop.broker.Checks.awaitConsumed;
import static io.pharos.interop.broker.Checks.bodies;
import static io.pharos.interop.broker.Checks.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alibaba.fastjson2.JSONArray;
import com.alibaba.fastjson2.JSONObject;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.RawResponse;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Receiver.Consumed;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An Apache RocketMQ broker and a Pharos broker in one cluster, with each kind of name server. */
@Tag(Tags.INTEGRATION)
class MixedClusterTest {
    private static final int COUNT = 200;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String AUTO_CREATE = "autoCreateTopicEnable";

    private static final Lab LAB = new Lab(MixedClusterTest.class);
    private static final NameServer OURS = LAB.nameServer(NameServer.Kind.PHAROS);
    private static final NameServer THEIRS = LAB.nameServer(NameServer.Kind.STOCK);
    private static final String BOTH = OURS.address() + ";" + THEIRS.address();
    private static final Broker APACHE =
            LAB.broker(BrokerSpec.master("stock", BOTH).with(AUTO_CREATE, "true"));
    private static final Broker SUBJECT = LAB.broker(BrokerSpec.master("subject", BOTH)
            .as(Broker.Kind.subject())
            .with(AUTO_CREATE, "true")
            .with("registerNameServerPeriod", "60000"));

    @BeforeAll
    static void brokersAreThere() {
        for (NameServer server : List.of(OURS, THEIRS)) {
            APACHE.awaitRegistered(server);
            SUBJECT.awaitRegistered(server);
        }
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    @ParameterizedTest
    @EnumSource(NameServer.Kind.class)
    void clientsSpreadOverBothBrokersAndLoseNothing(NameServer.Kind kind) {
        NameServer server = kind == NameServer.Kind.PHAROS ? OURS : THEIRS;
        Release release = kind == NameServer.Kind.PHAROS ? Release.V5_5_0 : Release.V4_9_7;
        String topic = "mixed-" + kind;
        MqAdmin.shared().topic(server.address(), topic, 4);
        Receiver receiver = LAB.receiver(release, server.address());
        List<String> ways = List.of("concurrently", "orderly", "broadcasting", "pull");
        ways.forEach(way -> receiver.start(way, way, way + "-" + kind, topic));
        Sender sender = LAB.sender(release, server.address(), "senders");
        sender.send("sync", topic, 0, COUNT);

        assertThat(sender.sent()).allMatch(Sender.Sent::ok);
        ways.forEach(way -> awaitConsumed(receiver, way, topic, COUNT));
        Checks.settle();
        for (String way : ways) {
            List<Consumed> consumed = receiver.consumed(way);
            assertThat(bodies(consumed)).as(way).containsExactlyInAnyOrderElementsOf(numbers(0, COUNT));
            Checks.assertFromWhereItWasStored(consumed, sender.sent());
            for (Broker broker : List.of(APACHE, SUBJECT)) {
                assertThat(consumed.stream().filter(message -> message.broker().equals(broker.name())))
                        .as("%s from %s", way, broker.name())
                        .hasSize(COUNT / 2);
            }
        }
    }

    @Test
    void aTopicThatItsFirstMessageCreatesIsTheSameOnBoth() {
        Sender sender = LAB.sender(Release.V5_5_0, THEIRS.address(), "creators");
        List<String> topics = new ArrayList<>();
        await("messages on both brokers").atMost(TIMEOUT).until(() -> {
            // A client that polls routes just after its first message sends all others to the broker that stored it.
            String topic = "Created-" + topics.size();
            topics.add(topic);
            sender.send("sync", topic, 0, 16);
            return sender.sent().stream()
                    .filter(sent -> sent.topic().equals(topic))
                    .map(Sender.Sent::broker)
                    .toList()
                    .containsAll(List.of("stock", "subject"));
        });
        String created = topics.get(topics.size() - 1);
        await("routes to both").atMost(TIMEOUT).until(() -> queues(created).size() == 2);

        assertThat(queues(created).get("subject"))
                .isEqualTo(queues(created).get("stock"))
                .contains("\"perm\":6");
    }

    /** Returns each broker's queue data from the route. */
    private static Map<String, String> queues(String topic) {
        Map<String, String> queues = new HashMap<>();
        RawResponse route = THEIRS.route(topic);
        JSONArray all = route.code() == 0 ? route.json().getJSONArray("queueDatas") : new JSONArray();
        for (int i = 0; i < all.size(); i++) {
            JSONObject queue = all.getJSONObject(i);
            String broker = String.valueOf(queue.remove("brokerName"));
            queues.put(broker, queue.toString());
        }
        return queues;
    }

    @Test
    void brokerRegistersAgainWithARestartedApacheNameServer() {
        THEIRS.child().kill();
        THEIRS.restart();

        await("the route")
                .ignoreExceptions()
                .until(() -> THEIRS.route("subject").body().contains(SUBJECT.address()));
        APACHE.awaitRegistered(THEIRS);
    }
}
