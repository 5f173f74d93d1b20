package io.pharos.broker.consume.pop;

import io.pharos.broker.consume.pop.keys.KeyTurns;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.TagFilter;
import io.pharos.store.queue.RecordFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * One queue of a {@link PendingKeys}, with the keys of the next unfinished messages that were read from it. As the filter of
 * that read it selects nothing, so no message is copied. Only the running poller changes it.
 */
final class KeyQueue implements TagFilter, RecordFilter {
    private static final int OFFSET_BITS = 46;

    /** A message's queue offset, log offset and key. */
    private static final int FIELDS = 3;

    /** A longer run of finished messages is not read. */
    private static final int MAX_FINISHED_RUN = 16;

    private static final long[] NONE = new long[0];

    /** Held messages wait under this key, behind a message that is in no queue. An index is rebuilt when they are released. */
    private static final long HELD_KEY = Long.MAX_VALUE;

    private static final long HOLDING_MESSAGE = 1;

    final GroupQueue name;
    final PopQueue state;
    private final int position;
    private final KeyRule rule;
    private final long seed;

    private long[] buffer = NONE;
    private int first;
    private int end;
    private long nextToRead;
    private long bytesRead;
    private long maxBytes;
    private Predicate<MessageRecord> isHeld = record -> false;

    KeyQueue(GroupQueue name, PopQueue state, int position, KeyRule rule, long seed) {
        this.name = name;
        this.state = state;
        this.position = position;
        this.rule = rule;
        this.seed = seed;
    }

    /** The number by which {@link KeyTurns} knows a message. Numbers sort by queue, and then by offset. */
    long message(long offset) {
        return ((position + 1L) << OFFSET_BITS) | offset;
    }

    static int positionOf(long message) {
        return (int) (message >>> OFFSET_BITS) - 1;
    }

    static long offsetOf(long message) {
        return message & ((1L << OFFSET_BITS) - 1);
    }

    /** Where the next read starts. */
    long nextToRead() {
        return state.nextUnfinished(nextToRead);
    }

    /** Prepares a read while no message is buffered. {@link #endRead} must follow. */
    void beginRead(int messages, long bytes, Predicate<MessageRecord> held) {
        isHeld = held;
        buffer = new long[FIELDS * messages];
        first = 0;
        end = 0;
        bytesRead = 0;
        maxBytes = bytes;
    }

    @Override
    public boolean matches(long tagsCode) {
        return true;
    }

    @Override
    public boolean accepts(MessageRecord record) {
        // The store repeats a read whose segment was deleted meanwhile.
        dropFrom(record.queueOffset());
        if (end == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * end);
        }
        buffer[end++] = record.queueOffset();
        buffer[end++] = record.physicalOffset();
        buffer[end++] = isHeld.test(record) ? HELD_KEY : rule.keyOf(record, seed);
        bytesRead += record.size();
        return false;
    }

    @Override
    public boolean isOutOfTime() {
        if (end == 0) {
            return false;
        }
        long next = buffer[end - FIELDS] + 1;
        return end == buffer.length || bytesRead >= maxBytes || state.nextUnfinished(next) - next > MAX_FINISHED_RUN;
    }

    private void dropFrom(long offset) {
        while (end > 0 && buffer[end - FIELDS] >= offset) {
            end -= FIELDS;
        }
    }

    /** A read has examined the offsets from one to before another. Returns the ranges among them that have no message. */
    List<Long> endRead(long from, long to) {
        dropFrom(to);
        nextToRead = to;
        List<Long> missing = new ArrayList<>();
        long expected = from;
        for (int i = 0; i <= end; i += FIELDS) {
            long offset = i < end ? buffer[i] : to;
            if (offset > expected) {
                missing.addAll(List.of(expected, offset));
            }
            expected = offset + 1;
        }
        return missing;
    }

    /** The size of the records of the last read. */
    long bytesRead() {
        return bytesRead;
    }

    long heapBytes() {
        return (long) Long.BYTES * buffer.length;
    }

    int buffered() {
        return (end - first) / FIELDS;
    }

    /** A message must be buffered. */
    long firstLogOffset() {
        return buffer[first + 1];
    }

    /** -1 if no message is buffered. */
    long lastLogOffset() {
        return first == end ? -1 : Math.max(firstLogOffset(), buffer[end - FIELDS + 1]);
    }

    /** Passes the first buffered message on, unless it is finished. */
    void moveFirstTo(KeyTurns turns) {
        long offset = buffer[first];
        long key = buffer[first + 2];
        first += FIELDS;
        if (first == end) {
            buffer = NONE;
        }
        if (key == HELD_KEY && turns.keyOf(HOLDING_MESSAGE) == 0) {
            turns.addDelivered(HELD_KEY, HOLDING_MESSAGE);
        }
        PopQueue.Status status = state.statusOf(offset);
        if (status == PopQueue.Status.UNDELIVERED) {
            turns.add(key, message(offset));
        } else if (status == PopQueue.Status.LEASED) {
            turns.addDelivered(key, message(offset));
            // An acknowledgement just before that has found nothing to finish.
            if (state.lease(offset) == null) {
                turns.finish(message(offset));
            }
        }
    }
}
