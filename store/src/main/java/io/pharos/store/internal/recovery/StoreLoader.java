package io.pharos.store.internal.recovery;

import io.pharos.base.FileOps;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.file.Checkpoint;
import io.pharos.store.internal.index.IndexFile;
import io.pharos.store.internal.index.IndexLoader;
import io.pharos.store.internal.index.KeyIndex;
import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.log.LogPosition;
import io.pharos.store.internal.log.Records;
import io.pharos.store.internal.log.Segment;
import io.pharos.store.internal.queue.Manifest;
import io.pharos.store.internal.queue.QueueKey;
import io.pharos.store.internal.queue.Queues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Brings what a folder holds into a state that can be gone on from: the log decides, everything else follows it. */
public final class StoreLoader {
    /** How much the times of the original's checkpoint may be ahead of its disk. Source: its {@code StoreCheckpoint}. */
    private static final long APACHE_LAG_MILLIS = 3_000;

    /**
     * Queues whose files are looked into when all should be there. A disk that has lost files has lost many: when these have
     * theirs, the others wait until somebody asks for them.
     */
    private static final int MAX_CHECKED_QUEUES = 1_000;

    private final StoreLayout settings;
    private final boolean crashed;
    private final List<String> report = new ArrayList<>();

    public StoreLoader(StoreLayout settings, boolean crashed) {
        this.settings = settings;
        this.crashed = crashed;
    }

    /**
     * What was opened.
     *
     * @param checkpoint how far the log was at the last one
     * @param end how far it is now; no message is younger than its time
     * @param records that had to be read
     * @param report a sentence for each thing that was put right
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
            // What the JVM makes of a page that the system cannot bring into a mapping.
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
        Checkpoint found = Checkpoint.read(settings.root().resolve("checkpoint"));
        Checkpoint checkpoint = found == null ? Checkpoint.UNKNOWN : found;
        Manifest manifest = new Manifest(settings.root(), FileOps.system());
        boolean ours = checkpoint.position() >= 0;
        Manifest.Content known = manifest.read(report);
        Map<QueueKey, Queues.Extent> extents = known.queues();
        Queues queues = new Queues(settings.queueDirectory(), settings.queueFileEntries(), log, manifest);
        Set<QueueKey> onDisk = queues.load(ours ? known : Manifest.Content.NONE);
        // The original has the file as soon as it has the folder.
        boolean wasApache = found != null && !ours;
        boolean isBuilding = !ours && beginBuilding(log, checkpoint);
        long from = ours ? scanStart(log, checkpoint) : foreignScanStart(log, checkpoint, isBuilding);
        long wholeTo =
                ours ? Math.max(from, afterWitness(log, checkpoint)) : wasApache && !crashed ? Long.MAX_VALUE : 0;
        Recovery recovery = new Recovery(
                log, queues, settings.delays(), settings.root().resolve("damaged"), report, wasApache, wholeTo);
        // The last checkpoint of an empty log vouched for nothing either; but then there was nothing to be lost.
        boolean vouched = checkpoint.position() > log.start() || extents.isEmpty();
        Map<QueueKey, Queues.Extent> lost = ours ? lost(queues, onDisk, extents, vouched) : Map.of();
        boolean allLost = ours && onDisk.isEmpty() && known.equals(Manifest.Content.NONE) && hadQueues(log, checkpoint);
        boolean isRebuilding = allLost || !lost.isEmpty();
        if (isRebuilding) {
            // A crash before the next checkpoint may take any part of what is built now.
            checkpoint.backTo(log.start()).write(settings.root().resolve("checkpoint"));
            recovery.rebuild(name -> allLost || lost.containsKey(name), from);
        }
        // The original stops only when its queues have all: what else the log has belongs to topics that were deleted.
        boolean isComplete = wasApache && !crashed && !isBuilding;
        long end = recovery.recover(from, name -> !isComplete);
        if (queues.endAt(end)) {
            // Before the next message: a start after another crash would take it for one of the deleted topic.
            manifest.persistTopicStarts(queues.begun());
        }
        for (Map.Entry<QueueKey, Queues.Extent> queue : lost.entrySet()) {
            queues.resumeAt(queue.getKey(), queue.getValue().next());
        }
        queues.start();
        long coveredTo = isRebuilding ? 0 : from;
        LogPosition mark = new LogPosition(coveredTo, checkpoint.logMillis(), checkpoint.witness());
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

    /** Queues are cut to what the log has: one that is elsewhere, or on a disk that is not mounted, would cost them all. */
    private void refuseWithoutLog(CommitLog log) throws IOException {
        if (log.segments().length == 0 && !queuesAreMissing()) {
            throw new IOException("there are queues in " + settings.queueDirectory() + " but no log in "
                    + settings.commitLog() + "; say where it is with storePathCommitLog, or, if it is lost, move "
                    + settings.queueDirectory() + " away");
        }
    }

