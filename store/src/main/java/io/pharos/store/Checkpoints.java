package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.store.file.Checkpoint;
import io.pharos.store.index.KeyIndex;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.LogPosition;
import io.pharos.store.queue.Manifest;
import io.pharos.store.queue.Queues;
import io.pharos.store.recovery.StoreLoader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes checkpoints: flushes everything that changed before a log offset, then records that offset. If the flush does
 * not fit into a checkpoint's time limit, the offset lags, and later checkpoints catch up. Thread-safe.
 */
final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final Duration TIME_LIMIT = Duration.ofSeconds(1);
    private static final int MAX_MARKS = 100;

    /** After this much log growth, a checkpoint is written early. Recovery reads about as much in half a second. */
    private static final long EARLY_CHECKPOINT_BYTES = 256L * 1024 * 1024;

    /** The same limit in segments, for small ones: after a crash, Apache RocketMQ scans only the last ten. */
    private static final int EARLY_CHECKPOINT_SEGMENTS = 6;

    private final StoreSettings settings;
    private final BackgroundJob job = new BackgroundJob("checkpoint");
    private final CommitLog log;
    private final Queues queues;
    private final Manifest manifest;
    private final LogWriter writer;
    private final LogFlusher flusher;
    private final KeyIndex keys;
    private final Clock clock;
    private final Deque<LogPosition> marks = new ArrayDeque<>();
    private boolean isComplete;

    /** The log offset of the last checkpoint. */
    private long last;

    /** The end of the log at the last attempt. */
    private long attemptedAt;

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
        attemptedAt = log.end();
    }

    /** Writes a checkpoint if the log has grown since the last one. */
    synchronized void make() {
        if (log.end() != last) {
            // Data that is already written takes less time to flush later.
            boolean unused = tryToMake(within(TIME_LIMIT), within(TIME_LIMIT.multipliedBy(2)));
        }
    }

    /** Whether the checkpoint is past a log offset. Writes one first if none was attempted since the log passed it. */
    synchronized boolean tryAdvancePast(long offset) {
        if (attemptedAt <= offset) {
            make();
        }
        return last > offset;
    }

    /** Writes a checkpoint that covers everything. Returns false if that fails or exceeds the timeout. */
    synchronized boolean makeComplete(Duration timeout) {
        return tryToMake(within(timeout), within(timeout)) && isComplete;
    }

    private BooleanSupplier within(Duration time) {
        long startNanos = clock.monotonicNanos();
        return () -> clock.monotonicNanos() - startNanos < time.toNanos();
    }

    /** Writes a checkpoint or the consume queues ahead of schedule if much has been appended. */
    synchronized void write() throws IOException {
        if (log.end() - attemptedAt
                > Math.min(EARLY_CHECKPOINT_BYTES, (long) EARLY_CHECKPOINT_SEGMENTS * log.segmentBytes())) {
            make();
        } else if (queues.inMemory() > Queues.MANY_ENTRIES) {
            queues.write(durable(), within(TIME_LIMIT));
        }
    }

    private long durable() {
        return Math.min(log.confirmed(), flusher.flushedTo());
    }

    /** Moves the checkpoint back, so that it covers nothing from a log offset on. */
    synchronized void rewind(long offset) throws IOException {
        marks.removeIf(mark -> mark.end() > offset);
        if (marks.isEmpty()) {
            marks.add(new LogPosition(0, 0, -1));
        }
        attemptedAt = Math.min(attemptedAt, offset);
        if (last > offset) {
            new Checkpoint(0, 0, 0, offset, -1, -1).write(settings.root().resolve("checkpoint"));
            last = offset;
        }
    }

    void writeManifest() throws IOException {
        manifest.write(() -> new Manifest.Content(queues.extents(), queues.begun()));
    }

    /**
     * Writes a checkpoint that covers as much of the consume queues as time allows.
     *
     * @param hasTimeToWrite whether there is time to write more queues to their files
     * @param hasTimeToSync whether there is time to flush more of those files
     * @return false on failure
     */
    synchronized boolean tryToMake(BooleanSupplier hasTimeToWrite, BooleanSupplier hasTimeToSync) {
        try {
            LogPosition now = writer.mark();
            attemptedAt = now.end();
            if (marks.size() < MAX_MARKS) {
                marks.add(now);
            }
            if (writer.broken() != null || (!settings.syncFlush() && !flusher.flushTo(now.end()))) {
                return false;
            }
            long durable = durable();
            queues.write(durable, hasTimeToWrite);
            long position = queues.sync(durable, hasTimeToSync);
            if (position <= log.start() && position < durable) {
                // The checkpoint would cover nothing, which the next startup would treat as the loss of all queues.
                isComplete = false;
                return true;
            }
            // The manifest comes first, so that the next startup detects the loss of any queue that is covered.
            writeManifest();
            LogPosition mark = markBefore(position);
            KeyIndex.Progress index = keys.sync();
            new Checkpoint(
                            mark.storeMillis(),
                            mark.storeMillis(),
                            index.sealedMillis(),
                            position,
                            index.indexed(),
                            mark.lastRecord())
                    .write(settings.root().resolve("checkpoint"));
            last = position;
            isComplete = position == durable;
            job.succeeded();
            return true;
        } catch (IOException failure) {
            job.failed(failure);
            LOG.error("checkpoint failed, recovery after a crash will take longer", failure);
            return false;
        }
    }

    BackgroundJob job() {
        return job;
    }

    /** Returns the last mark at or before a position. */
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
