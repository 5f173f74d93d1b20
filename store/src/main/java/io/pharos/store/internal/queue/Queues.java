package io.pharos.store.internal.queue;

import io.pharos.base.FileOps;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.log.PendingRecords;
import io.pharos.store.internal.log.Segment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All consume queues. Those on the disk are opened when somebody asks for them. Thread-safe; whoever changes files holds
 * this locked, whoever appends or reads does not. To open a queue may cut its files: nobody else has it by then.
 */
public final class Queues {
    /** Entries that are not left in memory until the next checkpoint: 10 MB. */
    public static final int MANY_ENTRIES = 500_000;

    private static final Logger LOG = LoggerFactory.getLogger(Queues.class);
    private static final int MAX_OPEN_FILES = 1024;

    private final Path folder;
    private final int fileEntries;
    private final CommitLog log;
    private final Manifest manifest;
    private final OpenFiles openFiles = new OpenFiles(MAX_OPEN_FILES);
    private final Map<String, Map<Integer, ConsumeQueue>> topics = new ConcurrentHashMap<>();

    /** Queues of the manifest or the disk that nobody has opened yet. */
    private final Map<QueueKey, Extent> unopened = new ConcurrentHashMap<>();

    private final Map<String, Integer> idLimitsAtStart = new ConcurrentHashMap<>();

    /** Where in the log topics began anew: what lies before it belongs to deleted ones of their names. */
    private final Map<String, Long> begun = new ConcurrentHashMap<>();

    /** Queues of deleted topics whose files are still there; nothing of a new topic of the name is written before they are gone. */
    private final Map<String, List<ConsumeQueue>> leaving = new ConcurrentHashMap<>();

    /** Queues with entries that are in memory only; each once. */
    private final ConcurrentLinkedQueue<ConsumeQueue> unwritten = new ConcurrentLinkedQueue<>();

    /** Entries that are in memory only. */
    private final AtomicLong inMemory = new AtomicLong();

    /** Queues with entries that a crash may take, in the order in which they got the first; guarded by this. */
    private final Set<ConsumeQueue> unsynced = new LinkedHashSet<>();

    /** Folders of topics whose new queues a crash may take; guarded by this. */
    private final Set<Path> unsyncedFolders = new HashSet<>();

    public Queues(Path folder, int fileEntries, CommitLog log, Manifest manifest) {
        this.folder = folder;
        this.fileEntries = fileEntries;
        this.log = log;
        this.manifest = manifest;
    }

    /**
     * What is known of a queue on the disk.
     *
     * @param first offset of its first entry; negative when the next start has to build the queue again
     * @param next offset behind its last, or further back; negative when nothing is known
     */
    public record Extent(long first, long next) {
        public static final Extent UNKNOWN = new Extent(0, -1);

        Extent damaged() {
            return new Extent(-1, Math.max(0, next));
        }

        public boolean isDamaged() {
            return first < 0;
        }

        public boolean isEmpty() {
            return first >= next;
        }

        public boolean hasOldFiles(int fileEntries) {
            return !isEmpty() && !isDamaged() && first / fileEntries < (next - 1) / fileEntries;
        }
    }

    /** Takes over what an earlier run knew, and what else is on the disk, which is given. Opens nothing. */
    public Set<QueueKey> load(Manifest.Content manifest) throws IOException {
        Set<QueueKey> onDisk = new HashSet<>();
        eachOnDisk(onDisk::add);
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
        // What is not unopened any more may have been opened since the first look.
        return unopened.containsKey(name) ? findOrCreate(name) : inUse(topic, queueId);
    }

