package io.pharos.broker.order.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.pop.internal.GroupQueue;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.SlotPlans;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.testkit.ManualClock;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A master's record of a move can take effect long after it has read the ends of its queues. */
class BarriersTest {
    private static final GroupQueue QUEUE = new GroupQueue("billing", "orders", 0);
    private static final Slots BEFORE = Slots.of(Map.of("a", 1, "b", 1), true).after(Slots.NONE, 1);
    private static final SlotMove MOVE =
            new SlotMove(BEFORE, SlotPlans.leave(BEFORE, "a", List.of("b")).after(BEFORE, 2), false, List.of());

    /** That of a queue which the group has finished up to the cut. */
    private static final long FINISHED = 2 * MOVE.to().version();

    private final CutTable table = new CutTable();

    private Cut apply(Cut cut) {
        table.apply(ByteBuffer.wrap(CutTable.put("orders", cut)), 0);
        return cut;
    }

    @Test
    void readerThatHasPassedTheRecordedEndStillWaits() {
        Barriers barriers = new Barriers(table, "b", new ManualClock());
        Cut cut = Cut.of(MOVE, "b", List.of(10L));
        assertThat(barriers.limit(QUEUE, 10, 15)).isEqualTo(15);

        apply(cut);
        assertThat(barriers.limit(QUEUE, 15, 20)).isEqualTo(15);

        apply(cut.opened(List.of(20L)));
        assertThat(barriers.limit(QUEUE, 15, 30)).isEqualTo(20);
        barriers.update("orders", "billing", Map.of("a", List.of(FINISHED - 1)), Set.of("a"));
        assertThat(barriers.limit(QUEUE, 20, 30)).isEqualTo(20);
        barriers.update("orders", "billing", Map.of("a", List.of(FINISHED)), Set.of("a"));
        assertThat(barriers.limit(QUEUE, 20, 30)).isEqualTo(30);
    }

    /** How far a reader at the start of the queue may read after a report of these stages. */
    private static long limitAfter(Barriers barriers, Map<String, List<Long>> stages) {
        barriers.limit(QUEUE, 0, 30);
        barriers.update("orders", "billing", stages, stages.keySet());
        return barriers.limit(QUEUE, 0, 30);
    }

    @Test
    void resetClosesTheBarrierUntilItHasReachedTheOldQueue() {
        ManualClock clock = new ManualClock();
        Barriers barriers = new Barriers(table, "b", clock);
        apply(Cut.of(MOVE, "b", List.of(10L)).opened(List.of(10L)));
        Map<String, List<Long>> finished = Map.of("a", List.of(FINISHED));
        barriers.reset("orders", "other", 0);
        assertThat(limitAfter(barriers, finished)).isEqualTo(30);

        barriers.reset("orders", "billing", 0);
        assertThat(limitAfter(barriers, finished)).isEqualTo(10);

        clock.advance(Barriers.RESET_TIME);
        assertThat(limitAfter(barriers, finished)).isEqualTo(30);
    }

    @Test
    void drainedGroupCountsAgainOnceItHasReturned() {
        Map<String, List<Long>> unfinished = Map.of("a", List.of(FINISHED - 1));
        apply(Cut.of(MOVE, "b", List.of(10L)).opened(List.of(10L)).releasing("a"));
        assertThat(limitAfter(new Barriers(table, "b", new ManualClock()), unfinished))
                .isEqualTo(30);

        SlotMove back = new SlotMove(MOVE.to(), BEFORE.after(MOVE.to(), 3), false, List.of());
        apply(Cut.of(back, "b", List.of(20L)).opened(List.of(20L)));

        Barriers barriers = new Barriers(table, "b", new ManualClock());
        assertThat(limitAfter(barriers, unfinished)).isEqualTo(10);
        assertThat(limitAfter(barriers, Map.of())).isEqualTo(10);
        assertThat(limitAfter(barriers, Map.of("a", List.of(FINISHED)))).isEqualTo(30);
    }

    @Test
    void oldQueueIsNotFinishedWithoutTheSendsThatFollowedTheRecordedEnd() {
        Barriers barriers = new Barriers(table, "a", new ManualClock());

        Cut cut = apply(Cut.of(MOVE, "a", List.of(10L)));
        assertThat(barriers.stageOf(QUEUE, new Barriers.Position(10, true))).isLessThan(FINISHED);

        apply(cut.opened(List.of(12L)));
        assertThat(barriers.stageOf(QUEUE, new Barriers.Position(11, false))).isLessThan(FINISHED);
        assertThat(barriers.stageOf(QUEUE, new Barriers.Position(12, false))).isGreaterThanOrEqualTo(FINISHED);
    }
}
