package io.pharos.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.ApacheConsumer;
import io.pharos.interop.peer.ApacheProducer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Apache RocketMQ's clients keep working when one of two name servers is down. In every run,
 * {@code ReleaseUpgradeTest} restarts the name servers under them, and the simulation kills them.
 */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SOAK)
@Tag(Tags.SCALED)
class FailoverTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final int TOPICS = 10;
    private static final int PER_TOPIC_AND_ROUND = 10;
    private static final int PER_ROUND = TOPICS * PER_TOPIC_AND_ROUND;
    private static final int MIN_MESSAGES = Soak.count(1_000, 10_000);

    private static final Lab LAB = new Lab(FailoverTest.class);

    @AfterAll
    static void close() {
        LAB.close();
    }

    @Test
    void messagesArriveWhileOneNameServerAfterTheOtherIsKilled() throws Exception {
        NameServer first = LAB.subject(Map.of());
        NameServer second = LAB.subject(Map.of());
        String both = first.address() + ";" + second.address();
        Broker newer = LAB.broker(BrokerSpec.master("broker-a", both));
        Broker older = LAB.broker(BrokerSpec.master("broker-b", both).as(Broker.Kind.OLD_STOCK));
        newer.awaitRegistered(first, second);
        older.awaitRegistered(first, second);
        List<String> topics = createTopics(first);
        ApacheConsumer consumer = LAB.consumer(both, "readers", topics);
        ApacheProducer producer = LAB.producer(both, "writers");

        AtomicInteger sent = new AtomicInteger();
        // An Apache RocketMQ producer fails its first send if the name server that it chose for the route is down.
        sendRound(producer, topics, sent);
        ExecutorService sender = Executors.newSingleThreadExecutor();
        AtomicBoolean restarted = new AtomicBoolean();
        CompletableFuture<Void> sending = CompletableFuture.runAsync(
                () -> {
                    while (!restarted.get() || sent.get() < MIN_MESSAGES) {
                        sendRound(producer, topics, sent);
                    }
                },
                sender);
        for (NameServer server : List.of(first, second)) {
            server.child().kill();
            int before = sent.get();
            await("sends while a name server is away")
                    .atMost(TIMEOUT)
                    .until(() -> sent.get() > before + PER_ROUND || sending.isDone());
            server.restart();
        }
        restarted.set(true);
        sending.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        sender.shutdown();

        await("all messages").atMost(TIMEOUT).until(() -> consumer.seen() == sent.get());
    }

    private static List<String> createTopics(NameServer server) {
        MqAdmin admin = MqAdmin.shared();
        List<String> topics = new ArrayList<>();
        for (int i = 0; i < TOPICS; i++) {
            admin.mustSucceed(server.address(), "updateTopic", "-c", "lab", "-t", "Numbers" + i);
            topics.add("Numbers" + i);
        }
        return topics;
    }

    /** Sends some messages to each topic. All messages have different numbers. */
    private static void sendRound(ApacheProducer producer, List<String> topics, AtomicInteger sent) {
        for (String topic : topics) {
            ApacheProducer.Sent run = producer.send(topic, sent.get(), PER_TOPIC_AND_ROUND);
            assertThat(run.failure()).as("first failure on %s", topic).isEmpty();
            assertThat(run.stored()).isEqualTo(PER_TOPIC_AND_ROUND);
            sent.addAndGet(run.stored());
        }
    }
}
