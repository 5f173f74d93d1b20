package io.pharos.broker.core.queue;

import io.pharos.broker.core.queue.ReadPacer.Unit;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueName;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Allows one read of a queue within the rates of its consumer group. It must be settled exactly once. */
public final class ReadPermit {
    /** For a read that no rate applies to. */
    public static final ReadPermit UNLIMITED = new ReadPermit(Integer.MAX_VALUE, Integer.MAX_VALUE, result -> {});

    /** One read must not hold so much of a large rate that the group's other reads wait. */
    private static final int MAX_COLD_BYTES = 1 << 20;

    private final int maxMessages;
    private final int maxBytes;
    private final Consumer<@Nullable ReadResult> settlement;

    private enum Location {
        NO_MESSAGE,
        MEMORY,
        COLD
    }

    private ReadPermit(int maxMessages, int maxBytes, Consumer<@Nullable ReadResult> settlement) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
        this.settlement = settlement;
    }

    /**
     * Asks for a read from an offset, without blocking. Returns null if the reader must wait for its turn.
     *
     * @param pacer null if the group has no limit
     */
    public static @Nullable ReadPermit take(
            @Nullable ReadPacer pacer, QueueSource source, QueueName queue, long offset, int wanted) {
        if (pacer == null) {
            return UNLIMITED;
        }
        Location location = locate(source, queue, offset);
        boolean counted = pacer.limits(Unit.MESSAGES);
        // An idle queue takes nothing from the busy ones. A message that arrives before the read is charged afterwards.
        boolean reserves = counted && location != Location.NO_MESSAGE;
        int messages = reserves ? pacer.take(Unit.MESSAGES, wanted) : 0;
        if (reserves && messages == 0) {
            return null;
        }
        boolean cold = location == Location.COLD && pacer.limits(Unit.COLD_BYTES);
        int bytes = cold ? pacer.take(Unit.COLD_BYTES, MAX_COLD_BYTES) : 0;
        if (cold && bytes == 0) {
            pacer.settle(Unit.MESSAGES, messages, 0);
            return null;
        }
        return new ReadPermit(
                counted ? Math.max(1, messages) : Integer.MAX_VALUE, cold ? bytes : Integer.MAX_VALUE, result -> {
                    if (counted) {
                        pacer.settle(Unit.MESSAGES, messages, result == null ? 0 : pacer.messagesIn(result));
                    }
                    if (cold) {
                        // Until its first blocking read, a queue looks cold even at its tail.
                        pacer.settle(
                                Unit.COLD_BYTES,
                                bytes,
                                result != null && isCold(source, queue, offset) ? result.bytes() : 0);
                    }
                });
    }

    /** Whether the message at an offset would be read from the disk or tiered storage. Does not block. */
    public static boolean isCold(QueueSource source, QueueName queue, long offset) {
        return locate(source, queue, offset) == Location.COLD;
    }

    private static Location locate(QueueSource source, QueueName queue, long offset) {
        try {
            ReadResult first = source.readNow(
                    new QueueRead(queue.topic(), queue.queueId(), offset, MessageStore.LOCATE_ONLY, 1, TagFilter.ALL));
            if (first == null) {
                return Location.COLD;
            }
            first.release();
            return first.status() == Found.Status.FOUND || first.status() == Found.Status.NO_MATCHED_MESSAGE
                    ? Location.MEMORY
                    : Location.NO_MESSAGE;
        } catch (IOException unreadable) {
            // The read that follows fails too, and reports the error to the client.
            return Location.NO_MESSAGE;
        }
    }

    /** The most messages to read; {@link Integer#MAX_VALUE} for any number. */
    public int maxMessages() {
        return maxMessages;
    }

    /** The most bytes to read, unless the first message is larger; {@link Integer#MAX_VALUE} for any number. */
    public int maxBytes() {
        return maxBytes;
    }

    /** Charges what was read, before the result is released. Null means that nothing was read. */
    public void settle(@Nullable ReadResult result) {
        settlement.accept(result);
    }
}
