package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.ExchangeGroupStart;
import io.pharos.protocol.internal.group.ForgetTopic;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A group that starts at the end receives exactly the messages that follow its first subscription. The first queue of the topic
 * has lost its first message and holds two old ones. The requests are those that Apache RocketMQ's clients send.
 */
@Tag(Tags.INTEGRATION)
class GroupStartTest {
    private static final String PUSH = "CONSUME_PASSIVELY";
    private static final String LITE_PULL = "CONSUME_ACTIVELY";
    private static final String POP = "CONSUME_POP";

    @TempDir
    private Path directory;

    private GroupRig group;
    private Broker broker;
    private int minutes;

    @BeforeEach
    void start() throws Exception {
        group = new GroupRig(directory, false);
        broker = withOldMessages(group.start(0));
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private Broker withOldMessages(Broker target) throws Exception {
        send(target, "purged");
        ask(target, new PurgeTopic("T", PurgeTopic.ALL, false, List.of()));
        send(target, "old0", "old1");
        aMinutePasses();
        return target;
    }

    private void aMinutePasses() {
        group.setClockAhead(Duration.ofMinutes(++minutes));
    }

    private Broker startOther() throws Exception {
        return group.start(1, "brokerName", "other");
    }

    private void awaitRouted(int brokers) {
        await().until(() -> RouteCodec.decode(group.rig
                                .asking(group.nameServer().address(), new GetRouteInfo("T", true, false, null))
                                .get()
                                .body())
                        .brokers()
                        .size()
                == brokers);
    }

    private void send(Broker target, String... bodies) {
        List.of(bodies).forEach(body -> group.sendUntilStored(target, body));
    }

    private Command ask(Broker target, Request request) throws Exception {
        Command response = group.rig.ask(target, request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    private void subscribe(Broker target, String type) throws Exception {
        subscribe(target, type, "CLUSTERING");
    }

    private void subscribe(Broker target, String type, String model) throws Exception {
        subscribe(target, type, model, now());
    }

    private long now() {
        return Clock.system().wallMillis() + Duration.ofMinutes(minutes).toMillis();
    }

    private void subscribe(Broker target, String type, String model, long version) throws Exception {
        ask(target, heartbeat("client", type, model, version));
    }

    private static HeartBeat heartbeat(String clientId, String type, String model, long version) {
        Membership member = new Membership(
                "g",
                type,
                model,
                "CONSUME_FROM_LAST_OFFSET",
                false,
                new TreeMap<>(Map.of("T", Subscription.toTags("T", "*", version))));
        return HeartBeat.of(new HeartBeatBody(clientId, new TreeSet<>(), new TreeMap<>(Map.of("g", member)), 0, false));
    }

    private long end(Broker target) throws Exception {
        return GetMaxOffset.Answer.from(
                        ask(target, new GetMaxOffset("T", 0, true)).ext())
                .offset();
    }

    private List<String> readFromLast(Broker target, String type) throws Exception {
        if (type.equals(POP)) {
            return BrokerRig.bodies(
                    ask(target, new PopMessage("g", "T", -1, 32, 600_000, 0, now(), false, null, null, false, null)));
        }
        Command stored = group.rig.ask(target, new QueryConsumerOffset("g", "T", 0, null));
        return read(
                target,
                type,
                stored.code() == 0
                        ? QueryConsumerOffset.Answer.from(stored.ext()).offset()
                        : end(target));
    }

    /** Pulls, and follows a redirect. */
    private List<String> read(Broker target, String type, long offset) throws Exception {
        Command response = group.rig.ask(
                target,
                new PullMessage(
                        type.equals(LITE_PULL),
                        "g",
                        "T",
                        0,
                        offset,
                        32,
                        PullMessage.SUBSCRIPTION,
                        0,
                        0,
                        "*",
                        1,
                        "TAG",
                        null));
        long next = PullMessage.Answer.from(response.ext()).nextOffset();
        if (response.code() == ResponseCode.SUCCESS) {
            return BrokerRig.bodies(response);
        }
        return next == offset ? List.of() : read(target, type, next);
    }

    /** A lite pull consumer commits only where it has polled messages. */
    private void commitInAnotherQueue() throws Exception {
        ask(broker, new UpdateConsumerOffset("g", "T", 1, 0));
    }

    private void restart() throws Exception {
        broker.close();
        broker = group.start(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {PUSH, LITE_PULL, POP})
    void startSurvivesARestart(String type) throws Exception {
        subscribe(broker, type);
        commitInAnotherQueue();
        restart();
        send(broker, "new0", "new1");

        subscribe(broker, type);

        assertThat(readFromLast(broker, type)).containsExactly("new0", "new1");
    }

    @Test
    void subscriptionBeforeItsTopicCountsFromTheTopicsCreation() throws Exception {
        broker.close();
        Broker empty = startOther();
        subscribe(empty, PUSH);

        send(empty, "purged");
        await().until(() ->
                ask(empty, new ExchangeGroupStart("g", "T", null)).ext().get("startTimestamp") != null);
        ask(empty, new PurgeTopic("T", PurgeTopic.ALL, false, List.of()));
        send(empty, "new0", "new1");

        subscribe(empty, PUSH);
        assertThat(readFromLast(empty, PUSH)).containsExactly("new0", "new1");
    }

    @Test
    void subscriptionOutlastsTheDeletionOfItsTopic() throws Exception {
        subscribe(broker, PUSH);
        ask(broker, new DeleteTopicInBroker("T"));

        send(broker, "purged");
        await().until(() ->
                ask(broker, new ExchangeGroupStart("g", "T", null)).ext().get("startTimestamp") != null);
        ask(broker, new PurgeTopic("T", PurgeTopic.ALL, false, List.of()));
        send(broker, "new0", "new1");

        assertThat(readFromLast(broker, PUSH)).containsExactly("new0", "new1");
    }

    @Test
    void idleQueueOfALitePullGroupDeliversNothingFromBeforeItsStart() throws Exception {
        subscribe(broker, LITE_PULL);
        assertThat(readFromLast(broker, LITE_PULL)).isEmpty();
        commitInAnotherQueue();
        restart();

        subscribe(broker, LITE_PULL);

        assertThat(readFromLast(broker, LITE_PULL)).isEmpty();
    }

    @Test
    void consumerThatStartsAtTheFirstMessageOrSeeksIsNotMoved() throws Exception {
        subscribe(broker, LITE_PULL);
        commitInAnotherQueue();
        send(broker, "new0");
        Request query = new QueryConsumerOffset("g", "T", 0, null);

        assertThat(group.rig.ask(broker, query).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(read(broker, LITE_PULL, 0)).containsExactly("old0", "old1", "new0");

        assertThat(group.rig.ask(broker, query).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        ask(broker, new GetMinOffset("T", 0));
        assertThat(read(broker, LITE_PULL, end(broker))).isEmpty();
    }

    @Test
    void pollingGroupKeepsItsStartUntilItKeepsReadingWithoutCommitting() throws Exception {
        subscribe(broker, LITE_PULL);
        assertThat(readFromLast(broker, LITE_PULL)).isEmpty();
        send(broker, "new0");
        restart();
        subscribe(broker, LITE_PULL);
        assertThat(readFromLast(broker, LITE_PULL))
                .as("it had nothing to commit")
                .containsExactly("new0");

        restart();
        subscribe(broker, LITE_PULL);
        assertThat(readFromLast(broker, LITE_PULL))
                .as("it stopped before it could commit")
                .containsExactly("new0");

        aMinutePasses();
        assertThat(read(broker, LITE_PULL, end(broker))).isEmpty();
        send(broker, "new1");
        restart();
        subscribe(broker, LITE_PULL);

        assertThat(readFromLast(broker, LITE_PULL))
                .as("it wants the end each time")
                .isEmpty();
    }

    @Test
    void idleConsumerThatIsAssignedItsQueuesKeepsItsStart() throws Exception {
        ask(broker, new CreateGroup(GroupConfig.of("g")));
        assertThat(readFromLast(broker, LITE_PULL)).isEmpty();
        send(broker, "new0");

        assertThat(readFromLast(broker, LITE_PULL)).containsExactly("new0");
    }

    @Test
    void laterStartOnAnotherBrokerGroupDoesNotReplaceAnIdleOne() throws Exception {
        subscribe(broker, LITE_PULL);
        send(broker, "new0");
        Broker other = withOldMessages(startOther());
        awaitRouted(2);

        subscribe(other, LITE_PULL);
        ask(other, new UpdateConsumerOffset("g", "T", 1, 0));

        assertThat(readFromLast(broker, LITE_PULL)).containsExactly("new0");
    }

    @Test
    void forgottenOrDeletedGroupStartsAnew() throws Exception {
        for (Request removal : List.of(new ForgetTopic("g", "T", false), new DeleteGroup("g", true))) {
            subscribe(broker, PUSH);
            send(broker, "before");
            ask(broker, new UnregisterClient("client", null, "g"));
            ask(broker, removal);

            subscribe(broker, PUSH);
            send(broker, "after");

            assertThat(readFromLast(broker, PUSH)).containsExactly("after");
        }
    }

    @Test
    void subscriptionAtOneBrokerFixesTheStartOnTheOther() throws Exception {
        Broker other = withOldMessages(startOther());
        awaitRouted(2);

        subscribe(broker, POP);
        await().until(() -> ExchangeGroupStart.Moment.from(
                        ask(other, new ExchangeGroupStart("g", "T", null)).ext())
                != null);
        broker.close();
        send(other, "new0", "new1");

        assertThat(readFromLast(other, POP)).containsExactly("new0", "new1");
    }

    @Test
    void brokerWithoutTheTopicPassesASubscriptionOn() throws Exception {
        awaitRouted(1);
        subscribe(startOther(), POP);
        await().until(() -> ExchangeGroupStart.Moment.from(
                        ask(broker, new ExchangeGroupStart("g", "T", null)).ext())
                != null);
        send(broker, "new0", "new1");

        assertThat(readFromLast(broker, POP)).containsExactly("new0", "new1");
    }

    @ParameterizedTest
    @ValueSource(strings = {PUSH, LITE_PULL, POP})
    void brokerGroupThatWasDownLearnsTheStart(String type) throws Exception {
        withOldMessages(startOther()).close();
        subscribe(broker, type);
        commitInAnotherQueue();
        aMinutePasses();
        Broker other = startOther();
        send(other, "new0", "new1");
        aMinutePasses();
        awaitRouted(2);

        subscribe(other, type);

        assertThat(readFromLast(other, type)).containsExactly("new0", "new1");
    }

    @Test
    void groupWithOffsetsOfAnEarlierBuildReadsAnAddedBrokerGroupWhole() throws Exception {
        ask(broker, new CreateGroup(GroupConfig.of("g")));
        commitInAnotherQueue();
        Broker other = withOldMessages(startOther());
        awaitRouted(2);

        subscribe(other, PUSH);

        assertThat(readFromLast(other, PUSH)).containsExactly("old0", "old1");
    }

    @Test
    void pushConsumerWhoseQueryHasFailedStartsAtItsGroupsOffset() throws Exception {
        subscribe(broker, PUSH);
        ask(broker, new UpdateConsumerOffset("g", "T", 0, 2));

        assertThat(read(broker, PUSH, end(broker))).containsExactly("old1");
        assertThat(read(broker, PUSH, end(broker)))
                .as("a running consumer may look up the end")
                .isEmpty();
    }

    @Test
    void broadcastingConsumerThatFindsAQueueLateReceivesWhatFollowedItsSubscription() throws Exception {
        subscribe(broker, PUSH, "BROADCASTING");
        send(broker, "new0", "new1");

        assertThat(read(broker, PUSH, end(broker))).containsExactly("new0", "new1");
        assertThat(read(broker, PUSH, end(broker)))
                .as("a running consumer may look up the end")
                .isEmpty();
    }

    @Test
    void runningBroadcastingConsumerReadsAnAddedBrokerGroupThatItsRebalanceFinds() throws Exception {
        Broker added = startOther();
        send(added, "new0", "new1");
        aMinutePasses();

        long end = end(added);
        subscribe(added, PUSH, "BROADCASTING");

        assertThat(read(added, PUSH, end)).containsExactly("new0", "new1");
    }

    @Test
    void runningBroadcastingConsumerReadsAnAddedBrokerGroupThatItsHeartbeatFinds() throws Exception {
        long started = now();
        Broker added = startOther();
        send(added, "new0", "new1");
        aMinutePasses();

        subscribe(added, PUSH, "BROADCASTING", started);
        long end = end(added);
        subscribe(added, PUSH, "BROADCASTING");

        assertThat(read(added, PUSH, end)).containsExactly("new0", "new1");
    }

    @Test
    void slowClockGivesANewBroadcastingConsumerNothingOldFromAnEstablishedQueue() throws Exception {
        aMinutePasses();
        send(broker, "old2");
        aMinutePasses();

        subscribe(broker, PUSH, "BROADCASTING", now() - Duration.ofHours(1).toMillis());

        assertThat(read(broker, PUSH, end(broker))).isEmpty();
    }

    @Test
    void newBroadcastingLitePullConsumerMayLookUpTheEndBeforeItsHeartbeat() throws Exception {
        long end = end(broker);
        subscribe(broker, LITE_PULL, "BROADCASTING");

        assertThat(read(broker, LITE_PULL, end)).isEmpty();
    }

    @Test
    void broadcastingConsumerThatPullsBeforeItsHeartbeatRepeatsNothingAfterTwoRestarts() throws Exception {
        restart();
        subscribe(broker, PUSH, "BROADCASTING");
        long start = end(broker);
        send(broker, "first");
        assertThat(read(broker, PUSH, start)).containsExactly("first");
        restart();
        send(broker, "second");

        try (BrokerRig other = new BrokerRig()) {
            other.ask(broker, heartbeat("other", PUSH, "BROADCASTING", now()));
            int flags = PullMessage.SUBSCRIPTION | PullMessage.SUSPEND;
            CompletableFuture<Command> pull = group.rig.asking(
                    broker, new PullMessage(false, "g", "T", 0, start + 1, 32, flags, 0, 30_000, "*", 1, "TAG", null));
            subscribe(broker, PUSH, "BROADCASTING");

            assertThat(pull.get().code()).as(pull.get().remark()).isZero();
            assertThat(BrokerRig.bodies(pull.get())).containsExactly("second");
        }
    }

    @Test
    void broadcastingConsumerThatForgetsItsOffsetDuringARestartReceivesWhatFollowedIt() throws Exception {
        subscribe(broker, PUSH, "BROADCASTING");
        assertThat(read(broker, PUSH, end(broker))).isEmpty();
        restart();
        send(broker, "new0", "new1");
        aMinutePasses();

        subscribe(broker, PUSH, "BROADCASTING");

        assertThat(read(broker, PUSH, end(broker))).containsExactly("new0", "new1");
    }
}
