package io.pharos.store.queue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entries of one queue, addressed by their index. Each has a fixed size, and starts with the log offset and the
 * size of its record. The newest entries stay in memory until {@link #write} writes them to their file. That happens
 * only after their records are flushed, so a file never has an entry whose record a crash could lose.
 *
 * <p>Thread-safe. Only the log writer appends, and one thread at a time changes the files. All sends wait for the log
 * writer, so no disk I/O happens under this lock, except when a queue is opened or truncated.
 */
final class EntryLog {
    private static final Logger LOG = LoggerFactory.getLogger(EntryLog.class);
    private static final int INITIAL_TAIL_ENTRIES = 8;
    private static final int MAX_IDLE_TAIL_ENTRIES = 64;
    private static final int BLOCK = 512;

    private final QueueKey name;
    private final QueueFiles files;
    private final int entryBytes;

    /** Counts the entries of all queues that are only in memory. */
    private final AtomicLong inMemory;

    /** Entries from {@link #written} on, big-endian; guarded by this. */
    private ByteBuffer tail;

    /** Whether the queue is registered as having entries that are only in memory; guarded by this. */
    private boolean isRegistered;

    /** Index of the first entry that is in memory only; guarded by this. */
    private long written;

    /** Index of the next entry. */
    private volatile long next;

    /** Index of the first entry that a file has. */
    private volatile long first;

    /** The log offset of the first message whose entry was written but may not be flushed. */
    private long unsyncedFrom = Long.MAX_VALUE;

    /** Index after the last flushed entry. */
    private volatile long synced;

    /** Whether a file has lost entries. Checkpoints do not cover anything that is written afterwards. */
    private boolean lost;

    private volatile boolean deleted;

    EntryLog(QueueKey name, QueueFiles files, AtomicLong inMemory) {
        this.name = name;
        this.files = files;
        this.inMemory = inMemory;
        entryBytes = files.entryBytes();
        tail = ByteBuffer.allocate(INITIAL_TAIL_ENTRIES * entryBytes);
    }

    QueueFiles files() {
        return files;
    }

    long first() {
        return first;
    }

    long next() {
        return next;
    }

    long synced() {
        return synced;
    }

    synchronized long written() {
        return written;
    }

    /** Searches the files for the last entry. Returns false if there is no file. */
    boolean loadFromFiles() throws IOException {
        List<Long> starts = files.starts();
        if (starts.isEmpty()) {
            begin(0);
            return false;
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
        return true;
    }

    /** Drops all entries from memory, and starts at an index. */
    synchronized void begin(long index) {
        first = index;
        next = index;
        written = index;
        synced = index;
        keep(0);
    }

    /** Keeps the given number of entries in memory, and drops the newer ones. */
    private void keep(int entries) {
        inMemory.addAndGet(entries - tail.position() / entryBytes);
        tail.position(entries * entryBytes);
    }

    /** Reserves memory, so that adding this many entries cannot fail. */
    synchronized void ensureCapacity(int entries) {
        if (tail.remaining() < entries * entryBytes) {
            ByteBuffer larger =
                    ByteBuffer.allocate(Math.max(tail.capacity() * 2, tail.position() + entries * entryBytes));
            tail.flip();
            larger.put(tail);
            tail = larger;
        }
    }

    /**
     * Adds the entries that a writer puts into a buffer.
     *
     * @return whether the caller must register this queue for writing
     */
    synchronized boolean append(int maxEntries, Consumer<ByteBuffer> writer) {
        ensureCapacity(maxEntries);
        int before = tail.position();
        writer.accept(tail);
        int entries = (tail.position() - before) / entryBytes;
        next = next + entries;
        inMemory.addAndGet(entries);
        boolean needsRegistration = !isRegistered && entries > 0;
        isRegistered |= needsRegistration;
        return needsRegistration;
    }

    /** The index of the first entry from {@code from} on that is at or after a log offset; -1 if that needs a file. */
    synchronized long endInMemory(long from, long physical) {
        if (from < written) {
            return -1;
        }
        long to = from;
        while (to < next && tail.getLong((int) (to - written) * entryBytes) < physical) {
            to++;
        }
        return to;
    }

    /** Reads as many entries of a range as exist and fit into a cleared buffer. Its position moves to their end. */
    void read(long from, long to, ByteBuffer target) throws IOException {
        long limit;
        long inFiles;
        synchronized (this) {
            limit = Math.max(from, Math.min(Math.min(to, next), from + target.remaining() / entryBytes));
            inFiles = Math.min(limit, written);
            long at = Math.max(from, inFiles);
            if (at < limit) {
                target.put(
                        (int) (at - from) * entryBytes,
                        tail,
                        (int) (at - written) * entryBytes,
                        (int) (limit - at) * entryBytes);
            }
        }
        long at = from;
        while (at < inFiles) {
            long end = Math.min(inFiles, files.end(at));
            if (!files.read(at, (int) (end - at), target)) {
                // The file is missing, so the caller gets fewer entries than it requested.
                return;
            }
            at = end;
        }
        target.position((int) (limit - from) * entryBytes);
    }

    /**
     * Writes entries from memory to their files.
     *
     * @param before only entries of messages before this log offset are written
     */
    void write(long before) throws IOException {
        for (ByteBuffer part = ready(before); part.hasRemaining(); part = ready(before)) {
            int entries = part.remaining() / entryBytes;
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
        int maxBytes = (int) Math.min(tail.position(), (files.end(written) - written) * entryBytes);
        int end = 0;
        while (end < maxBytes && (deleted || tail.getLong(end) < before)) {
            end += entryBytes;
        }
        return tail.slice(0, end);
    }

    /** Drops the first entries from memory after they have been written. */
    private synchronized void drop(int entries) {
        tail.flip().position(entries * entryBytes);
        tail.compact();
        written += entries;
        inMemory.addAndGet(-entries);
        if (tail.capacity() > MAX_IDLE_TAIL_ENTRIES * entryBytes && tail.position() == 0) {
            tail = ByteBuffer.allocate(INITIAL_TAIL_ENTRIES * entryBytes);
        }
    }

    /** The log offset of the first message in some entries; {@link Long#MAX_VALUE} if all are holes. */
    private long firstMessage(ByteBuffer entries) {
        for (int at = 0; at < entries.limit(); at += entryBytes) {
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
    void sync(Set<Path> directories) throws IOException {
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
    void markUnsynced(long index, long physical) throws IOException {
        if (index < first || index >= synced) {
            return;
        }
        synced = index;
        unsyncedFrom = Math.min(unsyncedFrom, physical);
        files.markNamesUnsynced();
        if (written == files.start(written)) {
            // As after the write that filled the file: no later flush covers it.
            force(written - 1);
            files.syncDirectory();
        }
    }

    /** Flushes a file. After a failed flush, checks whether the kernel has dropped entries. */
    private void force(long index) throws IOException {
        boolean isRetry = files.hasFailedFlush(index);
        files.force(index);
        if (isRetry
                && !lost
                && lacksEntries(Math.max(synced, files.start(index)), Math.min(written, files.end(index)))) {
            lost = true;
            LOG.error("disk lost consume queue entries; restart the broker to rebuild them queue=[{}]", name);
        }
    }

    private boolean lacksEntries(long from, long to) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(BLOCK * entryBytes);
        for (long at = from; at < to; at += block.position() / entryBytes) {
            read(at, to, block.clear());
            for (int entry = 0; entry < block.position(); entry += entryBytes) {
                if (block.getInt(entry + Long.BYTES) == 0) {
                    return true;
                }
            }
            if (block.position() == 0) {
                return true;
            }
        }
        return false;
    }

    /** The log offset of the first message whose entry a crash may lose; {@link Long#MAX_VALUE} if there is none. */
    synchronized long unsyncedFrom() {
        if (deleted) {
            return Long.MAX_VALUE;
        }
        return Math.min(unsyncedFrom, firstMessage(tail.slice(0, tail.position())));
    }

    /**
     * Removes the entries from an index on, also from the files, so that they are not mistaken for valid ones later.
     *
     * @param index not before {@link #first()}
     */
    synchronized void truncate(long index) throws IOException {
        for (long start : files.starts()) {
            if (start >= index && start > first) {
                files.delete(start);
            } else if (start + files.fileEntries() > index) {
                files.truncate(Math.max(start, index));
            }
        }
        if (index < written) {
            written = index;
            synced = Math.min(synced, index);
            keep(0);
        } else {
            keep((int) (index - written));
        }
        next = index;
        if (synced == written) {
            unsyncedFrom = Long.MAX_VALUE;
        }
    }

    /** Removes all entries and files. The next entry has index 0. */
    void clear() throws IOException {
        files.deleteAll();
        begin(0);
    }

    /** Whether entries are in more than one file. */
    boolean hasOldFiles() {
        return new Queues.Extent(first, next).hasOldFiles(files.fileEntries());
    }

    /** The index of the first entry that {@link #dropBefore} would keep. */
    long firstKept(long index) {
        return Math.max(first, files.start(Math.max(0, Math.min(index, written() - 1))));
    }

    /** Deletes files whose last entry is before an index; the last file stays. */
    void dropBefore(long index) throws IOException {
        List<Long> starts = files.starts();
        for (int i = 0; i < starts.size() - 1 && starts.get(i + 1) <= Math.min(index, written); i++) {
            first = starts.get(i + 1);
            files.delete(starts.get(i));
        }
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

    /** Whether a file is missing between two others. */
    boolean hasGap() throws IOException {
        List<Long> starts = files.starts();
        return !starts.isEmpty() && starts.getLast() - starts.get(0) >= (long) starts.size() * files.fileEntries();
    }

    /** Whether an entry's message is after the log's first one, so that the log may still have its predecessor. */
    boolean isAfterLogStart(long index, long logStart) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(entryBytes);
        return files.read(index, 1, one) && one.getLong(0) > logStart;
    }

    /** Whether a file has an entry at an index. */
    private boolean isInFile(long index) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(entryBytes);
        return files.read(index, 1, one) && one.getInt(Long.BYTES) > 0;
    }

    /**
     * Returns the index after a file's last entry. Entries have a positive size; the unused space after them has none.
     */
    long lastEntry(long start) throws IOException {
        long low = start;
        long high = start + files.fileEntries();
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
}
