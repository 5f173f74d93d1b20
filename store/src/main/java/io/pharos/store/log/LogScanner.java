package io.pharos.store.log;

import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the log record by record, following the writer. Segments that were deleted meanwhile are skipped. It uses
 * system calls: through the mapping, all stored data would become memory of this process, which is expensive for the
 * kernel to reclaim. Not thread-safe.
 */
public final class LogScanner {
    private static final Logger LOG = LoggerFactory.getLogger(LogScanner.class);
    private static final int WINDOW = 256 * 1024;

    private final CommitLog log;
    private final long skippedRecord;
    private long at;

    /** A copy of a range of the log. It holds only data that no longer changes. */
    private ByteBuffer window = ByteBuffer.allocate(0);

    private long windowAt;

    private LogScanner(CommitLog log, long from, long skippedRecord) {
        this.log = log;
        this.at = from;
        this.skippedRecord = skippedRecord;
    }

    /** Starts at a record, or at the start of the log if that is later. */
    public static LogScanner from(CommitLog log, long record) {
        return new LogScanner(log, record, -1);
    }

    /** Starts after a record. */
    public static LogScanner after(CommitLog log, long record) {
        return new LogScanner(log, record, record);
    }

    /** Receives the records in order. Each is a view that is valid only during the call. */
    @FunctionalInterface
    public interface Visitor {
        void visit(MessageRecord record) throws IOException;
    }

    /** The offset of the next record. */
    public long at() {
        return at;
    }

    /**
     * Scans the next records.
     *
     * @param to the end of a record that is written and may be read
     * @return the number of records passed
     * @throws IOException if the visitor throws it; the next call visits that record again
     */
    public int walk(long to, int maxRecords, Visitor visitor) throws IOException {
        int left = maxRecords;
        while (left > 0 && at < to) {
            at = Math.max(at, log.start());
            Segment segment = log.segmentOf(at);
            if (segment == null || !segment.retain()) {
                if (log.start() <= at) {
                    break;
                }
                continue;
            }
            try {
                left = walk(segment, Math.min(to, segment.end()), left, visitor);
            } finally {
                segment.release();
            }
        }
        return maxRecords - left;
    }

    /** Moves to the start of a later record. An earlier offset is ignored. */
    public void skipTo(long record) {
        at = Math.max(at, record);
    }

    private int walk(Segment segment, long to, int maxRecords, Visitor visitor) throws IOException {
        int left = maxRecords;
        while (left > 0 && at < to) {
            MessageRecord record = record(segment, to);
            if (record != null) {
                if (at != skippedRecord) {
                    visitor.visit(record);
                }
                at += record.size();
                left--;
            } else if (at < to) {
                at = RecordChecks.isEndOfSegment(segment, at) ? segment.end() : nextRecord(segment, to);
            }
        }
        return left;
    }

    /**
     * Returns the current record. Returns null if there is none, or if it is unreadable; the scan then moves to the
     * end.
     */
    private @Nullable MessageRecord record(Segment segment, long to) throws IOException {
        MessageRecord record = windowed();
        if (record != null) {
            return record;
        }
        if (moveWindow(segment, to)) {
            record = windowed();
            // A record may be longer than the window.
            if (record != null || CommitLog.load(segment, at)) {
                return record == null ? CommitLog.recordAt(segment, at) : record;
            }
        }
        // No earlier record boundary is known.
        LOG.error("unreadable part of the commit log skipped file=[{}] from=[{}] to=[{}]", segment.file(), at, to);
        at = to;
        return null;
    }

    /** Moves the window to the current offset. Returns false if that range is unreadable. */
    private boolean moveWindow(Segment segment, long to) throws IOException {
        int size = (int) Math.min(WINDOW, to - at);
        window = window.capacity() < size ? ByteBuffer.allocate(size) : window.clear();
        window.limit(size);
        boolean isReadable = segment.read(window, segment.index(at));
        window.flip();
        windowAt = at;
        return isReadable;
    }

    private @Nullable MessageRecord windowed() {
        long index = at - windowAt;
        if (index < 0 || index >= window.limit()) {
            return null;
        }
        MessageRecord record = MessageRecord.at(window, (int) index, window.limit());
        return record != null && record.physicalOffset() == at ? record : null;
    }

    /** Finds the record after a corrupt range that was too small for recovery to replace with a filler. */
    private long nextRecord(Segment segment, long to) {
        long next = at + 1;
        while (next < to && CommitLog.recordAt(segment, next) == null) {
            next++;
        }
        return next;
    }
}
