package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.protocol.broker.BrokerRequests;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.server.ServerMetrics;
import io.pharos.testkit.ManualClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with many queues, all of them consumed, is started again after a crash. */
class UnopenedQueuesTest {
    private static final Host SELF = Host.parse("10.0.0.1:10911");
    private static final int TOPICS = 5;
    private static final int QUEUES = 20;

    @TempDir
    private Path folder;

    private final ManualClock clock = new ManualClock();
    private StoredFeatures files;

    @BeforeEach
    void crashAndStart() throws Exception {
        files = open();
        files.groups().put(GroupConfig.of("G"));
        for (int topic = 0; topic < TOPICS; topic++) {
            files.topics().put(new TopicConfig("T" + topic, QUEUES, QUEUES, 6, 0, false, "SINGLE_TAG", Map.of()));
            for (int queueId = 0; queueId < QUEUES; queueId++) {
                Message message =
                        new Message("T" + topic, queueId, 0, 0, 0, SELF, 0, 0, "", Command.NO_BODY.duplicate());
                assertThat(files.store().append(message, false).join().queueOffset())
                        .isZero();
                files.offsets().commit("G", "T" + topic, queueId, 1);
            }
        }
        assertThat(files.close()).isEmpty();
        Files.writeString(folder.resolve("abort"), "1");
        files = open();
    }

    @AfterEach
    void close() {
        assertThat(files.close()).isEmpty();
    }

    private StoredFeatures open() throws Exception {
        return new StoredFeatures(folder, clock);
    }

    private long opened() {
        return IntStream.range(0, TOPICS * QUEUES)
                .filter(queue -> !files.store().isUnopened("T" + queue / QUEUES, queue % QUEUES))
                .count();
    }

    @Test
    void startupAndPeriodicWritesOpenNoQueue() {
        assertThat(opened()).isZero();
        assertThat(files.offsets().find("G", "T0", 0)).hasValue(1);
        assertThat(opened()).isZero();
        files.offsets().commit("G", "T0", 0, 0, true);
        files.offsets().persist();
        assertThat(opened()).isOne();
    }

    @Test
    void theLagOfGroupsComesInOverSeveralScrapes() {
        ServerMetrics metrics = new ServerMetrics("broker", BrokerRequests.ALL);
        files.showLag(new BrokerMetrics(metrics, "c", "b"), new Slow());
        for (int scrape = 1; scrape <= TOPICS; scrape++) {
            metrics.registry().scrape();
            assertThat(opened()).isEqualTo((long) scrape * QUEUES);
        }
    }

    @Test
    void aQueueThatCannotBeReadHidesNoOtherMetric() throws Exception {
        Path file = folder.resolve("consumequeue/T3/0/00000000000000000000");
        Files.delete(file);
        Files.createDirectory(file);
        ServerMetrics metrics = new ServerMetrics("broker", BrokerRequests.ALL);
        files.showLag(new BrokerMetrics(metrics, "c", "b"), clock);
        assertThat(metrics.registry().scrape().stream()
                        .filter(family -> family.getMetadata().getName().equals("rocketmq_consumer_lag_messages"))
                        .flatMap(family -> family.getDataPoints().stream())
                        .map(point -> point.getLabels().get("topic")))
                .containsExactlyInAnyOrder("T0", "T1", "T2", "T4");
    }

    /** Each look at it takes a second. */
    private static final class Slow implements Clock {
        private long seconds;

        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public long monotonicNanos() {
            return Duration.ofSeconds(seconds++).toNanos();
        }
    }
}
