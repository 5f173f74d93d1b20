package io.pharos.store.index;

import io.pharos.store.file.FileReads;
import io.pharos.store.file.FileWrites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;

/**
 * Buffers the changes of an index file that is being appended to. Entries are written sequentially. Slots are changed
 * only in memory, because keys would dirty all their pages again and again; they are written with the file's last
 * entry. Not thread-safe.
 */
final class IndexAppender {
    private static final int PENDING_ENTRIES = 4096;
    private static final int PAGE = 4096;

    private final FileChannel channel;
    private final long entriesAt;

    /** A private copy of the header and the slots, with the changes that the file lacks. */
    private final ByteBuffer slots;

    /** The pages of the slots that differ from the file. */
    private final BitSet changed = new BitSet();

    private final ByteBuffer pending = ByteBuffer.allocate(PENDING_ENTRIES * IndexFile.ENTRY);

    /** Number of the first pending entry. */
    private int written;

    /** Whether the last flush failed. */
    private boolean needsRewrite;

    /**
     * Opens a file for appending.
     *
     * @param next the number of the next entry
     */
    IndexAppender(Path file, IndexLayout settings, int next) throws IOException {
        entriesAt = IndexFile.bytes(settings.hashSlots(), 0);
        written = next;
        channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            slots = channel.map(FileChannel.MapMode.PRIVATE, 0, entriesAt);
            if (next > 1) {
                // A new file has no content to read from disk.
                FileReads.load(channel, 0, entriesAt);
            }
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }

    /** Loads the file's entries into the page cache before they are all scanned. */
    void loadEntries() throws IOException {
        FileReads.load(channel, entriesAt, entriesAt + (long) written * IndexFile.ENTRY);
    }

    /** Clears all slots. */
    void clearSlots() {
        for (int at = IndexHeader.BYTES; at < slots.capacity(); at += IndexFile.SLOT) {
            if (slots.getInt(at) != 0) {
                link(at, 0);
            }
        }
    }

    /** Declares that the entries before a number are already in the file. */
    void startAt(int next) {
        written = next;
    }

    /** Returns the number of a slot's newest entry, or 0. The slot is given by its position in the file. */
    int newest(int slotAt) {
        return slots.getInt(slotAt);
    }

    /** Makes an entry the newest of a slot. */
    void link(int slotAt, int number) {
        slots.putInt(slotAt, number);
        changed.set(slotAt / PAGE);
    }

    /** Adds an entry; when this fails, it was not added. */
    void add(int hash, long physical, int seconds, int previous) throws IOException {
        if (!pending.hasRemaining()) {
            write();
        }
        pending.putInt(hash).putLong(physical).putInt(seconds).putInt(previous);
    }

    /** Whether an entry is in the file. */
    boolean has(int number) {
        return number < written;
    }

    /** Reads a field of an entry that is not in the file yet. */
    int getInt(int number, int part) {
        return pending.getInt((number - written) * IndexFile.ENTRY + part);
    }

    /** Writes the pending entries to the file. */
    void write() throws IOException {
        ByteBuffer entries = pending.duplicate().flip();
        FileWrites.write(channel, entries, entriesAt + (long) written * IndexFile.ENTRY);
        written += pending.position() / IndexFile.ENTRY;
        pending.clear();
    }

    /** Flushes the entries, and then the header that refers to them. */
    void sync(IndexHeader header) throws IOException {
        if (needsRewrite) {
            FileWrites.rewrite(channel, entriesAt + (long) written * IndexFile.ENTRY);
        }
        needsRewrite = true;
        channel.force(false);
        FileWrites.write(channel, header.toBytes(), 0);
        channel.force(false);
        needsRewrite = false;
    }

    /** Writes the changed slots to the file. */
    void writeSlots() throws IOException {
        int page = changed.nextSetBit(0);
        while (page >= 0) {
            int endPage = changed.nextClearBit(page);
            int from = Math.max(IndexHeader.BYTES, page * PAGE);
            int to = Math.min(endPage * PAGE, slots.capacity());
            FileWrites.write(channel, slots.slice(from, to - from), from);
            page = changed.nextSetBit(endPage);
        }
        changed.clear();
    }

    void close() throws IOException {
        channel.close();
    }
}
