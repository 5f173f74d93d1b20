package io.pharos.store.queue;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.PendingRecords;
import io.pharos.store.log.QueueCode;
import io.pharos.store.log.Segment;
import java.io.IOException;
import java.util.function.Consumer;

/** Gives each record its consume queue entry: on a master, on a slave and in recovery. Not thread-safe. */
public final class QueueDispatcher {
    /** A larger jump of a queue offset is corruption, not loss: this many messages fill a default segment. */
    public static final long MAX_GAP = 10_000_000;

    /** A message in a compressed batch takes at least one byte. */
    private static final long MAX_BATCHED_GAP = 1 << 30;

    private final CommitLog log;
    private final Queues queues;
    private final DelayLevels delays;
    private final Consumer<String> report;
    private final Entries one = new Entries(1);

    /** Records that claim the queue offset of another message. */
    private long misplaced;

    private long firstMisplaced;

    /** Creates a dispatcher that describes lost and misplaced messages to {@code report}. */
    public QueueDispatcher(CommitLog log, Queues queues, DelayLevels delays, Consumer<String> report) {
        this.log = log;
        this.queues = queues;
        this.delays = delays;
        this.report = report;
    }

    /** False for records that consumers never see, and for those of deleted topics. */
    public boolean belongsInQueue(MessageRecord record, String topic) {
        return SysFlag.isQueued(record.sysFlag()) && record.physicalOffset() >= queues.begun(topic);
    }

    /** Dispatches new records, which were written from the queue's next offset on. */
    public void dispatch(ConsumeQueue queue, PendingRecords records, long physical, long storeMillis) {
        queues.append(queue, records, physical, storeMillis);
    }

    /**
     * Dispatches an existing record. Where the queue disagrees, the log decides.
     *
     * @return false if the record's queue offset is impossible
     */
    public boolean dispatch(ConsumeQueue queue, MessageRecord record) throws IOException {
        long offset = record.queueOffset();
        if (offset != queue.next()) {
            synchronized (queues) {
                if (!align(queue, record)) {
                    return true;
                }
                if (offset - queue.next() > (queue.isBatched() ? MAX_BATCHED_GAP : MAX_GAP)) {
                    return false;
                }
                skipTo(queue, offset, record.physicalOffset());
            }
        }
        if (isOfBatchTopic(record)) {
            queues.requireBatched(queue);
        }
        long code =
                QueueCode.of(queue.name().topic(), record.properties(), delays).at(record.storeMillis());
        queues.append(queue, record, code);
        return true;
    }

    private static boolean isOfBatchTopic(MessageRecord record) {
        return (record.sysFlag() & SysFlag.INNER_BATCH) != 0;
    }

    /** Makes the queue end at or before the record's offset; false if the record needs no entry. */
    private boolean align(ConsumeQueue queue, MessageRecord record) throws IOException {
        long offset = record.queueOffset();
        if (offset > queue.next() && isBefore(record, queue, queue.next() - 1)) {
            // It belongs to a topic that was deleted before this one began.
            return false;
        }
        if (offset < queue.first() && !isBefore(record, queue, queue.first())) {
            if (offset > 0 && queue.next() > queue.first() + 1) {
                misplaced(record.physicalOffset());
                return false;
            }
            if (offset > 0 && queue.next() > queue.first()) {
                // The queue's only message claims a higher offset than its successor.
                misplaced(one.physical(0));
            }
            // The topic was deleted and created again.
            queue.clear();
        }
        if (offset < queue.next()) {
            if (agrees(queue, record)) {
                queues.markUnsynced(queue, offset, record.physicalOffset());
                return false;
            }
            if (offset > 0 && one.count() == 1 && !one.isHole(0) && queues.matchesLog(queue.name(), one)) {
                // Two messages claim one offset: the later one's header is corrupt.
                misplaced(record.physicalOffset());
                return false;
            }
            if (offset == 0 && queue.isBatched() && !isOfBatchTopic(record)) {
                // The topic was created again, as an ordinary one.
                queue.clear();
            } else {
                queue.truncate(Math.max(offset, queue.first()));
            }
        }
        if (queue.next() == queue.first() && offset > queue.next()) {
            queue.begin(offset);
        }
        return true;
    }

    /**
     * Fills a queue with holes up to an offset.
     *
     * @param position how far the log has been dispatched
     */
    public void skipTo(ConsumeQueue queue, long offset, long position) throws IOException {
        if (offset > queue.next()) {
            report.accept(
                    "queue " + queue.name() + " lost its messages from offset " + queue.next() + " to " + (offset - 1));
        }
        while (offset > queue.next()) {
            queues.skipTo(queue, Math.min(offset, queue.next() + Queues.MANY_ENTRIES));
            spill(position);
        }
    }

    /** Writes entries to their files if many are in memory. Segments before that of the position must be flushed. */
    public void spill(long position) throws IOException {
        if (queues.inMemory() <= Queues.MANY_ENTRIES) {
            return;
        }
        Segment segment = log.segmentOf(position);
        if (segment != null) {
            // An entry must not reach the disk before its message.
            segment.sync();
        }
        queues.write(position);
    }

    /** Reports the misplaced records since the last call, in one sentence. */
    public void reportMisplaced() {
        if (misplaced > 0) {
            report.accept(misplaced + " messages have queue offsets that belong to other messages and are not"
                    + " delivered; the first is at offset " + firstMisplaced + " of the log");
            misplaced = 0;
        }
    }

    private void misplaced(long physical) {
        firstMisplaced = misplaced == 0 ? physical : firstMisplaced;
        misplaced++;
    }

    /** Whether a record lies before the message at an offset of a queue; false when there is none. */
    private boolean isBefore(MessageRecord record, ConsumeQueue queue, long offset) throws IOException {
        if (offset < queue.first() || offset >= queue.next()) {
            return false;
        }
        queue.read(offset, offset + 1, one);
        return one.count() == 1 && !one.isHole(0) && record.physicalOffset() < one.physical(0);
    }

    private boolean agrees(ConsumeQueue queue, MessageRecord record) throws IOException {
        long offset = record.queueOffset();
        if (offset < queue.first()) {
            return true;
        }
        queue.read(offset, offset + 1, one);
        return one.count() == 1 && one.physical(0) == record.physicalOffset() && one.size(0) == record.size();
    }
}
