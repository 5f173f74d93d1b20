package io.pharos.store.queue;

import io.pharos.store.log.PendingRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * The index of one queue: the commit log position of each message, in queue offset order. A queue is ordinary until its
 * first record of a batch topic, so that slaves and recovery need no topic table.
 *
 * <p>Thread-safe. Only the log writer appends, and one thread at a time changes the files.
 */
public final class ConsumeQueue {
    private static final int BLOCK = 512;

    private final QueueKey name;
    private final QueueDirectories directories;
    private volatile QueueIndex index;

    /** Whether the queue has no entry and no file. */
    private volatile boolean isNew = true;

    /** See {@link #endAtStart()}. */
    private volatile long endAtStart;

    /** Offset after the last entry that is visible to consumers. */
    private volatile long readable;

    private volatile Minimum minimum = new Minimum(-1, 0, -1);
    private volatile boolean deleted;

    /** Creates an empty queue. */
    public ConsumeQueue(QueueKey name, QueueDirectories directories) {
        this.name = name;
        this.directories = directories;
        index = directories.messageIndex(name);
    }

    public QueueKey name() {
        return name;
    }

    /** Whether an entry may stand for many messages. */
    public boolean isBatched() {
        return index instanceof BatchIndex;
    }

    /** Offset of the next message. */
    public long next() {
        return index.next();
    }

    /** Offset of the first entry; its message may be gone from the log. */
    public long first() {
        return index.first();
    }

    /** Offset after the last readable message. */
    public long readable() {
        return readable;
    }

    /** Lets consumers read up to an offset. */
    public void publish(long offset) {
        readable = offset;
    }

    /** Lets consumers read the messages before an offset of the log; returns whether there are new ones. */
    public boolean publishBefore(long physical) throws IOException {
        long from = readable;
        long to = index.endInMemory(from, physical);
        readable = to >= 0 ? to : QueueSearch.search(this, from, next(), physical, Entries::physical);
        return readable > from;
    }

    /** The queue offset after the last message that is before an offset of the log. */
    public long endBefore(long physical) throws IOException {
        return QueueSearch.search(this, first(), next(), physical, Entries::physical);
    }

    /** Whether a message is at or after an offset of the log. */
    public boolean hasMessageFrom(long physical) throws IOException {
        return firstAtOrAfter(physical, first()).physical >= 0;
    }

    /** The log offset that the first entry's message has or had; negative without messages. */
    public long firstPhysical() throws IOException {
        return firstAtOrAfter(0, first()).physical;
    }

    /** Offset of the first message that was or will be stored after the store was opened. */
    public long endAtStart() {
        return endAtStart;
    }

    /** Records the current end as {@link #endAtStart()}. */
    public void start() {
        endAtStart = next();
    }

    /** The range of entries on disk. */
    Queues.Extent extent() {
        QueueIndex now = index;
        Queues.Extent extent = new Queues.Extent(now.first(), now.synced());
        return isCorrupt() ? extent.asCorrupt() : extent;
    }

    /** Marks the files as permanently incomplete, so that the next startup rebuilds them. */
    public void markCorrupt() {
        index.entries().files().markCorrupt();
    }

    public boolean isCorrupt() {
        return index.entries().files().isCorrupt();
    }

    /** Initializes the queue by searching its files for the last entry. */
    public void loadFromFiles() throws IOException {
        boolean isOrdinary = index.loadFromFiles();
        BatchIndex batches = directories.batchIndex(name);
        isNew = !isOrdinary;
        try {
            if (batches.loadFromFiles()) {
                // Files of both types remain if a crash has interrupted the conversion.
                boolean isConverted = !isOrdinary || batches.next() >= index.next();
                (isConverted ? index : batches).entries().destroy();
                index = isConverted ? batches : index;
                isNew = false;
            }
        } finally {
            batches.entries().files().close();
        }
        readable = next();
        minimum = isNew ? new Minimum(-1, 0, -1) : Minimum.UNKNOWN;
    }

    /** Makes an empty queue start at an offset. */
    public void begin(long offset) {
        index.begin(offset);
        readable = offset;
        minimum = new Minimum(-1, offset, -1);
    }

