package io.pharos.store;

import io.pharos.base.EventLoop;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.LogScanner;
import io.pharos.store.log.RawBatch;
import io.pharos.store.log.RecordChecks;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.Queues;
import io.pharos.store.recovery.StoreLoader;
import io.pharos.store.replica.LogBase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Moves the end of a fenced log, with everything derived from it. Runs on the thread of checkpoints and retention. */
final class Truncation {
    private final StoreLoader.Opened opened;
    private final CommitLog log;
    private final Queues queues;
    private final LogWriter writer;
    private final LogFlusher flusher;
    private final Checkpoints checkpoints;
    private final EventLoop indexing;

    Truncation(
            StoreLoader.Opened opened,
            LogWriter writer,
            LogFlusher flusher,
            Checkpoints checkpoints,
            EventLoop indexing) {
        this.opened = opened;
        log = opened.log();
        queues = opened.queues();
        this.writer = writer;
        this.flusher = flusher;
        this.checkpoints = checkpoints;
        this.indexing = indexing;
    }

    void truncate(long offset) throws IOException {
        if (offset == log.end()) {
            return;
        }
        flusher.flushAll();
        exclusively(() -> {
            Segment segment = log.segmentOf(offset);
            if (segment == null
                    || offset > log.end()
                    || (CommitLog.recordAt(segment, offset) == null && !RecordChecks.isEndOfSegment(segment, offset))) {
                throw new IOException("cannot truncate at offset " + offset + ": no record starts there. The log spans "
                        + log.start() + " to " + log.end());
            }
            Set<ConsumeQueue> affected = queuesFrom(offset);
            hide(offset, affected);
            try {
                erase(offset, affected);
            } catch (IOException failure) {
                writer.failed(failure);
                throw failure;
            }
        });
    }

    private Set<ConsumeQueue> queuesFrom(long offset) throws IOException {
        Set<ConsumeQueue> affected = new HashSet<>();
        LogScanner.from(log, offset).walk(log.end(), Integer.MAX_VALUE, record -> {
            ConsumeQueue queue = queues.find(record.topic(), record.queueId());
            if (queue != null) {
                affected.add(queue);
            }
        });
        return affected;
    }

    /** Pull responses are slices of the mapping, so bytes that were readable stay until no reader holds them. */
    private void hide(long offset, Set<ConsumeQueue> affected) throws IOException {
        long confirmed = log.confirmed();
        BooleanSupplier hasReaders = () -> offset < confirmed
                && Stream.of(log.segments()).anyMatch(segment -> segment.end() > offset && segment.isRetained());
        if (!writer.tracker().tryRewind(offset, affected, hasReaders)) {
            writer.tracker().replicatedTo(confirmed);
            throw new IOException("cannot truncate at offset " + offset + " while consumers read the segment; retry");
        }
    }

    /** The log goes last: after a crash, recovery rebuilds from it whatever was removed before. */
    private void erase(long offset, Set<ConsumeQueue> affected) throws IOException {
        writer.tracker().failAfter(offset, masterChanged());
        checkpoints.rewind(offset);
        opened.keys().truncate(offset);
        synchronized (queues) {
            for (ConsumeQueue queue : affected) {
                long end = queue.endBefore(offset);
                if (end == 0) {
                    // The removed records may have made it a batch topic's queue.
                    queue.clear();
                }
                queue.truncate(end);
                queues.trim();
            }
        }
        queues.endAt(offset);
        checkpoints.writeManifest();
        log.truncate(offset, null, List.of());
        reset(offset);
    }

    /** The log goes last: after a crash, recovery rebuilds the queues from what is left of it. */
    void clear(RepeatedWork.Work removeLog) throws IOException {
        flusher.flushAll();
        exclusively(() -> {
            writer.tracker().failAfter(0, masterChanged());
            checkpoints.rewind(0);
            queues.deleteAll();
            checkpoints.writeManifest();
            try {
                removeLog.run();
                opened.keys().truncate(0);
            } catch (IOException failure) {
                // The log has records that the queues lack.
                writer.failed(failure);
                throw failure;
            }
            reset(0);
        });
    }

