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
 * The index of one queue: for each message, in the order of queue offsets, where it is in the log. The newest entries
 * are in memory until {@link #write} takes them to their file, which happens only when their messages are on the disk: a
 * file never has an entry whose message a crash could take.
 *
 * <p>An entry has 20 bytes: physical offset 8, size 4, tags code 8, as the original's. Thread-safe; appending is the log's
 * writer's alone, and changing the files that of one thread at a time. The log's writer holds up all that is sent, so
 * nobody waits for the disk with this locked, but when a queue is opened.
 */
public final class ConsumeQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumeQueue.class);
    private static final int ENTRY = Entries.BYTES;
    private static final int FIRST_TAIL = 8 * ENTRY;
    private static final int LARGEST_IDLE_TAIL = 64 * ENTRY;
    private static final int BLOCK = 512;

    private final QueueKey name;
    private final int fileEntries;
    private final QueueFiles files;

    /** Entries of all queues that are in memory only. */
    private final AtomicLong inMemory;

    /** Entries from {@link #written} on, big-endian; guarded by this. */
    private ByteBuffer tail = ByteBuffer.allocate(FIRST_TAIL);

    /** What {@link #endAtStart()} gives. */
    private volatile long endAtStart;

    /** Whether it was said that there are entries in memory only; guarded by this. */
    private boolean listed;

    /** Offset of the first entry that is in memory only; guarded by this. */
    private long written;

    /** Offset of the next entry. */
    private volatile long next;

    /** Offset behind the last entry that consumers may know of. */
    private volatile long readable;

    /** Offset of the first entry that a file has. */
    private volatile long first;

    private volatile Minimum minimum = new Minimum(-1, 0, -1);

    /** Where in the log the first message is whose entry was written and may not be on the disk. */
    private long unsyncedFrom = Long.MAX_VALUE;

    /** Offset behind the last entry that is on the disk. */
    private volatile long synced;

    /** Whether a file lacks entries that it had: what is written from then on is not vouched for. */
    private boolean lost;

    private volatile boolean dead;

    /**
     * A queue without entries.
     *
     * @param inMemory counts the entries of all queues that are in memory only
     */
    public ConsumeQueue(QueueKey name, Path folder, int fileEntries, OpenFiles openFiles, AtomicLong inMemory) {
        this.name = name;
        this.fileEntries = fileEntries;
        this.inMemory = inMemory;
        files = new QueueFiles(folder, fileEntries, openFiles);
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

    /** Offset behind the last message that may be read. */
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

    /** Where in the log the message of the first entry is or was; negative without messages. */
    long firstPhysical() throws IOException {
        return firstAtOrAfter(0, first).physical;
    }

    /** Offset of the first message that came since the store was opened, whenever that was or will be. */
    public long endAtStart() {
        return endAtStart;
    }

    /** What comes from now on has come since the store was opened. */
    public void start() {
        endAtStart = next;
    }

    /** Offset behind the last entry that no crash takes. */
    public long synced() {
        return synced;
    }

    /** What it has on the disk. */
    Queues.Extent extent() {
        Queues.Extent extent = new Queues.Extent(first, synced);
        return isDamaged() ? extent.damaged() : extent;
    }

    /** Its files lack something for good: the next start has to build them again. */
    public void damage() {
        files.damage();
    }

    public boolean isDamaged() {
        return files.isDamaged();
    }

    /** Begins with what the files have, found by looking for their last entry. */
    public void loadFromFiles() throws IOException {
        List<Long> starts = files.starts();
        if (starts.isEmpty()) {
            begin(0);
            return;
        }
        int last = starts.size() - 1;
        long end = starts.get(last);
        // A last file without any entry may stand behind one that is not full.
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

    /** Begins without any entry. */
    public synchronized void begin(long offset) {
        first = offset;
        next = offset;
        readable = offset;
        written = offset;
        synced = offset;
        minimum = new Minimum(-1, offset, -1);
        keep(0);
    }

    /** Forgets the newest entries in memory, but for a number of them. */
    private void keep(int entries) {
        inMemory.addAndGet(entries - tail.position() / ENTRY);
        tail.position(entries * ENTRY);
    }

    /** Makes room in memory, so that as many entries can be added without fail. */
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
     * @return whether nobody knows yet that this queue has to be written
     */
    public synchronized boolean append(long physical, int size, long tagsCode) {
        ensureCapacity(1);
        tail.putLong(physical).putInt(size).putLong(tagsCode);
        return added(1);
    }

    /** As the other, for records that start at an offset of the log. */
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
        boolean news = !listed;
        listed = true;
        return news;
    }

    /**
     * Reads entries.
     *
     * @param from queue offset, at or behind {@link #first()}
     * @param to behind the last entry wanted
     * @param into takes as many as there are and it has room for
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
                // A file that is not there: whoever asked sees fewer entries than it could have.
                into.end();
                return;
            }
            at = end;
        }
        target.position((int) (limit - from) * ENTRY);
        into.end();
    }

    /**
     * Offset of the first entry of a message that the log still has; the next offset when there is none. Looks for it where
     * the log has lost the one that was the first.
     */
    public long min(long logStart) throws IOException {
        Minimum known = minimum;
        if (known.logStart != logStart && known.physical < logStart) {
            long from = known.offset;
            long before;
            do {
                // Files that are deleted meanwhile look like the queue's end.
                before = first;
                known = firstAtOrAfter(logStart, Math.max(before, from));
            } while (before != first);
            minimum = known;
        }
        return known.offset;
    }

    /** What {@link #min} gave last, without a look at the disk; negative when nobody has asked yet. */
    public long lastMin() {
        return minimum.offset;
    }

    /** The first offset from one on whose message is at or behind an offset of the log, or may be: its entry is lost. */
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
     * Takes entries in memory to their files.
     *
     * @param before only entries of messages that are before this offset of the log
     */
    public void write(long before) throws IOException {
        for (ByteBuffer part = ready(before); part.hasRemaining(); part = ready(before)) {
            int entries = part.remaining() / ENTRY;
            if (!dead) {
                unsyncedFrom = Math.min(unsyncedFrom, firstMessage(part));
                if (written == first) {
                    // Whatever the file has: a full disk or a loss of power may have left half of it.
                    files.fillBefore(first);
                }
                files.write(written, part);
                if (written + entries == files.end(written)) {
                    // Nobody comes back to a full file but readers.
                    force(written);
                    files.syncFolder();
                }
            }
            drop(entries);
        }
    }

    /** The entries in memory that may be written next, of one file; they stay as they are until they are dropped. */
    private synchronized ByteBuffer ready(long before) {
        int most = (int) Math.min(tail.position(), (files.end(written) - written) * ENTRY);
        int end = 0;
        while (end < most && (dead || tail.getLong(end) < before)) {
            end += ENTRY;
        }
        return tail.slice(0, end);
    }

    /** Forgets the first entries in memory, which a file has now. */
    private synchronized void drop(int entries) {
        tail.flip().position(entries * ENTRY);
        tail.compact();
        written += entries;
        inMemory.addAndGet(-entries);
        if (tail.capacity() > LARGEST_IDLE_TAIL && tail.position() == 0) {
            tail = ByteBuffer.allocate(FIRST_TAIL);
        }
    }

    /** Where in the log the first message of some entries is; MAX when all are holes. */
    private static long firstMessage(ByteBuffer entries) {
        for (int at = 0; at < entries.limit(); at += ENTRY) {
            if (entries.getInt(at + Long.BYTES) != Entries.HOLE) {
                return entries.getLong(at);
            }
        }
        return Long.MAX_VALUE;
    }

    /** Whether all entries are in files; from now on the next one is news again. */
    synchronized boolean isWritten() {
        listed = !dead && tail.position() > 0;
        return !listed;
    }

    /**
     * Brings to the disk what was written.
     *
     * @param folders takes the topic's when that may have got this queue's, to be brought to the disk too
     */
    public void sync(Set<Path> folders) throws IOException {
        if (synced == written || dead || lost) {
            return;
        }
        force(Math.max(first, written - 1));
        files.syncNames(folders);
        if (!lost) {
            unsyncedFrom = Long.MAX_VALUE;
            synced = written;
        }
    }

    /**
     * Vouches no more for an entry that a file has, nor for those behind it, until the next {@link #sync}: whoever wrote them may
     * have been killed before he brought them to the disk.
     *
     * @param physical where its message is in the log
     */
    public void doubt(long offset, long physical) throws IOException {
        if (offset < first || offset >= synced) {
            return;
        }
        synced = offset;
        unsyncedFrom = Math.min(unsyncedFrom, physical);
        files.doubtNames();
        if (written == files.start(written)) {
            // As when it was filled: nobody comes back to it.
            force(written - 1);
            files.syncFolder();
        }
    }

    /** Brings a file to the disk; what the disk has refused once, the system may have dropped since. */
    private void force(long offset) throws IOException {
        boolean again = files.isDoubtful(offset);
        files.force(offset);
        if (again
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

    /** Where in the log the first message is whose entry a crash may take; MAX when there is none. */
    public synchronized long unsyncedFrom() {
        if (dead) {
            return Long.MAX_VALUE;
        }
        return Math.min(unsyncedFrom, firstMessage(tail.slice(0, tail.position())));
    }

    /**
     * Forgets the entries from an offset on, in the files too, so that nobody takes them for good later.
     *
     * @param offset not before {@link #first()}
     */
    public synchronized void truncate(long offset) throws IOException {
        for (long start : files.starts()) {
            if (start >= offset && start > first) {
                files.delete(start);
            } else if (start + fileEntries > offset) {
                files.cut(Math.max(start, offset));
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

    /** Forgets all entries, in the files too; the next has offset 0. */
    public void beginAnew() throws IOException {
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
        return dead;
    }

    /** Its topic is deleted: no message comes any more, and nothing is written. */
    void markDeleted() {
        dead = true;
    }

    /** Deletes the files. */
    void destroy() throws IOException {
        markDeleted();
        files.deleteAll();
    }

    /** Lets go of the open file; it is opened again when needed. */
    void closeFile() {
        files.close();
    }

    /**
     * Whether files are missing, or the end of them. The first may have gone with their messages, and more may have come, since it
     * was noted what there is.
     *
     * @param known entries that there were; not empty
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
        return begin > known.first() && (logStart == 0 || isBehind(begin, logStart));
    }

    /** Whether the message of an entry in a file is behind the log's first one: then the one before it may be there too. */
    private boolean isBehind(long offset, long logStart) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(ENTRY);
        return files.read(offset, 1, one) && one.getLong(0) > logStart;
    }

    /** Whether a file has an entry at an offset. */
    private boolean isInFile(long offset) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(ENTRY);
        return files.read(offset, 1, one) && one.getInt(Long.BYTES) > 0;
    }

    /** Offset behind the last entry of a file: entries have a size, what follows them has none. */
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
     * @param logStart where the log began when it was looked for
     * @param physical where its message is in the log; negative when there was none
     */
    private record Minimum(long logStart, long offset, long physical) {
        static final Minimum UNKNOWN = new Minimum(-1, -1, -1);
    }
}
