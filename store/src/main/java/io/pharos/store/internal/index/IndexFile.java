package io.pharos.store.internal.index;

import io.pharos.store.internal.file.FileReads;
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
 * One file of the key index: a hash table whose lists lead from each entry to the one before it. All numbers are
 * big-endian.
 *
 * <pre>
 * header  beginMillis 8 | endMillis 8 | begin 8 | end 8 | usedSlots 4 | next 4, see {@link IndexHeader}
 * slots   number of the newest entry 4, 0 for none; as many as the settings say
 * entries hash 4 | offset in the log 8 | seconds since beginMillis 4 | entry before it in its slot 4; from number 1 on
 * </pre>
 *
 * <p>Thread-safe; only one caller at a time may add. Source of the format: the original's {@code IndexFile}.
 */
public final class IndexFile {
    static final int SLOT = 4;
    static final int ENTRY = 20;

    private static final int PHYSICAL_AT = 4;
    private static final int SECONDS_AT = 12;
    private static final int BEFORE_AT = 16;
    private static final int MILLIS = 1000;

    /** Entries of a list that a search looks at before it lets others have the file. */
    private static final int LOOKED_AT_ONCE = 500;

    /** Where a list begins: before any number. */
    private static final int BEGIN = Integer.MAX_VALUE;

    private final Path path;
    private final IndexLayout settings;

    /** What is read by many is changed by one; a deleted file must not be touched. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    /** The whole file; only read. */
    private final ByteBuffer map;

    private volatile IndexHeader header;

    /** What is not in the file yet; null when it does not grow. Guarded by the lock. */
    private @Nullable IndexAppender growth;

    private boolean deleted;

    private IndexFile(Path path, IndexLayout settings, ByteBuffer map, IndexHeader header) {
        this.path = path;
        this.settings = settings;
        this.map = map;
        this.header = header;
    }

