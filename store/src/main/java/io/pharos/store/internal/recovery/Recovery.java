package io.pharos.store.internal.recovery;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.log.Records;
import io.pharos.store.internal.log.Segment;
import io.pharos.store.internal.queue.ConsumeQueue;
import io.pharos.store.internal.queue.Dispatcher;
import io.pharos.store.internal.queue.QueueKey;
import io.pharos.store.internal.queue.Queues;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Walks the log from an offset to its end, record by record, and gives the consume queues what they lack.
 *
 * <p>The end is where no whole record follows any more: what is there then was torn and is cut. A damaged record in the
 * middle costs itself alone: the walk goes on at the next whole record that says it belongs there. A cut of ours leaves
 * zeros, one of the original's may leave old records: in its log the next one must be no older than the one before it too.
 */
final class Recovery {
    /**
     * How far behind damage the next record is looked for, when the damaged one does not say where: longer than all but the
     * longest records, and than what was under way to the disk.
     */
    private static final int LOOK_AHEAD = 32 * 1024 * 1024;

    private final CommitLog log;
    private final Queues queues;
    private final Fillers fillers;
    private final Path aside;
    private final List<String> report;
    private final boolean hasStaleRecords;
    private final long wholeTo;
    private final Dispatcher dispatcher;

    /** Queues that the walk came by, and the next offset that each had before. */
    private final Map<ConsumeQueue, Long> touched = new HashMap<>();

    private long lastStoreMillis;
    private long lastRecord = -1;
    private long records;
    private long firstCorrupt = -1;

    /**
     * Begins.
     *
     * @param aside takes what is damaged
     * @param report is told what was put right
     * @param hasStaleRecords whether the log may hold records that were cut off once
     * @param wholeTo the disk had each record as a whole that begins before this offset
     */
    Recovery(
            CommitLog log,
            Queues queues,
            DelayLevels delays,
            Path aside,
            List<String> report,
            boolean hasStaleRecords,
            long wholeTo) {
        this.log = log;
        this.queues = queues;
        fillers = new Fillers(aside, delays);
        this.aside = aside;
        this.report = report;
        this.hasStaleRecords = hasStaleRecords;
        this.wholeTo = wholeTo;
        dispatcher = new Dispatcher(log, queues, delays, report::add);
    }

    /** Store time of the last record that was walked over; 0 for none. */
    long lastStoreMillis() {
        return lastStoreMillis;
    }

    /** Where that one begins; negative for none. */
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
     * Gives some queues all their entries again.
     *
     * @param to where to stop
     */
    void rebuild(Predicate<QueueKey> wanted, long to) throws IOException {
        walk(log.start(), to, wanted);
    }

    /**
     * Walks to the end, and makes everything end there.
     *
     * @param wanted queues that may lack entries
     */
    long recover(long from, Predicate<QueueKey> wanted) throws IOException {
        long end = walk(from, Long.MAX_VALUE, wanted);
        log.truncate(end, aside, report);
        log.confirmedTo(end);
        dispatcher.reportMisplaced();
        for (Map.Entry<ConsumeQueue, Long> entry : touched.entrySet()) {
            // Files have entries only of messages that were on the disk: somebody may have read them.
            dispatcher.skipTo(entry.getKey(), entry.getValue(), end);
            entry.getKey().publish(entry.getKey().next());
        }
        return end;
    }

