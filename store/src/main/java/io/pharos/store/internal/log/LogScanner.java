package io.pharos.store.internal.log;

import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the log record by record, behind its writer. What was deleted meanwhile is passed over. Reads by system calls:
 * through the mapping, all that is ever stored would become memory of this process, and be expensive for the system to take
 * back. Not thread-safe.
 */
public final class LogScanner {
    private static final Logger LOG = LoggerFactory.getLogger(LogScanner.class);
    private static final int WINDOW = 256 * 1024;

    private final CommitLog log;
    private final long known;
    private long at;

    /** A part of the log; it has what was written there for good. */
    private ByteBuffer window = ByteBuffer.allocate(0);

    private long windowAt;

    private LogScanner(CommitLog log, long from, long known) {
        this.log = log;
        this.at = from;
        this.known = known;
    }

    /** Begins at a record, or at the log's start when that is behind it. */
    public static LogScanner from(CommitLog log, long record) {
        return new LogScanner(log, record, -1);
    }

    /** Begins behind a record. */
    public static LogScanner after(CommitLog log, long record) {
        return new LogScanner(log, record, record);
    }

    /** Gets the records, one after the other; each is a view that holds for this call. */
    @FunctionalInterface
    public interface Visitor {
        void visit(MessageRecord record) throws IOException;
    }

    /** Where it goes on. */
    public long at() {
        return at;
    }

    /**
     * Goes on.
     *
     * @param to where a record ends that was written and may be read
     * @param most records
     * @return the number of records that it has passed
     * @throws IOException of the visitor; the record that it did not take comes again
     */
    public int walk(long to, int most, Visitor visitor) throws IOException {
        int left = most;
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
        return most - left;
    }

    /** Moves to the start of a later record. An earlier offset is ignored. */
    public void skipTo(long record) {
        at = Math.max(at, record);
    }

    private int walk(Segment segment, long to, int most, Visitor visitor) throws IOException {
        int left = most;
        while (left > 0 && at < to) {
            MessageRecord record = record(segment, to);
            if (record != null) {
                if (at != known) {
                    visitor.visit(record);
                }
                at += record.size();
                left--;
            } else if (at < to) {
                at = Records.isEndOfSegment(segment, at) ? segment.end() : nextRecord(segment, to);
            }
        }
        return left;
    }

    /** The one that it is at; null when there is none, or the disk cannot read it: then it is at the end. */
    private @Nullable MessageRecord record(Segment segment, long to) throws IOException {
        MessageRecord record = windowed();
        if (record != null) {
            return record;
        }
        if (moveWindow(segment, to)) {
            record = windowed();
            // One may be longer than the window.
            if (record != null || CommitLog.load(segment, at)) {
                return record == null ? CommitLog.recordAt(segment, at) : record;
            }
        }
        // Where the next record begins is not known before that.
        LOG.error("unreadable part of the commit log skipped file=[{}] from=[{}] to=[{}]", segment.file(), at, to);
        at = to;
        return null;
    }

    /** Has the window begin where it is; false when the disk cannot read that. */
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

    /** Behind damage that a recovery found too small to be filled. */
    private long nextRecord(Segment segment, long to) {
        long next = at + 1;
        while (next < to && CommitLog.recordAt(segment, next) == null) {
            next++;
        }
        return next;
    }
}
