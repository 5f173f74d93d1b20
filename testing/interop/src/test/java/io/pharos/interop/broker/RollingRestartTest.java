package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Receiver.Consumed;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.interop.peer.Sender.Sent;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.Stopwatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restarts two brokers one after the other while Apache RocketMQ's clients send and consume. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class RollingRestartTest {
    private static final Logger LOG = LoggerFactory.getLogger(RollingRestartTest.class);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final int ROUNDS = Soak.count(1, 3);

    /** The clients' default is half a minute, which is too long for a short run. */
    private static final int ROUTE_POLL_MILLIS = Soak.count(500, 30_000);

    private static final int PER_SECOND = Soak.count(400, 1_000);

    /** The messages that each producer must send to a restarted broker before the test continues, at any speed. */
    private static final int SENDS_PER_RESTART = PER_SECOND / 2;

    private static final int THREADS = 4;

    private static final int RESTARTS = 2 * ROUNDS;

    /** Each thread of both producers has one send in flight, whose response may be lost when its broker stops. */
    private static final int MAX_STORED_TWICE = RESTARTS * 2 * THREADS;

    /** Where the numbers of the second producer begin. */
    private static final int SECOND = 10_000_000;

    /** The first number of the messages whose offsets are committed before any restart. */
    private static final int COMMITTED = 2 * SECOND;

    private static final String TOPIC = "rolling";

    private static final Lab LAB = new Lab(RollingRestartTest.class);
    private static final NameServer SERVER = LAB.nameServer(NameServer.Kind.PHAROS);
    private static final MqAdmin ADMIN = MqAdmin.shared();
    private static final List<Broker> BROKERS = List.of(broker("broker-a"), broker("broker-b"));

    private static Broker broker(String name) {
        return LAB.broker(BrokerSpec.master(name, SERVER.address())
                .as(Broker.Kind.subject())
                .with("permissionGraceSeconds", "0"));
    }

    @BeforeAll
    static void brokersAreThere() {
        BROKERS.forEach(broker -> broker.awaitRegistered(SERVER));
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    /** {@code ReleaseUpgradeTest} restarts brokers under these clients in every run. */
    @Test
    @Tag(Tags.SOAK)
    void noSendFailsAndNothingIsLost() {
        ADMIN.topic(SERVER.address(), TOPIC, 4);
        List<Receiver> receivers =
                List.of(LAB.receiver(Release.V5_5_0, SERVER.address()), LAB.receiver(Release.V4_9_7, SERVER.address()));
        receivers.forEach(receiver ->
                receiver.start("reader", "concurrently", "rolling", TOPIC, "routePollMillis=" + ROUTE_POLL_MILLIS));
        List<Sender> senders = List.of(
                LAB.sender(Release.V5_5_0, SERVER.address(), "senders", ROUTE_POLL_MILLIS),
                LAB.sender(Release.V4_9_7, SERVER.address(), "senders", ROUTE_POLL_MILLIS));
        sendAndAwaitCommit(senders.get(0));
        senders.get(0).stream(TOPIC, PER_SECOND / 2, THREADS, 0);
        senders.get(1).stream(TOPIC, PER_SECOND / 2, THREADS, SECOND);
        BROKERS.forEach(broker -> awaitDelivery(broker, receivers));

        // Reset the maximum, because the first sends of a new client may exceed the limit.
        senders.forEach(Sender::slowest);
        long begin = System.currentTimeMillis();
        for (int round = 0; round < ROUNDS; round++) {
            for (Broker broker : BROKERS) {
                broker.child().terminate();
                broker.restart();
                broker.awaitRegistered(SERVER);
                awaitDelivery(broker, receivers);
                awaitSends(broker, senders);
            }
        }
        senders.forEach(Sender::halt);
        Duration slowest = Collections.max(senders.stream().map(Sender::slowest).toList());

        List<Sent> sent =
                senders.stream().flatMap(sender -> sender.sent().stream()).toList();
        List<Sent> failed = sent.stream()
                .filter(message -> !message.ok() && message.millis() > begin)
                .toList();
        Set<String> acknowledged = Checks.acknowledged(sent, TOPIC);
        await("all of " + acknowledged.size())
                .atMost(TIMEOUT)
                .pollInterval(POLL)
                .until(() -> bodies(consumed(receivers)).containsAll(acknowledged));
        Checks.settle();
        List<Consumed> consumed = consumed(receivers);
        senders.forEach(Sender::close);
        receivers.forEach(Receiver::close);
        long places = consumed.stream()
                .map(message -> message.queue() + "@" + message.offset())
                .distinct()
                .count();
        // A send whose response was lost is repeated and stored twice. The other duplicates are redeliveries.
        long storedTwice = places - bodies(consumed).size();
        long consumedTwice = consumed.size() - places;
        LOG.info(
                "rolling restart sent=[{}] failed=[{}] slowestMillis=[{}] storedTwice=[{}] consumedTwice=[{}]",
                sent.size(),
                failed.size(),
                slowest.toMillis(),
                storedTwice,
                consumedTwice);
        if (Broker.Kind.subject() == Broker.Kind.PHAROS) {
            assertThat(sent.stream().filter(message -> message.millis() > begin))
                    .hasSizeGreaterThan(RESTARTS * senders.size() * SENDS_PER_RESTART);
            assertThat(failed).isEmpty();
            assertThat(storedTwice).isLessThanOrEqualTo(MAX_STORED_TWICE);
            // Consumers repeat what they had not committed. How much that is depends on their speed.
            assertThat(consumed)
                    .noneMatch(message -> message.millis() > begin && Integer.parseInt(message.body()) >= COMMITTED);
        }
    }

    private static void sendAndAwaitCommit(Sender sender) {
        sender.send("sync", TOPIC, COMMITTED, 80);
        await("committed offsets")
                .atMost(TIMEOUT)
                .pollInterval(POLL)
                .until(
                        () -> ADMIN.run(SERVER.address(), "consumerProgress", "-g", "rolling", "-t", TOPIC)
                                .out(),
                        progress -> progress.contains("Diff Total: 0"));
    }

    @ParameterizedTest
    @MethodSource("io.pharos.interop.peer.Release#ofThisRun")
    void sendsRejectedBeforeTheRouteUpdateGoToTheOtherBroker(Release release) {
        String topic = ADMIN.topic(SERVER.address(), "drained-" + release, 4);
        Broker drained = BROKERS.get(0);
        Sender sender = LAB.sender(release, SERVER.address(), topic, 600_000);
        sender.send("sync", topic, 0, 20);
        assertThat(sender.sent()).extracting(Sent::broker).contains("broker-a", "broker-b");

        permit(drained, 4);
        try {
            sender.send("sync", topic, 20, 100);
        } finally {
            permit(drained, 6);
        }
        assertThat(sender.sent().subList(20, 120))
                .allMatch(Sent::ok)
                .extracting(Sent::broker)
                .containsOnly("broker-b");
        sender.close();
    }

    private static void permit(Broker broker, int permission) {
        ADMIN.mustSucceed(
                SERVER.address(),
                "updateBrokerConfig",
                "-b",
                broker.address(),
                "-k",
                "brokerPermission",
                "-v",
                Integer.toString(permission));
    }

    /** {@code FixedProgramsTest} kills a broker under these consumers in every run. */
    @Test
    @Tag(Tags.SOAK)
    void consumersKeepTheirQueuesAfterABrokerCrash() {
        String topic = "crash";
        ADMIN.topic(SERVER.address(), topic, 4);
        Map<Release, Receiver> receivers = new EnumMap<>(Release.class);
        for (Release release : Release.ofThisRun()) {
            Receiver receiver = LAB.receiver(release, SERVER.address());
            // No consumer polls routes while the broker is down. At the default of half a minute, few would.
            receiver.start("reader", "concurrently", topic + release, topic, "routePollMillis=600000");
            receivers.put(release, receiver);
        }
        Sender sender = LAB.sender(Release.V5_5_0, SERVER.address(), "crash");
        sender.stream(topic, 100, 1, 0);
        Broker broker = BROKERS.get(0);
        boolean isOurs = Broker.Kind.subject() == Broker.Kind.PHAROS;
        receivers.forEach((release, receiver) -> {
            awaitDelivery(broker, List.of(receiver));
            if (isOurs) {
                broker.awaiting("a note of who is there").until(() -> isPersisted(broker, topic + release));
            }
        });

        broker.child().kill();
        broker.restart();
        broker.awaitRegistered(SERVER);
        Stopwatch watch = Stopwatch.start();
        receivers.forEach((release, receiver) -> {
            awaitDelivery(broker, List.of(receiver));
            Duration took = watch.elapsed();
            LOG.info("consumes again after a crash client=[{}] millis=[{}]", release, took.toMillis());
            if (isOurs) {
                // It would log this if the restarted broker had left it out of its group.
                assertThat(receiver.child().logged("doRebalance, " + topic + release + ", remove unnecessary mq"))
                        .isZero();
            }
        });
        sender.halt();
        sender.close();
        receivers.values().forEach(Receiver::close);
    }

    /** Whether the group's members are persisted, so that the broker restores them after a crash. */
    private static boolean isPersisted(Broker broker, String group) throws IOException {
        try (Stream<Path> files = Files.list(broker.child().directory().resolve("store/config"))) {
            for (Path file : files.toList()) {
                if (String.valueOf(file.getFileName()).startsWith("members")
                        && Files.readString(file).contains(group)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** All producers must have noticed that a broker is back before the next one stops. */
    private static void awaitSends(Broker broker, List<Sender> senders) {
        long now = System.currentTimeMillis();
        for (Sender sender : senders) {
            await("messages to " + broker.name())
                    .atMost(TIMEOUT)
                    .pollInterval(POLL)
                    .until(() -> sender.sent().stream()
                                    .filter(message -> message.ok()
                                            && message.millis() > now
                                            && message.broker().equals(broker.name()))
                                    .count()
                            > SENDS_PER_RESTART);
        }
    }

    /** Waits until a message from this broker is consumed after this call. */
    private static void awaitDelivery(Broker broker, List<Receiver> receivers) {
        long now = System.currentTimeMillis();
        await("messages from " + broker.name())
                .atMost(TIMEOUT)
                .pollInterval(POLL)
                .until(() -> consumed(receivers).stream()
                        .anyMatch(message ->
                                message.millis() > now && message.broker().equals(broker.name())));
    }

    private static List<Consumed> consumed(List<Receiver> receivers) {
        List<Consumed> all = new ArrayList<>();
        receivers.forEach(receiver -> all.addAll(receiver.consumed("reader")));
        return all;
    }

    private static Set<String> bodies(List<Consumed> consumed) {
        return consumed.stream().map(Consumed::body).collect(Collectors.toSet());
    }
}