    private long walk(long from, long to, Predicate<QueueKey> wanted) throws IOException {
        long at = from;
        while (at < to) {
            Segment segment = log.segmentOf(at);
            if (segment == null) {
                break;
            }
            MessageRecord record = find(segment, at);
            if (record != null && take(record, wanted)) {
                at += record.size();
            } else if (Records.isEndOfSegment(segment, at)) {
                at = segment.end();
            } else {
                long next = nextWhole(segment, at);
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
     * A record that is all there, as far as can be known; null for anything else. Zeros in its properties are what a loss of
     * power leaves of its end; but the original lets producers send them, and then the disk had it as a whole, or the next
     * record follows.
     */
    private @Nullable MessageRecord find(Segment segment, long at) {
        MessageRecord record = Records.intact(segment, at);
        if (record == null || at < wholeTo || record.properties().indexOf('\0') < 0) {
            return record;
        }
        long behind = at + record.size();
        return hasStaleRecords && (Records.isEndOfSegment(segment, behind) || Records.intact(segment, behind) != null)
                ? record
                : null;
    }

    /** Gives a record's queue its entry; false when the record says what cannot be. */
    private boolean take(MessageRecord record, Predicate<QueueKey> wanted) throws IOException {
        QueueKey name = new QueueKey(record.topic(), record.queueId());
        if (isWanted(record, name, wanted) && !dispatcher.dispatch(touch(name), record)) {
            return false;
        }
        records++;
        lastStoreMillis = record.storeMillis();
        lastRecord = record.physicalOffset();
        return true;
    }

    /** Whether a record has a place in a queue that may lack it; one of a deleted topic has none. */
    private boolean isWanted(MessageRecord record, QueueKey name, Predicate<QueueKey> wanted) {
        return wanted.test(name) && dispatcher.belongsInQueue(record, name.topic());
    }

    private ConsumeQueue touch(QueueKey name) throws IOException {
        ConsumeQueue queue = queues.findOrCreate(name.topic(), name.queueId());
        touched.putIfAbsent(queue, queue.next());
        // The walk may come by more queues than the process may have files.
        queues.trim();
        return queue;
    }

    /** Where the next whole record is that belongs here; negative when there is none. */
    private long nextWhole(Segment segment, long damaged) {
        MessageRecord known = CommitLog.recordAt(segment, damaged);
        if (known != null && follows(segment, damaged + known.size())) {
            return damaged + known.size();
        }
        ByteBuffer map = segment.map();
        int from = segment.index(damaged) + 1;
        int to = (int) Math.min((long) from + LOOK_AHEAD, segment.size() - RecordFormat.SMALLEST);
        for (int index = from; index < to; index++) {
            int magic = map.getInt(index + RecordFormat.MAGIC_AT);
            if (magic == 0) {
                // Nothing of a magic number can be in these four bytes.
                index += RecordFormat.MAGIC_AT - 1;
            } else if ((magic == RecordFormat.V1 || magic == RecordFormat.V2)
                    && follows(segment, segment.start() + index)) {
                return segment.start() + index;
            }
        }
        Segment next = log.segmentOf(segment.end());
        boolean goesOn = next != null && follows(next, next.start());
        return goesOn ? segment.end() : -1;
    }

    private boolean follows(Segment segment, long at) {
        MessageRecord record = find(segment, at);
        return record != null && (!hasStaleRecords || record.storeMillis() >= lastStoreMillis);
    }

    /** Copies damage to a file of its own, and puts in its place a record that nobody is given. */
    private void setAside(Segment segment, CorruptRange damage, Predicate<QueueKey> wanted) throws IOException {
        firstCorrupt = firstCorrupt < 0 ? damage.from() : firstCorrupt;
        Path copy = fillers.keep(segment, damage.from(), damage.to());

        report.add("the commit log was corrupt from offset " + damage.from() + " to " + damage.to() + "; these "
                + damage.bytes() + " bytes are kept in " + copy + ", and the later records are intact");
        MessageRecord damaged = CommitLog.recordAt(segment, damage.from());
        if (damaged != null
                && (damaged.size() == damage.bytes()
                        || Records.isEndOfSegment(segment, damage.from() + damaged.size()))) {
            // Only its content is damaged: whose it was is known.
            QueueKey name = new QueueKey(damaged.topic(), damaged.queueId());
            ConsumeQueue queue = isWanted(damaged, name, wanted) ? touch(name) : null;
            if (queue != null && damaged.queueOffset() - queue.next() <= Dispatcher.MAX_GAP) {
                dispatcher.skipTo(queue, damaged.queueOffset() + 1, damage.from());
            }
        }
        fillers.fill(segment, damage.from(), damage.to(), lastStoreMillis);
    }

    /** Says that something was cut; its beginning may be what the disk does not have, so all that was searched is looked at. */
    private void reportTorn(Segment segment, long at) {
        int from = segment.index(at);
        int to = (int) Math.min((long) from + LOOK_AHEAD, segment.size());
        for (int index = from; index < to; index++) {
            if (segment.map().get(index) != 0) {
                report.add("the log ended with an unfinished record at offset " + at + ", which is truncated");
                return;
            }
        }
    }
}