    /**
     * Whether all queues of a folder that this store did not write last have to be built. Said on the disk: a start that ends
     * before its first checkpoint leaves some, which the next one must not take for all.
     */
    private boolean beginBuilding(CommitLog log, Checkpoint checkpoint) throws IOException {
        boolean isBuilding = log.segments().length > 0 && (checkpoint.isBuilding() || queuesAreMissing());
        if (isBuilding) {
            checkpoint.building().write(settings.root().resolve("checkpoint"));
        }
        return isBuilding;
    }

    /** How far the log is; without a record since the last checkpoint, that one's witness is still the best there is. */
    private static LogPosition endOf(CommitLog log, Recovery recovery, Checkpoint checkpoint) {
        long witness = checkpoint.witness() < log.end() ? checkpoint.witness() : -1;
        return new LogPosition(
                log.end(),
                Math.max(recovery.lastStoreMillis(), checkpoint.logMillis()),
                recovery.lastRecord() < 0 ? witness : recovery.lastRecord());
    }

    /** Whether there were queues, when neither they nor the list of them are there: a checkpoint vouched for messages. */
    private boolean hadQueues(CommitLog log, Checkpoint checkpoint) {
        boolean had = log.segments().length > 0 && checkpoint.position() > log.start();
        if (had) {
            report.add("all consume queues and the list of them were lost; they are rebuilt from the commit log");
        }
        return had;
    }

    /**
     * Finds queues that lack files, and deletes what is left of them.
     *
     * @param vouched false when any queue may lack any part: a crash came while they were built again
     */
    private Map<QueueKey, Queues.Extent> lost(
            Queues queues, Set<QueueKey> onDisk, Map<QueueKey, Queues.Extent> extents, boolean vouched)
            throws IOException {
        Map<QueueKey, Queues.Extent> lost = new HashMap<>();
        if (vouched) {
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

    /** Those that have no folder, those whose files lack what they had, and those of which the last run knew that. */
    private static Map<QueueKey, Queues.Extent> lacking(
            Queues queues, Set<QueueKey> onDisk, Map<QueueKey, Queues.Extent> extents) throws IOException {
        Map<QueueKey, Queues.Extent> lacking = new HashMap<>(extents);
        lacking.values().removeIf(Queues.Extent::isEmpty);
        List<QueueKey> there = lacking.entrySet().stream()
                .filter(queue ->
                        onDisk.contains(queue.getKey()) && !queue.getValue().isDamaged())
                .map(Map.Entry::getKey)
                .toList();
        boolean isWhole = true;
        int looked = 0;
        for (QueueKey name : there) {
            if (!isWhole || looked < MAX_CHECKED_QUEUES) {
                looked++;
                if (queues.isLost(name, extents.getOrDefault(name, Queues.Extent.UNKNOWN))) {
                    isWhole = false;
                    continue;
                }
            }
            lacking.remove(name);
        }
        return lacking;
    }

    /** Where to begin in a folder that this store wrote last. */
    private long scanStart(CommitLog log, Checkpoint checkpoint) {
        long position = checkpoint.position();
        Segment[] segments = log.segments();
        if (segments.length == 0) {
            if (position > 0) {
                report.add("the commit log has lost all its segments; it resumes after offset " + position);
            }
            // Never an offset again that a message had.
            return (position + settings.segmentBytes() - 1) / settings.segmentBytes() * settings.segmentBytes();
        }
        boolean isThere = position <= segments[segments.length - 1].end()
                && (checkpoint.witness() < log.start() || isWhole(log, checkpoint.witness()));
        if (isThere) {
            return Math.max(position, log.start());
        }
        report.add("the log lacks messages before offset " + position
                + " that had been flushed; recovery starts at an earlier offset");
        for (int i = segments.length - 1; i > 0; i--) {
            if (segments[i].start() < position && isWhole(log, segments[i].start())) {
                return segments[i].start();
            }
        }
        return log.start();
    }

    /** A start that was interrupted may have to begin before what the disk had; 0 when the disk has lost it. */
    private static long afterWitness(CommitLog log, Checkpoint checkpoint) {
        return isWhole(log, checkpoint.witness()) ? checkpoint.witness() + 1 : 0;
    }

    private static boolean isWhole(CommitLog log, long offset) {
        Segment segment = log.segmentOf(offset);
        return segment != null && Records.intact(segment, offset) != null;
    }

    /** Where to begin in a folder that this store did not write last. */
    private long foreignScanStart(CommitLog log, Checkpoint checkpoint, boolean isBuilding) {
        Segment[] segments = log.segments();
        if (isBuilding || segments.length == 0) {
            return log.start();
        }
        long before = Math.min(checkpoint.logMillis(), checkpoint.queueMillis()) - APACHE_LAG_MILLIS;
        for (int i = segments.length - 1; i > 0; i--) {
            MessageRecord first = Records.intact(segments[i], segments[i].start());
            if (first != null && (!crashed || first.storeMillis() <= before)) {
                return segments[i].start();
            }
        }
        return log.start();
    }

    private boolean queuesAreMissing() throws IOException {
        if (!Files.isDirectory(settings.queueDirectory())) {
            return true;
        }
        try (Stream<Path> topics = Files.list(settings.queueDirectory())) {
            return topics.findAny().isEmpty();
        }
    }
}
