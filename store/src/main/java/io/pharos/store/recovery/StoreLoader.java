package io.pharos.store.recovery;

import io.pharos.base.FileOps;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.file.Checkpoint;
import io.pharos.store.index.IndexFile;
import io.pharos.store.index.IndexLoader;
import io.pharos.store.index.KeyIndex;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.LogPosition;
import io.pharos.store.log.RecordChecks;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.Manifest;
import io.pharos.store.queue.QueueDirectories;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.Queues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Loads a store directory and makes it consistent. The log is the source of truth, and everything else follows it. */
public final class StoreLoader {
    /**
     * How far the times in Apache RocketMQ's checkpoint may be ahead of its disk. Source: its {@code StoreCheckpoint}.
     */
    private static final long APACHE_LAG_MILLIS = 3_000;

    /**
     * The number of queues whose files are checked when none should be missing. A disk that loses files loses many, so
     * if these queues are complete, the others are checked on first use.
     */
    private static final int MAX_CHECKED_QUEUES = 1_000;

    private final StoreLayout settings;
    private final QueueDirectories directories;
    private final boolean crashed;
    private final List<String> report = new ArrayList<>();

    public StoreLoader(StoreLayout settings, boolean crashed) {
        this.settings = settings;
        this.crashed = crashed;
        directories = new QueueDirectories(
                settings.queueDirectory(),
                settings.queueFileEntries(),
                settings.batchQueueDirectory(),
                settings.batchQueueFileEntries());
    }

    /**
     * The opened parts of a store.
     *
     * @param checkpoint the end of the log at the last checkpoint
     * @param end the current end of the log; no message is newer than its time
     * @param records the number of records that had to be read
     * @param report one sentence for each repair
     */
    public record Opened(
            CommitLog log,
            Queues queues,
            Manifest manifest,
            KeyIndex keys,
            LogPosition checkpoint,
            LogPosition end,
            long records,
            long firstCorrupt,
            List<String> report) {}

    public Opened open() throws IOException {
        CommitLog log = CommitLog.open(settings.commitLog(), settings.segmentBytes(), report);
        try {
            return open(log);
        } catch (IOException | RuntimeException failure) {
            log.close();
            throw failure;
        } catch (InternalError unreadable) {
            // The JVM throws this when the kernel cannot load a page of a mapping.
            log.close();
            throw new IOException(
                    "the disk cannot read all of " + settings.root() + " or of " + settings.commitLog()
                            + "; the kernel log names the file: copy it to another disk with zeros where it"
                            + " cannot be read (dd conv=noerror,sync), which loses only the messages in those"
                            + " blocks",
                    unreadable);
        }
    }