    private static StoreRefused masterChanged() {
        return new StoreRefused(
                StoreRefused.Reason.UNAVAILABLE, "the master changed before the message was confirmed; send it again");
    }

    void startAt(LogBase base) throws IOException {
        exclusively(() -> {
            if (log.end() != log.start()) {
                throw new IOException("cannot move the start of a log that has records");
            }
            if (base.start() < 0 || base.start() % log.segmentBytes() != 0) {
                throw new IOException("the master's log starts at " + base.start() + ", inside a segment of "
                        + log.segmentBytes() + " bytes; give master and slave the same mappedFileSizeCommitLog");
            }
            checkpoints.rewind(Math.min(log.start(), base.start()));
            // A log that was lost leaves the ends of its queues behind.
            queues.deleteAll();
            checkpoints.writeManifest();
            log.startAt(base.start());
            opened.keys().truncate(0);
            reset(base.start());
            for (var topic : base.emptyQueues().entrySet()) {
                if (RawBatch.isDirectoryName(topic.getKey())) {
                    for (var queue : topic.getValue().entrySet()) {
                        queues.resumeAt(new QueueKey(topic.getKey(), queue.getKey()), queue.getValue());
                    }
                }
            }
            checkpoint();
        });
    }

    private void checkpoint() throws IOException {
        if (!checkpoints.tryToMake(() -> true, () -> true)) {
            throw new IOException("the checkpoint could not be written; check the disk");
        }
    }

    /** See {@link io.pharos.store.replica.ReplicaLog#clearQueues}. Replication may go on meanwhile. */
    List<QueueKey> clearQueues(Set<QueueKey> names, long before) throws IOException {
        List<QueueKey> cleared = new ArrayList<>();
        if (names.isEmpty()) {
            return cleared;
        }
        flusher.flushAll();
        exclusively(() -> {
            try {
                names.stream()
                        .filter(name -> writer.withAppendsPaused(() -> clearIfOlder(name, before)))
                        .forEach(cleared::add);
            } catch (UncheckedIOException failure) {
                throw failure.getCause();
            }
            // Otherwise recovery would dispatch their records again.
            checkpoint();
        });
        return cleared;
    }

    private boolean clearIfOlder(QueueKey name, long before) {
        synchronized (queues) {
            try {
                ConsumeQueue queue = queues.find(name.topic(), name.queueId());
                long first = queue == null ? -1 : queue.firstPhysical();
                if (queue == null || first < 0 || first >= before) {
                    return false;
                }
                queue.clear();
                queue.start();
                return true;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    /** Until the checkpoint, the manifest has the old deletions, so the work is repeated after a crash. */
    void adoptDeletions(Map<String, Long> masters, LogBase base, DelayLevels delays) throws IOException {
        flusher.flushAll();
        exclusively(() -> {
            try {
                new DeletionSync(log, queues, delays, writer.tracker(), base).adopt(masters);
            } catch (IOException failure) {
                // The log has records that the queues lack.
                writer.failed(failure);
                throw failure;
            }
            checkpoint();
        });
    }

    void writeManifest() throws IOException {
        exclusively(checkpoints::writeManifest);
    }

    private void reset(long end) {
        writer.reset(end);
        flusher.reset(end);
    }

    private void exclusively(RepeatedWork.Work work) throws IOException {
        if (!writer.isFenced()) {
            throw new IllegalStateException("the log must be fenced");
        }
        Optional<IOException> failed = indexing.submit(() -> {
                    synchronized (checkpoints) {
                        try {
                            work.run();
                            return Optional.<IOException>empty();
                        } catch (IOException failure) {
                            return Optional.of(failure);
                        }
                    }
                })
                .join();
        if (failed.isPresent()) {
            throw failed.get();
        }
    }
}
