package io.pharos.broker.consume.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.core.queue.HeldKeys;
import io.pharos.protocol.internal.order.ExchangeSlots.StuckKey;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A master's record of a move can take effect long after it has read the ends of its queues. */
class BarriersTest {
    private static final GroupQueue QUEUE = new GroupQueue("billing", "orders", 0);
    private static final Slots BEFORE = Slots.of(Map.of("a", 1, "b", 1), true).after(Slots.NONE, 1);
    private static final SlotMove MOVE =
            new SlotMove(BEFORE, Slots.of(Map.of("b", 1), true).after(BEFORE, 2), false, List.of());

    /** That of a queue which the group has finished up to the cut. */
    private static final long FINISHED = 2 * MOVE.to().version();

    private final CutTable table = new CutTable();

    /** The broker groups that have been down for longer than a restart takes. */
    private final Set<String> absent = new HashSet<>();

    private static ManualClock clockAtMove() {
        ManualClock clock = new ManualClock();
        clock.jumpWallTo(MOVE.to().version());
        return clock;
    }

    private Cut apply(Cut cut) {
        table.apply(ByteBuffer.wrap(CutTable.put("orders", cut)), 0);
        return cut;
    }

    /** Returns whether held keys are released. */
    private boolean report(Barriers barriers, Map<String, List<Long>> stages, StuckKey... stuck) {
        List<KnownProgress.Report> reports = new ArrayList<>();
        reports.add(new KnownProgress.Report(
                "b",
                2,
                List.of(),
                Stream.of(stuck).filter(key -> key.broker().equals("b")).toList()));
        stages.forEach((broker, own) -> reports.add(new KnownProgress.Report(broker, 2, own, List.of(stuck))));
        return barriers.update("orders", "billing", reports, Stream.of(stuck), absent::contains);
    }

    @Test
    void finishedQueueIsRememberedOverARestartWhileItsBrokerIsDown(@TempDir Path folder) {
        apply(Cut.of(MOVE, "b", List.of(10L)).opened(List.of(10L)));
        Barriers before = new Barriers(table, "b", clockAtMove());
        ProgressFile file = new ProgressFile(folder.resolve("moveProgress"), before);
        report(before, Map.of("a", List.of(FINISHED)));
        file.save();

        Barriers after = new Barriers(table, "b", clockAtMove());
        assertThat(limitAfter(after, Map.of())).isEqualTo(10);
        assertThat(new ProgressFile(folder.resolve("moveProgress"), after).isNewStore())
                .isFalse();
        assertThat(limitAfter(after, Map.of())).isEqualTo(30);
    }

    /** Never regenerate the file. Its group has finished the queue of a, except for one key. */
    @Test
    void storedProgressKeepsOpening(@TempDir Path folder) throws IOException {
        Files.copy(Path.of("src/test/resources/formats/moveProgress.gen-2"), folder.resolve("moveProgress.gen-2"));
        apply(Cut.of(MOVE, "b", List.of(10L)).opened(List.of(10L)));
        Barriers barriers = new Barriers(table, "b", clockAtMove());

        assertThat(new ProgressFile(folder.resolve("moveProgress"), barriers).isNewStore())
                .isTrue();

        assertThat(barriers.heldKeys("orders", "billing").contains(77, 0, 10)).isTrue();
        assertThat(limitAfter(barriers, Map.of())).isEqualTo(30);
    }

