package io.pharos.store.queue;

import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.PendingRecords;
import io.pharos.store.log.Segment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All consume queues. Those on disk are opened on first use. Thread-safe: changes to files hold this lock, appends and
 * reads do not. Opening a queue may truncate its files, but no other thread has the queue at that point.
 */
public final class Queues {
    /** More entries than this (10 MB) are written to their files without waiting for the next checkpoint. */
    public static final int MANY_ENTRIES = 500_000;

    private static final Logger LOG = LoggerFactory.getLogger(Queues.class);

    private final QueueDirectories directories;
    private final CommitLog log;
    private final Manifest manifest;
    private final OpenFiles openFiles;
    private final Map<String, Map<Integer, ConsumeQueue>> topics = new ConcurrentHashMap<>();

    /** Queues in the manifest or on disk that have not been opened yet. */
    private final Map<QueueKey, Extent> unopened = new ConcurrentHashMap<>();

    private final Map<String, Integer> idLimitsAtStart = new ConcurrentHashMap<>();

    /** By topic, the log offset before which records belong to a deleted topic of the same name. */
    private final Map<String, Long> begun = new ConcurrentHashMap<>();

    /**
     * Queues of deleted topics whose files still exist. A new topic of the same name is not written until they are
     * gone.
     */
    private final Map<String, List<ConsumeQueue>> pendingDeletion = new ConcurrentHashMap<>();

    /** Queues with entries that are in memory only; each once. */
    private final ConcurrentLinkedQueue<ConsumeQueue> unwritten = new ConcurrentLinkedQueue<>();

    /** Queues with unflushed entries, in the order of their first such entry; guarded by this. */
    private final Set<ConsumeQueue> unsynced = new LinkedHashSet<>();

    /** Topic directories with new queues that a crash may lose; guarded by this. */
    private final Set<Path> unsyncedDirectories = new HashSet<>();

    public Queues(QueueDirectories directories, CommitLog log, Manifest manifest) {
        this.directories = directories;
        openFiles = directories.openFiles();
        this.log = log;
        this.manifest = manifest;
    }

    /**
     * The range of a queue's entries on disk.
     *
     * @param first offset of the first entry; negative if the next startup must rebuild the queue
     * @param next offset after the last entry, or lower; negative if unknown
     */
    public record Extent(long first, long next) {
        public static final Extent UNKNOWN = new Extent(0, -1);

        Extent asCorrupt() {
            return new Extent(-1, Math.max(0, next));
        }

        public boolean isCorrupt() {
            return first < 0;
        }

        public boolean isEmpty() {
            return first >= next;
        }

        public boolean hasOldFiles(int fileEntries) {
            return !isEmpty() && !isCorrupt() && first / fileEntries < (next - 1) / fileEntries;
        }
    }

    /** Registers the queues of the manifest and those found on disk, and returns the latter. Opens nothing. */
    public Set<QueueKey> load(Manifest.Content manifest) throws IOException {
        Set<QueueKey> onDisk = directories.list();
        onDisk.forEach(name -> unopened.put(name, Extent.UNKNOWN));
        unopened.putAll(manifest.queues());
        unopened.keySet().forEach(name -> idLimitsAtStart.merge(name.topic(), name.queueId() + 1, Math::max));
        begun.putAll(manifest.begun());
        return onDisk;
    }

    /**
     * A queue that has or had messages; null for any other.
     *
     * @throws IOException when its files cannot be read; the next call tries again
     */
    public @Nullable ConsumeQueue find(String topic, int queueId) throws IOException {
        ConsumeQueue queue = inUse(topic, queueId);
        if (queue != null) {
            return queue;
        }
        QueueKey name = new QueueKey(topic, queueId);
        // A queue that is no longer unopened may have been opened since the first check.
        return unopened.containsKey(name) ? findOrCreate(name) : inUse(topic, queueId);
    }

    /** Whether a queue exists but has not been opened yet. */
    public boolean isUnopened(String topic, int queueId) {
        return inUse(topic, queueId) == null && unopened.containsKey(new QueueKey(topic, queueId));
    }

