package io.pharos.broker.state.position;

import static io.pharos.broker.state.position.QueueCaller.Kind.BROADCAST;
import static io.pharos.broker.state.position.QueueCaller.Kind.POLL;
import static io.pharos.broker.state.position.QueueCaller.Kind.PUSH;
import static io.pharos.broker.state.position.QueueCaller.Kind.TOOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.state.position.PositionRules.Buffer;
import io.pharos.broker.state.position.PositionRules.Claim;
import io.pharos.broker.state.position.QueueCaller.Client;
import io.pharos.broker.state.position.QueueCaller.Kind;
import io.pharos.broker.state.position.Redirect.Reason;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PositionRulesTest {
    private static final long END = 100;
    private static final long VALID = Long.MAX_VALUE;

    private static Claim claim(Kind kind, long offset, long validTo) {
        return new Claim(kind, Client.LIBRARY, offset, validTo, false);
    }

    /** Offsets up to 50 are valid. */
    @ParameterizedTest
    @CsvSource({
        "PUSH,      false, 20, 50,   ,",
        "PUSH,      false, 20, 51, 20, true",
        "PUSH,      false, -1, 51, 50, true",
        "PUSH,      false, 70, 60,   ,",
        "PUSH,      true,  20, 51, 50, true",
        "POLL,      false, 20, 51, 50, true",
        "POLL,      false, 70, 80, 70, true",
        "BROADCAST, false, 70, 60, 50, false",
        "BROADCAST, true,  70, 60, 50, true"
    })
    void pullAfterABreakContinuesWhereNothingIsSkipped(
            Kind kind, boolean sendsGeneration, long stored, long offset, Long target, Boolean dropsBuffer) {
        var step = PositionRules.pull(
                Position.at(stored),
                new Claim(kind, sendsGeneration ? Client.PHAROS : Client.LIBRARY, offset, 50, false),
                END);

        assertThat(step.result())
                .isEqualTo(Optional.ofNullable(target).map(to -> new Redirect(to, Reason.MESSAGES_LOST, dropsBuffer)));
        assertThat(step.position()).as("other members are not disturbed").isEqualTo(Position.at(stored));
    }

    @Test
    void broadcastingConsumerOfADeletedTopicDropsItsMessages() {
        assertThat(PositionRules.pull(Position.NONE, claim(BROADCAST, 5, 0), END)
                        .result())
                .contains(new Redirect(0, Reason.MESSAGES_LOST, true));
    }

    @Test
    void commitFromBeforeABreakIsIgnored() {
        Position position = Position.at(20);

        assertThat(PositionRules.commit(position, claim(POLL, 51, 50), END))
                .isEqualTo(new PositionRules.Step<>(position, CommitResult.OUTDATED));
        assertThat(PositionRules.commit(position, claim(POLL, 50, 50), END))
                .isEqualTo(new PositionRules.Step<>(Position.at(50), CommitResult.STORED));
    }

    @Test
    void resetIsRepeatedUntilFollowedAndThenOnlyRedeliveredMessagesCount() {
        Position pending = Position.resetTo(30);
        var ahead = PositionRules.pull(pending, claim(PUSH, 80, VALID), END);
        assertThat(ahead.result()).contains(new Redirect(30, Reason.OFFSET_RESET, true));
        assertThat(ahead.position().isResetPending()).isTrue();
        assertThat(PositionRules.commit(pending, claim(TOOL, 40, VALID), END).result())
                .isEqualTo(CommitResult.OUTDATED);

        Position reading = PositionRules.pull(pending, claim(PUSH, 30, VALID), END)
                .position()
                .delivered(30, 40);

        assertThat(PositionRules.commit(reading, claim(PUSH, 40, VALID), END).result())
                .isEqualTo(CommitResult.STORED);
        assertThat(PositionRules.commit(reading, claim(PUSH, 80, VALID), END).result())
                .isEqualTo(CommitResult.OUTDATED);
        assertThat(PositionRules.commit(reading, claim(TOOL, 80, VALID), END).result())
                .isEqualTo(CommitResult.STORED);
    }

    @Test
    void memberThatAnotherHasOvertakenCannotRewindTheGroup() {
        Claim stale = new Claim(PUSH, Client.LIBRARY, 10, VALID, true);

        assertThat(PositionRules.pull(Position.at(40), stale, END).result())
                .contains(new Redirect(40, Reason.CONSUMED_MEANWHILE, false));
        assertThat(PositionRules.commit(Position.at(40), stale, END).result()).isEqualTo(CommitResult.OVERTAKEN);
        assertThat(PositionRules.commit(Position.at(40), claim(PUSH, 10, VALID), END)
                        .result())
                .as("a rewind on purpose")
                .isEqualTo(CommitResult.STORED);
    }

    @Test
    void applicationIsRedirectedOnceByAReset() {
        Claim own = new Claim(POLL, Client.APPLICATION, 80, VALID, false);

        var first = PositionRules.pull(Position.resetTo(30), own, END);
        var second = PositionRules.pull(first.position(), own, END);

        assertThat(first.result()).contains(new Redirect(30, Reason.OFFSET_RESET, true));
        assertThat(second.result()).isEmpty();
        assertThat(PositionRules.commit(second.position(), own, END).result()).isEqualTo(CommitResult.STORED);
    }

    @Test
    void pushConsumerAtTheTargetOfAResetDropsItsUnfinishedMessagesOnce() {
        Claim waiting = new Claim(PUSH, Client.LIBRARY, 30, VALID, false, Buffer.UNKNOWN, 30);
        Claim blocked = new Claim(PUSH, Client.LIBRARY, 30, VALID, false, Buffer.UNFINISHED, 30);

        var released = PositionRules.pull(Position.resetTo(30), waiting, END);
        var dropped = PositionRules.pull(released.position(), blocked, END);
        var followed = PositionRules.pull(dropped.position(), blocked, END);

        assertThat(released.result()).contains(new Redirect(30, Reason.OFFSET_RESET, false));
        assertThat(dropped.result()).contains(new Redirect(30, Reason.OFFSET_RESET, true));
        assertThat(followed.result()).isEmpty();
        assertThat(followed.position().isResetPending()).isFalse();
        assertThat(PositionRules.pull(released.position(), claim(PUSH, 30, VALID), END)
                        .result())
                .as("a consumer that has finished everything")
                .isEmpty();
    }
}
