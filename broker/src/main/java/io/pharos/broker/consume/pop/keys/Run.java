package io.pharos.broker.consume.pop.keys;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Consecutive messages of one key that one consumer holds. Their numbers ascend. Not thread-safe.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>The first delivery of a run's later messages uses an attempt only if the master no longer knows the run: after
 *       a change of master, of the topic's queues or of the group's attributes, after a reset or a skip, and after ten
 *       minutes without a pop.
 *   <li>A new master does not know the runs. In a group with {@code key.max.run}, it therefore refuses an
 *       acknowledgement while an earlier message of the same response and queue is unacknowledged.
 *   <li>Runs only fill the room that is left in a response after every waiting key has had its turn. Pharos's listener
 *       gives the rest of a run back after a second.
 * </ul>
 */
final class Run {
    /** The object, its sets and its entry in a map. */
    static final int FIXED_BYTES = 220;

    /** With room to grow. */
    static final int BYTES_PER_MESSAGE = 16;

    private long[] messages = new long[2];
    private int size;
    private final BitSet finished = new BitSet();

    /** Includes the acknowledgements that are still on their way through the log. */
    private final BitSet acknowledged = new BitSet();

    private boolean hasRefused;

    Run(long first) {
        add(first);
    }

    void add(long message) {
        if (size == messages.length) {
            messages = Arrays.copyOf(messages, 2 * size);
        }
        messages[size++] = message;
    }

    long bytes() {
        return FIXED_BYTES + (long) BYTES_PER_MESSAGE * size;
    }

    private int indexOf(long message) {
        return Arrays.binarySearch(messages, 0, size, message);
    }

    void finish(long message) {
        finished.set(indexOf(message));
        acknowledged.set(indexOf(message));
    }

    /** Whether all earlier messages are finished. */
    boolean isNext(long message) {
        return finished.nextClearBit(0) == indexOf(message);
    }

    KeyTurns.AckOrder acknowledge(long message, boolean mayWait) {
        int index = indexOf(message);
        boolean isInOrder = acknowledged.nextClearBit(0) >= index;
        hasRefused |= !isInOrder && !mayWait;
        acknowledged.set(index, isInOrder || !hasRefused);
        return isInOrder
                ? KeyTurns.AckOrder.IN_ORDER
                : hasRefused ? KeyTurns.AckOrder.REFUSED : KeyTurns.AckOrder.EARLY;
    }

    /** The unfinished messages after one. */
    long[] after(long message) {
        return IntStream.range(indexOf(message) + 1, size)
                .filter(index -> !finished.get(index))
                .mapToLong(index -> messages[index])
                .toArray();
    }
}
