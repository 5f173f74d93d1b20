package io.pharos.store;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.log.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a read. If it has messages, {@link #release} must be called after they have been used; until then their
 * segments are retained. Not thread-safe, but may be handed to another thread.
 */
public final class Found {
    private final Status status;
    private final long next;
    private final long min;
    private final long max;
    private final List<ByteBuffer> buffers = new ArrayList<>(2);
    private final List<Segment> retained = new ArrayList<>(2);
    private int bytes;
    private int messages;
    private long lastPhysical;

    private long lastEnd;

    Found(Status status, long next, long min, long max) {
        this.status = status;
        this.next = next;
        this.min = min;
        this.max = max;
    }

    /** The outcome of a read. Names and meanings are those of Apache RocketMQ's {@code GetMessageStatus}. */
    public enum Status {
        FOUND,
        NO_MATCHED_MESSAGE,
        NO_MATCHED_LOGIC_QUEUE,
        NO_MESSAGE_IN_QUEUE,
        OFFSET_OVERFLOW_ONE,
        OFFSET_OVERFLOW_BADLY,
        OFFSET_TOO_SMALL
    }

    public Status status() {
        return status;
    }

    /** The queue offset at which the next read should start. */
    public long next() {
        return next;
    }

    /** First offset of the queue. */
    public long min() {
        return min;
    }

    /** The offset after the queue's last message. */
    public long max() {
        return max;
    }

    /** The records in their big-endian log format, as views of the log. */
    public List<ByteBuffer> buffers() {
        return buffers;
    }

    /** The total size of the records. */
    public int bytes() {
        return bytes;
    }

    public int messages() {
        return messages;
    }

    /** The commit log offset of the last message. */
    public long lastPhysical() {
        return lastPhysical;
    }

    /** Releases the retained segments. */
    public void release() {
        retained.forEach(Segment::release);
        retained.clear();
        buffers.clear();
    }

    /** Returns a copy with another status and next offset. */
    Found as(Status other, long nextOffset) {
        Found changed = new Found(other, nextOffset, min, max);
        changed.buffers.addAll(buffers);
        changed.retained.addAll(retained);
        changed.bytes = bytes;
        changed.messages = messages;
        changed.lastPhysical = lastPhysical;
        return changed;
    }

    /** Whether the last record is in this segment, which is therefore retained. */
    boolean holds(Segment segment) {
        return !retained.isEmpty() && retained.get(retained.size() - 1) == segment;
    }

    /** Adds a record of the second tier. All of them must be in one array, where adjacent ones share a buffer. */
    void add(MessageRecord record) {
        ByteBuffer view = record.bytes();
        ByteBuffer last = buffers.isEmpty() ? null : buffers.get(buffers.size() - 1);
        if (last != null && view.arrayOffset() == last.arrayOffset() + last.limit()) {
            last.limit(last.limit() + record.size());
        } else {
            byte[] block = view.array();
            buffers.add(ByteBuffer.wrap(block)
                    .slice(view.arrayOffset(), block.length - view.arrayOffset())
                    .limit(record.size()));
        }
        lastPhysical = record.physicalOffset();
        bytes += record.size();
        messages++;
    }

    /** Adds a record; adjacent records share one buffer. The caller has retained the segment unless this {@link #holds} it. */
    void add(Segment segment, long physical, int size) {
        boolean known = holds(segment);
        if (!known) {
            retained.add(segment);
        }
        if (known && lastEnd == physical) {
            ByteBuffer last = buffers.get(buffers.size() - 1);
            last.limit(last.limit() + size);
        } else {
            int index = segment.index(physical);
            buffers.add(segment.map().slice(index, segment.size() - index).limit(size));
        }
        lastEnd = physical + size;
        lastPhysical = physical;
        bytes += size;
        messages++;
    }
}
