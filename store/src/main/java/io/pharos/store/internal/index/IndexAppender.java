package io.pharos.store.internal.index;

import io.pharos.store.internal.file.FileReads;
import io.pharos.store.internal.file.FileWrites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;

/**
 * What an index file does not have yet, while it grows. Entries are written one behind the other. Slots are changed in
 * memory only, because keys dirty all their pages again and again; they get to the file with its last entry. Not
 * thread-safe.
 */
final class IndexAppender {
    private static final int PENDING_ENTRIES = 4096;
    private static final int PAGE = 4096;

    private final FileChannel channel;
    private final long entriesAt;

    /** Header and slots, as the file has them but for what was changed since. */
    private final ByteBuffer slots;

    /** Pages of the slots that the file has otherwise. */
    private final BitSet changed = new BitSet();

    private final ByteBuffer pending = ByteBuffer.allocate(PENDING_ENTRIES * IndexFile.ENTRY);

    /** Number of the first pending entry. */
    private int written;

    /** Whether the disk did not take the file when it was told to. */
    private boolean doubtful;

    /**
     * Goes on in a file.
     *
     * @param next number of the next entry
     */
    IndexAppender(Path file, IndexLayout settings, int next) throws IOException {
        entriesAt = IndexFile.bytes(settings.hashSlots(), 0);
        written = next;
        channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            slots = channel.map(FileChannel.MapMode.PRIVATE, 0, entriesAt);
            if (next > 1) {
                // A new file has no content that the disk would have to read.
                FileReads.load(channel, 0, entriesAt);
            }
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }

    /** Has the system read the entries of the file into memory, for whoever is about to look at them all. */
    void loadEntries() throws IOException {
        FileReads.load(channel, entriesAt, entriesAt + (long) written * IndexFile.ENTRY);
    }

    /** Forgets what the slots say. */
    void clearSlots() {
        for (int at = IndexHeader.BYTES; at < slots.capacity(); at += IndexFile.SLOT) {
            if (slots.getInt(at) != 0) {
                link(at, 0);
            }
        }
    }

    /** Entries before a number are in the file already. */
    void startAt(int next) {
        written = next;
    }

    /** Number of the newest entry of a slot, given by its place in the file; 0 for none. */
    int newest(int slotAt) {
        return slots.getInt(slotAt);
    }

    /** Makes an entry the newest of a slot. */
    void link(int slotAt, int number) {
        slots.putInt(slotAt, number);
        changed.set(slotAt / PAGE);
    }

    /** Adds an entry; when this fails, it was not added. */
    void add(int hash, long physical, int seconds, int before) throws IOException {
        if (!pending.hasRemaining()) {
            write();
        }
        pending.putInt(hash).putLong(physical).putInt(seconds).putInt(before);
    }

    /** Whether an entry is in the file. */
    boolean has(int number) {
        return number < written;
    }

    /** A part of an entry that is not in the file. */
    int getInt(int number, int part) {
        return pending.getInt((number - written) * IndexFile.ENTRY + part);
    }

    /** Takes the entries to the file. */
    void write() throws IOException {
        ByteBuffer entries = pending.duplicate().flip();
        FileWrites.write(channel, entries, entriesAt + (long) written * IndexFile.ENTRY);
        written += pending.position() / IndexFile.ENTRY;
        pending.clear();
    }

    /** Brings entries and then the header that speaks of them to the disk. */
    void sync(IndexHeader header) throws IOException {
        if (doubtful) {
            FileWrites.writeAnew(channel, entriesAt + (long) written * IndexFile.ENTRY);
        }
        doubtful = true;
        channel.force(false);
        FileWrites.write(channel, header.toBytes(), 0);
        channel.force(false);
        doubtful = false;
    }

    /** Takes the slots to the file. */
    void writeSlots() throws IOException {
        int page = changed.nextSetBit(0);
        while (page >= 0) {
            int behind = changed.nextClearBit(page);
            int from = Math.max(IndexHeader.BYTES, page * PAGE);
            int to = Math.min(behind * PAGE, slots.capacity());
            FileWrites.write(channel, slots.slice(from, to - from), from);
            page = changed.nextSetBit(behind);
        }
        changed.clear();
    }

    void close() throws IOException {
        channel.close();
    }
}