    @Test
    void stuckKeyIsHeldUntilItsOwnBrokerReportsItFinished() {
        apply(Cut.of(MOVE, "b", List.of(10L)).opened(List.of(10L)));
        Barriers barriers = new Barriers(table, "b", clockAtMove());

        report(barriers, Map.of("a", List.of(FINISHED)), new StuckKey("a", 0, 77, 0, FINISHED));

        assertThat(barriers.limit(QUEUE, 0, 30)).isEqualTo(30);
        assertThat(barriers.limitInQueueOrder(QUEUE, 0, 30)).isEqualTo(10);
        assertThat(barriers.limitInQueueOrder(QUEUE, 15, 30)).isEqualTo(15);
        HeldKeys held = barriers.heldKeys("orders", "billing");
        assertThat(held.contains(77, 0, 10)).isTrue();
        assertThat(held.contains(77, 0, 9)).isFalse();
        assertThat(held.contains(78, 0, 10)).isFalse();
        assertThat(report(barriers, Map.of())).as("while a is down").isFalse();
        assertThat(report(barriers, Map.of("a", List.of(FINISHED - 1))))
                .as("before a has searched again")
                .isFalse();
        assertThat(report(barriers, Map.of("a", List.of(FINISHED)))).isTrue();
        assertThat(barriers.heldKeys("orders", "billing")).isNull();
    }

    @Test
    void stuckKeyIsHeldOnlyFromTheFirstMoveBeforeWhichItsQueueIsUnfinished() {
        Slots back = Slots.of(Map.of("a", 1, "b", 1), true).after(MOVE.to(), 3);
        Slots again = Slots.of(Map.of("b", 1), true).after(back, 4);
        apply(Cut.of(new SlotMove(BEFORE, MOVE.to(), true, List.of()), "b", List.of(10L))
                .opened(List.of(10L)));
        apply(Cut.of(new SlotMove(MOVE.to(), back, true, List.of()), "b", List.of(15L))
                .opened(List.of(15L)));
        apply(Cut.of(new SlotMove(back, again, false, List.of()), "b", List.of(20L))
                .opened(List.of(20L)));
        Barriers barriers = new Barriers(table, "b", clockAtMove());
        long all = 2 * again.version() + 1;
        report(barriers, Map.of("a", List.of(all)), new StuckKey("a", 0, 77, 0, all));

        report(barriers, Map.of("a", List.of(FINISHED)));
        assertThat(barriers.limitInQueueOrder(QUEUE, 0, 30))
                .as("while late messages are left")
                .isEqualTo(10);

        // The move back brings no late message into that queue.
        assertThat(report(barriers, Map.of("a", List.of(2 * back.version())))).isTrue();
        assertThat(barriers.limitInQueueOrder(QUEUE, 0, 30)).isEqualTo(20);
        assertThat(barriers.heldKeys("orders", "billing").contains(77, 0, 15)).isFalse();
        assertThat(barriers.heldKeys("orders", "billing").contains(77, 0, 20)).isTrue();
    }

    @Test
    void pullDoesNotWaitForAKeyThatIsStuckInItsOwnQueue() {
        apply(Cut.of(MOVE, "b", List.of(10L)).opened(List.of(10L)));
        Barriers barriers = new Barriers(table, "b", clockAtMove());

        report(barriers, Map.of("a", List.of(FINISHED)), new StuckKey("b", 0, 77, 0, Long.MAX_VALUE));

        assertThat(barriers.heldKeys("orders", "billing").contains(77, 0, 10)).isTrue();
        assertThat(barriers.limitInQueueOrder(QUEUE, 0, 30)).isEqualTo(30);
    }

    @Test
    void readerThatHasPassedTheRecordedEndStillWaits() {
        Barriers barriers = new Barriers(table, "b", clockAtMove());
        Cut cut = Cut.of(MOVE, "b", List.of(10L));
        assertThat(barriers.limit(QUEUE, 10, 15)).isEqualTo(15);

        apply(cut);
        assertThat(barriers.limit(QUEUE, 15, 20)).isEqualTo(15);

        apply(cut.opened(List.of(20L)));
        assertThat(barriers.limit(QUEUE, 15, 30)).isEqualTo(20);
        report(barriers, Map.of("a", List.of(FINISHED - 1)));
        assertThat(barriers.limit(QUEUE, 20, 30)).isEqualTo(20);
        report(barriers, Map.of("a", List.of(FINISHED)));
        assertThat(barriers.limit(QUEUE, 20, 30)).isEqualTo(30);
    }

