package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.GetColdDataInfo;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.RemoveColdDataLimit;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.internal.quota.UpdateColdDataLimits;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The quotas of consumer groups, through a broker whose clock moves only when the test moves it. */
class GroupQuotaTest {
    private static final String GROUP = LiteRig.GROUP;
    private static final QuotaSubject SUBJECT = QuotaSubject.group(GROUP);
    private static final int FLOW_CONTROL = 215;
    private static final String LARGE = "x".repeat(1_000);

    private final ManualClock clock = new ManualClock();

    @TempDir
    private Path folder;

    private BrokerRig rig;
    private Broker broker;

    @BeforeEach
    void start() throws Exception {
        rig = new BrokerRig();
        startBroker();
        ok(new CreateTopic(new TopicConfig("T", 16, 16, 6, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null));
    }

    private void startBroker() throws Exception {
        BrokerConfig config =
                BrokerRig.config(folder, "metricsPort", "0", "maxHashSlotNum", "100", "maxIndexNum", "400");
        broker = rig.broker(config, BrokerThreads.start(config, clock));
    }

    /** All stored messages are cold afterwards. */
    private void restart() throws Exception {
        broker.close();
        startBroker();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private Command ok(Request request) throws Exception {
        return new LiteRig(rig).ok(broker, request);
    }

    private void set(Limit limit, long value) throws Exception {
        ok(new SetQuota(new Quota(SUBJECT, Map.of(limit, value))));
    }

    private void send(int queueId, int count, String body) throws Exception {
        for (int i = 0; i < count; i++) {
            ok(new SendMessage(
                    SendMessage.Form.SHORT,
                    "p",
                    "T",
                    "TBW102",
                    4,
                    queueId,
                    0,
                    1,
                    0,
                    "",
                    0,
                    false,
                    null,
                    false,
                    UTF_8.encode(body)));
        }
    }

    private static PullMessage pull(String group, int queueId, long offset, int flags) {
        return new PullMessage(
                false,
                group,
                "T",
                queueId,
                offset,
                32,
                PullMessage.SUBSCRIPTION | flags,
                0,
                15_000,
                "*",
                0,
                "TAG",
                null);
    }

    private static PullMessage longPoll(int queueId, long offset) {
        return pull(GROUP, queueId, offset, PullMessage.SUSPEND);
    }

    private static PopMessage pop(long invisibleMillis, long pollMillis) {
        return new PopMessage(GROUP, "T", -1, 32, invisibleMillis, pollMillis, 0, true, null, null, false, null);
    }

    private static int count(Command response) {
        return Records.of(response.body()).size();
    }

    private int count(Request request) throws Exception {
        return count(rig.ask(broker, request));
    }

    /** Sends a pull for an open queue, and returns once the broker has read for it or holds it. */
    private CompletableFuture<Command> begin(Request request) throws Exception {
        CompletableFuture<Command> response = rig.asking(broker, request);
        ok(new GetMaxOffset("T", 0, true));
        return response;
    }

    /** Moves the clock in small steps until a request has its response. */
    private Command advanceUntil(CompletableFuture<Command> response) {
        await().pollInterval(Duration.ofMillis(10)).atMost(BrokerRig.TIMEOUT).until(() -> {
            clock.advance(Duration.ofMillis(50));
            return response.isDone();
        });
        return response.join();
    }

    private static int delivered(List<CompletableFuture<Command>> responses) {
        return responses.stream()
                .filter(CompletableFuture::isDone)
                .mapToInt(response -> count(response.join()))
                .sum();
    }

    @Test
    void largePullGetsOneSecondsWorthAndOtherGroupsAreNotLimited() throws Exception {
        send(0, 60, "m");
        set(Limit.MESSAGES_OUT, 10);

        assertThat(count(pull(GROUP, 0, 0, PullMessage.BULK))).isEqualTo(10);
        CompletableFuture<Command> next = begin(longPoll(0, 10));
        assertThat(count(pull("other", 0, 0, PullMessage.BULK))).isEqualTo(60);
        assertThat(next).isNotDone();
        clock.advance(Duration.ofMillis(300));
        assertThat(count(next.join())).isEqualTo(3);
        assertThat(GroupRig.page(broker, "/metrics"))
                .containsPattern("pharos_quota_delayed_total.*kind=.group.,limit=.messagesOut.,name=.chatters.* 1.0");

        CompletableFuture<Command> last = begin(longPoll(0, 13));
        ok(new DeleteQuota(SUBJECT, Set.of()));
        assertThat(count(advanceUntil(last))).isEqualTo(32);
    }

    @Test
    void longPollsFromBeforeTheQuotaCauseNoBurstAndIdleOnesTakeNothing() throws Exception {
        List<CompletableFuture<Command>> polls = new ArrayList<>();
        for (int queue = 0; queue < 16; queue++) {
            send(queue, 1, "m");
            assertThat(count(pull("other", queue, 0, 0))).isOne();
            if (queue == 8) {
                set(Limit.MESSAGES_OUT, 4);
            }
            polls.add(begin(longPoll(queue, 1)));
        }
        for (int queue = 0; queue < 16; queue++) {
            send(queue, 1, "m");
        }

        await().until(() -> delivered(polls) >= 4);
        ok(new GetMaxOffset("T", 0, true));
        assertThat(delivered(polls)).isEqualTo(4);
        clock.advance(Duration.ofSeconds(1));
        await().until(() -> delivered(polls) >= 8);
        assertThat(delivered(polls)).isEqualTo(8);

        broker.close();
        assertThat(polls).filteredOn(poll -> poll.join().code() == FLOW_CONTROL).hasSize(8);
    }

    @Test
    void queuesTakeTurnsAndKeepTheirPositionAfterATimeout() throws Exception {
        for (int queue = 0; queue < 4; queue++) {
            send(queue, 5, "m");
            assertThat(count(pull("other", queue, 0, 0))).isEqualTo(5);
        }
        ok(new UpdateBrokerConfig(UTF_8.encode("quotaMaxDelayMillis=100")));
        set(Limit.MESSAGES_OUT, 1);
        assertThat(count(longPoll(0, 0))).isOne();
        CompletableFuture<Command> impatient = begin(pull(GROUP, 1, 0, 0));
        CompletableFuture<Command> second = begin(longPoll(2, 0));
        CompletableFuture<Command> third = begin(longPoll(0, 1));

        clock.advance(Duration.ofMillis(500));
        assertThat(impatient.join().code()).isEqualTo(FLOW_CONTROL);
        assertThat(impatient.join().remark()).contains("group[chatters] has messagesOut=1 per second");
        CompletableFuture<Command> first = begin(longPoll(1, 0));

        List<CompletableFuture<Command>> inTurn = List.of(first, second, third);
        clock.advance(Duration.ofMillis(500));
        await().until(() -> delivered(inTurn) > 0);
        assertThat(first).isDone();
        assertThat(List.of(second, third)).noneMatch(CompletableFuture::isDone);
        assertThat(GroupRig.page(broker, "/metrics")).containsPattern("pharos_quota_rejected_total.*chatters.* 1.0");
    }

    @Test
    void concurrentPopsShareTheRateAndRetriesCount() throws Exception {
        send(0, 12, "m");
        set(Limit.MESSAGES_OUT, 10);
        List<CompletableFuture<Command>> pops = IntStream.range(0, 5)
                .mapToObj(i -> rig.asking(broker, pop(1_000, 0)))
                .toList();
        pops.forEach(CompletableFuture::join);
        assertThat(delivered(pops)).isEqualTo(10);

        // New messages would take the turn if it came between the reads of one pop.
        ok(new DeleteQuota(SUBJECT, Set.of()));
        assertThat(count(pop(600_000, 0))).isEqualTo(2);
        set(Limit.MESSAGES_OUT, 3);
        clock.advance(Duration.ofSeconds(2));
        assertThat(Records.of(ok(pop(600_000, 120_000)).body()))
                .extracting(MessageRecord::reconsumeTimes)
                .containsExactly(1, 1, 1);
        assertThat(count(pop(600_000, 0))).isZero();
        assertThat(count(advanceUntil(begin(pop(600_000, 120_000))))).isBetween(1, 3);
    }

    /** The Java client's pop consumer alternates between pops and notifications, and would do so without a pause. */
    @Test
    void notificationWaitsForTheRateAndTakesNothing() throws Exception {
        send(0, 5, "m");
        set(Limit.MESSAGES_OUT, 1);
        assertThat(ok(notification(0)).ext().get("hasMsg")).isEqualTo("true");
        assertThat(count(pop(600_000, 0))).isOne();

        assertNotificationWaits();
    }

    @Test
    void notificationWaitsForTheColdRateUnlessAQueueHasNewMessages() throws Exception {
        send(0, 5, LARGE);
        set(Limit.COLD_BYTES_OUT, 1_000);
        restart();
        assertThat(count(pop(600_000, 0))).isOne();
        send(1, 1, "m");
        assertThat(count(pull("other", 1, 0, 0))).isOne();
        assertThat(ok(notification(0)).ext().get("hasMsg")).isEqualTo("true");
        assertThat(count(pop(600_000, 0))).isOne();

        assertNotificationWaits();
    }

    private void assertNotificationWaits() throws Exception {
        assertThat(ok(notification(0)).ext().get("hasMsg")).isEqualTo("false");
        assertThat(advanceUntil(begin(notification(120_000))).ext().get("hasMsg"))
                .isEqualTo("true");
        assertThat(count(pop(600_000, 0))).isOne();
    }

    private static PopNotification notification(long pollMillis) {
        return new PopNotification(GROUP, "T", -1, pollMillis, 0, false, null);
    }

    @Test
    void popWithoutAPollTimeGetsItsTurnBesideAReaderThatAlwaysWaits() throws Exception {
        send(0, 20, "m");
        set(Limit.MESSAGES_OUT, 1);
        assertThat(count(pop(600_000, 0))).isOne();
        assertThat(count(pop(600_000, 0))).isZero();

        CompletableFuture<Command> waiting = begin(longPoll(0, 10));
        clock.advance(Duration.ofSeconds(1));
        assertThat(count(waiting.join())).isOne();

        assertThat(count(pop(600_000, 0))).isOne();
        assertThat(count(pop(600_000, 0))).isZero();
        clock.advance(Duration.ofSeconds(1));
        assertThat(count(pop(600_000, 0))).as("while the late turn is paid for").isZero();
    }

    @Test
    void popsVisitEveryQueue() throws Exception {
        for (int queue = 0; queue < 16; queue++) {
            send(queue, 8, "m");
        }
        set(Limit.MESSAGES_OUT, 1);
        Set<Integer> queues = new HashSet<>();
        for (int i = 0; i < 8; i++) {
            Records.of(advanceUntil(begin(pop(600_000, 120_000))).body())
                    .forEach(record -> queues.add(record.queueId()));
        }
        assertThat(queues).hasSizeGreaterThan(1);
    }

    @Test
    void repeatedAttemptOfAnOrderedPopIsNotCountedAgain() throws Exception {
        send(0, 5, "m");
        set(Limit.MESSAGES_OUT, 2);
        PopMessage ordered = new PopMessage(GROUP, "T", 0, 32, 60_000, 0, 0, true, null, null, true, "attempt");

        assertThat(count(ordered)).isEqualTo(2);
        assertThat(count(ordered)).isEqualTo(2);
    }

    private LiteRig liteWith(String... bodies) throws Exception {
        LiteRig lite = new LiteRig(rig);
        ok(LiteRig.parent(Map.of()));
        ok(LiteRig.group());
        ok(LiteRig.subscribe("a", "b"));
        lite.send(broker, bodies);
        return lite;
    }

    @Test
    void litePopsAndTheirWaitsKeepToTheRate() throws Exception {
        LiteRig lite = liteWith("a1", "a2", "a3", "b1", "b2", "b3", "b4");
        set(Limit.MESSAGES_OUT, 2);

        assertThat(lite.consume(broker)).hasSize(2);
        assertThat(lite.consume(broker)).isEmpty();
        assertThat(rig.ask(broker, LiteRig.pop(32, 60_000).waiting(0, true)).code())
                .isEqualTo(PopCodes.POLLING_TIMEOUT);
        assertThat(advanceUntil(begin(LiteRig.pop(32, 60_000).waiting(120_000, true)))
                        .code())
                .isZero();
        assertThat(lite.consume(broker)).hasSizeBetween(1, 2);
        assertThat(count(advanceUntil(begin(LiteRig.pop(32, 600_000).waiting(120_000, false)))))
                .isBetween(1, 2);
    }

    @Test
    void coldLimitSlowsPullsOfOldMessagesButNotOfTheTail() throws Exception {
        send(0, 20, LARGE);
        set(Limit.COLD_BYTES_OUT, 2_500);
        restart();

        assertThat(count(longPoll(0, 0))).isEqualTo(2);
        assertThat(count(longPoll(0, 2))).isOne();
        CompletableFuture<Command> cold = begin(longPoll(0, 3));
        send(0, 30, LARGE);
        assertThat(count(longPoll(0, 20))).isEqualTo(30);
        assertThat(cold).isNotDone();
        assertThat(UTF_8.decode(ok(new GetColdDataInfo()).body()).toString())
                .containsPattern("\"runtimeTable\":\\{\"chatters\":\\{\"coldAcc\":3\\d{3},");
        assertThat(count(advanceUntil(cold))).isBetween(1, 2);
    }

    @Test
    void coldLimitDoesNotCountTheFirstReadOfANewQueue() throws Exception {
        set(Limit.COLD_BYTES_OUT, 1);
        for (int queue = 0; queue < 3; queue++) {
            send(queue, 10, LARGE);
            assertThat(count(longPoll(queue, 0))).isEqualTo(10);
        }
    }

    @Test
    void popsSkipAColdQueueAndDeliverTheOthers() throws Exception {
        send(0, 5, LARGE);
        set(Limit.COLD_BYTES_OUT, 100);
        restart();

        assertThat(count(pop(600_000, 0))).isOne();
        assertThat(count(pop(600_000, 0))).isZero();
        send(1, 20, LARGE);
        assertThat(count(pop(600_000, 0))).isEqualTo(20);
        clock.advance(Duration.ofSeconds(9));
        assertThat(count(advanceUntil(begin(pop(600_000, 120_000))))).isOne();
    }

    @Test
    void coldLimitAppliesToLiteTopics() throws Exception {
        LiteRig lite = liteWith("a1" + LARGE, "a2" + LARGE, "a3" + LARGE);
        set(Limit.COLD_BYTES_OUT, 1_000);
        restart();

        assertThat(lite.consume(broker)).hasSize(1);
        lite.send(broker, "b1", "b2");
        assertThat(lite.consume(broker)).containsExactly("b1", "b2");
        assertThat(count(advanceUntil(begin(LiteRig.pop(32, 600_000).waiting(120_000, false)))))
                .isOne();
    }

    /** On the real clock: the debt of one message lasts for minutes. */
    @Test
    @Tag(Tags.INTEGRATION)
    void coldLimitAppliesToTieredStorage(@TempDir Path directory) throws Exception {
        try (TierRig tier = new TierRig(directory, false)) {
            Broker master = tier.start(0, "quotaMaxDelayMillis", "50");
            for (int i = 0; i < 3; i++) {
                tier.send(master, i + LARGE);
            }
            tier.evict(master);
            tier.ok(master, new SetQuota(new Quota(SUBJECT, Map.of(Limit.COLD_BYTES_OUT, 1L))));

            assertThat(count(tier.ok(master, pull(GROUP, 0, 0, PullMessage.BULK))))
                    .isOne();
            assertThat(tier.ask(master, pull(GROUP, 0, 1, 0)).remark()).contains("coldBytesOut=1");
            tier.send(master, "new");
            tier.send(master, "newer");
            assertThat(count(tier.ok(master, pull(GROUP, 0, 3, 0)))).isEqualTo(2);
        }
    }

    @Test
    void apachesThresholdIsForFiveSecondsAndLeavesTheOtherLimit() throws Exception {
        set(Limit.MESSAGES_OUT, 10);
        ok(new UpdateColdDataLimits(UTF_8.encode(GROUP + "=5001\n")));
        assertThat(Quota.decodeAll(ok(new ListQuotas()).body()))
                .containsExactly(new Quota(SUBJECT, Map.of(Limit.MESSAGES_OUT, 10L, Limit.COLD_BYTES_OUT, 1_001L)));
        assertThat(UTF_8.decode(ok(new GetColdDataInfo()).body()).toString())
                .contains("\"configTable\":{\"chatters\":5005}");

        for (String bad : List.of("a=1\nb=0", "a=3MB", "a.b=1", "a=\\u00")) {
            assertThat(rig.ask(broker, new UpdateColdDataLimits(UTF_8.encode(bad)))
                            .code())
                    .as(bad)
                    .isEqualTo(ResponseCode.INVALID_PARAMETER);
        }
        ok(new RemoveColdDataLimit(UTF_8.encode(GROUP)));
        assertThat(Quota.decodeAll(ok(new ListQuotas()).body()))
                .containsExactly(new Quota(SUBJECT, Map.of(Limit.MESSAGES_OUT, 10L)));
    }

    @Test
    void onlyAGroupsQuotaRaisesTheLevelAndEarlierToolsDoNotSeeIt() throws Exception {
        Quota ofTopic = new Quota(QuotaSubject.topic("T"), Map.of(Limit.MESSAGES_IN, 10L));
        ok(new SetQuota(ofTopic));
        ok(new DeleteQuota(SUBJECT, Set.of()));
        ok(new RemoveColdDataLimit(UTF_8.encode(GROUP)));
        assertThat(runtimeInfo()).contains("\"pharosGroupFeatureLevel\":\"2\"");

        set(Limit.MESSAGES_OUT, 10);
        assertThat(runtimeInfo()).contains("\"pharosGroupFeatureLevel\":\"3\"");
        assertThat(Quota.decodeAll(ok(new ListQuotas(false)).body())).containsExactly(ofTopic);
    }

    private String runtimeInfo() throws Exception {
        return UTF_8.decode(ok(new GetBrokerRuntimeInfo()).body()).toString();
    }
}
