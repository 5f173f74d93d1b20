package io.pharos.store.recovery;

import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.RecordChecks;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.QueueDispatcher;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.Queues;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Scans the log from an offset to its end, and adds the missing entries to the consume queues.
 *
 * <p>The log ends where no intact record follows. Any data there is a torn write and is truncated. A corrupt record in
 * the middle loses only itself: the scan resumes at the next intact record whose stored offset matches its position.
 * This store's truncation leaves zeros, but Apache RocketMQ's may leave stale records. In its log, the next record must
 * therefore also be no older than the previous one.
 */
final class Recovery {
    /**
     * How far to search for the next record after a corrupt one whose size is unusable. This exceeds all but the
     * longest records, and the amount of data that was being written.
     */
    private static final int LOOK_AHEAD = 32 * 1024 * 1024;

    private final CommitLog log;
    private final Queues queues;
    private final Fillers fillers;
    private final Path aside;
    private final List<String> report;
    private final boolean hasStaleRecords;
    private final long flushedTo;
    private final QueueDispatcher dispatcher;

    /** The queues that the scan has touched, with the next offset that each had before. */
    private final Map<ConsumeQueue, Long> touched = new HashMap<>();

    private long lastStoreMillis;
    private long lastRecord = -1;
    private long records;
    private long firstCorrupt = -1;

    /**
     * Creates a recovery.
     *
     * @param aside the directory for copies of corrupt data
     * @param report receives a sentence for each repair
     * @param hasStaleRecords whether the log may hold records from before a truncation
     * @param flushedTo every record that starts before this offset was flushed completely
     */
    Recovery(
            CommitLog log,
            Queues queues,
            DelayLevels delays,
            Path aside,
            List<String> report,
            boolean hasStaleRecords,
            long flushedTo) {
        this.log = log;
        this.queues = queues;
        fillers = new Fillers(aside, delays);
        this.aside = aside;
        this.report = report;
        this.hasStaleRecords = hasStaleRecords;
        this.flushedTo = flushedTo;
        dispatcher = new QueueDispatcher(log, queues, delays, report::add);
    }

    /** Store time of the last scanned record; 0 for none. */
    long lastStoreMillis() {
        return lastStoreMillis;
    }

    /** Offset of the last scanned record; negative for none. */
    long lastRecord() {
        return lastRecord;
    }

    /** Offset of the first corrupt range that was replaced by a filler; negative for none. */
    long firstCorrupt() {
        return firstCorrupt;
    }

    long records() {
        return records;
    }

    /**
     * Rebuilds all entries of the selected queues.
     *
     * @param to the log offset at which to stop
     */
    void rebuild(Predicate<QueueKey> wanted, long to) throws IOException {
        scan(log.start(), to, wanted);
    }

    /**
     * Scans to the end of the log, and truncates everything there.
     *
     * @param wanted selects the queues that may lack entries
     */
    long recover(long from, Predicate<QueueKey> wanted) throws IOException {
        long end = scan(from, Long.MAX_VALUE, wanted);
        log.truncate(end, aside, report);
        log.confirmedTo(end);
        dispatcher.reportMisplaced();
        for (Map.Entry<ConsumeQueue, Long> entry : touched.entrySet()) {
            // Files have entries only for flushed messages, which consumers may have read.
            dispatcher.skipTo(entry.getKey(), entry.getValue(), end);
            entry.getKey().publish(entry.getKey().next());
        }
        return end;
    }

    private long scan(long from, long to, Predicate<QueueKey> wanted) throws IOException {
        long at = from;
        while (at < to) {
            Segment segment = log.segmentOf(at);
            if (segment == null) {
                break;
            }
            MessageRecord record = find(segment, at);
            if (record != null && replay(record, wanted)) {
                at += record.size();
            } else if (RecordChecks.isEndOfSegment(segment, at)) {
                at = segment.end();
            } else {
                long next = nextIntact(segment, at);
                if (next < 0) {
                    reportTorn(segment, at);
                    break;
                }
                setAside(segment, new CorruptRange(at, next), wanted);
                at = next;
            }
            if (at == segment.end()) {
                segment.sync();
            }
            dispatcher.spill(at);
        }
        return at;
    }

    /**
     * Returns the record at an offset if it appears complete; otherwise null. A power failure can leave zeros at the
     * end of the properties. Apache RocketMQ also lets producers send zeros, so such a record is accepted if it is
     * known to be flushed or the next record follows it.
     */
    private @Nullable MessageRecord find(Segment segment, long at) {
        MessageRecord record = RecordChecks.intact(segment, at);
        if (record == null || at < flushedTo || record.properties().indexOf('\0') < 0) {
            return record;
        }
        long after = at + record.size();
        return hasStaleRecords
                        && (RecordChecks.isEndOfSegment(segment, after) || RecordChecks.intact(segment, after) != null)
                ? record
                : null;
    }