    /** A queue's end, or for an unopened one, the end that the manifest has, if any. */
    public long endAtLeast(QueueKey name) {
        ConsumeQueue queue = inUse(name.topic(), name.queueId());
        return queue != null ? queue.next() : unopened.getOrDefault(name, Extent.UNKNOWN).next;
    }

    /** Exceeds the id of every queue of a topic. */
    public int idLimit(String topic) {
        int limit = idLimitsAtStart.getOrDefault(topic, 0);
        for (int id : topics.getOrDefault(topic, Map.of()).keySet()) {
            limit = Math.max(limit, id + 1);
        }
        return limit;
    }

    /** A queue that was opened; null for any other. */
    public @Nullable ConsumeQueue inUse(String topic, int queueId) {
        Map<Integer, ConsumeQueue> queues = topics.get(topic);
        return queues == null ? null : queues.get(queueId);
    }

    /** A queue, created in memory when there is none; fails as {@link #find}. */
    public ConsumeQueue findOrCreate(String topic, int queueId) throws IOException {
        ConsumeQueue queue = inUse(topic, queueId);
        return queue != null ? queue : findOrCreate(new QueueKey(topic, queueId));
    }

    @SuppressWarnings("ReferenceEquality")
    private ConsumeQueue findOrCreate(QueueKey name) throws IOException {
        while (true) {
            Map<Integer, ConsumeQueue> queues =
                    topics.computeIfAbsent(name.topic(), topic -> new ConcurrentHashMap<>());
            ConsumeQueue queue;
            try {
                queue = queues.computeIfAbsent(name.queueId(), id -> open(name));
            } catch (UncheckedIOException failure) {
                throw new IOException("consume queue " + name + " cannot be read: " + failure.getCause(), failure);
            }
            if (topics.get(name.topic()) == queues) {
                unopened.remove(name);
                openFiles.trim();
                return queue;
            }
            // Its topic was deleted meanwhile.
            queue.markDeleted();
            queue.closeFile();
        }
    }

    private ConsumeQueue open(QueueKey name) {
        ConsumeQueue queue = new ConsumeQueue(name, directories);
        Extent extent = unopened.get(name);
        if (extent == null) {
            return queue;
        }
        try {
            queue.loadFromFiles();
            if (!extent.isEmpty() && queue.next() < extent.next) {
                LOG.warn(
                        "consume queue entries are corrupt and their messages are skipped; restart the"
                                + " broker to rebuild the queue from the whole commit log folder=[{}] from=[{}]"
                                + " to=[{}]",
                        directories.path(name, queue.isBatched()),
                        queue.next(),
                        extent.next - 1);
                queue.markCorrupt();
                unopened.replace(name, extent.asCorrupt());
                manifest.persistCorrupt(name, extent);
            }
            dropUnmatched(queue);
            resumeAt(queue, extent.next);
            queue.start();
        } catch (IOException failure) {
            if (queue.isCorrupt()) {
                unopened.replace(name, extent.asCorrupt());
            }
            throw new UncheckedIOException(failure);
        }
        return queue;
    }

    /** Makes a queue's next offset at least the given one, so that no offset is reused. */
    public void resumeAt(QueueKey name, long offset) throws IOException {
        resumeAt(findOrCreate(name), offset);
    }

    /** Marks the end of recovery: later messages are new. Queues that are opened later get no message before that. */
    public void start() {
        opened().forEach(ConsumeQueue::start);
    }

    private void resumeAt(ConsumeQueue queue, long offset) {
        if (queue.next() < offset && queue.first() == queue.next()) {
            queue.begin(offset);
        }
        skipTo(queue, offset);
    }

    /**
     * Replaces the last entries that do not match the log with holes. Their messages were flushed once and may have
     * been read, so their offsets are not reused.
     */
    private void dropUnmatched(ConsumeQueue queue) throws IOException {
        long had = queue.next();
        long keep = had;
        Entries one = new Entries(1);
        while (keep > queue.first()) {
            queue.read(keep - 1, keep, one);
            if (one.count() == 1 && (one.isHole(0) || matchesLog(queue.name(), one))) {
                break;
            }
            keep = one.count() == 1 ? one.offset(0) : keep - 1;
        }
        if (keep < had) {
            queue.truncate(keep);
            skipTo(queue, had);
            LOG.warn("messages lost by the disk queue=[{}] from=[{}] to=[{}]", queue.name(), keep, had - 1);
        }
    }