    private Opened open(CommitLog log) throws IOException {
        refuseWithoutLog(log);
        log.reserve().open();
        Checkpoint found = Checkpoint.read(settings.root().resolve("checkpoint"));
        Checkpoint checkpoint = found == null ? Checkpoint.UNKNOWN : found;
        Manifest manifest = new Manifest(settings.root(), FileOps.system());
        boolean ours = checkpoint.position() >= 0;
        Manifest.Content known = manifest.read(report);
        Map<QueueKey, Queues.Extent> extents = known.queues();
        Queues queues = new Queues(directories, log, manifest);
        Set<QueueKey> onDisk = queues.load(ours ? known : Manifest.Content.NONE);
        // Apache RocketMQ creates the checkpoint file together with the directory.
        boolean wasApache = found != null && !ours;
        boolean isBuilding = !ours && beginBuilding(log, checkpoint);
        long from = ours ? scanStart(log, checkpoint) : foreignScanStart(log, checkpoint, isBuilding);
        long flushedTo =
                ours ? Math.max(from, afterFlushedRecord(log, checkpoint)) : wasApache && !crashed ? Long.MAX_VALUE : 0;
        Recovery recovery = new Recovery(
                log, queues, settings.delays(), settings.root().resolve("damaged"), report, wasApache, flushedTo);
        // The last checkpoint of an empty log covers nothing either, but then there was nothing to lose.
        boolean covered = checkpoint.position() > log.start() || extents.isEmpty();
        Map<QueueKey, Queues.Extent> lost = ours ? lost(queues, onDisk, extents, covered) : Map.of();
        boolean allLost = ours && onDisk.isEmpty() && known.equals(Manifest.Content.NONE) && hadQueues(log, checkpoint);
        boolean isRebuilding = allLost || !lost.isEmpty();
        if (isRebuilding) {
            // A crash before the next checkpoint may lose any part of what is rebuilt now.
            checkpoint.backTo(log.start()).write(settings.root().resolve("checkpoint"));
            recovery.rebuild(name -> allLost || lost.containsKey(name), from);
        }
        // Apache RocketMQ stops only when its queues are complete, so other records belong to deleted topics.
        boolean isComplete = wasApache && !crashed && !isBuilding;
        long end = recovery.recover(from, name -> !isComplete);
        if (queues.endAt(end)) {
            // Persisted before the next message, which recovery would otherwise assign to the deleted topic.
            manifest.persistTopicStarts(queues.begun());
        }
        for (Map.Entry<QueueKey, Queues.Extent> queue : lost.entrySet()) {
            queues.resumeAt(queue.getKey(), queue.getValue().next());
        }
        queues.start();
        long coveredTo = isRebuilding ? 0 : from;
        LogPosition mark = new LogPosition(coveredTo, checkpoint.logMillis(), checkpoint.flushedRecord());
        List<IndexFile> files =
                new IndexLoader(settings.indexDirectory(), settings.keyIndex(), log, report).open(checkpoint, crashed);
        KeyIndex keys = new KeyIndex(log, settings.indexDirectory(), settings.keyIndex(), files, crashed);
        return new Opened(
                log,
                queues,
                manifest,
                keys,
                mark,
                endOf(log, recovery, checkpoint),
                recovery.records(),
                recovery.firstCorrupt(),
                List.copyOf(report));
    }

    /**
     * Queues are truncated to match the log. A log that is elsewhere, or on an unmounted disk, would erase them all.
     */
    private void refuseWithoutLog(CommitLog log) throws IOException {
        if (log.segments().length == 0 && !directories.isEmpty()) {
            String found = Stream.of(directories.ordinary(), directories.batched())
                    .filter(Files::isDirectory)
                    .map(Path::toString)
                    .collect(Collectors.joining(" and "));
            throw new IOException("there are queues in " + found + " but no log in " + settings.commitLog()
                    + "; set storePathCommitLog to its location, or, if it is lost, move " + found + " away");
        }
    }

    /**
     * Whether all queues must be built, in a directory that this store did not write last. The decision is persisted: a
     * startup that ends before its first checkpoint leaves some queues, which the next must not mistake for all.
     */
    private boolean beginBuilding(CommitLog log, Checkpoint checkpoint) throws IOException {
        boolean isBuilding = log.segments().length > 0 && (checkpoint.isBuilding() || directories.isEmpty());
        if (isBuilding) {
            checkpoint.building().write(settings.root().resolve("checkpoint"));
        }
        return isBuilding;
    }

    /**
     * Returns the end of the log. If no record follows the last checkpoint, its flushed record is still the best known record.
     */
    private static LogPosition endOf(CommitLog log, Recovery recovery, Checkpoint checkpoint) {
        long flushedRecord = checkpoint.flushedRecord() < log.end() ? checkpoint.flushedRecord() : -1;
        return new LogPosition(
                log.end(),
                Math.max(recovery.lastStoreMillis(), checkpoint.logMillis()),
                recovery.lastRecord() < 0 ? flushedRecord : recovery.lastRecord());
    }

    /** Whether queues existed although they and the manifest are missing, because a checkpoint covered messages. */
    private boolean hadQueues(CommitLog log, Checkpoint checkpoint) {
        boolean had = log.segments().length > 0 && checkpoint.position() > log.start();
        if (had) {
            report.add("all consume queues and the list of them were lost; they are rebuilt from the commit log");
        }
        return had;
    }

