package io.pharos.store.internal.queue;

import io.pharos.store.internal.log.PendingRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index of one queue: the commit log position of each message, in queue offset order. The newest entries stay in
 * memory until {@link #write} writes them to their file. That happens only after their messages are flushed, so a file
 * never has an entry whose message a crash could lose.
 *
 * <p>An entry has 20 bytes, as in Apache RocketMQ: physical offset 8, size 4, tags code 8. Thread-safe. Only the log
 * writer appends, and one thread at a time changes the files. All sends wait for the log writer, so no disk I/O happens
 * under this lock, except when a queue is opened.
 */
public final class ConsumeQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumeQueue.class);
    private static final int ENTRY = Entries.BYTES;
    private static final int INITIAL_TAIL_BYTES = 8 * ENTRY;
    private static final int MAX_IDLE_TAIL_BYTES = 64 * ENTRY;
    private static final int BLOCK = 512;

    private final QueueKey name;
    private final int fileEntries;
    private final QueueFiles files;

    /** Counts the entries of all queues that are only in memory. */
    private final AtomicLong inMemory;

    /** Entries from {@link #written} on, big-endian; guarded by this. */
    private ByteBuffer tail = ByteBuffer.allocate(INITIAL_TAIL_BYTES);

    /** See {@link #endAtStart()}. */
    private volatile long endAtStart;

    /** Whether the queue is registered as having entries that are only in memory; guarded by this. */
    private boolean isRegistered;

    /** Offset of the first entry that is in memory only; guarded by this. */
    private long written;

    /** Offset of the next entry. */
    private volatile long next;

    /** Offset after the last entry that is visible to consumers. */
    private volatile long readable;

    /** Offset of the first entry that a file has. */
    private volatile long first;

    private volatile Minimum minimum = new Minimum(-1, 0, -1);

    /** The log offset of the first message whose entry was written but may not be flushed. */
    private long unsyncedFrom = Long.MAX_VALUE;

    /** Offset after the last flushed entry. */
    private volatile long synced;

    /** Whether a file has lost entries. Checkpoints do not cover anything that is written afterwards. */
    private boolean lost;

    private volatile boolean deleted;

    /**
     * Creates an empty queue.
     *
     * @param inMemory counts the entries of all queues that are only in memory
     */
    public ConsumeQueue(QueueKey name, Path directory, int fileEntries, OpenFiles openFiles, AtomicLong inMemory) {
        this.name = name;
        this.fileEntries = fileEntries;
        this.inMemory = inMemory;
        files = new QueueFiles(directory, fileEntries, openFiles);
    }

    public QueueKey name() {
        return name;
    }

    /** Offset of the next message. */
    public long next() {
        return next;
    }

    /** Offset of the first entry; its message may be gone from the log. */
    public long first() {
        return first;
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
        synchronized (this) {
            if (readable >= written) {
                long to = readable;
                while (to < next && tail.getLong((int) (to - written) * ENTRY) < physical) {
                    to++;
                }
                readable = to;
                return to > from;
            }
        }
        readable = QueueSearch.search(this, from, next, physical, Entries::physical);
        return readable > from;
    }

    /** The queue offset after the last message that is before an offset of the log. */
    public long endBefore(long physical) throws IOException {
        return QueueSearch.search(this, first, next, physical, Entries::physical);
    }

    /** Whether a message is at or after an offset of the log. */
    public boolean hasMessageFrom(long physical) throws IOException {
        return firstAtOrAfter(physical, first).physical >= 0;
    }

    /** The log offset that the first entry's message has or had; negative without messages. */
    long firstPhysical() throws IOException {
        return firstAtOrAfter(0, first).physical;
    }

    /** Offset of the first message that was or will be stored after the store was opened. */
    public long endAtStart() {
        return endAtStart;
    }

    /** Records the current end as {@link #endAtStart()}. */
    public void start() {
        endAtStart = next;
    }

    /** Offset after the last entry that survives any crash. */
    public long synced() {
        return synced;
    }

    /** The range of entries on disk. */
    Queues.Extent extent() {
        Queues.Extent extent = new Queues.Extent(first, synced);
        return isCorrupt() ? extent.asCorrupt() : extent;
    }

    /** Marks the files as permanently incomplete, so that the next startup rebuilds them. */
    public void markCorrupt() {
        files.markCorrupt();
    }

    public boolean isCorrupt() {
        return files.isCorrupt();
    }

    /** Initializes the queue by searching its files for the last entry. */
    public void loadFromFiles() throws IOException {
        List<Long> starts = files.starts();
        if (starts.isEmpty()) {
            begin(0);
            return;
        }
        int last = starts.size() - 1;
        long end = starts.get(last);
        // An empty last file may follow one that is not full.
        while (last >= 0) {
            end = lastEntry(starts.get(last));
            if (end > starts.get(last)) {
                break;
            }
            last--;
        }
        begin(last < 0 ? starts.get(0) : end);
        first = starts.get(0);
        minimum = Minimum.UNKNOWN;
    }

    /** Makes the queue empty, starting at an offset. */
    public synchronized void begin(long offset) {
        first = offset;
        next = offset;
        readable = offset;
        written = offset;
        synced = offset;
        minimum = new Minimum(-1, offset, -1);
        keep(0);
    }

    /** Keeps the given number of entries in memory, and drops the newer ones. */
    private void keep(int entries) {
        inMemory.addAndGet(entries - tail.position() / ENTRY);
        tail.position(entries * ENTRY);
    }

    /** Reserves memory, so that adding this many entries cannot fail. */
    public synchronized void ensureCapacity(int entries) {
        if (tail.remaining() < entries * ENTRY) {
            ByteBuffer larger = ByteBuffer.allocate(Math.max(tail.capacity() * 2, tail.position() + entries * ENTRY));
            tail.flip();
            larger.put(tail);
            tail = larger;
        }
    }

    /**
     * Adds the entry of the next message.
     *
     * @return whether the caller must register this queue for writing
     */
    public synchronized boolean append(long physical, int size, long tagsCode) {
        ensureCapacity(1);
        tail.putLong(physical).putInt(size).putLong(tagsCode);
        return added(1);
    }

    /** Adds the entries of records that start at a log offset. Returns as {@link #append(long, int, long)}. */
    synchronized boolean append(PendingRecords records, long physical, long storeMillis) {
        ensureCapacity(records.count());
        int entries = 0;
        long at = physical;
        for (int i = 0; i < records.count(); i++) {
            if (records.isQueued(i)) {
                tail.putLong(at).putInt(records.size(i)).putLong(records.queueCode(i, storeMillis));
                entries++;
            }
            at += records.size(i);
        }
        return entries > 0 && added(entries);
    }

    private synchronized boolean added(int entries) {
        next = next + entries;
        inMemory.addAndGet(entries);
        boolean needsRegistration = !isRegistered;
        isRegistered = true;
        return needsRegistration;
    }

    /**
     * Reads entries.
     *
     * @param from a queue offset at or after {@link #first()}
     * @param to the offset after the last entry to read
     * @param into receives as many entries as exist and fit
     */
    public void read(long from, long to, Entries into) throws IOException {
        ByteBuffer target = into.begin(from);
        long limit;
        long inFiles;
        synchronized (this) {
            limit = Math.max(from, Math.min(Math.min(to, next), from + target.remaining() / ENTRY));
            inFiles = Math.min(limit, written);
            long at = Math.max(from, inFiles);
            if (at < limit) {
                target.put((int) (at - from) * ENTRY, tail, (int) (at - written) * ENTRY, (int) (limit - at) * ENTRY);
            }
        }
        long at = from;
        while (at < inFiles) {
            long end = Math.min(inFiles, files.end(at));
            if (!files.read(at, (int) (end - at), target)) {
                // The file is missing, so the caller gets fewer entries than it requested.
                into.end();
                return;
            }
            at = end;
        }
        target.position((int) (limit - from) * ENTRY);
        into.end();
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
                before = first;
                known = firstAtOrAfter(logStart, Math.max(before, from));
            } while (before != first);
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
        long end = next;
        long at = QueueSearch.search(this, from, end, physical, Entries::physical);
        do {
            read(at, end, block);
            for (int i = 0; i < block.count(); i++) {
                if (block.size(i) != Entries.HOLE) {
                    return new Minimum(physical, block.offset(i), block.physical(i));
                }
            }
            at += block.count();
        } while (block.count() > 0);
        return new Minimum(physical, at, -1);
    }

    /**
     * Writes entries from memory to their files.
     *
     * @param before only entries of messages before this log offset are written
     */
    public void write(long before) throws IOException {
        for (ByteBuffer part = ready(before); part.hasRemaining(); part = ready(before)) {
            int entries = part.remaining() / ENTRY;
            if (!deleted) {
                unsyncedFrom = Math.min(unsyncedFrom, firstMessage(part));
                if (written == first) {
                    // Even if the file exists: a full disk or a power failure may have left only part of the filler.
                    files.fillBefore(first);
                }
                files.write(written, part);
                if (written + entries == files.end(written)) {
                    // Only readers return to a full file, so it is flushed now.
                    force(written);
                    files.syncDirectory();
                }
            }
            drop(entries);
        }
    }

    /** Returns the next entries to write, all for one file. They do not change until they are dropped. */
    private synchronized ByteBuffer ready(long before) {
        int maxBytes = (int) Math.min(tail.position(), (files.end(written) - written) * ENTRY);
        int end = 0;
        while (end < maxBytes && (deleted || tail.getLong(end) < before)) {
            end += ENTRY;
        }
        return tail.slice(0, end);
    }

    /** Drops the first entries from memory after they have been written. */
    private synchronized void drop(int entries) {
        tail.flip().position(entries * ENTRY);
        tail.compact();
        written += entries;
        inMemory.addAndGet(-entries);
        if (tail.capacity() > MAX_IDLE_TAIL_BYTES && tail.position() == 0) {
            tail = ByteBuffer.allocate(INITIAL_TAIL_BYTES);
        }
    }

    /** The log offset of the first message in some entries; {@link Long#MAX_VALUE} if all are holes. */
    private static long firstMessage(ByteBuffer entries) {
        for (int at = 0; at < entries.limit(); at += ENTRY) {
            if (entries.getInt(at + Long.BYTES) != Entries.HOLE) {
                return entries.getLong(at);
            }
        }
        return Long.MAX_VALUE;
    }

    /** Whether all entries are in files. If so, the next append registers the queue for writing again. */
    synchronized boolean isWritten() {
        isRegistered = !deleted && tail.position() > 0;
        return !isRegistered;
    }

    /**
     * Flushes the written entries.
     *
     * @param directories receives the topic's directory if it must be flushed too, because this queue's directory may
     *     be new
     */
    public void sync(Set<Path> directories) throws IOException {
        if (synced == written || deleted || lost) {
            return;
        }
        force(Math.max(first, written - 1));
        files.syncNames(directories);
        if (!lost) {
            unsyncedFrom = Long.MAX_VALUE;
            synced = written;
        }
    }

    /**
     * Treats a written entry and all later ones as unflushed until the next {@link #sync}, because the process that
     * wrote them may have been killed before it flushed them.
     *
     * @param physical the log offset of the entry's message
     */
    public void markUnsynced(long offset, long physical) throws IOException {
        if (offset < first || offset >= synced) {
            return;
        }
        synced = offset;
        unsyncedFrom = Math.min(unsyncedFrom, physical);
        files.markNamesUnsynced();
        if (written == files.start(written)) {
            // As after the write that filled the file: no later flush covers it.
            force(written - 1);
            files.syncDirectory();
        }
    }

    /** Flushes a file. After a failed flush, checks whether the kernel has dropped entries. */
    private void force(long offset) throws IOException {
        boolean isRetry = files.hasFailedFlush(offset);
        files.force(offset);
        if (isRetry
                && !lost
                && lacksEntries(Math.max(synced, files.start(offset)), Math.min(written, files.end(offset)))) {
            lost = true;
            LOG.error("disk lost consume queue entries; restart the broker to rebuild them queue=[{}]", name);
        }
    }

    private boolean lacksEntries(long from, long to) throws IOException {
        Entries block = new Entries(BLOCK);
        for (long at = from; at < to; at += block.count()) {
            read(at, to, block);
            for (int i = 0; i < block.count(); i++) {
                if (block.size(i) == 0) {
                    return true;
                }
            }
            if (block.count() == 0) {
                return true;
            }
        }
        return false;
    }

    /** The log offset of the first message whose entry a crash may lose; {@link Long#MAX_VALUE} if there is none. */
    public synchronized long unsyncedFrom() {
        if (deleted) {
            return Long.MAX_VALUE;
        }
        return Math.min(unsyncedFrom, firstMessage(tail.slice(0, tail.position())));
    }

    /**
     * Removes the entries from an offset on, also from the files, so that they are not mistaken for valid ones later.
     *
     * @param offset not before {@link #first()}
     */
    public synchronized void truncate(long offset) throws IOException {
        for (long start : files.starts()) {
            if (start >= offset && start > first) {
                files.delete(start);
            } else if (start + fileEntries > offset) {
                files.truncate(Math.max(start, offset));
            }
        }
        if (offset < written) {
            written = offset;
            synced = Math.min(synced, offset);
            keep(0);
        } else {
            keep((int) (offset - written));
        }
        next = offset;
        readable = Math.min(readable, offset);
        endAtStart = Math.min(endAtStart, offset);
        if (synced == written) {
            unsyncedFrom = Long.MAX_VALUE;
        }
        minimum = Minimum.UNKNOWN;
    }

    /** Removes all entries and files. The next entry has offset 0. */
    public void clear() throws IOException {
        files.deleteAll();
        begin(0);
    }

    /** Whether entries are in more than one file. */
    boolean hasOldFiles() {
        return new Queues.Extent(first, next).hasOldFiles(fileEntries);
    }

    /** Deletes files whose last entry is before an offset; the last file stays. */
    public void dropBefore(long offset) throws IOException {
        List<Long> starts = files.starts();
        for (int i = 0; i < starts.size() - 1 && starts.get(i + 1) <= Math.min(offset, written); i++) {
            first = starts.get(i + 1);
            files.delete(starts.get(i));
        }
    }

    /** Whether its topic was deleted. */
    public boolean isDeleted() {
        return deleted;
    }

    /** Marks the topic as deleted: no more messages arrive, and nothing is written. */
    void markDeleted() {
        deleted = true;
    }

    /** Deletes the files. */
    void destroy() throws IOException {
        markDeleted();
        files.deleteAll();
    }

    /** Closes the open file. It is reopened when needed. */
    void closeFile() {
        files.close();
    }

    /**
     * Whether files, or the end of the last one, are missing. Since the extent was recorded, retention may have deleted
     * the first files, and more may have been added.
     *
     * @param known the recorded range of entries; not empty
     * @param logStart offset of the log's first byte
     */
    boolean lacksFiles(Queues.Extent known, long logStart) throws IOException {
        List<Long> starts = files.starts();
        long last = known.next() - 1;
        if (starts.isEmpty() || starts.get(starts.size() - 1) < files.start(last)) {
            return true;
        }
        long begin = starts.get(0);
        boolean hasGap = starts.get(starts.size() - 1) - begin >= (long) starts.size() * fileEntries;
        if (hasGap || (begin <= last && lastEntry(files.start(last)) <= last)) {
            return true;
        }
        return begin > known.first() && (logStart == 0 || isAfterLogStart(begin, logStart));
    }

    /** Whether an entry's message is after the log's first one, so that the log may still have its predecessor. */
    private boolean isAfterLogStart(long offset, long logStart) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(ENTRY);
        return files.read(offset, 1, one) && one.getLong(0) > logStart;
    }

    /** Whether a file has an entry at an offset. */
    private boolean isInFile(long offset) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(ENTRY);
        return files.read(offset, 1, one) && one.getInt(Long.BYTES) > 0;
    }

    /**
     * Returns the offset after a file's last entry. Entries have a positive size; the unused space after them has none.
     */
    private long lastEntry(long start) throws IOException {
        long low = start;
        long high = start + fileEntries;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (isInFile(middle)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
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
