package io.pharos.broker.state.position;

import static io.pharos.broker.state.position.QueueCaller.Kind.BROADCAST;
import static io.pharos.broker.state.position.QueueCaller.Kind.POLL;
import static io.pharos.broker.state.position.QueueCaller.Kind.PUSH;
import static io.pharos.broker.state.position.Redirect.Reason.MESSAGES_LOST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.state.position.Break.Cause;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A queue's end at a break is the break's log offset. */
class GenerationsTest {
    private static final long ALL = Long.MAX_VALUE;

    private final ManualClock clock = new ManualClock();
    private final List<String> logged = new ArrayList<>();
    private final Generations generations = replica();

    private Generations replica() {
        return new Generations((topic, queueId, logOffset) -> logOffset, clock, logged::add);
    }

    private void add(String generation, Cause cause, long logOffset) {
        generations.history().add(new Break(generation, cause, logOffset, clock.wallMillis()), null);
    }

    private QueueCaller apache(QueueCaller.Kind kind, long connectionId, String clientId, String group) {
        return new QueueCaller(kind, new FakeConnection(connectionId, clock), clientId, null, group, "T", 0);
    }

    private QueueCaller apache(long connectionId, String clientId) {
        return apache(POLL, connectionId, clientId, "g");
    }

    private QueueCaller ours(String generation) {
        return new QueueCaller(POLL, new FakeConnection(9, clock), "ours", generation, "g", "T", 0);
    }

    private static long validTo(Generations replica, QueueCaller caller) {
        return replica.validTo(caller, replica.evidence(caller, 1_000_000), 1_000_000);
    }

    private long validTo(QueueCaller caller) {
        return validTo(generations, caller);
    }

    private void serve(QueueCaller caller, long offset) {
        generations.served(caller, generations.history().generation("T"), offset);
    }

    @Test
    void offsetOfAnotherStoreIsInvalidHoweverOldThisOneIs() {
        add("first", Cause.NEW_STORE, 0);
        clock.advance(Duration.ofDays(2));
        add("back", Cause.RESTART, 100);
        assertThat(validTo(ours("foreign"))).as("without a roster").isZero();

        add("changed", Cause.OTHER_STORE, 0);
        assertThat(validTo(ours("foreign"))).isEqualTo(PositionRules.NOTHING_VALID);
        assertThat(validTo(ours("first")))
                .as("it has never read the other store")
                .isEqualTo(100);
    }

    /** Never change the text. */
    @Test
    void storedChangeOfStoreKeepsItsMeaning() {
        generations.apply(List.of("break 00000000000000cc OTHER_STORE 0 5"));
        assertThat(generations.history().of("T"))
                .containsExactly(new Break("00000000000000cc", Cause.OTHER_STORE, 0, 5));
    }

    @Test
    void generationIsValidUpToTheFirstBreakAfterItHoweverOldThatIs() {
        add("a", Cause.NEW_STORE, 0);
        add("b", Cause.LOSS, 50);
        add("c", Cause.RESTART, 70);
        clock.advance(Duration.ofDays(30));

        assertThat(validTo(ours("a"))).isEqualTo(50);
        assertThat(validTo(ours("b"))).isEqualTo(70);
        assertThat(validTo(ours("c"))).isEqualTo(ALL);
        assertThat(validTo(ours("*"))).as("a seek").isEqualTo(ALL);
    }

    @Test
    void generationOfAnAbandonedHistoryMayHaveEndedAtAnyRecentBreak() {
        add("a", Cause.LOSS, 10);
        clock.advance(Duration.ofDays(2));
        add("b", Cause.LOSS, 50);
        add("c", Cause.LOSS, 70);

        assertThat(validTo(ours("other"))).isEqualTo(50);
    }

    @Test
    void deletionEndsEveryEarlierGenerationOfItsTopicAlone() {
        add("a", Cause.RESTART, 10);
        generations.history().deleted("T", 20, clock.wallMillis());
        String recreated = generations.history().generation("T");
        add("b", Cause.RESTART, 30);

        assertThat(validTo(ours("a"))).isZero();
        assertThat(validTo(ours(recreated))).isEqualTo(30);
        assertThat(generations.history().of("U")).map(Break::generation).containsExactly("a", "b");
    }

