package io.pharos.interop.admin;

import static io.pharos.interop.admin.Fixtures.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A drain moves the timers of Apache RocketMQ 5.5.0 to Pharos. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class TimerHandoverTest {
    private static final String TOPIC = "reminders";
    private static final String TIMER_TOPIC = "rmq_sys_wheel_timer";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** A soak run waits for the delivery. */
    private static final Duration DELAY = Soak.isRunning() ? Duration.ofMinutes(1) : Duration.ofHours(1);

    @Test
    void eachPendingTimerMovesOnceAndIsCancelledAtItsSource() throws Exception {
        try (Lab lab = new Lab(getClass())) {
            NameServer nameServer = lab.nameServer(NameServer.Kind.PHAROS);
            // Apache RocketMQ stores its timers again after each window, which is two days by default.
            Broker apache = lab.broker(BrokerSpec.master("old", nameServer.address())
                    .as(Broker.Kind.STOCK)
                    .with("timerRollWindowSlot", "4"));
            Broker pharos =
                    lab.broker(BrokerSpec.master("new", nameServer.address()).as(Broker.Kind.PHAROS));
            apache.awaitRegistered(nameServer);
            pharos.awaitRegistered(nameServer);
            try (AdminClient client = Fixtures.client(nameServer)) {
                handOver(Roster.read(client).broker("old"), Roster.read(client).broker("new"));
            }
        }
    }

    private static void handOver(BrokerClient source, BrokerClient target) {
        for (BrokerClient broker : List.of(source, target)) {
            Fixtures.createTopic(broker, TOPIC, 1);
            Fixtures.awaitWritable(broker, TOPIC);
        }
        long due = System.currentTimeMillis() + DELAY.toMillis();
        Map<String, String> timing = Map.of("TIMER_DELIVER_MS", Long.toString(due));
        List.of("single", "twin", "twin", "recalled").forEach(key -> send(source, TOPIC, key, timing));
        send(source, TOPIC, "recall", Map.of("TIMER_DELIVER_MS", Long.toString(due), "TIMER_DEL_UNIQKEY", "recalled"));
        await("timers that were stored again")
                .atMost(TIMEOUT)
                .until(() -> source.ranges(TIMER_TOPIC, 1).get(0).max() >= 10);

        Drain drain = drain(source);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(drain.step().blockers()).isEmpty());
        // Apache RocketMQ counts recalled timers as pending for a moment whenever it stores them again.
        Drain resumed = drain(source);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(resumed.step().blockers()).isEmpty());

        List<ListTimers.Timer> moved = target.read(new ListTimers(TimerKey.FIRST), ListTimers::decodePage);
        assertThat(moved)
                .extracting(timer -> UTF_8.decode(timer.record().body()).toString())
                .containsExactlyInAnyOrder("single", "twin", "twin");
        assertThat(moved)
                .allSatisfy(timer -> assertThat(timer.key().dueMillis()).isBetween(due, due + 1_000));
        assertThat(recalls(source)).contains("single", "twin");
        if (Soak.isRunning()) {
            await().atMost(TIMEOUT).until(() -> target.ranges(TOPIC, 1).get(0).max() == 3);
            await().during(Duration.ofSeconds(5))
                    .atMost(TIMEOUT)
                    .until(() -> source.ranges(TOPIC, 1).get(0).max() == 0);
        }
    }

    private static Drain drain(BrokerClient broker) {
        return new Drain(broker, new DrainOptions(true, true, Set.of(), Set.of(), Duration.ZERO));
    }

    /** The keys in the form that Apache RocketMQ 5.5.0 matches by default. */
    private static List<String> recalls(BrokerClient broker) {
        List<String> keys = new ArrayList<>();
        QueueCursor cursor = new QueueCursor(
                broker, TIMER_TOPIC, 0, 0, broker.ranges(TIMER_TOPIC, 1).get(0).max());
        while (cursor.hasNext()) {
            cursor.next().forEach(record -> keys.add(MessageProperties.get(record.properties(), "TIMER_DEL_UNIQKEY")));
        }
        return keys;
    }
}