    /** Whether the log has or had the message of an entry. An unreadable record counts as present. */
    boolean matchesLog(QueueKey name, Entries entry) throws IOException {
        long physical = entry.physical(0);
        if (physical < log.start()) {
            return true;
        }
        Segment segment = log.segmentOf(physical);
        if (segment == null || !segment.retain()) {
            return false;
        }
        try {
            if (!CommitLog.load(segment, physical)) {
                return true;
            }
            MessageRecord record = CommitLog.recordAt(segment, physical);
            return record != null
                    && record.size() == entry.size(0)
                    && record.queueOffset() == entry.offset(0)
                    && record.queueId() == name.queueId()
                    && record.topic().equals(name.topic());
        } finally {
            segment.release();
        }
    }

    /** Whether a queue has missing or unreadable files; see {@link ConsumeQueue#lacksFiles}. */
    public boolean isLost(QueueKey name, Extent extent) {
        ConsumeQueue queue = new ConsumeQueue(name, directories);
        try {
            return !extent.isEmpty() && queue.lacksFiles(extent, log.start());
        } catch (IOException unreadable) {
            LOG.warn(
                    "files of a queue cannot be read; they are rebuilt from the commit log queue=[{}]",
                    name,
                    unreadable);
            return true;
        } finally {
            queue.closeFile();
        }
    }

    /** Deletes what is left of a queue that is about to be rebuilt. */
    public void forget(QueueKey name) throws IOException {
        unopened.remove(name);
        new ConsumeQueue(name, directories).destroy();
    }

    /** Prepares a queue for a record of a batch topic; see {@link ConsumeQueue#makeBatched}. */
    public void requireBatched(ConsumeQueue queue) throws IOException {
        if (queue.isBatched()) {
            return;
        } else if (queue.isNew()) {
            queue.makeBatched();
            return;
        }
        synchronized (this) {
            queue.makeBatched();
            unwritten.add(queue);
        }
    }

    /** Adds the entry of a queue's next record. */
    void append(ConsumeQueue queue, MessageRecord record, long tagsCode) {
        int messages = InnerBatch.messages(record);
        if (queue.append(record.physicalOffset(), record.size(), tagsCode, record.storeMillis(), messages)) {
            unwritten.add(queue);
        }
    }

    /** Adds the entries of records that start at an offset of the log. */
    void append(ConsumeQueue queue, PendingRecords records, long physical, long storeMillis) {
        if (queue.append(records, physical, storeMillis)) {
            unwritten.add(queue);
        }
    }

    /** Adds entries without a message up to an offset; only while the queue has no other writer. */
    public void skipTo(ConsumeQueue queue, long offset) {
        boolean published = queue.readable() == queue.next();
        while (queue.next() < offset) {
            if (queue.appendHole(offset)) {
                unwritten.add(queue);
            }
        }
        if (published) {
            queue.publish(queue.next());
        }
    }

    /** Makes the next checkpoint flush an entry of an earlier run and all later ones; see {@link ConsumeQueue#markUnsynced}. */
    public synchronized void markUnsynced(ConsumeQueue queue, long offset, long physical) throws IOException {
        queue.markUnsynced(offset, physical);
        unsynced.add(queue);
    }

    /** The number of entries that are only in memory. */
    public long inMemory() {
        return directories.inMemory().get();
    }

    /** Writes the entries of messages before a log offset from memory to their files. */
    public void write(long before) throws IOException {
        write(before, () -> true);
    }

