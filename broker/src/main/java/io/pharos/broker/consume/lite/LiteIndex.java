package io.pharos.broker.consume.lite;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the messages of all lite topics of one parent. Entries are only appended. Those of one name form a list that leads
 * back from its last message, with skew-binary jump pointers (Myers, 1983): an append reads two entries, and a search a
 * logarithmic number. So a backlog takes no heap. Not thread-safe.
 */
final class LiteIndex {
    private static final Logger LOG = LoggerFactory.getLogger(LiteIndex.class);
    private static final int BUFFER_ENTRIES = 1_024;

    private final IndexFiles files;
    private long first;
    private long written;

    /** The entries after the written ones. They stay here while writes fail. */
    private ByteBuffer pending = ByteBuffer.allocate(0);

    private volatile @Nullable String writeFailure;

    /** Opens an index whose files have the entries from {@code first} to before {@code end}. */
    LiteIndex(IndexFiles files, long first, long end) {
        this.files = files;
        this.first = first;
        written = end;
    }

    IndexFiles files() {
        return files;
    }

    /** Retention has deleted the messages of all entries before it. */
    long first() {
        return first;
    }

    long end() {
        return written + pending.position() / IndexEntry.BYTES;
    }

    /** Why the last write failed; null if it did not. Thread-safe. */
    @Nullable
    String writeFailure() {
        return writeFailure;
    }

    int bufferBytes() {
        return pending.capacity();
    }

    /**
     * Adds a message, and returns its entry. It never fails.
     *
     * @param tail the entry of the name's last message; negative for none
     */
    long append(long tail, long offset, int queueId, long queueOffset, long storeMillis) {
        IndexEntry before = readOrNull(tail);
        IndexEntry far = before == null ? null : readOrNull(before.jump());
        boolean merges =
                before != null && far != null && before.offset() - far.offset() == far.offset() - far.jumpOffset();
        IndexEntry entry = far != null && merges
                ? new IndexEntry(offset, tail, far.jump(), far.jumpOffset(), queueId, queueOffset, storeMillis)
                : new IndexEntry(offset, tail, tail, offset - 1, queueId, queueOffset, storeMillis);
        long number = end();
        if (!pending.hasRemaining()) {
            pending = ByteBuffer.allocate(Math.max(IndexEntry.BYTES, 2 * pending.capacity()))
                    .put(pending.flip());
        }
        entry.write(pending);
        if (pending.position() % (BUFFER_ENTRIES * IndexEntry.BYTES) == 0) {
            tryFlush();
        }
        return number;
    }

    /** An entry that cannot be read only makes searches longer. */
    private @Nullable IndexEntry readOrNull(long number) {
        try {
            return number < first ? null : read(number);
        } catch (IOException unreadable) {
            return null;
        }
    }

    private IndexEntry read(long number) throws IOException {
        return read(number, 1).get(0);
    }

    /** Reads from 1 to {@code max} consecutive entries. */
    List<IndexEntry> read(long from, int max) throws IOException {
        long segment = from / IndexFiles.SEGMENT_ENTRIES;
        long limit = from >= written ? end() : Math.min(written, (segment + 1) * IndexFiles.SEGMENT_ENTRIES);
        int count = (int) Math.min(max, limit - from);
        ByteBuffer bytes;
        if (from >= written) {
            bytes = pending.slice((int) (from - written) * IndexEntry.BYTES, count * IndexEntry.BYTES);
        } else {
            bytes = ByteBuffer.allocate(count * IndexEntry.BYTES);
            files.read(from, bytes);
        }
        List<IndexEntry> entries = new ArrayList<>(count);
        while (entries.size() < count) {
            IndexEntry entry = IndexEntry.read(bytes, entries.size() * IndexEntry.BYTES);
            if (entry == null) {
                break;
            }
            entries.add(entry);
        }
        if (entries.isEmpty()) {
            throw new CorruptEntryException("entry " + from + " in " + files.path(segment) + " is corrupt");
        }
        return entries;
    }

    /** An entry does not have its checksum. */
    static final class CorruptEntryException extends IOException {
        private static final long serialVersionUID = 1;

        CorruptEntryException(String message) {
            super(message);
        }
    }

    /** A name's first remaining entry at or after an offset, which must be below its end. Null if none remains. */
    @Nullable
    IndexEntry ceiling(long tail, long offset) throws IOException {
        IndexEntry entry = tail < first ? null : read(tail);
        while (entry != null && entry.offset() > offset && entry.previous() >= first) {
            entry = read(entry.jump() >= first && entry.jumpOffset() >= offset ? entry.jump() : entry.previous());
        }
        return entry;
    }

    /** A name's remaining entries between two offsets, in order. If none remains there, the first later one. */
    List<IndexEntry> range(long tail, long from, long to) throws IOException {
        List<IndexEntry> entries = new ArrayList<>();
        IndexEntry entry = ceiling(tail, to - 1);
        while (entry != null) {
            entries.add(entry);
            entry = entry.offset() > from && entry.previous() >= first ? read(entry.previous()) : null;
        }
        Collections.reverse(entries);
        return entries;
    }

    /** The offset of a name's first message that was stored at or after a time; {@code end} if there is none. */
    long offsetAt(long tail, long end, long millis) throws IOException {
        long found = end;
        IndexEntry entry = tail < first ? null : read(tail);
        while (entry != null && entry.storeMillis() >= millis) {
            found = entry.offset();
            IndexEntry far = entry.jump() < first ? null : read(entry.jump());
            if (far != null && far.storeMillis() >= millis) {
                entry = far;
            } else {
                entry = entry.previous() < first ? null : read(entry.previous());
            }
        }
        return found;
    }

    void discardBefore(long entry) {
        first = Math.max(first, entry);
    }

    /** Writes the buffered entries to the files, but does not fsync them. */
    void flush() throws IOException {
        try {
            files.write(written, pending.slice(0, pending.position()));
        } catch (IOException failure) {
            if (writeFailure == null) {
                LOG.error("lite topic index write failed, its topic refuses sends reason=[{}]", failure.toString());
            }
            writeFailure = failure.toString();
            throw failure;
        }
        written = end();
        pending = ByteBuffer.allocate(0);
        writeFailure = null;
    }

    void tryFlush() {
        try {
            flush();
        } catch (IOException _) {
            // Logged, and the entries stay in memory.
        }
    }
}