    /**
     * Finds the queues that lack files, and deletes what is left of them.
     *
     * @param covered false if any queue may be incomplete, because a crash interrupted a rebuild
     */
    private Map<QueueKey, Queues.Extent> lost(
            Queues queues, Set<QueueKey> onDisk, Map<QueueKey, Queues.Extent> extents, boolean covered)
            throws IOException {
        Map<QueueKey, Queues.Extent> lost = new HashMap<>();
        if (covered) {
            lost.putAll(lacking(queues, onDisk, extents));
        } else {
            onDisk.forEach(name -> lost.put(name, Queues.Extent.UNKNOWN));
            lost.putAll(extents);
        }
        // A log that was just restored or copied has only empty queues, which need no files.
        if (lost.entrySet().stream()
                .anyMatch(queue ->
                        onDisk.contains(queue.getKey()) || !queue.getValue().isEmpty())) {
            report.add(lost.size()
                    + " consume queues had lost their files and are rebuilt from the commit log, the first is "
                    + lost.keySet().iterator().next());
        }
        for (QueueKey name : lost.keySet()) {
            queues.forget(name);
        }
        return lost;
    }

    /**
     * Returns the queues without a directory, those with incomplete files, and those that the last run marked as
     * corrupt.
     */
    private static Map<QueueKey, Queues.Extent> lacking(
            Queues queues, Set<QueueKey> onDisk, Map<QueueKey, Queues.Extent> extents) throws IOException {
        Map<QueueKey, Queues.Extent> lacking = new HashMap<>(extents);
        lacking.values().removeIf(Queues.Extent::isEmpty);
        List<QueueKey> present = lacking.entrySet().stream()
                .filter(queue ->
                        onDisk.contains(queue.getKey()) && !queue.getValue().isCorrupt())
                .map(Map.Entry::getKey)
                .toList();
        boolean allComplete = true;
        int checked = 0;
        for (QueueKey name : present) {
            if (!allComplete || checked < MAX_CHECKED_QUEUES) {
                checked++;
                if (queues.isLost(name, extents.getOrDefault(name, Queues.Extent.UNKNOWN))) {
                    allComplete = false;
                    continue;
                }
            }
            lacking.remove(name);
        }
        return lacking;
    }

    /** Returns the offset at which recovery starts in a directory that this store wrote last. */
    private long scanStart(CommitLog log, Checkpoint checkpoint) {
        long position = checkpoint.position();
        Segment[] segments = log.segments();
        if (segments.length == 0) {
            if (position > 0) {
                report.add("the commit log has lost all its segments; it resumes after offset " + position);
            }
            // The offset of an earlier message is never reused.
            return (position + settings.segmentBytes() - 1) / settings.segmentBytes() * settings.segmentBytes();
        }
        boolean isPresent = position <= segments[segments.length - 1].end()
                && (checkpoint.flushedRecord() < log.start() || isIntact(log, checkpoint.flushedRecord()));
        if (isPresent) {
            return Math.max(position, log.start());
        }
        report.add("the log lacks messages before offset " + position
                + " that had been flushed; recovery starts at an earlier offset");
        for (int i = segments.length - 1; i > 0; i--) {
            if (segments[i].start() < position && isIntact(log, segments[i].start())) {
                return segments[i].start();
            }
        }
        return log.start();
    }

    /**
     * The offset before which records are known to be flushed, or 0 if the disk lost the checkpoint's record. After an interrupted
     * startup, the scan may start earlier.
     */
    private static long afterFlushedRecord(CommitLog log, Checkpoint checkpoint) {
        return isIntact(log, checkpoint.flushedRecord()) ? checkpoint.flushedRecord() + 1 : 0;
    }

    private static boolean isIntact(CommitLog log, long offset) {
        Segment segment = log.segmentOf(offset);
        return segment != null && RecordChecks.intact(segment, offset) != null;
    }

    /** Returns the offset at which recovery starts in a directory that this store did not write last. */
    private long foreignScanStart(CommitLog log, Checkpoint checkpoint, boolean isBuilding) {
        Segment[] segments = log.segments();
        if (isBuilding || segments.length == 0) {
            return log.start();
        }
        long before = Math.min(checkpoint.logMillis(), checkpoint.queueMillis()) - APACHE_LAG_MILLIS;
        for (int i = segments.length - 1; i > 0; i--) {
            MessageRecord first = RecordChecks.intact(segments[i], segments[i].start());
            if (first != null && (!crashed || first.storeMillis() <= before)) {
                return segments[i].start();
            }
        }
        return log.start();
    }
}