    /** As {@link #write(long)}, as far as time allows. */
    public synchronized void write(long before, BooleanSupplier hasTime) throws IOException {
        deletePending();
        List<ConsumeQueue> left = new ArrayList<>();
        try {
            for (ConsumeQueue queue = unwritten.poll(); queue != null; queue = unwritten.poll()) {
                left.add(queue);
                unsynced.add(queue);
                if (!hasTime.getAsBoolean() || isDeleting(queue.name().topic())) {
                    continue;
                }
                queue.write(before);
                if (queue.isWritten()) {
                    left.removeLast();
                }
                openFiles.trim();
            }
        } catch (IOException failure) {
            throw new IOException("consume queues cannot be written: " + failure, failure);
        } finally {
            unwritten.addAll(left);
        }
    }

    /**
     * Flushes written entries as far as time allows, starting with the queue that has waited longest.
     *
     * @param before the offset that was passed to {@link #write}
     * @return the log offset before which the entries of all messages are flushed
     */
    public synchronized long sync(long before, BooleanSupplier hasTime) throws IOException {
        long complete = before;
        Iterator<ConsumeQueue> all = unsynced.iterator();
        while (all.hasNext()) {
            ConsumeQueue queue = all.next();
            if (hasTime.getAsBoolean()) {
                queue.sync(unsyncedDirectories);
                openFiles.trim();
            }
            long from = queue.unsyncedFrom();
            if (from == Long.MAX_VALUE) {
                all.remove();
            }
            complete = Math.min(complete, from);
        }
        if (!unsyncedDirectories.isEmpty()) {
            directories.sync(unsyncedDirectories);
            unsyncedDirectories.clear();
        }
        return complete;
    }

    /** Deletes a queue's files of messages that the log does not have any more; the last file stays, and with it the offset. */
    public synchronized void dropBefore(QueueKey name, long logStart) throws IOException {
        Extent extent = unopened.get(name);
        if (extent != null && extent.next >= 0 && !extent.hasOldFiles(directories.fileEntries())) {
            return;
        }
        ConsumeQueue queue = find(name.topic(), name.queueId());
        // Computed here, so that pulls do not have to.
        long min = queue == null ? 0 : queue.min(logStart);
        if (queue != null && queue.hasOldFiles()) {
            queue.dropBefore(min);
        }
        openFiles.trim();
    }

    /** Closes the files that exceed the limit on open files. */
    public void trim() {
        openFiles.trim();
    }

    /** The queues that are in use. */
    public List<ConsumeQueue> opened() {
        List<ConsumeQueue> all = new ArrayList<>();
        topics.values().forEach(queues -> all.addAll(queues.values()));
        return all;
    }

    /** All names, opened or not. */
    public Set<QueueKey> names() {
        Set<QueueKey> names = new HashSet<>(unopened.keySet());
        opened().forEach(queue -> names.add(queue.name()));
        return names;
    }

    /** The flushed range of each queue, for the manifest. */
    public Map<QueueKey, Extent> extents() {
        Map<QueueKey, Extent> extents = new HashMap<>(unopened);
        opened().forEach(queue -> extents.put(queue.name(), queue.extent()));
        extents.values().removeIf(extent -> extent.next < 0);
        return extents;
    }

    /** The topics that have queues, opened or not. */
    public Set<String> topics() {
        Set<String> names = new TreeSet<>();
        unopened.keySet().forEach(name -> names.add(name.topic()));
        opened().forEach(queue -> names.add(queue.name().topic()));
        return names;
    }

    /** The log offset before which records belong to a deleted topic of this name; 0 if there is none. */
    public long begun(String topic) {
        return begun.isEmpty() ? 0 : begun.getOrDefault(topic, 0L);
    }

    /** Returns {@link #begun(String)} for all deleted topics of which the log may still have messages. */
    public Map<String, Long> begun() {
        begun.values().removeIf(offset -> offset <= log.start());
        return Map.copyOf(begun);
    }

    /** See {@link io.pharos.store.tier.LocalTier#queueStart}. */
    public long startOf(QueueKey name) {
        try {
            ConsumeQueue queue = find(name.topic(), name.queueId());
            if (queue == null || (queue.next() == 0 && !queue.isCorrupt())) {
                return Long.MAX_VALUE;
            }
            Entries one = new Entries(1);
            if (queue.first() == 0 && !queue.isCorrupt()) {
                queue.read(0, 1, one);
            }
            return one.count() == 1 && !one.isHole(0) && matchesLog(name, one) ? one.physical(0) : 0;
        } catch (IOException unreadable) {
            LOG.debug("start of a queue cannot be read, so all its records count queue=[{}]", name, unreadable);
            return 0;
        } finally {
            openFiles.trim();
        }
    }