    /** Bytes of a file. */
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
     * Creates a file that can grow, in the place of one that an earlier try has left.
     *
     * @param begin offset of the first message whose keys it is for
     */
    public static IndexFile create(Path path, IndexLayout settings, long begin, long beginMillis) throws IOException {
        FileChannel created = FileChannel.open(
                path, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        try (created) {
            created.write(ByteBuffer.allocate(1), settings.fileBytes() - 1L);
            IndexFile file = open(path, settings);
            file.header = new IndexHeader(beginMillis, beginMillis, begin, begin, 0, 1);
            file.grow();
            return file;
        } catch (IOException | RuntimeException failure) {
            // The next attempt has the same name.
            Files.delete(path);
            throw failure;
        }
    }

    /** Opens a file that has the size that the settings say. */
    public static IndexFile open(Path path, IndexLayout settings) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            ByteBuffer map = channel.map(FileChannel.MapMode.READ_ONLY, 0, settings.fileBytes());
            FileReads.load(channel, 0, IndexHeader.BYTES);
            IndexFile file = new IndexFile(path, settings, map, IndexHeader.read(map));
            // What isPlausible() looks at.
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

    /** Whether so many entries fit; an empty file has room for any number, as far as it goes. */
    public boolean hasCapacityFor(int entries) {
        int next = header.next();
        return next == 1 || next + entries <= settings.fileEntries();
    }

    /** Whether all of it is in the file. */
    boolean isSealed() {
        lock.readLock().lock();
        try {
            return growth == null;
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Whether header, first and last entry agree, which they don't when a part of the file is missing. */
    boolean isPlausible() {
        IndexHeader now = header;
        return now.next() > 1
                && now.next() <= settings.fileEntries()
                && now.begin() <= now.end()
                && physical(1) == now.begin()
                && physical(now.next() - 1) == now.end();
    }

    /** Makes it possible to add entries behind those that are there. */
    void grow() throws IOException {
        lock.writeLock().lock();
        try {
            if (growth == null) {
                growth = new IndexAppender(path, settings, header.next());
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Makes it possible to add entries after a crash: what the slots say is worked out from the entries, which end where one
     * does not follow from those before it.
     *
     * @param logEnd entries of messages from here on are cut off
     * @throws IOException when it cannot be read or written; it is of no use then but to be deleted
     */
    void growAgain(long logEnd) throws IOException {
        lock.writeLock().lock();
        try {
            IndexHeader said = header;
            IndexAppender again = new IndexAppender(path, settings, said.next());
            growth = again;
            again.loadEntries();
            again.clearSlots();
            long last = said.begin();
            int used = 0;
            int number = 1;
            for (; number < said.next() && number < settings.fileEntries(); number++) {
                int hash = part(number, 0);
                long physical = physical(number);
                int before = part(number, BEFORE_AT);
                if (hash < 0
                        || physical < last
                        || physical >= logEnd
                        || before != again.newest(slotAt(settings, hash))) {
                    break;
                }
                again.link(slotAt(settings, hash), number);
                used += before == 0 ? 1 : 0;
                last = physical;
            }
            again.startAt(number);
            if (number < said.next()) {
                long latest = said.beginMillis() + (number == 1 ? 0 : MILLIS * (1L + part(number - 1, SECONDS_AT)));
                header = said.upTo(last, latest, used, number);
                // The file must not speak of what was cut off once there are others in its place.
                again.sync(header);
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Adds entries of a message, as long as there is room.
     *
     * @param from the first of the keys to be added
     * @return the first that was not added; the number of keys when all were
     */
    public int add(RecordKeys keys, int from, long physical, long storeMillis) throws IOException {
        lock.writeLock().lock();
        IndexAppender growing = growth;
        IndexHeader before = header;
        int number = before.next();
        int used = before.usedSlots();
        try {
            if (growing == null) {
                throw new IllegalStateException(path + " does not grow");
            }
            int seconds = secondsAt(storeMillis);
            int i = from;
            while (i < keys.count() && number < settings.fileEntries()) {
                used += addEntry(growing, number, keys.hash(i), physical, seconds) ? 1 : 0;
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
            IndexAppender growing = Objects.requireNonNull(growth);
            int seconds = secondsAt(batch.storeMillis());
            long physical = batch.from();
            int key = 0;
            for (int i = 0; i < batch.sizes().length; i++) {
                for (; key < batch.hashEnds()[i]; key++) {
                    used += addEntry(growing, number, batch.hashes()[key], physical, seconds) ? 1 : 0;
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
    private boolean addEntry(IndexAppender growing, int number, int hash, long physical, int seconds)
            throws IOException {
        int slot = slotAt(settings, hash);
        int newest = growing.newest(slot);
        growing.add(hash, physical, seconds, newest);
        growing.link(slot, number);
        return newest == 0;
    }

    private int secondsAt(long storeMillis) {
        return (int) Math.max(0, Math.min((storeMillis - header.beginMillis()) / MILLIS, Integer.MAX_VALUE));
    }

    /** Whether messages of a time may be in it; to the second. */
    boolean mayHold(long fromMillis, long toMillis) {
        IndexHeader now = header;
        return now.endMillis() >= fromMillis && now.beginMillis() <= toMillis;
    }

    /**
     * Gives the offsets of messages with a hash, the last one first.
     *
     * @param fromMillis store time; those that are more than a second older are left out
     * @param toMillis store time; those that are younger are left out
     * @param visitor gives false when it wants no more
     * @return false when it wanted no more
     */
    public boolean find(int hash, long fromMillis, long toMillis, LongPredicate visitor) {
        LongBuffer offsets = LongBuffer.allocate(LOOKED_AT_ONCE);
        int last = BEGIN;
        while (last > 0) {
            last = collect(hash, fromMillis, toMillis, last, offsets.clear());
            offsets.flip();
            while (offsets.hasRemaining()) {
                // It may wait for the disk, and whoever adds entries must not.
                if (!visitor.test(offsets.get())) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Looks at the next entries of a list.
     *
     * @param last number of the entry that was looked at last, or {@link #BEGIN}
     * @param into takes the offsets that are asked for
     * @return number of the entry that was looked at last; 0 when there are no more
     */
    private int collect(int hash, long fromMillis, long toMillis, int last, LongBuffer into) {
        lock.readLock().lock();
        try {
            if (deleted) {
                return 0;
            }
            IndexHeader now = header;
            int above = Math.min(last, now.next());
            int number = last == BEGIN ? newest(slotAt(settings, hash)) : part(last, BEFORE_AT);
            int left = LOOKED_AT_ONCE;
            // Numbers fall along a list; where they don't is damage, and the end.
            while (number > 0 && number < above) {
                // The original counts the seconds of the first entry from the end of the file before.
                int seconds = number == 1 ? 0 : part(number, SECONDS_AT);
                long millis = now.beginMillis() + (long) seconds * MILLIS;
                if (millis + MILLIS <= fromMillis) {
                    return 0;
                }
                if (part(number, 0) == hash && millis <= toMillis) {
                    into.put(physical(number));
                }
                left--;
                if (left == 0) {
                    return number;
                }
                above = number;
                number = part(number, BEFORE_AT);
            }
            return 0;
        } finally {
            lock.readLock().unlock();
        }
    }

    private int newest(int slotAt) {
        IndexAppender growing = growth;
        return growing == null ? map.getInt(slotAt) : growing.newest(slotAt);
    }

    private long physical(int number) {
        return (long) part(number, PHYSICAL_AT) << Integer.SIZE
                | (part(number, PHYSICAL_AT + Integer.BYTES) & 0xFFFF_FFFFL);
    }

    private int part(int number, int at) {
        IndexAppender growing = growth;
        return growing == null || growing.has(number)
                ? map.getInt((int) entryAt(settings.hashSlots(), number) + at)
                : growing.getInt(number, at);
    }

    /** Brings what was added to the disk; the slots stay in memory. */
    public void sync() throws IOException {
        IndexAppender growing = written();
        if (growing != null) {
            growing.sync(header);
        }
    }

    /** Brings all to the disk, in the original's form; the file does not grow any more. */
    void seal() throws IOException {
        IndexAppender growing = written();
        if (growing == null) {
            return;
        }
        growing.writeSlots();
        growing.sync(header);
        lock.writeLock().lock();
        try {
            growth = null;
        } finally {
            lock.writeLock().unlock();
        }
        growing.close();
    }

    private @Nullable IndexAppender written() throws IOException {
        lock.writeLock().lock();
        try {
            IndexAppender growing = growth;
            if (growing != null) {
                growing.write();
            }
            return growing;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Gives the file another place on the same disk; it is not used any more. */
    public void moveTo(Path place) throws IOException {
        lock.writeLock().lock();
        try {
            Files.move(path, place, StandardCopyOption.ATOMIC_MOVE);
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
            IndexAppender growing = growth;
            growth = null;
            if (growing != null) {
                growing.close();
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
