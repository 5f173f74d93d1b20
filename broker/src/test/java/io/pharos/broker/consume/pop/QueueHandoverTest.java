package io.pharos.broker.consume.pop;

import static io.pharos.broker.consume.pop.PopWorld.GROUP;
import static io.pharos.broker.consume.pop.PopWorld.TOPIC;
import static io.pharos.broker.consume.pop.PopWorld.idsOf;
import static io.pharos.broker.consume.pop.PullWorld.LITE_PULL;
import static io.pharos.broker.consume.pop.PullWorld.PUSH;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.MessagingFixture;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.consume.pop.PullWorld.Consumer;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.queue.PausedGroups;
import io.pharos.broker.state.position.CommitResult;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group reads a queue by pull or by pop, never by both at once. Pops have an invisible time of 10 s. */
class QueueHandoverTest {
    private static final long LONG_POLL_MILLIS = 110_000;
    private static final GroupQueue QUEUE = new GroupQueue(GROUP, TOPIC, 0);

    private PopWorld world;
    private PullWorld pulls;
    private FakeConnection popper;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        world = new PopWorld(directory, new PopService.Limits(10_000, 100, 100, MemoryBudget.unlimited()));
        pulls = new PullWorld(world);
        popper = new FakeConnection(1, world.clock);
    }

    @AfterEach
    void close() {
        world.close();
    }

    /** Each character is the key of a message in the first queue. */
    private void send(String keys) {
        keys.chars().forEach(key -> world.send(TOPIC, 0, Map.of(PopMode.ORDERING_KEY, Character.toString(key))));
        world.settle();
    }

    private void useKeys() {
        world.group = world.group.withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1"));
    }

    private CompletableFuture<Popped> pop(int max, long waitMillis) {
        return world.pop(new Holder("popper", Holder.Kind.POLLING, popper), 0, max, waitMillis);
    }

    private List<String> popAndAck() {
        return world.ack(pop(32, 0).join());
    }

    private void ack(Popped popped, Long... offsets) {
        var unused = world.service.ack(QUEUE, List.of(offsets), popped.popTime());
        world.settle();
    }

    private void assertEndsAfter(CompletableFuture<?> poll, int seconds, Runnable eachSecond) {
        for (int second = 1; second < seconds; second++) {
            eachSecond.run();
            pulls.pass(1);
        }
        assertThat(poll).isNotDone();
        pulls.pass(2);
        assertThat(poll).isDone();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void popsGetTheOtherQueuesAtOnceAndAPulledOneAfterItsConsumer(boolean hasKeys) {
        if (hasKeys) {
            useKeys();
        }
        Consumer old = pulls.join(PUSH);
        send("ab");
        world.send(1, "other");
        assertThat(old.pull(32)).containsExactly(0L, 1L);
        assertThat(popAndAck()).containsExactly("1/0");

        CompletableFuture<Popped> waiting = pop(32, LONG_POLL_MILLIS);
        for (long offset = 2; offset < 20; offset++) {
            send("a");
            assertThat(old.pull(32)).containsExactly(offset);
            old.commit(offset);
            pulls.pass(5);
        }
        assertThat(waiting).isNotDone();
        old.unregister();
        pulls.pass(2);

        assertThat(idsOf(waiting.getNow(Popped.NOTHING))).containsExactly("0/19");
    }

    @Test
    void commitThatFollowsTheUnregistrationCounts() {
        Consumer old = pulls.join(LITE_PULL);
        send("ab");
        old.pull(32);
        old.unregister();
        assertThat(popAndAck()).isEmpty();

        old.commit(2);
        send("c");

        assertThat(popAndAck()).containsExactly("0/2");
    }

    @Test
    void crashedConsumerWithoutALockFreesItsQueueAtOnce() {
        Consumer old = pulls.join(PUSH);
        send("ab");
        old.pull(32);
        old.commit(1);
        old.crash();

        assertThat(popAndAck()).containsExactly("0/1");
    }

    @Test
    void crashedOrderlyConsumerKeepsItsQueueWhileItMayTrustItsLock() {
        Consumer old = pulls.join(PUSH);
        send("a");
        old.lock();
        old.pull(32);
        old.crash();

        assertEndsAfter(pop(32, LONG_POLL_MILLIS), 35, () -> {});
    }

    @Test
    void memberThatPullsNothingHoldsUpNothing() {
        pulls.join(PUSH).lock();
        send("a");

        assertThat(popAndAck()).containsExactly("0/0");
    }

    @Test
    void suspendedConsumerLosesItsQueueAlthoughItCommitsAndLocks() {
        Consumer suspended = pulls.join(PUSH);
        send("a");
        suspended.pull(32);
        suspended.commit(1);
        send("b");

        assertEndsAfter(pop(32, LONG_POLL_MILLIS), 12, () -> {
            suspended.lock();
            suspended.commit(1);
        });
    }

    @Test
    void consumerThatFinishesNothingLosesItsQueueAndItsLongPoll() {
        Consumer idle = pulls.join(LITE_PULL);
        send("a");
        idle.pull(32);
        CompletableFuture<Reply> poll = idle.poll(32, LONG_POLL_MILLIS);

        assertEndsAfter(pop(32, LONG_POLL_MILLIS), 60, () -> idle.commit(0));
        send("b");

        assertThat(poll.join().code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    @ParameterizedTest
    @CsvSource({PUSH + ", 0", PUSH + ", 1", LITE_PULL + ", 1"})
    void consumerKeepsItsQueueDuringALongJob(String type, long finished) {
        Consumer working = pulls.join(type);
        send("abc");
        working.pull(32);
        CompletableFuture<Popped> waiting = pop(32, LONG_POLL_MILLIS);
        for (int commits = 0; commits < 20; commits++) {
            working.commit(finished);
            pulls.pass(5);
        }
        assertThat(waiting).isNotDone();

        // It has given the queue up, so it commits there no more.
        pulls.pass(9);
        assertThat(idsOf(waiting.getNow(Popped.NOTHING))).contains("0/2");
    }

    @Test
    void orderlyConsumerKeepsItsQueueWhileItRetriesAMessage() {
        Consumer blocked = pulls.join(PUSH);
        send("a");
        blocked.pull(32);
        blocked.lock();
        CompletableFuture<Popped> waiting = pop(32, LONG_POLL_MILLIS);
        for (int renewals = 0; renewals < 5; renewals++) {
            pulls.pass(20);
            blocked.lock();
        }

        assertThat(waiting).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {PUSH, LITE_PULL})
    void pullsWaitForRunningPopsAndContinueWhereThoseHaveEnded(String type) {
        send("ab");
        popAndAck();
        Consumer newcomer = pulls.join(type);
        newcomer.lock();
        CompletableFuture<Reply> waiting = newcomer.poll(32, LONG_POLL_MILLIS);
        for (int offset = 2; offset < 90; offset++) {
            send("a");
            assertThat(popAndAck()).containsExactly("0/" + offset);
            assertThat(newcomer.commit(2)).isEqualTo(CommitResult.OUTDATED);
            pulls.pass(1);
        }
        assertThat(waiting).isNotDone();
        popper.close();
        send("b");
        pulls.pass(1);

        assertThat(waiting.getNow(Reply.OK).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        newcomer.commit(2);
        assertThat(newcomer.pull(32)).containsExactly(90L);
        newcomer.commit(2);
        assertThat(pulls.groupOffset()).isEqualTo(90);
    }

    @ParameterizedTest
    @ValueSource(strings = {PUSH, LITE_PULL})
    void pullsGetOnlyWhatPopsHaveLeftUnfinishedAndPopsTheRestOfThat(String type) {
        useKeys();
        send("aababcc");
        ack(pop(32, 0).join(), 2L, 5L);
        ack(pop(32, 0).join(), 4L);
        popper.close();
        pulls.pass(11);

        Consumer rollback = pulls.join(type);
        assertThat(rollback.pull(2)).containsExactly(0L, 1L);
        rollback.commit(2);
        assertThat(rollback.pull(1)).containsExactly(3L);
        rollback.commit(2);
        assertThat(pulls.groupOffset()).isEqualTo(3);
        rollback.commit(4);
        rollback.crash();
        popper = new FakeConnection(2, world.clock);

        assertThat(popAndAck()).containsExactly("0/6");
        assertThat(pulls.groupOffset()).isEqualTo(7);
    }

    @Test
    void pullsWaitForAMessageThatIsRenewedButNotForTheDelayOfARetry() {
        send("a");
        long popTime = pop(32, 0).join().popTime();
        Consumer newcomer = pulls.join(PUSH);
        CompletableFuture<Reply> waiting = newcomer.poll(32, LONG_POLL_MILLIS);
        for (long invisibleMillis : List.of(10_000L, 10_000L, 10_000L, 3_600_000L)) {
            pulls.pass(8);
            var unused = world.service.changeInvisibleTime(QUEUE, 0, popTime, invisibleMillis, false);
            world.settle();
        }

        assertEndsAfter(waiting, 10, () -> {});
        assertThat(newcomer.pull(32)).containsExactly(0L);
    }

    @Test
    void newMasterLetsPullsWaitForTheLeasesOfItsPredecessor() throws IOException {
        send("a");
        pop(32, 0).join();
        world.crash(0);

        assertEndsAfter(pulls.join(PUSH).poll(32, LONG_POLL_MILLIS), 10, () -> {});
    }

    @Test
    void consumerThatHasWaitedFollowsAResetThatOnlyPopsHaveSeen() {
        send("abc");
        popAndAck();
        Consumer newcomer = pulls.join(LITE_PULL);
        assertThat(newcomer.pull(32)).isEmpty();
        world.offsets.reset(GROUP, TOPIC, 0, 0);
        world.ack(pop(1, 0).join());
        assertThat(newcomer.commit(3)).isEqualTo(CommitResult.OVERTAKEN);
        popper.close();
        newcomer.commit(3);

        assertThat(newcomer.pull(32)).containsExactly(1L, 2L);
    }

    @Test
    void resetToTheOffsetOfALongPollRepeatsWhatPopsHaveFinished() {
        send("abc");
        ack(pop(32, 0).join(), 1L, 2L);
        pulls.pass(11);
        AtomicBoolean isPaused = new AtomicBoolean(true);
        world.polls.pausedPoint().add((PausedGroups) group -> isPaused.get());
        CompletableFuture<Reply> poll = pulls.join(PUSH).poll(32, LONG_POLL_MILLIS);

        pulls.reset(0);
        isPaused.set(false);
        pulls.pass(1);

        assertThat(MessagingFixture.records(poll.getNow(Reply.OK).body()))
                .extracting(MessageRecord::queueOffset)
                .containsExactly(0L, 1L, 2L);
    }

    @Test
    void commitsCountAfterAResetThatPopsHavePartlyRepeated() {
        useKeys();
        send("aaabcd");
        pulls.reset(0);
        ack(pop(32, 0).join(), 3L, 4L, 5L);
        popper.close();
        send("e");
        pulls.pass(11);

        Consumer rollback = pulls.join(PUSH);
        assertThat(rollback.pull(3)).containsExactly(0L, 1L, 2L);
        assertThat(rollback.pull(3)).containsExactly(6L);

        assertThat(rollback.commit(7)).isEqualTo(CommitResult.STORED);
    }

    @Test
    void consumerThatHasWaitedIsNotMovedBelowTheOffsetOfItsGroup() {
        send("abc");
        pop(32, 0).join();
        // As a commit whose acknowledgements the log has refused.
        world.offsets.commit(GROUP, TOPIC, 0, 2);
        Consumer waiting = pulls.join(PUSH);
        assertThat(waiting.pull(32)).isEmpty();
        pulls.pass(11);

        assertThat(waiting.poll(32, 0).join().code()).isEqualTo(ResponseCode.SUCCESS);
    }

    @Test
    void pullsFollowAResetAlthoughTheLogRefusesToMoveThePopState() {
        send("abc");
        popAndAck();
        pulls.pass(11);
        pulls.reset(0);
        Consumer consumer = pulls.join(PUSH);
        assertThat(consumer.poll(1, 0).join().code()).isEqualTo(ResponseCode.SUCCESS);
        world.failCommit(false);
        consumer.offset = 1;

        assertThat(consumer.pull(32)).containsExactly(1L, 2L);
    }

    @Test
    void consumerThatSeeksBackGetsThePoppedMessagesToo() {
        send("abc");
        ack(pop(32, 0).join(), 0L, 2L);
        pulls.pass(11);
        Consumer replaying = pulls.join(LITE_PULL);
        replaying.offset = 0;

        assertThat(replaying.pull(32)).containsExactly(0L, 1L, 2L);
    }

    @Test
    void replayGoesOnAfterARestartBeforeItsHeartbeat() {
        send("abc");
        popAndAck();
        pulls.pass(11);
        pulls.hasJustRestarted = true;
        Consumer replaying = pulls.connect();
        replaying.isLitePull = true;
        replaying.offset = 1;

        assertThat(replaying.pull(32)).containsExactly(1L, 2L);
    }

    @Test
    void renewalsOfARunningGroupKeepNoPastConsumerOfAnotherBroker() {
        send("a");
        long popTime = pop(32, 0).join().popTime();
        for (int restart = 0; restart < 20; restart++) {
            world.pop(new Holder("pod-" + restart, Holder.Kind.FORWARDED, popper), 0, 32, 0)
                    .join();
            var unused = world.service.changeInvisibleTime(QUEUE, 0, popTime, 10_000, false);
            pulls.pass(6);
        }

        assertThat(world.service.handover().size()).isLessThan(5);
    }

    @Test
    void memberThatChangesItsRequestModeDoesNotWaitForItself() {
        Consumer member = pulls.join(PUSH);
        popper = member.connection;
        send("a");
        member.pull(32);
        member.commit(1);
        CompletableFuture<Reply> abandoned = member.poll(32, LONG_POLL_MILLIS);

        CompletableFuture<Popped> popped = pop(32, LONG_POLL_MILLIS);
        send("b");
        assertThat(world.ack(popped.getNow(Popped.NOTHING))).containsExactly("0/1");
        assertThat(abandoned.join().code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);

        var unusedAbandoned = pop(32, LONG_POLL_MILLIS);
        send("c");
        assertThat(member.pull(32)).containsExactly(2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeOfTheRequestModeWaitsForNoMemberThatPullsElsewhere(boolean isSetToPull) {
        Consumer here = pulls.join(PUSH);
        Consumer elsewhere = pulls.join(PUSH);
        send("a");
        assertThat(idsOf(world.pop(new Holder("elsewhere", Holder.Kind.PUSH, elsewhere.connection), 0, 32, 0)
                        .join()))
                .containsExactly("0/0");

        world.isSetToPull = isSetToPull;

        assertThat(here.pull(32)).isEqualTo(isSetToPull ? List.of(0L) : List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeOfTheRequestModeWaitsForNoConsumerOfThePreviousMaster(boolean isSetToPull) {
        Consumer member = pulls.join(PUSH);
        popper = member.connection;
        send("a");
        pop(32, 0).join();
        world.service.handover().lead();

        world.isSetToPull = isSetToPull;

        assertThat(member.pull(32)).isEqualTo(isSetToPull ? List.of(0L) : List.of());
    }

    @Test
    void renewalsOfARunningGroupDoNotKeepTheConsumersOfThePreviousMaster() {
        send("a");
        pop(32, 0).join();
        world.service.handover().lead();
        assertThat(world.service.handover().size()).isEqualTo(2);

        for (int second = 0; second < 65; second++) {
            pop(32, 0).join();
            world.service.handover().renewed(QUEUE);
            pulls.pass(1);
        }

        assertThat(world.service.handover().size()).isEqualTo(1);
    }

    @Test
    void repeatedStartOffsetRewindsNothingAfterARestart() {
        send("abc");
        popAndAck();
        pulls.pass(15);
        pulls.hasJustRestarted = true;
        Consumer returned = pulls.join(LITE_PULL);

        assertThat(returned.pull(32)).isEmpty();
        returned.commit(1);
        returned.commit(1);

        assertThat(pulls.groupOffset()).isEqualTo(3);
    }

    @Test
    void toolsAndBroadcastsNeitherWaitNorHoldUpPops() {
        Consumer nonMember = pulls.connect();
        Consumer tool = pulls.join(LITE_PULL);
        tool.isLitePull = false;
        List<Consumer> readers = List.of(nonMember, tool, pulls.connect().join(PUSH, "BROADCASTING"));
        for (long offset = 0; offset < 2; offset++) {
            send("a");
            for (Consumer reader : readers) {
                assertThat(reader.pull(32)).containsExactly(offset);
            }
            assertThat(popAndAck()).containsExactly("0/" + offset);
        }
    }

    @Test
    void applicationThatPullsByItselfOwnsItsQueueOnceItCommits() {
        Consumer application = pulls.join(LITE_PULL);
        application.isLitePull = false;
        send("ab");
        application.pull(1);
        application.commit(1);

        assertThat(popAndAck()).isEmpty();
    }
}