    @Test
    void eachClientIsDoubtedUntilItHasBeenServedItself() {
        add("a", Cause.LOSS, 50);
        QueueCaller first = apache(1, "first");
        assertThat(validTo(first)).isEqualTo(50);

        serve(first, 50);
        generations.delivered(1, "g", "T", 0, 80);

        assertThat(validTo(first)).as("it commits only what it has received").isEqualTo(80);
        assertThat(validTo(apache(2, "second"))).isEqualTo(50);
        assertThat(validTo(apache(POLL, 1, "first", "other group"))).isEqualTo(50);
        assertThat(validTo(apache(3, "first"))).as("reconnected").isEqualTo(ALL);
        assertThat(validTo(apache(3, null))).as("before its heartbeat").isEqualTo(50);
    }

    @Test
    void nextMasterKnowsWhichClientsWereChecked() {
        add("a", Cause.LOSS, 50);
        Generations slave = replica();
        slave.replace(generations.lines());
        serve(apache(1, "first"), 50);
        serve(apache(1, "first"), 60);
        assertThat(logged).hasSize(1);

        slave.apply(logged);
        slave.history().add(new Break("b", Cause.LOSS, 90, clock.wallMillis()), null);

        assertThat(validTo(slave, apache(2, "first"))).isEqualTo(90);
        assertThat(validTo(slave, apache(3, "second"))).isEqualTo(50);
    }

    @Test
    void lookedUpOffsetIsValidOnlyInItsGenerationAndGroup() {
        add("a", Cause.LOSS, 50);
        QueueCaller caller = apache(1, "first");

        generations.lookedUp(caller.connection(), "other group", "T", 0, "a", 95);
        generations.lookedUp(caller.connection(), "", "T", 0, "a", 90);
        assertThat(validTo(caller)).isEqualTo(90);

        generations.history().deleted("T", 100, clock.wallMillis());
        assertThat(validTo(caller)).isZero();
    }

    @Test
    void movedBroadcastingConsumerThatForgetsItsOffsetDoesNotContinueAtTheEnd() {
        generations.history().deleted("T", 20, clock.wallMillis());
        String recreated = generations.history().generation("T");
        QueueCaller moved = apache(BROADCAST, 1, "moved", "g");
        QueueCaller fresh = apache(BROADCAST, 2, "fresh", "g");
        Redirect dropping = new Redirect(0, MESSAGES_LOST, true);
        generations.redirected(moved, recreated, 50, dropping);

        generations.lookedUp(moved.connection(), "", "T", 0, recreated, 5);
        generations.lookedUp(fresh.connection(), "", "T", 0, recreated, 5);

        assertThat(validTo(fresh)).isEqualTo(5);
        assertThat(validTo(moved)).isZero();
    }

    @Test
    void broadcastingConsumerIsDoubtedAfterARestartUntilItHasPassedTheOffsetInItsFile() {
        add("a", Cause.LOSS, 20);
        QueueCaller caller = apache(BROADCAST, 1, "first", "g");
        generations.redirected(caller, "a", 70, new Redirect(20, MESSAGES_LOST, false));

        serve(caller, 20);
        serve(caller, 69);
        assertThat(generations.evidence(caller, 69).isCurrent()).isTrue();
        assertThat(validTo(apache(BROADCAST, 2, "first", "g"))).isEqualTo(20);

        serve(caller, 70);
        assertThat(validTo(apache(BROADCAST, 2, "first", "g"))).isEqualTo(ALL);
    }

    @Test
    void broadcastingConsumerThatHasReplacedItsOffsetIsNotDoubtedAgain() {
        add("a", Cause.LOSS, 0);
        QueueCaller caller = apache(BROADCAST, 1, "first", "g");
        generations.redirected(caller, "a", 70, new Redirect(0, MESSAGES_LOST, true));

        serve(caller, 0);

        assertThat(validTo(apache(BROADCAST, 2, "first", "g"))).isEqualTo(ALL);
    }

