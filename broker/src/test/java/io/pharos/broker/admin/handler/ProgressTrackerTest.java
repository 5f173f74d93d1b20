package io.pharos.broker.admin.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.admin.handler.ProgressTracker.Cause;
import io.pharos.broker.admin.handler.ProgressTracker.Mode;
import io.pharos.broker.admin.handler.ProgressTracker.Symptom;
import io.pharos.protocol.internal.group.GetGroupLag.Queue;
import io.pharos.protocol.internal.group.GetGroupLag.State;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class ProgressTrackerTest {
    private static final Mode ORDERLY = new Mode(false, true);
    private static final Mode CONCURRENT = new Mode(false, false);
    private static final Mode POP = new Mode(true, false);

    private static Queue queue(int id, long offset, long max, long inFlight) {
        return new Queue("t", id, State.OWED, 0, max, offset, max - offset, inFlight);
    }

    /** Scans every 15 s with a timeout of a minute. The function gives the queues at a second. */
    private static List<Cause> after(int seconds, Mode mode, IntFunction<List<Queue>> queues) {
        ProgressTracker tracker = new ProgressTracker(0, queues.apply(0));
        List<Symptom> found = List.of();
        for (int second = 0; second <= seconds; second += 15) {
            found = tracker.scan(
                    Duration.ofSeconds(second).toNanos(), mode, Duration.ofMinutes(1), queues.apply(second));
        }
        return found.stream().map(Symptom::cause).toList();
    }

    @Test
    void broadcastThatIsRecognizedLateGetsItsLongerTimeout() {
        List<Queue> queues = List.of(queue(0, 5, 9, 0));
        Duration shorter = Duration.ofMinutes(1);
        Duration longer = Duration.ofMinutes(3);
        ProgressTracker tracker = new ProgressTracker(0, queues);

        assertThat(tracker.scan(0, CONCURRENT, shorter, queues)).isEmpty();
        assertThat(tracker.scan(shorter.toNanos(), POP, longer, queues)).isEmpty();
        assertThat(tracker.scan(longer.toNanos(), POP, longer, queues))
                .map(Symptom::cause)
                .containsExactly(Cause.NOT_RECEIVED);
    }

    @Test
    void aKeyIsBlockedWhileTheRestOfItsQueueMoves() {
        IntFunction<List<Queue>> queues = second -> List.of(new Queue("t", 0, State.OWED, 0, 9L + second, 5, 4, 1));

        assertThat(after(60, POP, queues)).isEmpty();
        assertThat(after(60, new Mode(true, false, true), queues)).containsExactly(Cause.BLOCKED);
    }

    @Test
    void orderedMessageBlocksAfterTheTimeoutThoughOtherQueuesMove() {
        IntFunction<List<Queue>> queues = second -> List.of(queue(0, 5, 9, 4), queue(1, second, second, 0));

        assertThat(after(45, ORDERLY, queues)).isEmpty();
        assertThat(after(60, ORDERLY, queues)).containsExactly(Cause.BLOCKED);
        assertThat(after(60, new Mode(true, true), queues)).containsExactly(Cause.BLOCKED);
    }

    @Test
    void slowMessageThatHoldsUpNobodyHasFifteenMinutes() {
        for (Mode mode : List.of(CONCURRENT, POP)) {
            assertThat(after(885, mode, second -> List.of(queue(0, 5, 9, 4)))).isEmpty();
            assertThat(after(900, mode, second -> List.of(queue(0, 5, 9, 4)))).containsExactly(Cause.BLOCKED);
        }
    }

    @Test
    void waitingMessagesThatNoPopTakesAreReportedUnlessAnotherQueueComesFirst() {
        assertThat(after(60, POP, second -> List.of(queue(0, 5, 9, 0)))).containsExactly(Cause.NOT_RECEIVED);
        assertThat(after(600, POP, second -> List.of(queue(0, 5, 9, 0), queue(1, second, 1_000, 1))))
                .isEmpty();
    }

    @Test
    void lagThatOnlyGrowsIsReportedAfterTwoTimeouts() {
        IntFunction<List<Queue>> queues = second -> List.of(queue(0, second, 10L * second + 1, 1));

        assertThat(after(105, POP, queues)).isEmpty();
        assertThat(after(120, POP, queues)).containsExactly(Cause.FALLING_BEHIND);
    }

    @Test
    void backlogThatShrinksOrStaysYoungIsHealthy() {
        assertThat(after(600, ORDERLY, second -> List.of(queue(0, second, 100_000, 32))))
                .isEmpty();
        assertThat(after(600, POP, second -> List.of(queue(0, 99L * second, 100L * second + 1, 1))))
                .isEmpty();
    }
}
