package io.pharos.broker;

import static io.pharos.broker.DeferredRig.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.extension.RemoveTimers;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.ListPendingTimers;
import io.pharos.protocol.internal.timer.TimerListing;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamedTimerTest {
    private static final String HOUR = "TIMER_DELAY_SEC=3600";

    @TempDir
    Path folder;

    private DeferredRig rig;

    @BeforeEach
    void start() throws Exception {
        rig = new DeferredRig(folder, "metricsPort", "0");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private static String named(String name) {
        return TimerNames.PROPERTY + "=" + name;
    }

    /** Returns whether the send has replaced a timer. */
    private boolean set(String name, String body, String time) throws Exception {
        Command response = rig.trySend(TOPIC, body, named(name), time);
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
        return Boolean.parseBoolean(Objects.requireNonNull(response.ext().get(TimerNames.REPLACED_FIELD)));
    }

    private boolean cancel(String name) throws Exception {
        Command response = rig.ask(new CancelTimer(TOPIC, name));
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
        return CancelTimer.Answer.from(response.ext()).cancelled();
    }

    private List<String> listed(@Nullable String name, long untilMillis) throws Exception {
        List<String> ids = new ArrayList<>();
        String cursor = null;
        do {
            TimerListing listing = new TimerListing(TOPIC, name, 0, untilMillis, 2, cursor);
            TimerListing.Result page = listing.merge(Map.of(
                    "b",
                    ListPendingTimers.Page.decode(
                            rig.ask(listing.requestTo("b")).body())));
            page.entries()
                    .forEach(entry ->
                            ids.add(entry.timer().name() + "/" + entry.timer().messageId()));
            cursor = page.next();
        } while (cursor != null);
        return ids;
    }

    private List<String> allThatArrive() throws Exception {
        rig.advance(Duration.ofHours(3));
        await().until(() -> rig.stat("timerCongestNum") == 0);
        return rig.bodies(TOPIC);
    }

    @Test
    void replacedAndCancelledTimersNeverArriveAcrossRestarts() throws Exception {
        assertThat(set("a", "a1", HOUR)).isFalse();
        assertThat(set("b", "b1", HOUR)).isFalse();
        assertThat(set("a", "a2", HOUR)).isTrue();
        rig.restart(() -> null);
        assertThat(set("a", "a3", "TIMER_DELAY_SEC=7200")).isTrue();
        assertThat(cancel("b")).isTrue();
        assertThat(cancel("b")).isFalse();
        rig.restart(() -> null);

        assertThat(allThatArrive()).containsExactly("a3");
        assertThat(MessageProperties.parse(rig.records(TOPIC).get(0).properties()))
                .containsEntry(TimerNames.FORMER_NAME, "a")
                .doesNotContainKeys(TimerNames.PROPERTY, TimerNames.ARRIVAL);
        assertThat(cancel("a")).isFalse();
        assertThat(set("a", "a4", HOUR)).isFalse();
    }

    @Test
    void namesOutliveTheLogThatHadTheirRecords() throws Exception {
        set("a", "a1", HOUR);
        set("b", "b1", HOUR);
        for (int i = 0; i < 80; i++) {
            rig.trySend("Filler", "x".repeat(15_000));
        }
        rig.restart(() -> assertThat(Files.deleteIfExists(folder.resolve("commitlog/00000000000000000000")))
                .isTrue());

        assertThat(set("a", "a2", HOUR)).isTrue();
        assertThat(cancel("b")).isTrue();
        assertThat(allThatArrive()).containsExactly("a2");
    }

    @Test
    void metricsCountNamesReplacementsAndCancellations() throws Exception {
        for (String name : List.of("a", "a", "a", "b", "c")) {
            set(name, "x", HOUR);
        }
        cancel("b");
        cancel("b");

        assertThat(GroupRig.page(rig.broker(), "/metrics"))
                .containsPattern("(?m)^pharos_timer_names\\S* 2\\.0")
                .containsPattern("(?m)^pharos_timers_replaced_total\\S* 2\\.0")
                .containsPattern("(?m)^pharos_timers_cancelled_total\\S* 1\\.0");
    }

    @Test
    void nameOfARetryReplacesNothing() throws Exception {
        for (String body : List.of("first", "second")) {
            assertThat(rig.trySend("%RETRY%g", body, named("a"), HOUR, "RETRY_TOPIC=" + TOPIC)
                            .code())
                    .isZero();
        }

        await().until(() -> rig.stat("timerCongestNum") == 2);
    }

    @Test
    void pastTimeReplacesTheTimerAndArrivesAtOnce() throws Exception {
        set("a", "later", HOUR);
        assertThat(set("a", "now", "TIMER_DELIVER_MS=5")).isTrue();

        rig.awaitBodies(TOPIC, "now");
        assertThat(allThatArrive()).containsExactly("now");
    }

    @Test
    void responseSaysWhetherTheTimerHadFiredWhenAChangeRacesWithItsDelivery() throws Exception {
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            set("n" + i, "old" + i, "TIMER_DELAY_MS=" + i % 2);
            if (!(i % 4 < 2 ? cancel("n" + i) : set("n" + i, "new" + i, HOUR))) {
                expected.add("old" + i);
            }
            if (i % 4 >= 2) {
                expected.add("new" + i);
            }
        }

        rig.advance(Duration.ofHours(3));
        await().until(() -> rig.stat("timerCongestNum") == 0);
        assertThat(rig.bodies(TOPIC)).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void nameBelongsToItsTopicAndEndsWithIt() throws Exception {
        set("a", "deleted", HOUR);
        assertThat(rig.trySend("Other", "other", named("a"), HOUR).ext().get(TimerNames.REPLACED_FIELD))
                .isEqualTo("false");
        assertThat(rig.ask(new DeleteTopicInBroker(TOPIC)).code()).isZero();
        assertThat(rig.ask(new CancelTimer(TOPIC, "a")).code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);

        assertThat(set("a", "fresh", HOUR)).isFalse();
        assertThat(allThatArrive()).containsExactly("fresh");
        assertThat(rig.bodies("Other")).containsExactly("other");
    }

    @Test
    void recallFreesTheNameAndAReplacedHandleRecallsNothing() throws Exception {
        String first =
                Objects.requireNonNull(rig.send("first", named("a"), HOUR).recallHandle());
        String second =
                Objects.requireNonNull(rig.send("second", named("a"), HOUR).recallHandle());

        assertThat(rig.ask(new RecallMessage("", TOPIC, first)).code()).isEqualTo(ResponseCode.ILLEGAL_OPERATION);
        assertThat(rig.ask(new RecallMessage("", TOPIC, second)).code()).isZero();
        assertThat(cancel("a")).isFalse();
        assertThat(allThatArrive()).isEmpty();
    }

    @Test
    void sendThatCannotWorkIsRefusedAndRaisesNoLevel() throws Exception {
        rig.send("plain");
        for (List<String> properties : List.of(
                List.of(named("a")),
                List.of(named("a"), "DELAY=3"),
                List.of(named("a"), HOUR, "DELAY=3"),
                List.of(named("a"), HOUR, "TRAN_MSG=true", "PGROUP=g"),
                List.of(named("a"), HOUR, "TIMER_DEL_UNIQKEY=x"),
                List.of(named("a"), "TIMER_DELAY_SEC=999999999"),
                List.of(named("a"), "TIMER_DELAY_SEC=soon"),
                List.of(named(" "), HOUR),
                List.of(named("a\nb"), HOUR),
                List.of(named("é".repeat(129)), HOUR))) {
            assertThat(rig.trySend(TOPIC, "bad", properties.toArray(String[]::new))
                            .code())
                    .as(properties.toString())
                    .isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        }
        assertThat(rig.ask(new CancelTimer(TOPIC, "a\nb")).code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
        assertThat(cancel("a")).isFalse();

        assertThat(rig.stat(Build.GROUP_LEVEL_KEY)).isLessThan(TimerNames.FEATURE_LEVEL);
        assertThat(allThatArrive()).containsExactly("plain");
        set("é".repeat(128), "longest", HOUR);
        assertThat(rig.stat(Build.GROUP_LEVEL_KEY)).isEqualTo(TimerNames.FEATURE_LEVEL);
    }

    @Test
    void forwardedMessageNeitherReplacesNorFreesTheNameThatItHad() throws Exception {
        set("a", "named", "TIMER_DELAY_SEC=7200");
        rig.send("forwarded", TimerNames.FORMER_NAME + "=a", HOUR);
        rig.advance(Duration.ofHours(1));
        rig.awaitBodies(TOPIC, "forwarded");

        assertThat(cancel("a")).isTrue();
    }

    @Test
    void copyGivesWayToATimerThatWasSentNoEarlier() throws Exception {
        set("a", "replacement", HOUR);
        rig.send("copy", named("a"), TimerNames.ARRIVAL + "=sent", HOUR);
        rig.send("only copy", named("b"), TimerNames.ARRIVAL + "=sent", HOUR);

        assertThat(allThatArrive()).containsExactly("replacement", "only copy");
    }

    @Test
    void handoverRefusesOnlyTheCancellationOfATimerThatIsStillHere() throws Exception {
        set("a", "a", HOUR);
        assertThat(rig.ask(new UpdateBrokerConfig(ByteBuffer.wrap("brokerPermission=4".getBytes(UTF_8))))
                        .code())
                .isZero();
        assertThat(rig.ask(new RemoveTimers(List.of())).code()).isZero();

        assertThat(rig.ask(new CancelTimer(TOPIC, "a")).remark()).contains("a drain is moving");
        assertThat(CancelTimer.Answer.from(
                        rig.ask(new CancelTimer(TOPIC, "moved")).ext()))
                .isEqualTo(new CancelTimer.Answer(false, true));
        rig.advance(Duration.ofMinutes(2));
        assertThat(cancel("a")).isTrue();
    }

    @Test
    void listingPagesThroughTheTimersOfOneTopic() throws Exception {
        set("c", "3", "TIMER_DELAY_SEC=7200");
        set("a", "1", "TIMER_DELAY_SEC=1800");
        rig.send("2", HOUR);
        rig.trySend("Other", "other", named("a"), HOUR);

        assertThat(listed(null, Long.MAX_VALUE)).containsExactly("a/1", "null/2", "c/3");
        assertThat(listed(null, rig.now() + 3_700_000)).containsExactly("a/1", "null/2");
        assertThat(listed("c", Long.MAX_VALUE)).containsExactly("c/3");
        assertThat(listed("d", Long.MAX_VALUE)).isEmpty();
    }
}
