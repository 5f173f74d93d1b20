package io.pharos.interop.broker;

import static io.pharos.interop.broker.Checks.awaitConsumed;
import static io.pharos.interop.broker.Checks.bodies;
import static io.pharos.interop.broker.Checks.numbers;
import static io.pharos.interop.broker.Checks.settledAfter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alibaba.fastjson2.JSON;
import com.alibaba.fastjson2.JSONObject;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Receiver.Consumed;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Apache RocketMQ's producers and consumers of both releases on one broker. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class DeliveryTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final List<String> WAYS_TO_SEND = List.of("sync", "async", "oneway", "batch", "ordered");
    private static final List<String> WAYS_TO_CONSUME =
            List.of("concurrently", "orderly", "broadcasting", "broadcasting2", "pull");
    private static final int COUNT = 200;
    private static final List<String> ODD = IntStream.range(0, COUNT / 2)
            .mapToObj(half -> Integer.toString(2 * half + 1))
            .toList();
    private static final int KEYS = 7;
    private static final int QUEUES = 4;

    private static final String SHORT_HEARTBEATS = "shortHeartbeatMillis=500";
    private static final String SHORT_HEARTBEAT = "sendHeartbeatToAllBrokerV2 simple";

    private static final Lab LAB = new Lab(DeliveryTest.class);
    private static final NameServer SERVER = LAB.nameServer(NameServer.Kind.PHAROS);
    private static final Broker BROKER =
            LAB.broker(BrokerSpec.master("broker-a", SERVER.address()).as(Broker.Kind.subject()));
    private static final MqAdmin ADMIN = MqAdmin.shared();

    @BeforeAll
    static void aBrokerIsThere() {
        BROKER.awaitRegistered(SERVER);
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    /** The sum of the offsets in the broker's file, for the group that has the topic's name. */
    private static long storedOffsets(String topic) throws IOException {
        Path file = BROKER.child().directory().resolve("store/config/consumerOffset.json");
        JSONObject offsets = JSON.parseObject(Files.readString(file))
                .getJSONObject("offsetTable")
                .getJSONObject(topic + "@" + topic);
        return offsets.values().stream()
                .mapToLong(offset -> ((Number) offset).longValue())
                .sum();
    }

    private static String topic(String name) {
        return ADMIN.topic(SERVER.address(), name, QUEUES);
    }

    @ParameterizedTest
    @MethodSource("io.pharos.interop.peer.Release#majors")
    void everySendModeIsConsumedOnceInQueueOrder(Release release) {
        List<String> topics =
                WAYS_TO_SEND.stream().map(way -> topic(release + "-" + way)).toList();
        Receiver receiver = LAB.receiver(release, SERVER.address());
        for (String way : WAYS_TO_CONSUME) {
            receiver.start(way, way.replace("2", ""), release + "-" + way, topics.toArray(String[]::new));
        }
        String[] onlyOdd = Stream.concat(topics.stream(), Stream.of("tags=odd")).toArray(String[]::new);
        receiver.start("choosy", "concurrently", release + "-choosy", onlyOdd);
        Sender sender = LAB.sender(release, SERVER.address(), release + "-senders");
        for (String way : WAYS_TO_SEND) {
            sender.send(way, release + "-" + way, 0, COUNT);
        }
        assertThat(sender.sent()).hasSize(COUNT * WAYS_TO_SEND.size()).allMatch(Sender.Sent::ok);

        for (String topic : topics) {
            WAYS_TO_CONSUME.forEach(way -> awaitConsumed(receiver, way, topic, COUNT));
            awaitConsumed(receiver, "choosy", topic, COUNT / 2);
        }
        Checks.settle();
        for (String topic : topics) {
            for (String way : WAYS_TO_CONSUME) {
                check(topic, way, Checks.of(topic, receiver.consumed(way)), sender);
            }
            assertThat(bodies(Checks.of(topic, receiver.consumed("choosy"))))
                    .as("%s by tag", topic)
                    .containsExactlyInAnyOrderElementsOf(ODD);
        }
        sender.close();
        receiver.close();
    }

    private static void check(String topic, String way, List<Consumed> consumed, Sender sender) {
        assertThat(bodies(consumed)).as("%s by %s", topic, way).containsExactlyInAnyOrderElementsOf(numbers(0, COUNT));
        boolean inOrder = way.equals("orderly") || way.equals("pull");
        if (inOrder) {
            Checks.assertInOrder(consumed);
        }
        if (inOrder && topic.endsWith("-ordered")) {
            Checks.assertInOrderOfKeys(consumed, KEYS);
        }
        if (topic.endsWith("sync") || topic.endsWith("-ordered")) {
            Checks.assertFromWhereItWasStored(
                    consumed,
                    sender.sent().stream()
                            .filter(sent -> sent.topic().equals(topic))
                            .toList());
        }
    }

    @ParameterizedTest
    @MethodSource("io.pharos.interop.peer.Release#ofThisRun")
    void failedMessageIsRedeliveredAndThenDeadLettered(Release release) {
        String topic = topic(release + "-refused");
        Receiver receiver = LAB.receiver(release, SERVER.address());
        receiver.start("again", "concurrently", release + "-again-refused", topic, "failures=2", "delayLevel=1");
        receiver.start("never", "concurrently", release + "-never-refused", topic, "failures=9", "delayLevel=-1");
        receiver.start("once", "concurrently", release + "-once-refused", topic, "failures=9", "maxReconsumeTimes=0");
        receiver.start(
                "twice",
                "concurrently",
                release + "-twice-refused",
                topic,
                "failures=9",
                "delayLevel=1",
                "maxReconsumeTimes=1");
        receiver.start("orderly", "orderly", release + "-orderly-refused", topic, "failures=9", "maxReconsumeTimes=2");
        Sender sender = LAB.sender(release, SERVER.address(), release + "-senders");
        sender.send("sync", topic, 0, 10);
        sender.close();

        List<Consumed> again = settledAfter(receiver, "again", topic, 30);
        for (int times = 0; times <= 2; times++) {
            int reconsumed = times;
            assertThat(again.stream()
                            .filter(message -> message.reconsumeTimes() == reconsumed)
                            .map(Consumed::body))
                    .as("consumed %s times before", times)
                    .containsExactlyInAnyOrderElementsOf(numbers(0, 10));
        }
        assertThat(again).hasSize(30);
        Map<String, Integer> times = Map.of("never", 10, "once", 10, "twice", 20, "orderly", 30);
        times.forEach((consumer, count) -> awaitConsumed(receiver, consumer, topic, count));
        for (String consumer : times.keySet()) {
            String deadLetters = deadLetters(release, consumer);
            await(deadLetters)
                    .atMost(TIMEOUT)
                    .until(() -> SERVER.route(deadLetters).code() == 0);
            String reader = consumer + "-dead";
            receiver.start(reader, "concurrently", release + "-" + reader, deadLetters);
        }
        times.keySet()
                .forEach(consumer -> awaitConsumed(receiver, consumer + "-dead", deadLetters(release, consumer), 10));
        Checks.settle();
        times.forEach((consumer, count) -> {
            assertThat(receiver.consumed(consumer)).as(consumer).hasSize(count);
            assertThat(bodies(receiver.consumed(consumer + "-dead")))
                    .as(consumer)
                    .containsExactlyInAnyOrderElementsOf(numbers(0, 10));
        });
        receiver.close();
    }

    private static String deadLetters(Release release, String consumer) {
        return "%DLQ%" + release + "-" + consumer + "-refused";
    }

    /** {@code FixedProgramsTest} restarts these consumers and their broker in every run. */
    @ParameterizedTest
    @Tag(Tags.SOAK)
    @MethodSource("io.pharos.interop.peer.Release#ofThisRun")
    void offsetsSurviveRestartsOfConsumerAndBroker(Release release) {
        String topic = topic(release + "-restarted");
        Sender sender = LAB.sender(Release.V5_5_0, SERVER.address(), release + "-restart-senders");
        Receiver receiver = LAB.receiver(release, SERVER.address());
        receiver.start("first", "concurrently", topic, topic);
        sender.send("sync", topic, 0, COUNT);
        assertThat(bodies(settledAfter(receiver, "first", topic, COUNT)))
                .containsExactlyInAnyOrderElementsOf(numbers(0, COUNT));

        receiver.stop("first");
        sender.send("sync", topic, COUNT, 100);
        receiver.start("second", "concurrently", topic, topic);
        assertThat(bodies(settledAfter(receiver, "second", topic, 100)))
                .containsExactlyInAnyOrderElementsOf(numbers(COUNT, 100));

        receiver.stop("second");
        BROKER.child().terminate();
        BROKER.restart();
        BROKER.awaitRegistered(SERVER);
        sender.send("sync", topic, 300, 100);
        receiver.start("third", "concurrently", topic, topic);
        assertThat(bodies(settledAfter(receiver, "third", topic, 100)))
                .containsExactlyInAnyOrderElementsOf(numbers(300, 100));

        receiver.stop("third");
        BROKER.awaiting("offsets on the disk").until(() -> storedOffsets(topic) == 400);
        BROKER.child().kill();
        // Otherwise the old route could be mistaken for the registration of the new process.
        await("the removal of the route")
                .until(() -> SERVER.route(BROKER.name()).code() != 0);
        BROKER.restart();
        BROKER.awaitRegistered(SERVER);
        sender.send("sync", topic, 400, 100);
        receiver.start("fourth", "concurrently", topic, topic);
        assertThat(bodies(settledAfter(receiver, "fourth", topic, 100)))
                .containsExactlyInAnyOrderElementsOf(numbers(400, 100));
        assertThat(sender.sent()).hasSize(500).allMatch(Sender.Sent::ok);
        sender.close();
        receiver.close();
    }

    @Test
    void consumersWithShortHeartbeatsResumeAfterARestartAndRebalance() {
        String topic = topic("short-heartbeats");
        Sender sender = LAB.sender(Release.V5_5_0, SERVER.address(), topic);
        List<Receiver> receivers =
                List.of(LAB.receiver(Release.V5_5_0, SERVER.address()), LAB.receiver(Release.V5_5_0, SERVER.address()));
        Receiver first = receivers.get(0);
        first.start("reader", "concurrently", topic, topic, SHORT_HEARTBEATS);
        awaitShortHeartbeat(first);
        sender.send("sync", topic, 0, COUNT);
        awaitAcknowledged(first, sender, topic);

        BROKER.child().terminate();
        BROKER.restart();
        BROKER.awaitRegistered(SERVER);
        awaitShortHeartbeat(first);
        sender.send("sync", topic, COUNT, COUNT);
        awaitAcknowledged(first, sender, topic);

        receivers.get(1).start("reader", "concurrently", topic, topic, SHORT_HEARTBEATS);
        sender.stream(topic, 100, 1, 2 * COUNT);
        for (Receiver receiver : receivers) {
            await("half of the queues").atMost(TIMEOUT).until(() -> queuesOfLastSecond(receiver) == QUEUES / 2);
        }
        sender.halt();
        sender.close();
        receivers.forEach(Receiver::close);
    }

    /** The client says in its log that a heartbeat had no subscriptions. */
    private static void awaitShortHeartbeat(Receiver receiver) {
        long before = receiver.child().logged(SHORT_HEARTBEAT);
        await("a short heartbeat").atMost(TIMEOUT).until(() -> receiver.child().logged(SHORT_HEARTBEAT) > before);
    }

    private static void awaitAcknowledged(Receiver receiver, Sender sender, String topic) {
        Set<String> acknowledged = Checks.acknowledged(sender.sent(), topic);
        assertThat(acknowledged).isNotEmpty();
        await("what was sent")
                .atMost(TIMEOUT)
                .until(() -> bodies(receiver.consumed("reader")).containsAll(acknowledged));
    }

    private static long queuesOfLastSecond(Receiver receiver) {
        long since = System.currentTimeMillis() - 1_000;
        return receiver.consumed("reader").stream()
                .filter(message -> message.millis() > since)
                .map(Consumed::queueId)
                .distinct()
                .count();
    }
}
