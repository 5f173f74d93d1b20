package io.pharos.interop.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.program.Message.Queue;
import io.pharos.interop.program.Program.From;
import io.pharos.interop.program.Step.Outcome;
import io.pharos.interop.program.Violation.Rule;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The model rejects each kind of wrong delivery, so that a passing program means something. */
class ModelTest {
    private static Model withMessages(Way way, From from, Outcome... outcomes) {
        Model model = new Model(way, from, Set.of());
        for (int number = 0; number < outcomes.length; number++) {
            model.sent(new Message(number, outcomes[number], new Queue("a", 0), number, true));
        }
        return model;
    }

    private static List<Rule> broken(Model model) {
        return model.violations().stream().map(Violation::rule).toList();
    }

    @Test
    void overtakenMessageIsOutOfOrderAndStaysOwed() {
        Model model = withMessages(Way.ORDERLY, From.FIRST, Outcome.GOOD, Outcome.GOOD);
        model.started(0);

        model.delivered(0, 1, true);

        assertThat(broken(model)).containsExactly(Rule.OUT_OF_ORDER);
        assertThat(model.awaited(0)).extracting(Message::number).containsExactly(0);
    }

    @Test
    void consumerThatStartsAtTheEndOfATrimmedQueueGetsNothingOlder() {
        Model model = withMessages(Way.LITE_PULL, From.LAST, Outcome.GOOD, Outcome.GOOD);
        model.expired(1);
        model.started(0);

        model.delivered(0, 1, true);

        assertThat(broken(model)).containsExactly(Rule.BEFORE_START);
    }

    @Test
    void lastReceiveOfAStoppedMemberMayGetAMessageOfARecreatedTopic() {
        Model model = withMessages(Way.GRPC_SIMPLE, From.LAST);
        model.started(0);
        model.stopped(0);
        model.lost(List.of("a"), true);
        model.sent(new Message(0, Outcome.GOOD, new Queue("a", 0), 0, true));

        model.delivered(0, 0, true);

        assertThat(broken(model)).isEmpty();
    }

    @Test
    void onlyAStoppedMemberMayStillProcessAMessageOfTheDeletedTopic() {
        Model model = withMessages(Way.GRPC_KEYS, From.FIRST, Outcome.GOOD, Outcome.GOOD);
        model.started(0);
        model.stopped(0);
        model.lost(List.of("a"), true);

        model.delivered(0, 0, true);
        assertThat(broken(model)).isEmpty();

        model.started(1);
        model.delivered(1, 1, true);
        assertThat(broken(model)).containsExactly(Rule.BEFORE_START);
    }

    @Test
    void aDisturbanceExplainsARepeatOnlyUntilTheCommit() {
        Model model = withMessages(Way.PUSH, From.FIRST, Outcome.GOOD);
        model.started(0);
        model.started(1);
        model.delivered(0, 0, true);
        model.delivered(1, 0, true);
        assertThat(broken(model)).isEmpty();

        model.committed(0);
        model.delivered(1, 0, true);

        assertThat(broken(model)).containsExactly(Rule.REPEATED);
        assertThat(model.repeats()).isEqualTo(2);
    }

    @Test
    void aResetAsksForOneRepeatOfAMessageThatIsOnItsWay() {
        Model model = withMessages(Way.GRPC_PUSH, From.FIRST, Outcome.GOOD);
        model.started(0);
        model.reset(0);

        model.delivered(0, 0, true);
        model.delivered(0, 0, true);
        assertThat(model.repeats()).isZero();

        model.delivered(0, 0, true);
        assertThat(model.repeats()).isOne();
    }

    @Test
    void aBroadcastingMemberThatFollowsAResetRepeatsNothing() {
        Model model = withMessages(Way.BROADCAST, From.FIRST, Outcome.GOOD);
        model.started(0);
        model.delivered(0, 0, true);
        model.reset(0);

        model.delivered(0, 0, true);

        assertThat(model.repeats()).isZero();
    }

    @Test
    void eachBroadcastingMemberIsOwedEveryMessage() {
        Model model = withMessages(Way.BROADCAST, From.FIRST, Outcome.GOOD);
        model.started(0);
        model.started(1);

        model.delivered(0, 0, true);

        assertThat(model.awaited(0)).isEmpty();
        assertThat(model.awaited(1)).hasSize(1);
    }

    @Test
    void messagesAfterABadOneAreAwaitedOnceItHasExpired() {
        Model model = withMessages(Way.ORDERLY, From.FIRST, Outcome.BAD, Outcome.GOOD);
        model.started(0);
        model.delivered(0, 0, false);
        assertThat(model.awaited(0)).isEmpty();

        model.expired(1);

        assertThat(model.awaited(0)).extracting(Message::number).containsExactly(1);
    }

    @Test
    void aReplayThatASecondResetTakesBackIsNoRepeat() {
        Model model = withMessages(Way.LITE_PULL, From.FIRST, Outcome.GOOD);
        model.started(0);
        model.delivered(0, 0, true);
        model.reset(0);
        model.reset(1);
        model.delivered(0, 0, true);

        assertThat(model.repeats()).isZero();
    }

    @Test
    void anOldCommitExcusesOnlyReplaysOfAResetWhileAMemberRan() {
        Model model = new Model(Way.LITE_PULL, From.FIRST, Set.of(ClientLimit.OLD_COMMIT_AFTER_A_RESET));
        List.of(0, 1).forEach(number -> model.sent(new Message(number, Outcome.GOOD, new Queue("a", 0), number, true)));
        model.started(0);
        model.delivered(0, 0, true);
        model.reset(0);
        model.stopped(0);
        assertThat(model.awaited(0)).extracting(Message::number).containsExactly(1);

        model.reset(0);
        model.started(0);
        assertThat(model.awaited(0)).hasSize(2);
    }

    @Test
    void anOffsetFromBeforeABreakIsExcusedOnceItsGroupHasASecondMember() {
        Model model = new Model(Way.PULL, From.FIRST, Set.of(ClientLimit.OWN_OFFSET_FROM_BEFORE_A_BREAK));
        model.started(0);
        model.sent(new Message(0, Outcome.GOOD, new Queue("a", 0), 0, true));
        model.stopped(0);
        model.lost(List.of("a"), true);
        model.sent(new Message(1, Outcome.GOOD, new Queue("a", 0), 0, true));
        assertThat(model.awaited(0)).hasSize(1);

        model.started(2);

        assertThat(model.awaited(0)).isEmpty();
        assertThat(model.awaited(2)).hasSize(1);
    }

    @Test
    void keyKeepsItsOrderInAnotherQueue() {
        Model model = new Model(Way.GRPC_KEYS, Program.From.FIRST, Set.of());
        model.started(0);
        model.sent(new Message(0, Outcome.GOOD, new Queue("a", 0), 0, true, "moved"));
        model.sent(new Message(1, Outcome.GOOD, new Queue("a", 0), 1, true, "other"));
        model.sent(new Message(2, Outcome.GOOD, new Queue("b", 0), 0, true, "moved"));

        model.delivered(0, 1, true);
        assertThat(model.violations()).isEmpty();
        model.delivered(0, 2, true);
        assertThat(model.violations()).extracting(Violation::rule).containsExactly(Violation.Rule.OUT_OF_ORDER);
    }
}