    /** Whether there is a queue whose files nobody has looked into yet. */
    public boolean isUnopened(String topic, int queueId) {
        return inUse(topic, queueId) == null && unopened.containsKey(new QueueKey(topic, queueId));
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
        ConsumeQueue queue = new ConsumeQueue(name, path(name), fileEntries, openFiles, inMemory);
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
                        path(name),
                        queue.next(),
                        extent.next - 1);
                queue.damage();
                unopened.replace(name, extent.damaged());
                manifest.persistCorrupt(name, extent);
            }
            dropUnmatched(queue);
            resumeAt(queue, extent.next);
            queue.start();
        } catch (IOException failure) {
            if (queue.isDamaged()) {
                unopened.replace(name, extent.damaged());
            }
            throw new UncheckedIOException(failure);
        }
        return queue;
    }

    /** Lets a queue's next message have no offset before one that was given already. */
    public void resumeAt(QueueKey name, long offset) throws IOException {
        resumeAt(findOrCreate(name), offset);
    }

    /** All is as it was left: what comes from now on is new. Queues that are opened later get nothing before that. */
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
     * Takes away the entries at the end that the log does not bear out. Their messages were on the disk once, so somebody
     * may have read them: their offsets are not given out again.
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
            keep--;
        }
        if (keep < had) {
            queue.truncate(keep);
            skipTo(queue, had);
            LOG.warn("messages lost by the disk queue=[{}] from=[{}] to=[{}]", queue.name(), keep, had - 1);
        }
    }

    /** Whether the log has the message of an entry, or had it; one that the disk cannot read was there. */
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

    /** Whether a queue lacks files that it should have, or has some that the disk cannot read; see {@link ConsumeQueue#lacksFiles}. */
    public boolean isLost(QueueKey name, Extent extent) {
        ConsumeQueue queue = new ConsumeQueue(name, path(name), fileEntries, openFiles, inMemory);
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

    /** Deletes what is left of a queue whose entries are about to be given again. */
    public void forget(QueueKey name) throws IOException {
        unopened.remove(name);
        new ConsumeQueue(name, path(name), fileEntries, openFiles, inMemory).destroy();
    }

    /** Adds the entry of a queue's next message. */
    public void append(ConsumeQueue queue, long physical, int size, long tagsCode) {
        if (queue.append(physical, size, tagsCode)) {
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
            append(queue, 0, Entries.HOLE, 0);
        }
        if (published) {
            queue.publish(queue.next());
        }
    }

    /** Lets the next checkpoint bring an entry to the disk that an earlier run wrote, and all behind it; see {@link ConsumeQueue#doubt}. */
    public synchronized void doubt(ConsumeQueue queue, long offset, long physical) throws IOException {
        queue.doubt(offset, physical);
        unsynced.add(queue);
    }

    /** Entries that are in memory only. */
    public long inMemory() {
        return inMemory.get();
    }

    /**
     * Takes entries in memory to their files.
     *
     * @param before only those of messages that are before this offset of the log
     */
    public void write(long before) throws IOException {
        write(before, () -> true);
    }

    /** As {@link #write(long)}, as far as there is time. */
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
                    left.remove(left.size() - 1);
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
     * Brings to the disk what was written, as far as there is time, what waits longest first.
     *
     * @param before what {@link #write} was told
     * @return offset of the log before which each message has its entry on the disk
     */
    public synchronized long sync(long before, BooleanSupplier hasTime) throws IOException {
        long complete = before;
        Iterator<ConsumeQueue> all = unsynced.iterator();
        while (all.hasNext()) {
            ConsumeQueue queue = all.next();
            if (hasTime.getAsBoolean()) {
                queue.sync(unsyncedFolders);
                openFiles.trim();
            }
            long from = queue.unsyncedFrom();
            if (from == Long.MAX_VALUE) {
                all.remove();
            }
            complete = Math.min(complete, from);
        }
        syncFolders();
        return complete;
    }

    private void syncFolders() throws IOException {
        if (unsyncedFolders.isEmpty()) {
            return;
        }
        for (Path topic : unsyncedFolders) {
            if (Files.isDirectory(topic)) {
                FileOps.system().syncFolder(topic);
            }
        }
        FileOps.system().syncFolder(folder);
        unsyncedFolders.clear();
    }

    /** Deletes a queue's files of messages that the log does not have any more; the last file stays, and with it the offset. */
    public synchronized void dropBefore(QueueKey name, long logStart) throws IOException {
        Extent extent = unopened.get(name);
        if (extent != null && extent.next >= 0 && !extent.hasOldFiles(fileEntries)) {
            return;
        }
        ConsumeQueue queue = find(name.topic(), name.queueId());
        // Looked for here, so that those who pull do not have to.
        long min = queue == null ? 0 : queue.min(logStart);
        if (queue != null && queue.hasOldFiles()) {
            queue.dropBefore(min);
        }
        openFiles.trim();
    }

    /** Lets go of files that were opened beyond the bound. */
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

    /** What is on the disk of all queues, for the manifest. */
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

    /** Offset of the log at which a topic began anew, since one of its name was deleted; 0 when none was. */
    public long begun(String topic) {
        return begun.isEmpty() ? 0 : begun.getOrDefault(topic, 0L);
    }

    /** All topics that began anew, or may, and of whose predecessors the log still has messages. */
    public Map<String, Long> begun() {
        begun.values().removeIf(offset -> offset <= log.start());
        return Map.copyOf(begun);
    }

    /** The queues of a topic that nobody has opened. */
    public List<QueueKey> unopened(String topic) {
        return unopened.keySet().stream()
                .filter(name -> name.topic().equals(topic))
                .toList();
    }

    /** What the log has until now of a topic, such as messages that wait to come to it, belongs to a deleted one of the name. */
    public void beginAnew(String topic) {
        begun.put(topic, log.end());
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
            QueueFiles.deleteFolder(folder.resolve(topic));
        }
        beginAt(topic, logOffset);
    }

    /**
     * Forgets a topic; its files are deleted by the next {@link #write}. Called while nothing is appended.
     *
     * @param onDisk its queues that nobody had opened before
     * @return false when it has no queue
     */
    public boolean forget(String topic, List<QueueKey> onDisk) {
        List<ConsumeQueue> gone = new ArrayList<>();
        for (QueueKey name : onDisk) {
            if (unopened.remove(name) != null) {
                gone.add(new ConsumeQueue(name, path(name), fileEntries, openFiles, inMemory));
            }
        }
        Map<Integer, ConsumeQueue> opened = topics.remove(topic);
        if (opened != null) {
            gone.addAll(opened.values());
        }
        if (gone.isEmpty()) {
            return false;
        }
        gone.forEach(ConsumeQueue::markDeleted);
        leaving.merge(
                topic,
                List.copyOf(gone),
                (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
        beginAnew(topic);
        return true;
    }

    /** Deletes all queues. Nothing may be appended meanwhile. */
    public synchronized void deleteAll() throws IOException {
        for (String topic : topics()) {
            forget(topic, unopened(topic));
        }
        write(Long.MAX_VALUE);
        begun.clear();
        if (!leaving.isEmpty()) {
            throw new IOException("consume queues in " + folder + " could not be deleted; check the disk");
        }
    }

    /**
     * Lets no topic have begun behind the log's end: a crash may have taken what the log had by then.
     *
     * @return whether one had
     */
    public boolean endAt(long logEnd) {
        boolean had = begun.values().stream().anyMatch(offset -> offset > logEnd);
        begun.replaceAll((topic, offset) -> Math.min(offset, logEnd));
        return had;
    }

    /** Whether a deleted topic still has files. */
    public boolean isDeleting(String topic) {
        return !leaving.isEmpty() && leaving.containsKey(topic);
    }

    private void deletePending() {
        leaving.forEach((topic, gone) -> {
            try {
                for (ConsumeQueue queue : gone) {
                    queue.destroy();
                }
                // Only now is it certain that the name is one of ours, and no way to another folder.
                QueueFiles.deleteFolder(folder.resolve(topic));
                if (Files.isDirectory(folder)) {
                    FileOps.system().syncFolder(folder);
                }
                leaving.remove(topic, gone);
            } catch (IOException failure) {
                LOG.error("deleting the files of a deleted topic failed, retrying topic=[{}]", topic, failure);
            }
        });
    }

    public void close() {
        opened().forEach(ConsumeQueue::closeFile);
    }

    private Path path(QueueKey name) {
        return folder.resolve(name.topic()).resolve(Integer.toString(name.queueId()));
    }

    private void eachOnDisk(Consumer<QueueKey> found) throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        try (Stream<Path> all = Files.list(folder)) {
            for (Path topic : all.filter(Files::isDirectory).toList()) {
                try (Stream<Path> queues = Files.list(topic)) {
                    queues.map(queue -> String.valueOf(queue.getFileName()))
                            .filter(queue -> queue.matches("[0-9]{1,9}"))
                            .forEach(queue -> found.accept(
                                    new QueueKey(String.valueOf(topic.getFileName()), Integer.parseInt(queue))));
                }
            }
        }
    }
}
