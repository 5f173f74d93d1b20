package io.pharos.store.index;

import io.pharos.store.file.FileReads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One file of the key index: a hash table whose chains link each entry to the previous one. All numbers are
 * big-endian.
 *
 * <pre>
 * header  beginMillis 8 | endMillis 8 | begin 8 | end 8 | usedSlots 4 | next 4, see {@link IndexHeader}
 * slots   number of the newest entry 4, 0 for none; as many as the settings say
 * entries hash 4 | offset in the log 8 | seconds since beginMillis 4 | entry before it in its slot 4; from number 1 on
 * </pre>
 *
 * <p>Thread-safe; only one caller at a time may add. Source of the format: Apache RocketMQ's {@code IndexFile}.
 */
public final class IndexFile {
    static final int SLOT = 4;
    static final int ENTRY = 20;

    private static final int PHYSICAL_AT = 4;
    private static final int SECONDS_AT = 12;
    private static final int PREVIOUS_AT = 16;
    private static final int MILLIS = 1000;

    /** The number of chain entries that a search scans before it releases the lock. */
    private static final int SCAN_BATCH = 500;

    /** Marks the start of a chain; higher than any entry number. */
    private static final int CHAIN_START = Integer.MAX_VALUE;

    private final Path path;
    private final IndexLayout settings;

    /** Allows many readers or one writer, and prevents access to a deleted file. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    /** A read-only mapping of the whole file. */
    private final ByteBuffer map;

    private volatile IndexHeader header;

    /** The changes that are not in the file yet; null if the file is sealed. Guarded by the lock. */
    private @Nullable IndexAppender appender;

    private boolean deleted;

    private IndexFile(Path path, IndexLayout settings, ByteBuffer map, IndexHeader header) {
        this.path = path;
        this.settings = settings;
        this.map = map;
        this.header = header;
    }

    /** The size of a file in bytes. */
    public static long bytes(int hashSlots, int entries) {
        return entryAt(hashSlots, entries);
    }

    private static long entryAt(int hashSlots, int number) {
        return IndexHeader.BYTES + (long) SLOT * hashSlots + (long) ENTRY * number;
    }

    private static int slotAt(IndexLayout settings, int hash) {
        return IndexHeader.BYTES + SLOT * (hash % settings.hashSlots());
    }

