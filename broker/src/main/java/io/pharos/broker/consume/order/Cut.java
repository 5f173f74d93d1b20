package io.pharos.broker.consume.order;

import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One broker group's record of a move of slots. Immutable. Its JSON form is stored.
 *
 * @param broker the group's name at that time
 * @param ends the end of each queue at some moment in which the broker refused the old slots and had no moved key yet. They are
 *     provisional in the first phase, because sends and reads go on until its record is applied, however late that is
 * @param lateEnds the same once no cached route has the old slots, if the phase is settled
 * @param targets the queues that get keys from another queue, in ascending order
 * @param released the broker groups for whose messages nothing waits any longer
 */
record Cut(
        String broker,
        SlotMove move,
        GetSlots.Phase phase,
        List<Long> ends,
        List<Long> lateEnds,
        List<Integer> targets,
        List<String> released) {
    static final Cut NONE = of(new SlotMove(Slots.NONE, Slots.NONE, false, List.of()), "", List.of())
            .opened(List.of());

    /** The default retention. Later, the messages from before a move have probably been deleted. */
    private static final Duration RECENT = Duration.ofDays(3);

    static Cut of(SlotMove move, String broker, List<Long> ends) {
        List<Integer> targets = IntStream.range(0, move.to().queuesUsedOn(broker))
                .filter(id -> !move.sourcesOf(new Slots.Place(broker, id)).isEmpty())
                .boxed()
                .toList();
        return new Cut(broker, move, GetSlots.Phase.CUT, ends, ends, targets, move.lost());
    }

    long version() {
        return move.to().version();
    }

    /** Only after a recent move does a lite topic wait for an old broker group that is down. */
    boolean isRecent(long nowMillis) {
        return nowMillis - version() < RECENT.toMillis();
    }

    long endOf(int queueId) {
        return queueId < ends.size() ? ends.get(queueId) : 0;
    }

    long lateEndOf(int queueId) {
        return queueId < lateEnds.size() ? lateEnds.get(queueId) : 0;
    }

    boolean isTarget(int queueId) {
        return Collections.binarySearch(targets, queueId) >= 0 && !released.contains(ReleaseSlots.ALL);
    }

    /** Whether a reader at an offset has yet to pass a barrier of this move. */
    boolean isAheadOf(int queueId, long offset) {
        return (phase == GetSlots.Phase.CUT || offset <= endOf(queueId)) && isTarget(queueId);
    }

    boolean isReleased(String source) {
        return released.contains(source) || released.contains(ReleaseSlots.ALL);
    }

    Cut opened(List<Long> endsNow) {
        return new Cut(
                broker,
                move,
                move.waitsForRoutes() && !move.participants().isEmpty() ? GetSlots.Phase.OPEN : GetSlots.Phase.SETTLED,
                endsNow,
                endsNow,
                targets,
                released);
    }

    Cut settled(List<Long> endsNow) {
        return phase == GetSlots.Phase.SETTLED
                ? this
                : new Cut(broker, move, GetSlots.Phase.SETTLED, ends, endsNow, targets, released);
    }

    Cut releasing(String source) {
        return isReleased(source)
                ? this
                : new Cut(
                        broker,
                        move,
                        phase,
                        ends,
                        lateEnds,
                        targets,
                        Stream.concat(released.stream(), Stream.of(source)).toList());
    }

    /** An estimate of its heap. */
    long bytes() {
        return 1_000
                + 64L * ends.size()
                + 250L * (move.from().runs().size() + move.to().runs().size());
    }
}
