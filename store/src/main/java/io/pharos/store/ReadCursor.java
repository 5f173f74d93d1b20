package io.pharos.store;

import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.RecordFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Selects the messages of one read from the records of either tier, and unpacks batches. Not thread-safe. */
final class ReadCursor {
    /** A thread that must not block unpacks a batch up to this size, which takes microseconds. */
    private static final int MAX_QUICK_BYTES = 16 << 10;

    private final Request request;
    private final Found found;
    private final BatchCache batches;
    private final SkippedMessages skipped;
    private final @Nullable RecordFilter byRecord;
    private int maxMessages;
    private int maxBufferedBytes;
    private int membersLeft;
    private long next;
    private boolean mustBlock;

    /**
     * What a reader wants.
     *
     * @param maxMessages as in {@link MessageStore#read}
     * @param mayBlock whether the caller may wait for the disk, or for a batch to be unpacked
     */
    record Request(QueueKey queue, int maxMessages, int maxBytes, TagFilter filter, boolean mayBlock) {
        boolean isCounted() {
            return mode() == ReadMode.COUNTED || mode() == ReadMode.LOCATE_ONLY;
        }

        ReadMode mode() {
            return ReadMode.of(maxMessages);
        }
    }

    /** Starts at the next offset of an empty result. */
    ReadCursor(Request request, Found found, ReadLimits limits, BatchCache batches, SkippedMessages skipped) {
        this.request = request;
        this.found = found;
        this.batches = batches;
        this.skipped = skipped;
        byRecord = request.filter instanceof RecordFilter records ? records : null;
        maxMessages = request.isCounted() ? request.maxMessages : Integer.MAX_VALUE;
        maxBufferedBytes = request.maxBytes;
        membersLeft = limits.scannedEntries();
        next = found.next();
        limitTo(limits.memoryMessages(), limits.memoryBytes());
    }

    Request request() {
        return request;
    }

    /** Lowers the limits of the result. */
    void limitTo(int messages, int bytes) {
        maxMessages = request.isCounted() ? Math.min(maxMessages, messages) : maxMessages;
        maxBufferedBytes = Math.min(maxBufferedBytes, bytes);
    }

    /** The most messages that the read is expected to examine. A filter on records may reject any number. */
    int expectedMessages() {
        return byRecord == null ? maxMessages : Integer.MAX_VALUE;
    }

    /** The limit on the size of the result's buffers. */
    int maxBufferedBytes() {
        return maxBufferedBytes;
    }

    /** The offset of the first message that has not been examined. */
    long next() {
        return next;
    }

    void skipTo(long offset) {
        next = Math.max(next, offset);
    }

    boolean isEmpty() {
        return found.messages() == 0;
    }

    /** Whether the read ends before a record of some size. It takes one message whatever its size. */
    boolean endsBefore(int size) {
        return isFull(0, 0, size) || (next > found.next() && byRecord != null && byRecord.isOutOfTime());
    }

    private boolean isFull(int moreMessages, int moreBytes, int size) {
        int messages = found.messages() + moreMessages;
        long added = (long) moreBytes + size;
        return messages > 0
                && (messages >= maxMessages
                        || found.bufferedBytes() + added > maxBufferedBytes
                        || found.bytes() + added > request.maxBytes);
    }

    /** Whether the result retains a segment. */
    boolean holds(Segment segment) {
        return found.holds(segment);
    }

    /**
     * Adds a record of one message, unless the filter rejects it.
     *
     * @param segment as in {@link Found#add}
     * @param isTagMatched whether the tag filter is known to select it
     */
    void offerSingle(MessageRecord record, @Nullable Segment segment, boolean isTagMatched) {
        if ((isTagMatched || matchesTag(record.properties())) && (byRecord == null || byRecord.accepts(record))) {
            found.add(record, segment, 1, record.size());
        }
        next = record.queueOffset() + 1;
    }

    /**
     * As {@link #offerSingle}, for the members of a batch record from {@link #next} on.
     *
     * @param end the queue offset after them
     * @return false if the read ends before that
     */
    boolean offerBatch(MessageRecord record, @Nullable Segment segment, boolean isTagMatched, long end) {
        int count = (int) (end - record.queueOffset());
        int unpackedBytes = InnerBatch.unpackedBytes(record);
        if (request.mode() == ReadMode.WHOLE_BATCHES
                && isTagMatched
                && byRecord == null
                && next <= record.queueOffset()
                && unpackedBytes <= request.maxBytes
                && InnerBatch.messages(record) == count) {
            if (found.bytes() + (long) unpackedBytes > request.maxBytes) {
                return false;
            }
            found.add(record, segment, count, unpackedBytes);
            next = end;
            return true;
        }
        long first = Math.max(next, record.queueOffset());
        if (!request.mayBlock && unpackedBytes > MAX_QUICK_BYTES && !batches.has(record, first)) {
            mustBlock = true;
            return false;
        }
        BatchMembers members = InnerBatch.messages(record) == count ? membersOf(record, first) : null;
        if (members == null) {
            skip(record.physicalOffset(), record.queueOffset(), end);
            return true;
        }
        addMembers(members, isTagMatched);
        return next == end && membersLeft > 0;
    }

    private @Nullable BatchMembers membersOf(MessageRecord record, long queueOffset) {
        try {
            return batches.unpack(record, queueOffset, request.maxMessages != 1);
        } catch (IOException malformed) {
            return null;
        }
    }

    /** Skips the messages of a corrupt record, and reports them. */
    void skip(long physical, long from, long end) {
        skipped.recordSkipped(request.queue, from, (int) (end - from), physical);
        next = end;
    }

    private void addMembers(BatchMembers members, boolean isTagMatched) {
        if (batches.isCongested()) {
            maxMessages = 1;
        }
        long base = members.shared().queueOffset();
        BitSet selected = new BitSet();
        int count = 0;
        int bytes = 0;
        int index = (int) Math.max(0, next - base);
        for (; index < members.count() && membersLeft > 0; index++, membersLeft--) {
            int size = members.recordBytes(index);
            if (isFull(count, bytes, size)
                    || (base + index > found.next() && byRecord != null && byRecord.isOutOfTime())) {
                break;
            }
            if ((isTagMatched || matchesTag(members.properties(index)))
                    && (byRecord == null || byRecord.accepts(members.record(index)))) {
                selected.set(index);
                count++;
                bytes += size;
            }
        }
        next = base + index;
        if (count > 0) {
            ByteBuffer records = ByteBuffer.allocate(bytes);
            selected.stream().forEach(member -> members.putRecord(member, records));
            found.addUnpacked(records.flip(), count, batches.lend(bytes));
        }
    }

    private boolean matchesTag(String properties) {
        return request.filter.matches(
                MessageProperties.tagsCode(MessageProperties.get(properties, MessageProperties.TAGS)));
    }

    /** Whether nothing was found, because the caller must not wait. */
    boolean mustBlock() {
        return mustBlock && isEmpty();
    }

    Found result() {
        return found.as(isEmpty() ? Found.Status.NO_MATCHED_MESSAGE : Found.Status.FOUND, next);
    }
}
