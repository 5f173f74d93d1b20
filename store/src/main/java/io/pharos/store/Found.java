package io.pharos.store;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.log.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
    private final List<Runnable> onRelease = new ArrayList<>(0);
    private int bytes;
    private int bufferedBytes;
    private int messages;
    /** The log offset at which the last buffer ends; negative if it is no view of the log. */
    private long lastEnd = -1;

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

    /** The records in their big-endian log format. Only members of batch records are copies. */
    public List<ByteBuffer> buffers() {
        return buffers;
    }

    /** The total size of the messages as ordinary records. */
    public int bytes() {
        return bytes;
    }

    public int messages() {
        return messages;
    }

    /** Releases the retained segments. */
    public void release() {
        retained.forEach(Segment::release);
        retained.clear();
        buffers.clear();
        onRelease.forEach(Runnable::run);
        onRelease.clear();
    }

    /** Returns a copy with another status and next offset. */
    Found as(Status other, long nextOffset) {
        Found changed = new Found(other, nextOffset, min, max);
        changed.buffers.addAll(buffers);
        changed.retained.addAll(retained);
        changed.onRelease.addAll(onRelease);
        changed.bytes = bytes;
        changed.bufferedBytes = bufferedBytes;
        changed.messages = messages;
        return changed;
    }

    /** Whether the last record is in this segment, which is therefore retained. */
    boolean holds(Segment segment) {
        return !retained.isEmpty() && retained.getLast() == segment;
    }

    /** The total size of the buffers. */
    int bufferedBytes() {
        return bufferedBytes;
    }

    /**
     * Adds a record as it is stored. Adjacent records share one buffer.
     *
     * @param segment retained by the caller, unless this {@link #holds} it; null for a record of tiered storage
     */
    void add(MessageRecord record, @Nullable Segment segment, int count, int unpackedBytes) {
        if (segment == null) {
            addFromBlock(record.bytes());
        } else {
            addFromLog(segment, record.physicalOffset(), record.size());
        }
        bytes += unpackedBytes;
        bufferedBytes += record.size();
        messages += count;
    }

    @SuppressWarnings("ReferenceEquality")
    private void addFromBlock(ByteBuffer view) {
        ByteBuffer last = buffers.isEmpty() ? null : buffers.getLast();
        byte[] block = view.array();
        if (last != null && last.array() == block && view.arrayOffset() == last.arrayOffset() + last.limit()) {
            last.limit(last.limit() + view.limit());
        } else {
            buffers.add(ByteBuffer.wrap(block)
                    .slice(view.arrayOffset(), block.length - view.arrayOffset())
                    .limit(view.limit()));
        }
    }

    private void addFromLog(Segment segment, long physical, int size) {
        boolean known = holds(segment);
        if (!known) {
            retained.add(segment);
        }
        if (known && lastEnd == physical) {
            ByteBuffer last = buffers.getLast();
            last.limit(last.limit() + size);
        } else {
            int index = segment.index(physical);
            buffers.add(segment.map().slice(index, segment.size() - index).limit(size));
        }
        lastEnd = physical + size;
    }

    /** Adds members of a batch as ordinary records. */
    void addUnpacked(ByteBuffer records, int count, Runnable released) {
        buffers.add(records);
        onRelease.add(released);
        lastEnd = -1;
        bytes += records.remaining();
        bufferedBytes += records.remaining();
        messages += count;
    }
}