    /** Adds a record's entry to its queue. Returns false if the record's queue offset is impossible. */
    private boolean replay(MessageRecord record, Predicate<QueueKey> wanted) throws IOException {
        QueueKey name = new QueueKey(record.topic(), record.queueId());
        if (isWanted(record, name, wanted) && !dispatcher.dispatch(touch(name), record)) {
            return false;
        }
        records++;
        lastStoreMillis = record.storeMillis();
        lastRecord = record.physicalOffset();
        return true;
    }

    /** Whether a record belongs in a queue that may lack it. A record of a deleted topic does not. */
    private boolean isWanted(MessageRecord record, QueueKey name, Predicate<QueueKey> wanted) {
        return wanted.test(name) && dispatcher.belongsInQueue(record, name.topic());
    }

    private ConsumeQueue touch(QueueKey name) throws IOException {
        ConsumeQueue queue = queues.findOrCreate(name.topic(), name.queueId());
        touched.putIfAbsent(queue, queue.next());
        // The scan may touch more queues than the process may have open files.
        queues.trim();
        return queue;
    }

    /** Returns the offset of the next intact record that belongs at its position; negative if there is none. */
    private long nextIntact(Segment segment, long corrupt) {
        MessageRecord known = CommitLog.recordAt(segment, corrupt);
        if (known != null && follows(segment, corrupt + known.size())) {
            return corrupt + known.size();
        }
        ByteBuffer map = segment.map();
        int from = segment.index(corrupt) + 1;
        int to = Math.min(endOfData(segment, from), segment.size() - RecordFormat.SMALLEST);
        for (int index = from; index < to; index++) {
            int magic = map.getInt(index + RecordFormat.MAGIC_AT);
            if (magic == 0) {
                // These four bytes cannot be part of a magic number.
                index += RecordFormat.MAGIC_AT - 1;
            } else if ((magic == RecordFormat.V1 || magic == RecordFormat.V2)
                    && follows(segment, segment.start() + index)) {
                return segment.start() + index;
            }
        }
        Segment next = log.segmentOf(segment.end());
        boolean continues = next != null && follows(next, next.start());
        return continues ? segment.end() : -1;
    }

    private boolean follows(Segment segment, long at) {
        MessageRecord record = find(segment, at);
        return record != null && (!hasStaleRecords || record.storeMillis() >= lastStoreMillis);
    }

    /** Copies a corrupt range to its own file, and replaces it with a record that is never delivered. */
    private void setAside(Segment segment, CorruptRange range, Predicate<QueueKey> wanted) throws IOException {
        firstCorrupt = firstCorrupt < 0 ? range.from() : firstCorrupt;
        Path copy = fillers.keep(segment, range.from(), range.to());

        report.add("the commit log was corrupt from offset " + range.from() + " to " + range.to() + "; these "
                + range.bytes() + " bytes are kept in " + copy + ", and the later records are intact");
        MessageRecord corrupt = CommitLog.recordAt(segment, range.from());
        if (corrupt != null
                && (corrupt.size() == range.bytes()
                        || RecordChecks.isEndOfSegment(segment, range.from() + corrupt.size()))) {
            // Only the content is corrupt, so the record's queue is known.
            QueueKey name = new QueueKey(corrupt.topic(), corrupt.queueId());
            ConsumeQueue queue = isWanted(corrupt, name, wanted) ? touch(name) : null;
            if (queue != null && corrupt.queueOffset() - queue.next() <= QueueDispatcher.MAX_GAP) {
                dispatcher.skipTo(queue, InnerBatch.endOffset(corrupt), range.from());
            }
        }
        fillers.fill(segment, range.from(), range.to(), lastStoreMillis);
    }

    /** Reports a torn write. Its first bytes may not have reached the disk, so the whole searched range is checked. */
    private void reportTorn(Segment segment, long at) {
        int from = segment.index(at);
        if (endOfData(segment, from) > from) {
            report.add("the log ended with an unfinished record at offset " + at + ", which is truncated");
        }
    }

    /** The index after the last data that a search from an index could find. */
    private static int endOfData(Segment segment, int from) {
        // The magic number of a record at the end of the range lies after it.
        int magicEnd = RecordFormat.MAGIC_AT + Integer.BYTES;
        return segment.endOfData(from, (int) Math.min((long) from + LOOK_AHEAD + magicEnd, segment.size()));
    }
}