    /** Whether {@link #makeBatched} changes no file. */
    boolean isNew() {
        return isNew;
    }

    /**
     * Makes an ordinary queue that of a batch topic. It has entries if Apache RocketMQ wrote the topic's first records,
     * because it does not mark single messages. Their store times are not copied: only Apache RocketMQ reads them.
     */
    void makeBatched() throws IOException {
        QueueIndex old = index;
        BatchIndex batches = directories.batchIndex(name);
        batches.begin(old.first());
        if (deleted) {
            batches.entries().markDeleted();
        }
        if (isNew) {
            index = batches;
            return;
        }
        try {
            batches.entries().files().deleteAll();
            copyTo(batches, old.entries().written(), true);
            Set<Path> topics = new HashSet<>();
            batches.sync(topics);
            directories.sync(topics);
            copyTo(batches, old.next(), false);
        } catch (IOException failure) {
            batches.entries().clear();
            throw failure;
        }
        if (isCorrupt()) {
            batches.entries().files().markCorrupt();
        }
        index = batches;
        old.entries().clear();
    }

    private void copyTo(BatchIndex batches, long to, boolean writes) throws IOException {
        Entries block = new Entries(BLOCK);
        while (batches.next() < to) {
            read(batches.next(), to, block);
            if (block.count() == 0 || block.size(0) <= 0) {
                markCorrupt();
                throw new IOException("the disk has lost entries of queue " + name + "; restart the broker");
            }
            for (int i = 0; i < block.count() && block.size(i) > 0; i++) {
                batches.append(block.physical(i), block.size(i), block.tagsCode(i), 0, 1);
            }
            if (writes) {
                batches.entries().write(Long.MAX_VALUE);
            }
        }
    }

    /** Reserves memory, so that adding this many entries cannot fail. */
    public void ensureCapacity(int entries) {
        index.entries().ensureCapacity(entries);
    }

    /**
     * Adds the entry of the next record.
     *
     * @return whether the caller must register this queue for writing
     */
    public boolean append(long physical, int size, long tagsCode, long storeMillis, int messages) {
        isNew = false;
        return index.append(physical, size, tagsCode, storeMillis, messages);
    }

    /** Adds the entries of records that start at a log offset. Returns as the other {@code append}. */
    boolean append(PendingRecords records, long physical, long storeMillis) {
        if (isNew) {
            isNew = false;
        }
        return index.append(records, physical, storeMillis);
    }

    /** Adds one entry without a message, which ends at an offset or earlier. Returns as {@code append}. */
    boolean appendHole(long to) {
        return append(0, Entries.HOLE, 0, 0, (int) Math.min(index.maxEntryMessages(), to - next()));
    }

    /**
     * Reads the entries that have messages of a range. The first one may start before it, and the last one end after
     * it.
     *
     * @param from a queue offset at or after {@link #first()}
     * @param to the offset after the last message
     * @param into receives as many entries as exist and fit
     */
    @SuppressWarnings("ReferenceEquality")
    public void read(long from, long to, Entries into) throws IOException {
        QueueIndex used;
        do {
            used = index;
            used.read(from, to, into);
        } while (used != index);
    }

    /**
     * Returns the offset of the first message that the log still has, or the next offset if there is none. Searches
     * again only if the log no longer has the previous first message.
     */
    public long min(long logStart) throws IOException {
        Minimum known = minimum;
        if (known.logStart != logStart && known.physical < logStart) {
            long from = known.offset;
            long before;
            do {
                // Files that are deleted during the search look like the end of the queue.
                before = first();
                known = firstAtOrAfter(logStart, Math.max(before, from));
            } while (before != first());
            minimum = known;
        }
        return known.offset;
    }

    /** The last result of {@link #min}, without disk I/O; negative if it has not been computed yet. */
    public long lastMin() {
        return minimum.offset;
    }