    /** The queues of a topic that have not been opened. */
    public List<QueueKey> unopened(String topic) {
        return unopened.keySet().stream()
                .filter(name -> name.topic().equals(topic))
                .toList();
    }

    /** Assigns exactly the records before an offset, also those that wait for delivery, to a deleted topic. */
    public void beginAnew(String topic, long logOffset) {
        begun.put(topic, logOffset);
    }

    /** Records of a topic before an offset of the log belong to a deleted topic of the same name. */
    public void beginAt(String topic, long logOffset) {
        begun.merge(topic, logOffset, Math::max);
    }

    /** Deletes the queues of a topic that began before an offset of the log. Nothing may be appended meanwhile. */
    public synchronized void deleteBefore(String topic, long logOffset) throws IOException {
        for (QueueKey name : unopened(topic)) {
            findOrCreate(name);
        }
        Map<Integer, ConsumeQueue> queues = topics.getOrDefault(topic, Map.of());
        for (ConsumeQueue queue : List.copyOf(queues.values())) {
            if (queue.firstPhysical() < logOffset) {
                queue.destroy();
                queues.remove(queue.name().queueId());
            }
        }
        if (queues.isEmpty() && topics.remove(topic) != null) {
            directories.deleteTopic(topic);
        }
        beginAt(topic, logOffset);
    }

    /**
     * Removes a topic; the next {@link #write} deletes its files. Nothing may be appended meanwhile.
     *
     * @param onDisk the topic's unopened queues
     * @return false if it has no queue
     */
    public boolean forget(String topic, List<QueueKey> onDisk) {
        List<ConsumeQueue> removed = new ArrayList<>();
        for (QueueKey name : onDisk) {
            if (unopened.remove(name) != null) {
                removed.add(new ConsumeQueue(name, directories));
            }
        }
        Map<Integer, ConsumeQueue> opened = topics.remove(topic);
        if (opened != null) {
            removed.addAll(opened.values());
        }
        if (removed.isEmpty()) {
            return false;
        }
        removed.forEach(ConsumeQueue::markDeleted);
        pendingDeletion.merge(
                topic,
                List.copyOf(removed),
                (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
        beginAnew(topic, log.end());
        return true;
    }

    /** Deletes all queues. Nothing may be appended meanwhile. */
    public synchronized void deleteAll() throws IOException {
        for (String topic : topics()) {
            forget(topic, unopened(topic));
        }
        write(Long.MAX_VALUE);
        begun.clear();
        if (!pendingDeletion.isEmpty()) {
            throw new IOException(
                    "consume queues in " + directories.ordinary() + " could not be deleted; check the disk");
        }
    }

    /**
     * Limits the deletion offsets of topics to the log's end, which a crash may have moved. Returns whether any
     * changed.
     */
    public boolean endAt(long logEnd) {
        boolean had = begun.values().stream().anyMatch(offset -> offset > logEnd);
        begun.replaceAll((topic, offset) -> Math.min(offset, logEnd));
        return had;
    }

    /** Whether a deleted topic still has files. */
    public boolean isDeleting(String topic) {
        return !pendingDeletion.isEmpty() && pendingDeletion.containsKey(topic);
    }

    private void deletePending() {
        pendingDeletion.forEach((topic, removed) -> {
            try {
                for (ConsumeQueue queue : removed) {
                    queue.destroy();
                }
                // Only now is it certain that the name is a topic's, and not a path to another directory.
                directories.deleteTopic(topic);
                directories.sync(Set.of());
                pendingDeletion.remove(topic, removed);
            } catch (IOException failure) {
                LOG.error("deleting the files of a deleted topic failed, retrying topic=[{}]", topic, failure);
            }
        });
    }

    public void close() {
        opened().forEach(ConsumeQueue::closeFile);
    }
}
