package io.pharos.interop.admin;

import static io.pharos.interop.admin.Fixtures.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.drain.Blocker.Kind;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.Release;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tags.INTEGRATION)
class Apache550AdminTest extends ApacheBrokerCases {
    Apache550AdminTest() {
        super(Broker.Kind.STOCK, Release.V5_5_0);
    }

    @Test
    void waitsForATimerThatARepeatedRecallHidesFromTheBrokersCounter() {

        String topic = topic("timers");
        String due =
                Long.toString(System.currentTimeMillis() + Duration.ofHours(1).toMillis());
        Consumer<String> recall = key ->
                send(broker, topic, "recall", Map.of("TIMER_DELIVER_MS", due, "TIMER_DEL_UNIQKEY", topic + "+" + key));
        send(broker, topic, "kept", Map.of("TIMER_DELIVER_MS", due));
        send(broker, topic, "recalled", Map.of("TIMER_DELIVER_MS", due));
        await().until(() -> broker.runtime().stats().number("timerCongestNum") == 2);
        Drain drain = drain();
        assertThat(kinds(drain.step())).contains(Kind.TIMER);
        recall.accept("recalled");
        recall.accept("recalled");
        await().until(() -> broker.runtime().stats().number("timerCongestNum") == 0);
        assertThat(kinds(drain.step())).contains(Kind.TIMER);
        recall.accept("kept");
        awaitSafe(drain);
    }

    @Test
    @Tag(Tags.SOAK)
    void waitsForAPoppedMessageThatIsNotAcknowledged() {
        String topic = topic("popped");
        broker.putGroup(GroupConfig.of("poppers"));
        send(broker, topic, "one", Map.of());
        await().until(() -> broker.ranges(topic, 1).get(0).max() == 1);
        broker.call(new Fixtures.RawRequest(
                200_050,
                Map.of(
                        "consumerGroup",
                        "poppers",
                        "topic",
                        topic,
                        "queueId",
                        0,
                        "maxMsgNums",
                        1,
                        "invisibleTime",
                        5_000,
                        "pollTime",
                        10_000,
                        "bornTime",
                        System.currentTimeMillis(),
                        "initMode",
                        0)));
        Drain drain = drain();
        neverSafeUntil(drain, "group poppers on %RETRY%poppers_popped");
        broker.commit("poppers", "%RETRY%poppers_popped", 0, 1);
        awaitSafe(drain);
    }
}