    @Test
    void offsetInABroadcastingConsumersFileIsDoubtedAfterABrokerRestart() {
        add("a", Cause.LOSS, 20);
        QueueCaller caller = apache(BROADCAST, 1, "first", "g");
        generations.redirected(caller, "a", 70, new Redirect(20, MESSAGES_LOST, false));
        serve(caller, 20);
        add("b", Cause.RESTART, 20);
        Generations restarted = replica();
        restarted.replace(generations.lines());
        QueueCaller reconnected = apache(BROADCAST, 2, "first", "g");

        restarted.served(reconnected, "b", 20);
        assertThat(validTo(restarted, apache(BROADCAST, 3, "first", "g"))).isEqualTo(20);

        restarted.served(reconnected, "b", 70);
        assertThat(validTo(restarted, apache(BROADCAST, 3, "first", "g"))).isEqualTo(ALL);
    }

    /** Never change the text. The consumer was moved from 70 back to 20, and the broker has restarted since. */
    @Test
    void storedOffsetOfABroadcastingConsumersFileKeepsItsMeaning() {
        generations.replace(List.of(
                "break a LOSS 20 1700000000000",
                "break b RESTART 20 1700000000000",
                "client 3042040474670504061 70 1700000000000"));

        serve(apache(BROADCAST, 1, "first", "g"), 69);
        assertThat(validTo(apache(BROADCAST, 2, "first", "g"))).isEqualTo(20);

        serve(apache(BROADCAST, 1, "first", "g"), 70);
        assertThat(validTo(apache(BROADCAST, 2, "first", "g"))).isEqualTo(ALL);
    }

    @Test
    void broadcastingConsumerIsCheckedForADayAfterACleanRestart() {
        add("a", Cause.RESTART, 10);
        add("b", Cause.RESTART, 50);
        clock.advance(Duration.ofHours(23));
        QueueCaller caller = apache(BROADCAST, 1, "first", "g");
        assertThat(validTo(caller)).isEqualTo(10);

        serve(caller, 10);
        assertThat(validTo(apache(BROADCAST, 2, "first", "g"))).isEqualTo(ALL);

        QueueCaller fresh = apache(BROADCAST, 3, "fresh", "g");
        generations.lookedUp(fresh.connection(), "", "T", 0, "b", 90);
        assertThat(validTo(fresh)).as("it starts at the end").isEqualTo(90);
    }

    @Test
    void cleanRestartCastsDoubtOnlyOnPushConsumersAndBriefly() {
        add("a", Cause.RESTART, 10);
        add("b", Cause.RESTART, 50);

        assertThat(validTo(apache(1, "first"))).isEqualTo(ALL);
        assertThat(validTo(apache(PUSH, 1, "first", "g"))).isEqualTo(50);
        clock.advance(Duration.ofMinutes(2));
        assertThat(validTo(apache(PUSH, 1, "first", "g"))).isEqualTo(ALL);
    }

    @Test
    void doubtEndsADayAfterTheTopicHasReturned() {
        generations.history().deleted("T", 20, clock.wallMillis());
        clock.advance(Duration.ofDays(3));
        generations.history().renewDeletions(topic -> false, clock.wallMillis());
        serve(apache(2, "second"), 0);

        clock.advance(Duration.ofHours(23));
        generations.history().renewDeletions(topic -> true, clock.wallMillis());
        assertThat(validTo(apache(1, "first"))).isZero();

        clock.advance(Duration.ofHours(1));
        generations.expire();
        assertThat(validTo(apache(1, "first"))).isEqualTo(ALL);
        assertThat(generations.lines()).singleElement().asString().startsWith("break");
    }

