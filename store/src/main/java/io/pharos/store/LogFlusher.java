package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.RecordChecks;
import io.pharos.store.log.Segment;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes the log in asynchronous flush mode. After a failed flush, the kernel marks the pages clean whether they
 * reached the disk or not. The unflushed range is therefore rewritten from memory until a flush succeeds, and appends
 * are rejected meanwhile. Confined to one thread, except for {@link #flushTo} and {@link #flushedTo}.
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

    /** Whether pages after {@link #flushed} may be marked clean without being on disk. Changed under this lock. */
    private volatile boolean needsRewrite;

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
        if (needsRewrite && now - failedNanos < RETRY.toNanos()) {
            return;
        }
        long dirty = log.end() - flushed;
        boolean thorough =
                needsRewrite || now - thoroughNanos >= settings.flushThorough().toNanos();
        if (dirty >= settings.flushLeastBytes() || (thorough && dirty > 0)) {
            boolean unused = flushTo(log.end());
        }
        if (thorough) {
            thoroughNanos = now;
        }
    }

    /** Flushes everything before an offset. Returns false on failure. */
    synchronized boolean flushTo(long offset) {
        try {
            if (needsRewrite) {
                rewrite();
            } else {
                sync(Math.min(offset, log.end()));
            }
            return writer.broken() == null;
        } catch (IOException failure) {
            if (!needsRewrite) {
                LOG.error(
                        "commit log flush failed, rewriting the unflushed data; check the disk path=[{}] from=[{}]",
                        settings.commitLog(),
                        flushed,
                        failure);
            }
            needsRewrite = true;
            failedNanos = clock.monotonicNanos();
            StoreRefused unused = writer.suspendAppends(failure);
            return false;
        }
    }

    private void sync(long offset) throws IOException {
        while (flushed < offset) {
            Segment segment = log.segmentOf(flushed);
            if (segment == null || !segment.retain()) {
                // The segment was deleted meanwhile, so continue at the start of the log.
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

    /** Rewrites and flushes the range that may not be on disk, then resumes appends. They are rejected meanwhile. */
    private void rewrite() throws IOException {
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
        needsRewrite = false;
        if (lost >= 0) {
            LOG.error(
                    "messages lost by the disk, the next start says which path=[{}] from=[{}]",
                    settings.commitLog(),
                    lost);
            writer.failed(new IOException("it has lost messages from offset " + lost + " on"));
            return;
        }
        LOG.info("commit log flush recovered path=[{}]", settings.commitLog());
        writer.resumeAppends();
    }

    /** Returns the first offset whose data differs from what was written; negative if nothing is lost. */
    private static long firstLost(Segment segment, long from, long to) {
        long at = from;
        while (at < to && !RecordChecks.isEndOfSegment(segment, at)) {
            MessageRecord record = RecordChecks.whole(segment, at);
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
