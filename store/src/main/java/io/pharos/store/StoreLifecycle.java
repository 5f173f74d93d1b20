package io.pharos.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.pharos.base.EventLoop;
import io.pharos.base.Scheduler;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.store.file.StoreDirectory;
import io.pharos.store.log.CommitLog;
import io.pharos.store.recovery.StoreLoader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a store's background work under its current settings, and closes the store in order. Thread-safe. */
final class StoreLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(MessageStore.class);
    private static final Duration WRITE_PERIOD = Duration.ofMillis(200);
    private static final Duration DISK_CHECK_PERIOD = Duration.ofSeconds(1);
    private static final Duration CHECKPOINT_PERIOD = Duration.ofSeconds(10);

    /** How long a shutdown may spend flushing consume queues. The next startup rebuilds the rest from the log. */
    private static final Duration FULL_CHECKPOINT_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration OVERDUE_PERIOD = Duration.ofMillis(250);

    private final StoreDirectory directory;
    private final StoreLoader.Opened opened;
    private final CommitLog log;
    private final LogWriter writer;
    private final LogFlusher flusher;
    private final Checkpoints checkpoints;
    private final Retention retention;
    private final @Nullable GroupCommit commit;
    private final EventLoop flushing = new EventLoop("store-flush");
    private final EventLoop indexing = new EventLoop("store-index");
    private final BackgroundJob growing = new BackgroundJob("creation of the next segment");
    private final BackgroundJob queueWrites = new BackgroundJob("consume queue write");
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile StoreSettings settings;
    private volatile boolean clean;

    @GuardedBy("this")
    private Scheduler.@Nullable Cancellation periodicFlush;

    StoreLifecycle(StoreParts parts, StoreSettings settings) {
        this.settings = settings;
        directory = parts.directory();
        opened = parts.opened();
        log = opened.log();
        writer = parts.writer();
        flusher = parts.flusher();
        checkpoints = parts.checkpoints();
        retention = parts.retention();
        commit = settings.syncFlush() ? new GroupCommit(writer, log) : null;
    }

    StoreSettings settings() {
        return settings;
    }

    /** The thread that writes the consume queues, the key index and checkpoints. */
    EventLoop indexing() {
        return indexing;
    }

    List<String> failingJobs() {
        List<String> failing = new ArrayList<>(BackgroundJob.failing(
                Stream.of(growing, queueWrites, opened.keys().job(), retention.job(), checkpoints.job())));
        failing.addAll(flushing.failingJobs());
        failing.addAll(indexing.failingJobs());
        return failing;
    }

    synchronized void start() {
        retention.checkDiskUsage();
        flushing.every(OVERDUE_PERIOD, () -> writer.tracker().expire(settings.syncTimeout()));
        if (commit != null) {
            commit.start();
        } else {
            periodicFlush = flushing.every(settings.flushInterval(), flusher::flushIfDue);
        }
        if (opened.records() > 0) {
            // A checkpoint now saves the next recovery from reading the same records again.
            indexing.execute(checkpoints::make);
        }
        // This task comes first. Otherwise a slow checkpoint could leave the writer to create the segment.
        indexing.every(
                WRITE_PERIOD,
                new RepeatedWork(growing, "creating the next commit log segment failed, retrying", log::growAhead));
        indexing.every(
                WRITE_PERIOD,
                new RepeatedWork(
                        queueWrites,
                        "consume queue write failed, retrying; the entries stay in memory",
                        checkpoints::write));
        indexing.every(WRITE_PERIOD, opened.keys()::work);
        indexing.every(WRITE_PERIOD, () -> retention.step(checkpoints));
        indexing.every(DISK_CHECK_PERIOD, retention::checkDiskUsage);
        indexing.every(CHECKPOINT_PERIOD, checkpoints::make);
    }

    /** See {@link MessageStore#configure}. */
    synchronized void configure(StoreSettings next) {
        if (next.syncFlush() != settings.syncFlush() || next.segmentBytes() != settings.segmentBytes()) {
            throw new IllegalArgumentException("flush mode and segment size cannot change while the store is open");
        }
        if (periodicFlush != null && !next.flushInterval().equals(settings.flushInterval())) {
            periodicFlush.cancel();
            periodicFlush = flushing.every(next.flushInterval(), flusher::flushIfDue);
        }
        settings = next;
        writer.configure(next);
        flusher.configure(next);
    }

    /** See {@link MessageStore#checkpoint()}. */
    boolean checkpoint() {
        return checkpoints.makeComplete(FULL_CHECKPOINT_TIMEOUT);
    }

    /** See {@link MessageStore#close}. */
    void close() {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        writer.close();
        try {
            if (commit != null) {
                commit.join();
            }
            writer.tracker().failAfter(0, LogWriter.closedNow());
            flushing.close();
            indexing.close();
            opened.keys().close();
            if (checkpoint()) {
                directory.markClean();
                clean = true;
            }
        } catch (IOException failure) {
            LOG.error("store not closed cleanly; recovery runs at the next startup", failure);
            // Whatever failed, try to flush the messages.
            checkpoints.make();
        } catch (InterruptedException stop) {
            // The directory stays locked, because a thread may still be writing.
            Thread.currentThread().interrupt();
            return;
        }
        closeFiles();
        LOG.info("store closed folder=[{}] end=[{}]", settings.root(), log.end());
    }

    boolean isClean() {
        return clean;
    }

    private void closeFiles() {
        try (directory;
                log) {
            opened.queues().close();
        } catch (IOException failure) {
            LOG.warn("closing the store files failed folder=[{}]", settings.root(), failure);
        }
    }
}
