package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lite and priority topics whose messages are only in tiered storage, have expired, or come from a backup. */
class TieredTopicTypesTest {
    private static final String JOBS = "Jobs";

    @TempDir
    Path folder;

    private TierRig rig;
    private LiteRig lite;
    private Broker broker;

    @BeforeEach
    void start() throws Exception {
        rig = new TierRig(folder, false);
        lite = new LiteRig(rig.group.rig);
        broker = rig.start(0, "tieredBackup", "true");
        rig.ok(broker, LiteRig.parent(Map.of("+reserve.time", "10")));
        rig.ok(broker, LiteRig.group());
        Map<String, String> attributes = Map.of("+message.type", "PRIORITY", "+reserve.time", "10");
        rig.ok(
                broker,
                new CreateTopic(new TopicConfig(JOBS, 2, 2, 6, 0, false, "SINGLE_TAG", attributes), "TBW102", null));
        rig.ok(broker, new CreateGroup(GroupConfig.of("workers")));
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void orderAndProgressSurviveEvictionExpiryAndRestore() throws Exception {
        lite.send(broker, "a-expired", "b-expired");
        sendJob("expired", 1);
        rig.group.setClockAhead(Duration.ofHours(6));
        lite.send(broker, "a1", "a2");
        sendJob("high1", 1);
        sendJob("low1", 0);
        rig.evict(broker);
        lite.send(broker, "a3");
        sendJob("high2", 1);
        rig.group.setClockAhead(Duration.ofHours(11));
        await().until(() -> minOffset(LiteRig.TOPIC, 0) == 2 && minOffset(JOBS, 1) == 1);

        rig.ok(broker, LiteRig.subscribe("a", "b"));
        List<LiteRig.Received> first = lite.receive(broker, 1, 600_000);
        assertThat(first).map(LiteRig.Received::text).containsExactly("a1");
        rig.ok(broker, first.get(0).ack());
        long end = rig.fillSegment(broker);
        await().until(() -> rig.hasBackupAfter(end));
        broker.close();

        assertThat(rig.restore(1, true).warnings()).isEmpty();
        broker = rig.start(1, "tieredBackup", "true");
        lite.send(broker, "a4");
        sendJob("low2", 0);
        sendJob("high3", 1);
        rig.ok(broker, LiteRig.subscribe("a", "b"));
        assertThat(receive(3, () -> lite.consume(broker))).containsExactly("a2", "a3", "a4");
        PopMessage pop = new PopMessage("workers", JOBS, -1, 32, 600_000, 0, 0, true, null, null, false, null);
        assertThat(receive(5, () -> BrokerRig.bodies(rig.ask(broker, pop))))
                .containsExactly("high1", "high2", "high3", "low1", "low2");
    }

    private static List<String> receive(int count, Callable<List<String>> poll) {
        List<String> received = new ArrayList<>();
        await().until(() -> {
            received.addAll(poll.call());
            return received.size() >= count;
        });
        return received;
    }

    private void sendJob(String body, int priority) throws Exception {
        String properties = MessageProperties.format(Map.of(Priorities.PROPERTY, Integer.toString(priority)));
        assertThat(rig.group.rig.send(broker, JOBS, body, properties).code()).isZero();
    }

    private long minOffset(String topic, int queueId) throws Exception {
        return GetMinOffset.Answer.from(
                        rig.ok(broker, new GetMinOffset(topic, queueId)).ext())
                .offset();
    }
}
