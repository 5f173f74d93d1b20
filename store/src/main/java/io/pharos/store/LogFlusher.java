package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.log.Records;
import io.pharos.store.internal.log.Segment;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the log to the disk when nobody waits for it. After a failure the system calls the same pages clean,
 * whether they are on the disk or not: what may not be there is written anew from memory, until the disk has it, and
 * nothing more is stored meanwhile. Confined to one thread, but for {@link #flushTo} and {@link #flushedTo}.
 */
final class LogFlusher {
    private static final Logger LOG = LoggerFactory.getLogger(LogFlusher.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final CommitLog log;
    private volatile StoreSettings settings;
    private final Clock clock;
    private final LogWriter writer;
    private volatile long flushed;
    private long thoroughNanos;

    /** Whether what is behind {@link #flushed} may look as if it were on the disk; changed with this locked. */
    private volatile boolean doubtful;

    private volatile long failedNanos;

    LogFlusher(CommitLog log, StoreSettings settings, Clock clock, LogWriter writer) {
        this.log = log;
        this.settings = settings;
        this.clock = clock;
        this.writer = writer;
        this.flushed = log.end();
        this.thoroughNanos = clock.monotonicNanos();
    }

    long flushedTo() {
        return settings.syncFlush() ? writer.tracker().stored() : flushed;
    }

    /** Blocks until everything appended so far is flushed, in either flush mode. */
    void flushAll() throws IOException {
        if (settings.syncFlush()) {
            writer.awaitStored(log.end());
        } else if (!flushTo(log.end())) {
            throw new IOException("commit log flush failed in " + settings.commitLog() + "; check the disk");
        }
    }

    /** The log ends at another offset and is flushed. */
    synchronized void reset(long end) {
        flushed = end;
    }

    void flushIfDue() {
        long now = clock.monotonicNanos();
        if (doubtful && now - failedNanos < RETRY.toNanos()) {
            return;
        }
        long dirty = log.end() - flushed;
        boolean thorough =
                doubtful || now - thoroughNanos >= settings.flushThorough().toNanos();
        if (dirty >= settings.flushLeastBytes() || (thorough && dirty > 0)) {
            boolean unused = flushTo(log.end());
        }
        if (thorough) {
            thoroughNanos = now;
        }
    }

    /** Brings everything before an offset to the disk; false when the disk does not take it. */
    synchronized boolean flushTo(long offset) {
        try {
            if (doubtful) {
                writeAnew();
            } else {
                sync(Math.min(offset, log.end()));
            }
            return writer.broken() == null;
        } catch (IOException failure) {
            if (!doubtful) {
                LOG.error(
                        "commit log flush failed, rewriting the unflushed data; check the disk path=[{}] from=[{}]",
                        settings.commitLog(),
                        flushed,
                        failure);
            }
            doubtful = true;
            failedNanos = clock.monotonicNanos();
            StoreRefused unused = writer.hold(failure);
            return false;
        }
    }

    private void sync(long offset) throws IOException {
        while (flushed < offset) {
            Segment segment = log.segmentOf(flushed);
            if (segment == null || !segment.retain()) {
                // Deleted since; go on at what is there.
                flushed = log.start() > flushed ? Math.min(offset, log.start()) : offset;
                continue;
            }
            try {
                segment.sync();
                flushed = Math.min(offset, segment.end());
            } finally {
                segment.release();
            }
        }
    }

    /** Writes what may not be on the disk, and goes on when it is. Nothing is stored meanwhile. */
    private void writeAnew() throws IOException {
        long end = log.end();
        long lost = -1;
        for (long at = flushed; at < end; ) {
            Segment segment = log.segmentOf(at);
            if (segment == null || !segment.retain()) {
                at = Math.max(at, log.start());
                continue;
            }
            try {
                long to = Math.min(end, segment.end());
                lost = lost < 0 ? firstLost(segment, at, to) : lost;
                segment.write(segment.map().slice(segment.index(at), (int) (to - at)), segment.index(at));
                at = to;
            } finally {
                segment.release();
            }
        }
        sync(end);
        doubtful = false;
        if (lost >= 0) {
            LOG.error(
                    "messages lost by the disk, the next start says which path=[{}] from=[{}]",
                    settings.commitLog(),
                    lost);
            writer.failed(new IOException("it has lost messages from offset " + lost + " on"));
            return;
        }
        LOG.info("commit log flush recovered path=[{}]", settings.commitLog());
        writer.goOn();
    }

    /** Where the system has something else than what was written; negative when nothing is lost. */
    private static long firstLost(Segment segment, long from, long to) {
        long at = from;
        while (at < to && !Records.isEndOfSegment(segment, at)) {
            MessageRecord record = Records.whole(segment, at);
            if (record == null) {
                return at;
            }
            at += record.size();
        }
        return -1;
    }

    void configure(StoreSettings next) {
        settings = next;
    }
}
