package io.pharos.broker.state.position;

import java.util.Arrays;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;

/** The highest offsets that the queues of a deleted topic have had. Queues beyond the 64th share a slot with an earlier one. Immutable. */
final class AbandonedEnds {
    static final AbandonedEnds NONE = new AbandonedEnds(new long[1]);

    private static final int MAX_SLOTS = 64;

    private final long[] ends;

    private AbandonedEnds(long[] ends) {
        this.ends = ends;
    }

    static AbandonedEnds parse(String text) {
        return new AbandonedEnds(
                Arrays.stream(text.split(",", -1)).mapToLong(Long::parseLong).toArray());
    }

    /** These ends, raised to those of a topic's queues. */
    AbandonedEnds with(int queues, IntToLongFunction endOf) {
        long[] raised = Arrays.copyOf(ends, Math.max(ends.length, Math.min(queues, MAX_SLOTS)));
        for (int queueId = 0; queueId < queues; queueId++) {
            raised[queueId % MAX_SLOTS] = Math.max(raised[queueId % MAX_SLOTS], endOf.applyAsLong(queueId));
        }
        return new AbandonedEnds(raised);
    }

    /** Whether a consumer can have an offset from the deleted queue. */
    boolean covers(int queueId, long offset) {
        int slot = Math.floorMod(queueId, MAX_SLOTS);
        return slot < ends.length && offset <= ends[slot];
    }

    String text() {
        return Arrays.stream(ends).mapToObj(Long::toString).collect(Collectors.joining(","));
    }
}
