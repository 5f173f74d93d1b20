package io.pharos.store;

import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.log.Segment;
import io.pharos.store.internal.log.WriteBuffer;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings to the disk what senders wait for: all that came while the last group was on its way goes as the next one. Has a
 * thread of its own.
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

    /** Waits until all is on the disk; the writer was closed before. */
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
            // Nobody is left to write: nothing more may be taken, and the folder not be called clean.
            writer.failed(new IOException(unexpected));
            throw unexpected;
        }
    }

    private void commit(LogWriter.Group group) throws InterruptedException {
        StoreRefused earlier = writer.broken();
        if (earlier != null) {
            // What is behind a part that did not get to the disk must not be acknowledged.
            writer.tracker().failAfter(writer.tracker().stored(), earlier);
            return;
        }
        if (!write(group)) {
            return;
        }
        writer.tracker().storedTo(group.end());
    }

    /**
     * Brings a group to the disk. When the disk refuses, senders are told, and it is tried again until it succeeds:
     * everything is still in memory, and writing it anew makes the system forget what it thought it had written. So a
     * message may be stored after all that its sender was told was not; never the reverse.
     *
     * @return false when the store was closed before the disk took it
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
                    writer.goOn();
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
                StoreRefused unused = writer.hold(failure);
                if (!writer.pause(RETRY)) {
                    writer.failed(failure);
                    return false;
                }
            }
        }
    }

    private void writeOnce(LogWriter.Group group) throws IOException {
        Segment before = null;
        for (WriteBuffer staging : group.staged()) {
            if (before != null && before != staging.segment()) {
                before.sync();
            }
            staging.write();
            before = staging.segment();
        }
        writer.tracker().writtenTo(group.end());
        if (before != null) {
            before.sync();
        }
    }
}
