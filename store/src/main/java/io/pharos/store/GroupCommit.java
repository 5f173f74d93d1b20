package io.pharos.store;

import io.pharos.store.log.CommitLog;
import io.pharos.store.log.Segment;
import io.pharos.store.log.WriteBuffer;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes the log for synchronous sends, on its own thread. All records that arrive during one flush form the next
 * group.
 */
final class GroupCommit {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    private static final Duration RETRY = Duration.ofSeconds(1);

    private final LogWriter writer;
    private final CommitLog log;

    private final Thread thread;

    GroupCommit(LogWriter writer, CommitLog log) {
        this.writer = writer;
        this.log = log;

        thread = new Thread(this::run, "store-commit");
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Waits until everything is flushed. The writer must be closed first. */
    void join() throws InterruptedException {
        thread.join();
    }

    private void run() {
        try {
            for (LogWriter.Group group = writer.take(); group != null; group = writer.take()) {

                commit(group);

                writer.recycle(group);
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error unexpected) {
            // Without this thread nothing is written, so appends must fail and the store must not be marked clean.
            writer.failed(new IOException(unexpected));
            throw unexpected;
        }
    }

    private void commit(LogWriter.Group group) throws InterruptedException {
        StoreRefused earlier = writer.broken();
        if (earlier != null) {
            // Records after a part that was not flushed must not be acknowledged.
            writer.tracker().failAfter(writer.tracker().stored(), earlier);
            return;
        }
        if (!write(group)) {
            return;
        }
        writer.tracker().storedTo(group.end());
    }

    /**
     * Writes and flushes a group. On failure the producers get an error, and the write is retried until it succeeds.
     * The data is still in memory, and rewriting it marks its pages dirty again. A message may therefore be stored
     * although its producer got an error, but never the reverse.
     *
     * @return false if the store was closed before the write succeeded
     */
    private boolean write(LogWriter.Group group) throws InterruptedException {
        boolean failed = false;
        while (true) {
            try {
                writeOnce(group);
                if (failed) {
                    LOG.info(
                            "commit log writes resumed path=[{}]",
                            log.segments()[0].file().getParent());
                    writer.resumeAppends();
                }
                return true;
            } catch (IOException failure) {
                if (!failed) {
                    LOG.error(
                            "commit log write failed, retrying path=[{}]",
                            log.segments()[0].file().getParent(),
                            failure);
                }
                failed = true;
                StoreRefused unused = writer.suspendAppends(failure);
                if (!writer.pause(RETRY)) {
                    writer.failed(failure);
                    return false;
                }
            }
        }
    }

    private void writeOnce(LogWriter.Group group) throws IOException {
        Segment previous = null;
        for (WriteBuffer staging : group.staged()) {
            if (previous != null && previous != staging.segment()) {
                previous.sync();
            }
            write(staging);
            previous = staging.segment();
        }
        writer.tracker().writtenTo(group.end());
        if (previous != null) {
            previous.sync();
        }
    }

    /** Records have their offsets by now, so those of consumers can only be written together with the sends before them. */
    private void write(WriteBuffer staging) throws IOException {
        log.reserve().run(() -> {
            try {
                staging.write();
            } catch (IOException failure) {
                // Until the next check of the disk, further sends would use up the reserve.
                writer.refuse(writer.unavailable(failure));
                throw failure;
            }
        });
    }
}