    /**
     * Finds the first entry from {@code from} on whose message is at or after a log offset. A lost entry may be, and
     * counts.
     */
    private Minimum firstAtOrAfter(long physical, long from) throws IOException {
        Entries block = new Entries(BLOCK);
        long end = next();
        long at = QueueSearch.search(this, from, end, physical, Entries::physical);
        do {
            read(at, end, block);
            for (int i = 0; i < block.count(); i++) {
                if (block.size(i) != Entries.HOLE) {
                    return new Minimum(physical, Math.max(at, block.offset(i)), block.physical(i));
                }
            }
            at = block.count() == 0 ? at : block.end(block.count() - 1);
        } while (block.count() > 0);
        return new Minimum(physical, at, -1);
    }

    /**
     * Writes entries from memory to their files.
     *
     * @param before only entries of messages before this log offset are written
     */
    public void write(long before) throws IOException {
        index.entries().write(before);
    }

    /** Whether all entries are in files. If so, the next append registers the queue for writing again. */
    boolean isWritten() {
        return index.entries().isWritten();
    }

    /**
     * Flushes the written entries.
     *
     * @param topics receives the topic's directory if it must be flushed too, because this queue's directory may be new
     */
    public void sync(Set<Path> topics) throws IOException {
        index.sync(topics);
    }

    /**
     * Treats a written entry and all later ones as unflushed until the next {@link #sync}, because the process that
     * wrote them may have been killed before it flushed them.
     *
     * @param physical the log offset of the entry's message
     */
    public void markUnsynced(long offset, long physical) throws IOException {
        index.markUnsynced(offset, physical);
    }

    /** The log offset of the first message whose entry a crash may lose; {@link Long#MAX_VALUE} if there is none. */
    public long unsyncedFrom() {
        return index.entries().unsyncedFrom();
    }

    /**
     * Removes the entry with an offset and all later ones, also from the files, so that they are not mistaken for valid
     * ones later.
     *
     * @param offset not before {@link #first()}
     */
    public void truncate(long offset) throws IOException {
        index.truncate(offset);
        readable = Math.min(readable, next());
        endAtStart = Math.min(endAtStart, next());
        minimum = Minimum.UNKNOWN;
    }

    /** Removes all entries and files. The queue is ordinary, and its next entry has offset 0. */
    public void clear() throws IOException {
        index.entries().clear();
        index = isBatched() ? directories.messageIndex(name) : index;
        isNew = true;
        begin(0);
    }

    /** Whether entries are in more than one file. */
    boolean hasOldFiles() {
        return index.entries().hasOldFiles();
    }

    /** Deletes files whose last message is before an offset; the last file stays. */
    public void dropBefore(long offset) throws IOException {
        index.dropBefore(offset);
    }

    /** Whether its topic was deleted. */
    public boolean isDeleted() {
        return deleted;
    }

    /** Marks the topic as deleted: no more messages arrive, and nothing is written. */
    void markDeleted() {
        deleted = true;
        index.entries().markDeleted();
    }

    /** Deletes the files of either type, also if the queue was never loaded. */
    void destroy() throws IOException {
        markDeleted();
        index.entries().destroy();
        (isBatched() ? directories.messageIndex(name) : directories.batchIndex(name))
                .entries()
                .destroy();
    }

    /** Closes the open file. It is reopened when needed. */
    void closeFile() {
        index.entries().files().close();
    }

    /**
     * Whether files, or the end of the last one, are missing from a queue that was not loaded. Since the extent was
     * recorded, retention may have deleted the first files, and more may have been added.
     *
     * @param known the recorded range of entries; not empty
     * @param logStart offset of the log's first byte
     */
    boolean lacksFiles(Queues.Extent known, long logStart) throws IOException {
        if (!index.lacksFiles(known, logStart)) {
            return false;
        }
        BatchIndex batches = directories.batchIndex(name);
        try {
            return batches.lacksFiles(known, logStart);
        } finally {
            batches.entries().files().close();
        }
    }

    /**
     * The first offset with a message.
     *
     * @param logStart the start of the log at the time of the search
     * @param physical the log offset of the message; negative if there was none
     */
    private record Minimum(long logStart, long offset, long physical) {
        static final Minimum UNKNOWN = new Minimum(-1, -1, -1);
    }
}