    /** How far a reader at the start of the queue may read after a report of these stages. */
    private long limitAfter(Barriers barriers, Map<String, List<Long>> stages) {
        barriers.limit(QUEUE, 0, 30);
        report(barriers, stages);
        return barriers.limit(QUEUE, 0, 30);
    }

    @Test
    void resetClosesTheBarrierUntilItHasReachedTheOldQueue() {
        ManualClock clock = clockAtMove();
        Barriers barriers = new Barriers(table, "b", clock);
        apply(Cut.of(MOVE, "b", List.of(10L)).opened(List.of(10L)));
        Map<String, List<Long>> finished = Map.of("a", List.of(FINISHED));
        barriers.reset("orders", "other");
        assertThat(limitAfter(barriers, finished)).isEqualTo(30);

        barriers.reset("orders", "billing");
        assertThat(limitAfter(barriers, finished)).isEqualTo(10);

        clock.advance(Barriers.RESET_TIME);
        barriers.waitingGroups();
        assertThat(limitAfter(barriers, finished)).isEqualTo(30);
    }

    @Test
    void newGroupStopsWaitingForABrokerThatWasRetiredWithoutADrain() {
        Barriers barriers = new Barriers(table, "b", clockAtMove());
        apply(Cut.of(MOVE, "b", List.of(10L)).opened(List.of(10L)));
        assertThat(limitAfter(barriers, Map.of())).isEqualTo(10);

        absent.add("a");
        assertThat(limitAfter(barriers, Map.of())).isEqualTo(30);

        assertThat(limitAfter(barriers, Map.of("a", List.of(FINISHED - 1)))).isEqualTo(10);
        assertThat(limitAfter(barriers, Map.of())).as("with a known backlog").isEqualTo(10);
    }

    @Test
    void drainedGroupCountsAgainOnceItHasReturned() {
        Map<String, List<Long>> unfinished = Map.of("a", List.of(FINISHED - 1));
        apply(Cut.of(MOVE, "b", List.of(10L)).opened(List.of(10L)).releasing("a"));
        assertThat(limitAfter(new Barriers(table, "b", clockAtMove()), unfinished))
                .isEqualTo(30);

        SlotMove back = new SlotMove(MOVE.to(), BEFORE.after(MOVE.to(), 3), false, List.of());
        apply(Cut.of(back, "b", List.of(20L)).opened(List.of(20L)));

        Barriers barriers = new Barriers(table, "b", clockAtMove());
        assertThat(limitAfter(barriers, unfinished)).isEqualTo(10);
        assertThat(limitAfter(barriers, Map.of())).isEqualTo(10);
        SlotMove away = new SlotMove(back.to(), MOVE.to().after(back.to(), 4), false, List.of());
        apply(Cut.of(away, "b", List.of(30L)).opened(List.of(30L)));
        assertThat(limitAfter(barriers, unfinished)).isEqualTo(10);
        assertThat(limitAfter(barriers, Map.of("a", List.of(FINISHED)))).isEqualTo(30);
        report(barriers, Map.of("a", List.of(FINISHED)), new StuckKey("a", 0, 77, 0, FINISHED));
        assertThat(barriers.heldKeys("orders", "billing").contains(77, 0, 10)).isTrue();
    }

    @Test
    void oldQueueIsNotFinishedWithoutTheSendsThatFollowedTheRecordedEnd() {
        Barriers barriers = new Barriers(table, "a", clockAtMove());

        Cut cut = apply(Cut.of(MOVE, "a", List.of(10L)));
        assertThat(barriers.stageOf(QUEUE, new Barriers.Position(10, true), true))
                .isLessThan(FINISHED);

        apply(cut.opened(List.of(12L)));
        assertThat(barriers.stageOf(QUEUE, new Barriers.Position(11, false), true))
                .isLessThan(FINISHED);
        assertThat(barriers.stageOf(QUEUE, new Barriers.Position(12, false), true))
                .isGreaterThanOrEqualTo(FINISHED);
    }
}