    /**
     * Creates a file to append to, replacing any that an earlier attempt has left.
     *
     * @param begin the log offset of the file's first message
     */
    public static IndexFile create(Path path, IndexLayout settings, long begin, long beginMillis) throws IOException {
        FileChannel created = FileChannel.open(
                path, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        try (created) {
            created.write(ByteBuffer.allocate(1), settings.fileBytes() - 1L);
            IndexFile file = open(path, settings);
            file.header = new IndexHeader(beginMillis, beginMillis, begin, begin, 0, 1);
            file.openForAppend();
            return file;
        } catch (IOException | RuntimeException failure) {
            // The next attempt has the same name.
            Files.delete(path);
            throw failure;
        }
    }

    /** Opens a file whose size matches the settings. */
    public static IndexFile open(Path path, IndexLayout settings) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            ByteBuffer map = channel.map(FileChannel.MapMode.READ_ONLY, 0, settings.fileBytes());
            FileReads.load(channel, 0, IndexHeader.BYTES);
            IndexFile file = new IndexFile(path, settings, map, IndexHeader.read(map));
            // Loads the entries that isPlausible() checks.
            file.load(channel, 1);
            file.load(channel, file.header.next() - 1);
            return file;
        }
    }

    private void load(FileChannel channel, int number) throws IOException {
        long at = entryAt(settings.hashSlots(), number);
        FileReads.load(channel, at, at + ENTRY);
    }

    public Path path() {
        return path;
    }

    IndexHeader header() {
        return header;
    }

    /** Whether this many entries fit. An empty file accepts any number, and stores as many as it can. */
    public boolean hasCapacityFor(int entries) {
        int next = header.next();
        return next == 1 || next + entries <= settings.fileEntries();
    }

    /** Whether the file is complete and no longer appended to. */
    boolean isSealed() {
        lock.readLock().lock();
        try {
            return appender == null;
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Whether the header agrees with the first and last entries. It does not if part of the file is missing. */
    boolean isPlausible() {
        IndexHeader now = header;
        return now.next() > 1
                && now.next() <= settings.fileEntries()
                && now.begin() <= now.end()
                && physical(1) == now.begin()
                && physical(now.next() - 1) == now.end();
    }

    /** Opens the file for appending after its existing entries. */
    void openForAppend() throws IOException {
        lock.writeLock().lock();
        try {
            if (appender == null) {
                appender = new IndexAppender(path, settings, header.next());
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Opens the file for appending after a crash. The slots are rebuilt from the entries, up to the first entry that is
     * inconsistent with the earlier ones.
     *
     * @param logEnd entries of messages from this offset on are truncated
     * @throws IOException if the file cannot be read or written; it must then be deleted
     */
    void recoverForAppend(long logEnd) throws IOException {
        lock.writeLock().lock();
        try {
            IndexHeader stored = header;
            IndexAppender recovered = new IndexAppender(path, settings, stored.next());
            appender = recovered;
            recovered.loadEntries();
            recovered.clearSlots();
            long last = stored.begin();
            int used = 0;
            int number = 1;
            for (; number < stored.next() && number < settings.fileEntries(); number++) {
                int hash = field(number, 0);
                long physical = physical(number);
                int before = field(number, PREVIOUS_AT);
                if (hash < 0
                        || physical < last
                        || physical >= logEnd
                        || before != recovered.newest(slotAt(settings, hash))) {
                    break;
                }
                recovered.link(slotAt(settings, hash), number);
                used += before == 0 ? 1 : 0;
                last = physical;
            }
            recovered.startAt(number);
            if (number < stored.next()) {
                long latest = stored.beginMillis() + (number == 1 ? 0 : MILLIS * (1L + field(number - 1, SECONDS_AT)));
                header = stored.upTo(last, latest, used, number);
                // The header on disk must not refer to truncated entries once others have replaced them.
                recovered.sync(header);
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Adds the entries of a message, as many as fit.
     *
     * @param from the index of the first key to add
     * @return the index of the first key that was not added; the number of keys if all were
     */
    public int add(RecordKeys keys, int from, long physical, long storeMillis) throws IOException {
        lock.writeLock().lock();
        IndexAppender active = appender;
        IndexHeader before = header;
        int number = before.next();
        int used = before.usedSlots();
        try {
            if (active == null) {
                throw new IllegalStateException(path + " does not grow");
            }
            int seconds = secondsAt(storeMillis);
            int i = from;
            while (i < keys.count() && number < settings.fileEntries()) {
                used += addEntry(active, number, keys.hash(i), physical, seconds) ? 1 : 0;
                number++;
                i++;
            }
            return i;
        } finally {
            header = before.upTo(physical, storeMillis, used, number);
            lock.writeLock().unlock();
        }
    }

    /** Adds the entries of a batch, which must fit. */
    void add(BatchKeys batch) throws IOException {
        lock.writeLock().lock();
        IndexHeader before = header;
        int number = before.next();
        int used = before.usedSlots();
        long last = before.end();
        try {
            IndexAppender active = Objects.requireNonNull(appender);
            int seconds = secondsAt(batch.storeMillis());
            long physical = batch.from();
            int key = 0;
            for (int i = 0; i < batch.sizes().length; i++) {
                for (; key < batch.hashEnds()[i]; key++) {
                    used += addEntry(active, number, batch.hashes()[key], physical, seconds) ? 1 : 0;
                    number++;
                    last = physical;
                }
                physical += batch.sizes()[i];
            }
        } finally {
            header = number == before.next() ? before : before.upTo(last, batch.storeMillis(), used, number);
            lock.writeLock().unlock();
        }
    }

    /** Returns whether it is the first entry of its slot. */
    private boolean addEntry(IndexAppender active, int number, int hash, long physical, int seconds)
            throws IOException {
        int slot = slotAt(settings, hash);
        int newest = active.newest(slot);
        active.add(hash, physical, seconds, newest);
        active.link(slot, number);
        return newest == 0;
    }

    private int secondsAt(long storeMillis) {
        return (int) Math.max(0, Math.min((storeMillis - header.beginMillis()) / MILLIS, Integer.MAX_VALUE));
    }

    /** Whether the file may hold messages of a time range, to the second. */
    boolean mayHold(long fromMillis, long toMillis) {
        IndexHeader now = header;
        return now.endMillis() >= fromMillis && now.beginMillis() <= toMillis;
    }

    /**
     * Visits the offsets of the messages with a hash, newest first.
     *
     * @param fromMillis store time; messages more than a second older are skipped
     * @param toMillis store time; newer messages are skipped
     * @param visitor returns false to stop the search
     * @return false if the visitor stopped the search
     */
    public boolean find(int hash, long fromMillis, long toMillis, LongPredicate visitor) {
        LongBuffer offsets = LongBuffer.allocate(SCAN_BATCH);
        int last = CHAIN_START;
        while (last > 0) {
            last = collect(hash, fromMillis, toMillis, last, offsets.clear());
            offsets.flip();
            while (offsets.hasRemaining()) {
                // The visitor runs without the lock, because it may block on disk I/O and the writer must not.
                if (!visitor.test(offsets.get())) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Scans the next entries of a chain.
     *
     * @param last the number of the last scanned entry, or {@link #CHAIN_START}
     * @param into receives the matching offsets
     * @return the number of the last scanned entry; 0 if there are no more
     */
    private int collect(int hash, long fromMillis, long toMillis, int last, LongBuffer into) {
        lock.readLock().lock();
        try {
            if (deleted) {
                return 0;
            }
            IndexHeader now = header;
            int above = Math.min(last, now.next());
            int number = last == CHAIN_START ? newest(slotAt(settings, hash)) : field(last, PREVIOUS_AT);
            int left = SCAN_BATCH;
            // Entry numbers decrease along a chain. Anything else is corruption and ends the chain.
            while (number > 0 && number < above) {
                // Apache RocketMQ counts the seconds of the first entry from the end of the previous file.
                int seconds = number == 1 ? 0 : field(number, SECONDS_AT);
                long millis = now.beginMillis() + (long) seconds * MILLIS;
                if (millis + MILLIS <= fromMillis) {
                    return 0;
                }
                if (field(number, 0) == hash && millis <= toMillis) {
                    into.put(physical(number));
                }
                left--;
                if (left == 0) {
                    return number;
                }
                above = number;
                number = field(number, PREVIOUS_AT);
            }
            return 0;
        } finally {
            lock.readLock().unlock();
        }
    }

    private int newest(int slotAt) {
        IndexAppender active = appender;
        return active == null ? map.getInt(slotAt) : active.newest(slotAt);
    }

    private long physical(int number) {
        return (long) field(number, PHYSICAL_AT) << Integer.SIZE
                | (field(number, PHYSICAL_AT + Integer.BYTES) & 0xFFFF_FFFFL);
    }

    private int field(int number, int at) {
        IndexAppender active = appender;
        return active == null || active.has(number)
                ? map.getInt((int) entryAt(settings.hashSlots(), number) + at)
                : active.getInt(number, at);
    }

    /** Brings what was added to the disk; the slots stay in memory. */
    public void sync() throws IOException {
        IndexAppender active = writePending();
        if (active != null) {
            active.sync(header);
        }
    }

    /** Flushes everything in Apache RocketMQ's format. No more entries can be added. */
    void seal() throws IOException {
        IndexAppender active = writePending();
        if (active == null) {
            return;
        }
        active.writeSlots();
        active.sync(header);
        lock.writeLock().lock();
        try {
            appender = null;
        } finally {
            lock.writeLock().unlock();
        }
        active.close();
    }

    private @Nullable IndexAppender writePending() throws IOException {
        lock.writeLock().lock();
        try {
            IndexAppender active = appender;
            if (active != null) {
                active.write();
            }
            return active;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Moves the file to another path on the same disk, and stops using it. */
    public void moveTo(Path target) throws IOException {
        lock.writeLock().lock();
        try {
            Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
            deleted = true;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Deletes the file and frees its space at once, although it is still mapped. */
    public void delete() throws IOException {
        lock.writeLock().lock();
        try {
            deleted = true;
            IndexAppender active = appender;
            appender = null;
            if (active != null) {
                active.close();
            }
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                channel.truncate(0);
            }
            Files.delete(path);
        } finally {
            lock.writeLock().unlock();
        }
    }
}