    @Test
    void forgottenDeletionDoesNotMoveItsConsumersBack() {
        add("a", Cause.LOSS, 10);
        generations.history().deleted("T", 20, clock.wallMillis());
        String generation = generations.history().generation("T");

        for (int i = 0; i < History.MAX_DELETIONS; i++) {
            generations.history().deleted("U" + i, 30 + i, clock.wallMillis());
        }

        assertThat(generations.lines()).hasSize(History.MAX_DELETIONS);
        assertThat(validTo(ours(generation))).isEqualTo(ALL);
    }

    @Test
    void everyConsumerIsCheckedAndAdvancesWhenTheCursorsAreFull() {
        add("a", Cause.LOSS, 50);
        int queues = 1_000;
        int connections = 2 * ConnectionCursors.CAPACITY / queues;
        for (int id = 0; id < connections; id++) {
            assertThat(validTo(apache(id, null))).as("connection %d", id).isEqualTo(50);
            FakeConnection connection = new FakeConnection(id, clock);
            for (int queueId = 0; queueId < queues; queueId++) {
                generations.served(new QueueCaller(POLL, connection, null, null, "g", "T", queueId), "a", 50);
            }
        }

        assertThat(validTo(apache(0, null))).as("it has given up its cursors").isEqualTo(ALL);
        add("b", Cause.LOSS, 70);
        assertThat(validTo(apache(0, null))).as("the next break").isEqualTo(50);
    }

    @Test
    void deletionCastsNoDoubtOnOffsetsThatTheDeletedQueueNeverHad() {
        generations.deleted("T", 20, 2, queueId -> queueId == 0 ? 30 : 90);
        generations.deleted("T", 25, 1, queueId -> 0);
        Generations slave = replica();
        slave.replace(generations.lines());

        for (Generations replica : List.of(generations, slave)) {
            assertThat(replica.evidence(apache(1, "first"), 30).missed())
                    .as("from the topic before the last")
                    .hasSize(1);
            assertThat(replica.evidence(apache(1, "first"), 31).missed()).isEmpty();
        }
    }

    @Test
    void deletionAfterALossCastsDoubtOnEveryOffset() {
        add("a", Cause.LOSS, 10);
        generations.deleted("T", 20, 1, queueId -> 10);

        assertThat(validTo(apache(1, "first"))).isZero();
    }

    @Test
    void offsetAfterTheEndShowsALossInABreakThatIsNotInDoubt() {
        add("a", Cause.NEW_STORE, 0);
        clock.advance(Duration.ofDays(2));
        add("b", Cause.RESTART, 30);
        add("c", Cause.RESTART, 50);
        clock.advance(Duration.ofHours(1));
        QueueCaller push = apache(PUSH, 1, "first", "g");

        assertThat(generations.evidenceAfterEnd(push, 99).missed())
                .map(Break::generation)
                .containsExactly("b", "c");
        clock.advance(Duration.ofDays(2));
        assertThat(generations.evidenceAfterEnd(push, 99).missed())
                .map(Break::generation)
                .containsExactly("c");
    }

    /** Never regenerate the file. */
    @Test
    void storedLinesKeepTheirMeaning() throws IOException {
        List<String> lines;
        try (InputStream pinned = getClass().getResourceAsStream("/formats/history.txt")) {
            lines = new String(pinned.readAllBytes(), UTF_8).lines().toList();
        }
        clock.jumpWallTo(1_800_000_000_000L);
        add("a1", Cause.NEW_STORE, 0);
        generations.history().deleted("Old", 20, clock.wallMillis());
        add("b2", Cause.LOSS, 50);
        serve(apache(1, "first"), 50);
        add("c3", Cause.RESTART, 70);
        assertThat(generations.lines()).isEqualTo(lines);

        Generations restored = replica();
        restored.replace(lines);
        restored.apply(lines);
        restored.apply(List.of("a line of a later build"));
        assertThat(restored.lines()).isEqualTo(lines);
        assertThat(validTo(restored, apache(2, "first"))).isEqualTo(ALL);
        assertThat(validTo(restored, apache(3, "second"))).isEqualTo(50);
    }
}
