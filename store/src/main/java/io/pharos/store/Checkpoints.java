package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.store.internal.file.Checkpoint;
import io.pharos.store.internal.index.KeyIndex;
import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.log.LogPosition;
import io.pharos.store.internal.queue.Manifest;
import io.pharos.store.internal.queue.Queues;
import io.pharos.store.internal.recovery.StoreLoader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes checkpoints: brings what has changed before an offset of the log to the disk, then says so. Where that is more
 * than fits a checkpoint's time, the offset stays behind, and the next ones go on. Thread-safe.
 */
final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final Duration MOST_TIME = Duration.ofSeconds(1);
    private static final int MOST_MARKS = 100;

    /** Bytes of the log after which a checkpoint does not wait for its time: about what a start reads in half a second. */
    private static final long MANY_BYTES = 256L * 1024 * 1024;

    /** As many segments, when these are small: after a crash the original looks into the last ten, and no further back. */
    private static final int MANY_SEGMENTS = 6;

    private final StoreSettings settings;
    private final CommitLog log;
    private final Queues queues;
    private final Manifest manifest;
    private final LogWriter writer;
    private final LogFlusher flusher;
    private final KeyIndex keys;
    private final Clock clock;
    private final Deque<LogPosition> marks = new ArrayDeque<>();
    private boolean isWhole;

    /** Where in the log the last one is. */
    private long last;

    /** Where the log ended when the last was tried. */
    private long tried;

    Checkpoints(StoreSettings settings, StoreLoader.Opened opened, LogWriter writer, LogFlusher flusher, Clock clock) {
        this.settings = settings;
        this.log = opened.log();
        this.queues = opened.queues();
        this.manifest = opened.manifest();
        this.keys = opened.keys();
        this.writer = writer;
        this.flusher = flusher;
        this.clock = clock;
        marks.add(opened.checkpoint());
        last = opened.checkpoint().end();
        tried = log.end();
    }

    /** Makes one, when the log has grown since the last. */
    synchronized void make() {
        if (log.end() != last) {
            // What is written costs less time when it is brought to the disk later.
            boolean unused = tryToMake(within(MOST_TIME), within(MOST_TIME.multipliedBy(2)));
        }
    }

    /** Whether the last one is behind an offset of the log; makes one when none was tried since the log got there. */
    synchronized boolean isBehind(long offset) {
        if (tried <= offset) {
            make();
        }
        return last > offset;
    }

    /** Makes one of everything; false when that failed or would take longer than it may. */
    synchronized boolean makeWhole(Duration most) {
        return tryToMake(within(most), within(most)) && isWhole;
    }

    private BooleanSupplier within(Duration time) {
        long began = clock.monotonicNanos();
        return () -> clock.monotonicNanos() - began < time.toNanos();
    }

    /** Makes one, or writes queues, before the time when much has come since. */
    synchronized void write() throws IOException {
        if (log.end() - tried > Math.min(MANY_BYTES, (long) MANY_SEGMENTS * log.segmentBytes())) {
            make();
        } else if (queues.inMemory() > Queues.MANY_ENTRIES) {
            queues.write(durable(), within(MOST_TIME));
        }
    }

    private long durable() {
        return Math.min(log.confirmed(), flusher.flushedTo());
    }

    /** Withdraws what the checkpoint says about the log from an offset on. */
    synchronized void rewind(long offset) throws IOException {
        marks.removeIf(mark -> mark.end() > offset);
        if (marks.isEmpty()) {
            marks.add(new LogPosition(0, 0, -1));
        }
        tried = Math.min(tried, offset);
        if (last > offset) {
            new Checkpoint(0, 0, 0, offset, -1, -1).write(settings.root().resolve("checkpoint"));
            last = offset;
        }
    }

    void writeManifest() throws IOException {
        manifest.write(() -> new Manifest.Content(queues.extents(), queues.begun()));
    }

    /**
     * Makes one, with as much of the queues as there is time for.
     *
     * @param toWrite whether there is time to take more of them to their files
     * @param toSync whether there is time to bring more of these to the disk
     * @return false when that failed
     */
    synchronized boolean tryToMake(BooleanSupplier toWrite, BooleanSupplier toSync) {
        try {
            LogPosition now = writer.mark();
            tried = now.end();
            if (marks.size() < MOST_MARKS) {
                marks.add(now);
            }
            if (writer.broken() != null || (!settings.syncFlush() && !flusher.flushTo(now.end()))) {
                return false;
            }
            long durable = durable();
            queues.write(durable, toWrite);
            long position = queues.sync(durable, toSync);
            if (position <= log.start() && position < durable) {
                // It would vouch for nothing, which the next start would take for a loss of all queues.
                isWhole = false;
                return true;
            }
            // First: what the checkpoint vouches for, the next start has to miss when it is gone.
            writeManifest();
            LogPosition mark = markBefore(position);
            KeyIndex.Progress index = keys.sync();
            new Checkpoint(
                            mark.storeMillis(),
                            mark.storeMillis(),
                            index.wholeMillis(),
                            position,
                            index.indexed(),
                            mark.lastRecord())
                    .write(settings.root().resolve("checkpoint"));
            last = position;
            isWhole = position == durable;
            return true;
        } catch (IOException failure) {
            LOG.error("checkpoint failed, recovery after a crash will take longer", failure);
            return false;
        }
    }

    /** The last mark that a position has reached. */
    private LogPosition markBefore(long position) {
        LogPosition mark = marks.getFirst();
        while (marks.size() > 1) {
            marks.removeFirst();
            if (marks.getFirst().end() > position) {
                marks.addFirst(mark);
                return mark;
            }
            mark = marks.getFirst();
        }
        return mark;
    }
}
