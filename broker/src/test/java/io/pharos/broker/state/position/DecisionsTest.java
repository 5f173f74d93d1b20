package io.pharos.broker.state.position;

import static io.pharos.broker.state.position.Caller.Kind.BROADCAST;
import static io.pharos.broker.state.position.Caller.Kind.POLL;
import static io.pharos.broker.state.position.Caller.Kind.PUSH;
import static io.pharos.broker.state.position.Caller.Kind.TOOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.state.position.Caller.Client;
import io.pharos.broker.state.position.Caller.Kind;
import io.pharos.broker.state.position.Decisions.Buffer;
import io.pharos.broker.state.position.Decisions.Claim;
import io.pharos.broker.state.position.Redirect.Reason;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DecisionsTest {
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
        var step = Decisions.pull(
                Position.at(stored),
                new Claim(kind, sendsGeneration ? Client.PHAROS : Client.LIBRARY, offset, 50, false),
                END);

        assertThat(step.result())
                .isEqualTo(Optional.ofNullable(target).map(to -> new Redirect(to, Reason.MESSAGES_LOST, dropsBuffer)));
        assertThat(step.position()).as("other members are not disturbed").isEqualTo(Position.at(stored));
    }

    @Test
    void broadcastingConsumerOfADeletedTopicDropsItsMessages() {
        assertThat(Decisions.pull(Position.NONE, claim(BROADCAST, 5, 0), END).result())
                .contains(new Redirect(0, Reason.MESSAGES_LOST, true));
    }

    @Test
    void commitFromBeforeABreakIsIgnored() {
        Position position = Position.at(20);

        assertThat(Decisions.commit(position, claim(POLL, 51, 50), END))
                .isEqualTo(new Decisions.Step<>(position, CommitResult.OUTDATED));
        assertThat(Decisions.commit(position, claim(POLL, 50, 50), END))
                .isEqualTo(new Decisions.Step<>(Position.at(50), CommitResult.STORED));
    }

    @Test
    void resetIsRepeatedUntilFollowedAndThenOnlyRedeliveredMessagesCount() {
        Position pending = Position.resetTo(30);
        var ahead = Decisions.pull(pending, claim(PUSH, 80, VALID), END);
        assertThat(ahead.result()).contains(new Redirect(30, Reason.OFFSET_RESET, true));
        assertThat(ahead.position().isResetPending()).isTrue();
        assertThat(Decisions.commit(pending, claim(TOOL, 40, VALID), END).result())
                .isEqualTo(CommitResult.OUTDATED);

        Position reading =
                Decisions.pull(pending, claim(PUSH, 30, VALID), END).position().delivered(30, 40);

        assertThat(Decisions.commit(reading, claim(PUSH, 40, VALID), END).result())
                .isEqualTo(CommitResult.STORED);
        assertThat(Decisions.commit(reading, claim(PUSH, 80, VALID), END).result())
                .isEqualTo(CommitResult.OUTDATED);
        assertThat(Decisions.commit(reading, claim(TOOL, 80, VALID), END).result())
                .isEqualTo(CommitResult.STORED);
    }

    @Test
    void memberThatAnotherHasOvertakenCannotRewindTheGroup() {
        Claim stale = new Claim(PUSH, Client.LIBRARY, 10, VALID, true);

        assertThat(Decisions.pull(Position.at(40), stale, END).result())
                .contains(new Redirect(40, Reason.CONSUMED_MEANWHILE, false));
        assertThat(Decisions.commit(Position.at(40), stale, END).result()).isEqualTo(CommitResult.OVERTAKEN);
        assertThat(Decisions.commit(Position.at(40), claim(PUSH, 10, VALID), END)
                        .result())
                .as("a rewind on purpose")
                .isEqualTo(CommitResult.STORED);
    }

    @Test
    void applicationIsRedirectedOnceByAReset() {
        Claim own = new Claim(POLL, Client.APPLICATION, 80, VALID, false);

        var first = Decisions.pull(Position.resetTo(30), own, END);
        var second = Decisions.pull(first.position(), own, END);

        assertThat(first.result()).contains(new Redirect(30, Reason.OFFSET_RESET, true));
        assertThat(second.result()).isEmpty();
        assertThat(Decisions.commit(second.position(), own, END).result()).isEqualTo(CommitResult.STORED);
    }

    @Test
    void pushConsumerAtTheTargetOfAResetDropsItsUnfinishedMessagesOnce() {
        Claim waiting = new Claim(PUSH, Client.LIBRARY, 30, VALID, false, Buffer.UNKNOWN, 30);
        Claim blocked = new Claim(PUSH, Client.LIBRARY, 30, VALID, false, Buffer.UNFINISHED, 30);

        var released = Decisions.pull(Position.resetTo(30), waiting, END);
        var dropped = Decisions.pull(released.position(), blocked, END);
        var followed = Decisions.pull(dropped.position(), blocked, END);

        assertThat(released.result()).contains(new Redirect(30, Reason.OFFSET_RESET, false));
        assertThat(dropped.result()).contains(new Redirect(30, Reason.OFFSET_RESET, true));
        assertThat(followed.result()).isEmpty();
        assertThat(followed.position().isResetPending()).isFalse();
        assertThat(Decisions.pull(released.position(), claim(PUSH, 30, VALID), END)
                        .result())
                .as("a consumer that has finished everything")
                .isEmpty();
    }
}
