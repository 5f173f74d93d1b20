package io.pharos.broker;

import static io.pharos.broker.DeferredRig.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.extension.RemoveTimers;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecallHandle;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimedMessageTest {
    private static final String PENDING = "timerCongestNum";
    private static final Duration YEAR = Duration.ofDays(365);

    @TempDir
    Path folder;

    private DeferredRig rig;

    @BeforeEach
    void start() throws Exception {
        rig = new DeferredRig(folder, "timerMaxDelaySec", Long.toString(YEAR.toSeconds()));
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private Command recall(String topic, @Nullable String handle) throws Exception {
        return rig.ask(new RecallMessage("", topic, Objects.requireNonNull(handle)));
    }

    @Test
    void messageWithADeleteKeyCancelsTheTimerOfTheSameSecond() throws Exception {
        long second = (rig.now() / 1_000 + 3_600) * 1_000;
        for (String key : List.of("qualified", "bare", "kept")) {
            rig.send(key, "TIMER_DELIVER_MS=" + (second + 200));
        }
        rig.send("cancel", "TIMER_DELIVER_MS=" + (second + 900), "TIMER_DEL_UNIQKEY=" + TOPIC + "+qualified");
        rig.send("cancel", "TIMER_DELIVER_MS=" + (second + 200), "TIMER_DEL_UNIQKEY=bare");
        rig.send("too late", "TIMER_DELIVER_MS=" + (second + 1_200), "TIMER_DEL_UNIQKEY=kept");
        assertThat(rig.stat(PENDING)).isEqualTo(1);

        rig.restart(() -> null);
        rig.advance(Duration.ofHours(2));

        await().until(() -> rig.stat(PENDING) == 0);
        assertThat(rig.bodies(TOPIC)).containsExactly("kept");
    }

    @Test
    void messagesArriveInTheOrderOfTheirTimesAndNeverEarly() throws Exception {
        long start = rig.now();
        rig.send("fourth", "TIMER_DELAY_SEC=7200", "TIMER_DELAY_MS=1");
        rig.send("second", "TIMER_DELIVER_MS=" + (start + 3_600_000), "TAGS=paid");
        rig.send("third", "TIMER_DELIVER_MS=" + (start + 3_600_000));
        assertThat(rig.send("past", "TIMER_DELIVER_MS=5").recallHandle()).isNull();
        rig.send("first", "TIMER_DELAY_MS=333");
        rig.awaitBodies(TOPIC, "past", "first");
        rig.advance(Duration.ofHours(1));
        rig.awaitBodies(TOPIC, "past", "first", "second", "third");
        rig.advance(Duration.ofHours(1));
        rig.awaitBodies(TOPIC, "past", "first", "second", "third", "fourth");

        List<MessageRecord> records = rig.records(TOPIC);
        assertThat(records.get(1).storeMillis()).isGreaterThanOrEqualTo(start + 333);
        assertThat(MessageProperties.parse(records.get(2).properties()))
                .containsEntry("TAGS", "paid")
                .doesNotContainKey("REAL_TOPIC");
        await().until(() -> rig.stat(PENDING) == 0);
    }

    @Test
    void timersThatTogetherExceedASegmentAreDeliveredInOrder() throws Exception {
        String due = "TIMER_DELIVER_MS=" + (rig.now() + 3_600_000);
        String[] bodies =
                IntStream.range(0, 80).mapToObj(i -> i + "x".repeat(15_000)).toArray(String[]::new);
        for (String body : bodies) {
            rig.send(body, due);
        }

        rig.advance(Duration.ofHours(1));

        rig.awaitBodies(TOPIC, bodies);
    }

    @Test
    void aTimerOutlastsItsCommitLogSegment() throws Exception {
        rig.send("next-year", "TIMER_DELAY_SEC=" + YEAR.toSeconds());
        for (int i = 0; i < 80; i++) {
            rig.trySend("Filler", "x".repeat(15_000));
        }
        Broker.LeftBehind left = rig.restart(() -> {
            Files.delete(folder.resolve("commitlog/00000000000000000000"));
            return null;
        });
        assertThat(left.sentence()).contains("1 timed messages", "pharos drain --handover");
        assertThat(rig.stat(PENDING)).isOne();

        rig.advance(YEAR);

        rig.awaitBodies(TOPIC, "next-year");
    }

    @Test
    void onlyTheGenuineHandleOfAPendingMessageRecallsIt() throws Exception {
        String early = rig.send("recalled-early", "TIMER_DELAY_SEC=3600").recallHandle();
        String late = rig.send("recalled-late", "TIMER_DELAY_SEC=3600").recallHandle();
        String kept = rig.send("kept", "TIMER_DELAY_SEC=3600").recallHandle();
        rig.trySend("Other", "other");
        RecallHandle real = RecallHandle.parse(Objects.requireNonNull(kept));
        for (RecallHandle forged : List.of(
                new RecallHandle(TOPIC, "b", real.timestamp(), "guess", real.timerId()),
                new RecallHandle(TOPIC, "b", real.timestamp() + 1, "kept", real.timerId()),
                new RecallHandle(TOPIC, "b", real.timestamp(), "kept", -1),
                new RecallHandle(TOPIC, "other", real.timestamp(), "kept", real.timerId()),
                new RecallHandle("Other", "b", real.timestamp(), "kept", real.timerId()))) {
            assertThat(recall(forged.topic(), forged.text()).code())
                    .as("%s", forged)
                    .isEqualTo(ResponseCode.ILLEGAL_OPERATION);
        }
        assertThat(recall(TOPIC, "not a handle").remark()).contains("invalid");
        assertThat(recall("Other", kept).remark()).contains("another topic");

        assertThat(recall(TOPIC, early).code()).isZero();
        assertThat(recall(TOPIC, early).code()).isZero();
        rig.restart(() -> null);
        assertThat(recall(TOPIC, late).code()).isZero();
        rig.restart(() -> null);
        assertThat(rig.stat(PENDING)).isOne();
        rig.advance(Duration.ofHours(1));

        rig.awaitBodies(TOPIC, "kept");
        assertThat(recall(TOPIC, kept).remark()).contains("no pending message");
    }

    @Test
    void aDeletedTopicsTimerStaysDroppedAfterRetentionPassesTheDeletion() throws Exception {
        rig.send("orphan", "TIMER_DELAY_SEC=3600");
        assertThat(rig.ask(new DeleteTopicInBroker(TOPIC)).code()).isZero();
        rig.send("successor", "TIMER_DELAY_SEC=3600");
        for (int i = 0; i < 80; i++) {
            rig.trySend("Filler", "x".repeat(15_000));
        }
        rig.restart(() -> Files.deleteIfExists(folder.resolve("commitlog/00000000000000000000")));
        rig.trySend("Filler", "forces a checkpoint");
        rig.restart(() -> null);

        rig.advance(Duration.ofHours(1));

        rig.awaitBodies(TOPIC, "successor");
    }

    @Test
    void recallsAreRefusedWhileADrainCopiesTimers() throws Exception {
        String before = rig.send("before", "TIMER_DELAY_SEC=3600").recallHandle();
        String during = rig.send("during", "TIMER_DELAY_SEC=3600").recallHandle();
        assertThat(rig.ask(new UpdateBrokerConfig(ByteBuffer.wrap("brokerPermission=4".getBytes(UTF_8))))
                        .code())
                .isZero();
        assertThat(recall(TOPIC, before).code()).isZero();

        assertThat(rig.ask(new RemoveTimers(List.of())).code()).isZero();

        assertThat(recall(TOPIC, during).remark()).contains("a drain is moving");
        rig.advance(Duration.ofMinutes(1));
        assertThat(recall(TOPIC, during).code()).isZero();
    }

    @Test
    void alibabaCloudsDeliveryTimeCountsOnlyIfTheBrokerIsSetTo() throws Exception {
        String inAnHour = "__STARTDELIVERTIME=" + (rig.now() + 3_600_000);
        rig.send("as on Apache RocketMQ", inAnHour);
        assertThat(rig.ask(new UpdateBrokerConfig(UTF_8.encode("timerStartDeliverTime=true")))
                        .code())
                .isZero();
        rig.send("timed", inAnHour);
        rig.send("past", "__STARTDELIVERTIME=" + (rig.now() - 1));
        assertThat(rig.trySend(TOPIC, "bad", "__STARTDELIVERTIME=soon").remark())
                .contains("whole number");
        assertThat(rig.stat(PENDING)).isEqualTo(1);

        rig.advance(Duration.ofHours(1).plusSeconds(1));

        await().untilAsserted(
                        () -> assertThat(rig.bodies(TOPIC)).containsExactly("as on Apache RocketMQ", "past", "timed"));
    }

    @Test
    void badTimersAreRefusedWithTheirReason() throws Exception {
        Map<String, String> reasons = Map.of(
                "TIMER_DELAY_SEC=" + (YEAR.toSeconds() + 1),
                "timerMaxDelaySec is 31536000",
                "TIMER_DELAY_SEC=" + Long.MAX_VALUE,
                "timerMaxDelaySec",
                "TIMER_DELIVER_MS=" + Long.MAX_VALUE,
                "timerMaxDelaySec",
                "TIMER_DELAY_MS=soon",
                "whole number");
        for (Map.Entry<String, String> bad : reasons.entrySet()) {
            Command response = rig.trySend(TOPIC, "bad", bad.getKey());
            assertThat(response.code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
            assertThat(response.remark()).contains(bad.getValue());
        }
        assertThat(rig.trySend("TBW102", "bad", "TIMER_DELAY_SEC=5").remark()).contains("system topic");
        assertThat(rig.trySend(TimerFormat.TOPIC, "bad", "TIMER_OUT_MS=5").remark())
                .contains("forbidden");
        assertThat(rig.ask(new RemoveTimers(List.of())).remark()).contains("read-only");
        assertThat(rig.stat(PENDING)).isZero();
    }

    @Test
    void corruptAndOrphanedTimersStopNoOthers() throws Exception {
        rig.send("corrupt-body", "TIMER_DELAY_SEC=3600");
        rig.trySend("Deleted", "orphan", "TIMER_DELAY_SEC=3600");
        rig.send("intact", "TIMER_DELAY_SEC=3600");
        rig.ask(new DeleteTopicInBroker("Deleted"));
        rig.trySend("Deleted", "successor", "TIMER_DELAY_SEC=3600");
        rig.restart(() -> DeferredRig.corrupt(folder.resolve("timers"), "corrupt-body"));
        assertThat(rig.stat(PENDING)).isEqualTo(3);

        rig.advance(Duration.ofHours(1));

        rig.awaitBodies(TOPIC, "intact");
        rig.awaitBodies("Deleted", "successor");
        await().until(() -> rig.stat(PENDING) == 0);
    }
}
