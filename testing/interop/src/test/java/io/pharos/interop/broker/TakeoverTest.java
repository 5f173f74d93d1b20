package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.NetworkNamespace;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Receiver.Consumed;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.Stopwatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Two consumers of one group share eight queues at a hundred messages per second, and one of them fails. The test logs
 * how long the other takes to consume from all queues.
 */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class TakeoverTest {
    private static final Logger LOG = LoggerFactory.getLogger(TakeoverTest.class);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int QUEUES = 8;
    private static final int PER_SECOND = 100;

    /** What clients would log for an unsupported request, or for a request about the invalid group used in probes. */
    private static final String PROBE_LOG_LINES = "request type|group\\W+\\?";

    private static final String NOTIFIED = "receive broker's notification";

    private static final Lab LAB = new Lab(TakeoverTest.class);
    private static final NameServer SERVER = LAB.nameServer(NameServer.Kind.PHAROS);
    private static final Optional<NetworkNamespace> NAMESPACE = NetworkNamespace.create();
    private static final Broker BROKER = LAB.broker(BrokerSpec.master("broker-a", SERVER.address())
            .as(Broker.Kind.subject())
            .with("brokerIP1", NAMESPACE.map(NetworkNamespace::ourAddress).orElse("127.0.0.1")));
    private static final MqAdmin ADMIN = MqAdmin.shared();

    /** How a consumer fails. */
    enum Loss {
        KILLED("DISCONNECTED", 5),
        /** It commits its offsets when it stops. Only the messages in progress are redelivered. */
        STOPPED("UNREGISTERED", 1),
        KILLED_WHILE_THE_BROKER_RESTARTS("", 5),
        /** It returns before the other consumer has committed the offsets of the backlog. */
        FROZEN("SILENT", 5 + 12),
        CUT_OFF("", 5 + 12);

        /** Why the broker removes the consumer, if only one cause is possible. */
        private final String cause;

        /** Consumers commit offsets every five seconds, and each owns half of the queues. */
        private final int maxDuplicates;

        Loss(String cause, int unwrittenSeconds) {
            this.cause = cause;
            this.maxDuplicates = PER_SECOND / 2 * unwrittenSeconds;
        }

        /** Apache RocketMQ takes minutes to detect these failures. */
        boolean isSilent() {
            return this == FROZEN || this == CUT_OFF;
        }
    }

    @BeforeAll
    static void aBrokerIsThere() {
        BROKER.awaitRegistered(SERVER);
    }

    @AfterAll
    static void close() {
        LAB.close();
        NAMESPACE.ifPresent(NetworkNamespace::close);
    }

    static Stream<Arguments> losses() {
        Stream<Arguments> usual = Stream.of(
                arguments(Loss.KILLED, Release.V5_5_0, "concurrently"),
                arguments(Loss.STOPPED, Release.V5_5_0, "orderly"),
                arguments(Loss.FROZEN, Release.V5_5_0, "concurrently"));
        Stream<Arguments> further = Stream.of(
                arguments(Loss.KILLED_WHILE_THE_BROKER_RESTARTS, Release.V5_5_0, "concurrently"),
                arguments(Loss.KILLED, Release.V5_5_0, "orderly"),
                arguments(Loss.KILLED, Release.V4_9_7, "concurrently"),
                arguments(Loss.KILLED, Release.V4_9_7, "orderly"),
                arguments(Loss.STOPPED, Release.V5_5_0, "concurrently"),
                arguments(Loss.STOPPED, Release.V4_9_7, "concurrently"),
                arguments(Loss.FROZEN, Release.V4_9_7, "orderly"),
                arguments(Loss.CUT_OFF, Release.V5_5_0, "concurrently"),
                arguments(Loss.CUT_OFF, Release.V4_9_7, "orderly"));
        return Soak.isRunning() ? Stream.concat(usual, further) : usual;
    }

    @ParameterizedTest
    @MethodSource("losses")
    void theSurvivorConsumesAllQueuesAndNothingIsLost(Loss loss, Release release, String way) {
        boolean ours = Broker.Kind.subject() == Broker.Kind.PHAROS;
        assumeTrue(loss != Loss.CUT_OFF || NAMESPACE.isPresent(), "no network namespaces here");
        assumeTrue(ours || Soak.isRunning() || !loss.isSilent(), "the original takes minutes");
        String topic = loss + "-" + release + "-" + way;
        ADMIN.topic(SERVER.address(), topic, QUEUES);
        Receiver victim = loss == Loss.CUT_OFF
                ? LAB.receiver(
                        release,
                        NAMESPACE.orElseThrow(),
                        NAMESPACE.orElseThrow().ourAddress() + ":" + SERVER.port())
                : LAB.receiver(release, SERVER.address());
        Receiver survivor = LAB.receiver(release, SERVER.address());
        Sender sender = LAB.sender(Release.V5_5_0, SERVER.address(), topic);
        victim.start("victim", way, topic, topic);
        survivor.start("survivor", way, topic, topic);
        sender.stream(topic, PER_SECOND, 1, 0);
        awaitShared(victim, survivor);

        long notices = survivor.child().logged(NOTIFIED);
        Stopwatch watch = Stopwatch.start();
        long start = System.currentTimeMillis();
        lose(victim, loss);
        await("the survivor's takeover")
                .atMost(ours ? TIMEOUT : TIMEOUT.multipliedBy(2))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> queuesSince(survivor, "survivor", start).size() == QUEUES);
        long took = millisUntilAllQueues(survivor, start) - watch.paused().toMillis();
        if (ours && !loss.cause.isEmpty()) {
            await("the removal")
                    .until(() ->
                            BROKER.child().logged("consumer left group=." + topic + ".* cause=." + loss.cause) > 0);
            await("the notification").until(() -> survivor.child().logged(NOTIFIED) > notices);
        }
        if (loss.isSilent()) {
            comeBack(victim, loss);
            awaitShared(victim, survivor);
            assertThat(victim.child().logged(PROBE_LOG_LINES)).isZero();
        }
        await("life after the takeover").pollDelay(Duration.ofSeconds(2)).until(() -> true);
        sender.halt();

        Set<String> acknowledged = Checks.acknowledged(sender.sent(), topic);
        await("all of " + acknowledged.size())
                .atMost(TIMEOUT)
                .until(() -> distinct(all(victim, survivor)).containsAll(acknowledged));
        Checks.settle();
        List<Consumed> consumed = all(victim, survivor);
        int duplicates = consumed.size() - distinct(consumed).size();
        LOG.info(
                "takeover loss=[{}] client=[{}] way=[{}] millis=[{}] sent=[{}] duplicates=[{}]",
                loss,
                release,
                way,
                took,
                acknowledged.size(),
                duplicates);
        if (way.equals("orderly")) {
            Checks.assertInOrder(survivor.consumed("survivor"));
        }
        assertThat(duplicates).isLessThanOrEqualTo(loss.maxDuplicates);
        victim.close();
        survivor.close();
        sender.close();
    }

    /** The broker's {@code ProbingTest} checks the locks of evicted clients in every run. */
    @Test
    @Tag(Tags.SOAK)
    void anOrderedBacklogIsConsumedOnceThoughItsHolderIsEvicted() {
        String topic = ADMIN.topic(SERVER.address(), "Backlog", 1);
        int count = 60;
        try (Sender sender = LAB.sender(Release.V5_5_0, SERVER.address(), topic);
                Receiver victim = LAB.receiver(Release.V5_5_0, SERVER.address());
                Receiver survivor = LAB.receiver(Release.V5_5_0, SERVER.address())) {
            victim.start("victim", "orderly", topic, topic, "workMillis=100");
            survivor.start("survivor", "orderly", topic, topic, "workMillis=100");
            sender.send("sync", topic, 0, count);
            await("a holder at work")
                    .atMost(TIMEOUT)
                    .until(() -> all(victim, survivor).size() >= count / 3);
            Receiver holder = victim.consumed("victim").size()
                            > survivor.consumed("survivor").size()
                    ? victim
                    : survivor;

            holder.child().freeze();
            await("longer than consumerLostAfterMillis")
                    .atMost(TIMEOUT)
                    .pollDelay(Duration.ofSeconds(13))
                    .until(() -> true);
            holder.child().thaw();

            await("the backlog")
                    .atMost(TIMEOUT)
                    .until(() -> distinct(all(victim, survivor)).size() == count);
            Checks.settle();
            assertThat(all(victim, survivor).stream()
                            .sorted(Comparator.comparingLong(Consumed::millis))
                            .map(Consumed::offset))
                    .hasSize(count)
                    .isSorted();
        }
    }

    private static void awaitShared(Receiver victim, Receiver survivor) {
        await("shared queues")
                .atMost(TIMEOUT)
                .until(() -> queuesSince(victim, "victim", System.currentTimeMillis() - 1_000)
                                        .size()
                                == QUEUES / 2
                        && queuesSince(survivor, "survivor", System.currentTimeMillis() - 1_000)
                                        .size()
                                == QUEUES / 2);
        // 5.x consumers rebalance at most once per second.
        await("rest").pollDelay(Duration.ofSeconds(1)).until(() -> true);
    }

    private static void lose(Receiver victim, Loss loss) {
        switch (loss) {
            case KILLED -> victim.child().kill();
            case STOPPED -> victim.stop("victim");
            case KILLED_WHILE_THE_BROKER_RESTARTS -> {
                victim.child().kill();
                BROKER.child().terminate();
                BROKER.restart();
            }
            case FROZEN -> victim.child().freeze();
            case CUT_OFF -> NAMESPACE.orElseThrow().cut();
        }
    }

    private static void comeBack(Receiver victim, Loss loss) {
        if (loss == Loss.FROZEN) {
            victim.child().thaw();
        } else {
            NAMESPACE.orElseThrow().reconnect();
        }
    }

    private static Set<Integer> queuesSince(Receiver receiver, String name, long millis) {
        return receiver.consumed(name).stream()
                .filter(message -> message.millis() > millis)
                .map(Consumed::queueId)
                .collect(Collectors.toSet());
    }

    private static long millisUntilAllQueues(Receiver receiver, long start) {
        Set<Integer> seen = new HashSet<>();
        for (Consumed message : receiver.consumed("survivor")) {
            if (message.millis() > start && seen.add(message.queueId()) && seen.size() == QUEUES) {
                return message.millis() - start;
            }
        }
        throw new IllegalStateException("the survivor has consumed " + seen + " only");
    }

    private static List<Consumed> all(Receiver victim, Receiver survivor) {
        List<Consumed> all = new ArrayList<>(victim.consumed("victim"));
        all.addAll(survivor.consumed("survivor"));
        return all;
    }

    private static Set<String> distinct(List<Consumed> consumed) {
        return consumed.stream().map(Consumed::body).collect(Collectors.toSet());
    }
}
