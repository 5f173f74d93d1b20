package io.pharos.store;

import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.Entries;
import io.pharos.store.queue.Queues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;

/** Reads the records and messages of the local log by their log offset. Thread-safe. */
final class RecordReader {
    private final CommitLog log;
    private final Queues queues;
    private final CorruptRecords corrupt;
    private final BatchCache batches;
    private final LongPredicate mayBeOnDisk;

    RecordReader(CommitLog log, Queues queues, CorruptRecords corrupt, BatchCache batches, LongPredicate mayBeOnDisk) {
        this.log = log;
        this.queues = queues;
        this.corrupt = corrupt;
        this.batches = batches;
        this.mayBeOnDisk = mayBeOnDisk;
    }

    /**
     * Applies a function to a record, whose body is not verified. Returns {@code otherwise} if no record starts at the
     * offset or it is unreadable.
     *
     * @throws UncheckedIOException if the whole disk may have failed
     */
    <T> T withRecord(long physical, Function<MessageRecord, T> function, T otherwise) {
        try {
            return applyToRecord(physical, function, otherwise);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** See {@link QueueReader#copyOf}. */
    Optional<MessageRecord> copyOf(long physical) {
        try {
            Optional<MessageRecord> direct = copyOf(physical, physical);
            long batch = direct.isPresent() ? -1 : batchAround(physical);
            return batch < 0 ? direct : copyOf(batch, physical);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Optional<MessageRecord> copyOf(long recordOffset, long messageOffset) {
        return withRecord(
                recordOffset,
                record -> {
                    try {
                        boolean isIntact = record.bodyIsIntact();
                        if ((!isIntact || hasNul(record)) && !isQueued(record)) {
                            return Optional.empty();
                        }
                        return isIntact || (!corrupt.report(recordOffset) && record.bodyIsIntact())
                                ? messageOf(record, messageOffset)
                                : Optional.empty();
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                },
                Optional.empty());
    }

    /** A copy of an intact record, or of its member with a log offset; empty if it cannot be unpacked. */
    Optional<MessageRecord> messageOf(MessageRecord record, long physical) {
        if (!InnerBatch.isBatch(record.sysFlag())) {
            return Optional.of(record.copy());
        }
        try {
            long queueOffset = record.queueOffset() + physical - record.physicalOffset();
            BatchMembers members = batches.unpack(record, queueOffset, false);
            return members.contains(queueOffset)
                    ? Optional.of(
                            members.record((int) (queueOffset - members.shared().queueOffset())))
                    : Optional.empty();
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }

    /** Searches backward for the batch record that has a member with a log offset; -1 if there is none. */
    private long batchAround(long physical) throws IOException {
        Segment segment = log.segmentOf(physical);
        if (physical < 0 || physical >= log.confirmed() || segment == null || !segment.retain()) {
            return -1;
        }
        try {
            long from = Math.max(segment.start(), physical - InnerBatch.MAX_MESSAGES + 1);
            long last = Math.min(physical - 1, segment.end() - RecordFormat.SMALLEST);
            int bytes = (int) (last - from) + RecordFormat.SMALLEST;
            if (last < from || (mayBeOnDisk.test(from) && !segment.load(segment.index(from), bytes))) {
                return -1;
            }
            ByteBuffer map = segment.map();
            for (long at = last; at >= from; at--) {
                if (map.getLong(segment.index(at) + RecordFormat.PHYSICAL_OFFSET_AT) == at
                        && CommitLog.load(segment, at)) {
                    MessageRecord record = CommitLog.recordAt(segment, at);
                    if (record != null && physical - at < InnerBatch.messages(record) && isQueued(record)) {
                        return at;
                    }
                }
            }
            return -1;
        } finally {
            segment.release();
        }
    }

    /** Whether an offset of the log is within a record, or at a batch record. It must be in memory. */
    boolean mayBeMember(long physical) {
        return physical < log.confirmed() && withRecord(physical, record -> InnerBatch.isBatch(record.sysFlag()), true);
    }

    /** The log offset after the record that holds a message. */
    long endOf(MessageRecord message) {
        ConsumeQueue queue = queues.inUse(message.topic(), message.queueId());
        Entries one = new Entries(1);
        try {
            if (queue != null && queue.isBatched() && message.queueOffset() >= queue.first()) {
                queue.read(message.queueOffset(), message.queueOffset() + 1, one);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return one.count() == 1 && !one.isHole(0)
                ? one.physical(0) + one.size(0)
                : message.physicalOffset() + message.size();
    }

    /**
     * A crafted body can look like a record whose topic or properties extend over the records after it. No checksum
     * covers those parts, but they then have the NUL bytes of a header. Apache RocketMQ accepts NUL in properties, so
     * this alone proves nothing.
     */
    private static boolean hasNul(MessageRecord record) {
        return record.topic().indexOf('\0') >= 0 || record.properties().indexOf('\0') >= 0;
    }

    /** Whether a consume queue points to a record, which is then not a part of another one's body. */
    private boolean isQueued(MessageRecord record) throws IOException {
        ConsumeQueue queue = queues.find(record.topic(), record.queueId());
        long offset = record.queueOffset();
        if (queue == null || offset < queue.first() || offset >= queue.next()) {
            return false;
        }
        Entries one = new Entries(1);
        queue.read(offset, offset + 1, one);
        return one.count() > 0 && !one.isHole(0) && one.physical(0) == record.physicalOffset();
    }

    /** As {@link #withRecord}, with a checked exception. */
    <T> T applyToRecord(long physical, Function<MessageRecord, T> function, T otherwise) throws IOException {
        Segment segment = log.segmentOf(physical);
        if (physical < 0 || physical >= log.confirmed() || segment == null || !segment.retain()) {
            return otherwise;
        }
        try {
            boolean isReadable = !mayBeOnDisk.test(physical) || CommitLog.load(segment, physical);
            MessageRecord record = isReadable ? CommitLog.recordAt(segment, physical) : null;
            return record == null ? otherwise : function.apply(record);
        } finally {
            segment.release();
        }
    }
}
