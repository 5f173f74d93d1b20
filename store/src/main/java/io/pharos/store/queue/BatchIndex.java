package io.pharos.store.queue;

import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.store.log.PendingRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The index of a batch topic's queue, which has an entry for each record and is searched for an offset. An entry has 46
 * bytes, as in Apache RocketMQ's {@code BatchConsumeQueue}: physical offset 8, size 4, tags code 8, store time 8, first
 * queue offset 8, message count 2, and 8 that only its compaction uses.
 */
final class BatchIndex implements QueueIndex {
    static final int ENTRY_BYTES = 46;

    private static final int SIZE_AT = 8;
    private static final int CODE_AT = 12;
    private static final int START_AT = 28;
    private static final int COUNT_AT = 36;
    private static final int SEARCH_BLOCK = 16;

    private final EntryLog entries;
    private volatile long first;
    private volatile long next;
    private volatile long synced;

    /** The end of the last {@link #endInMemory}, where the next one starts. */
    private volatile @Nullable Span published;

    /**
     * The offsets of an entry, or a range of offsets whose entries are lost.
     *
     * @param index of the entry, or of the first lost one
     */
    private record Span(long index, long start, long end, boolean isLost) {}

    BatchIndex(EntryLog entries) {
        this.entries = entries;
    }

    @Override
    public EntryLog entries() {
        return entries;
    }

    @Override
    public long first() {
        return first;
    }

    @Override
    public long next() {
        return next;
    }

    @Override
    public long synced() {
        return synced;
    }

    @Override
    public boolean loadFromFiles() throws IOException {
        boolean hasFiles = entries.loadFromFiles();
        Span last = null;
        for (long index = entries.next() - 1; last == null && index >= entries.first(); index--) {
            last = spanAt(index);
        }
        Span head = last == null ? null : spanAt(entries.first());
        // Without its first entry, the queue's start is unknown. Reads then fail instead of skipping messages.
        first = head == null ? 0 : head.start;
        next = last == null ? 0 : last.end;
        synced = next;
        return hasFiles;
    }

    @Override
    public void begin(long offset) {
        entries.begin(entries.first());
        first = offset;
        next = offset;
        synced = offset;
        published = null;
    }

    @Override
    public boolean append(long physical, int size, long tagsCode, long storeMillis, int messages) {
        long start = next;
        boolean needsRegistration =
                entries.append(1, tail -> put(tail, physical, size, tagsCode, storeMillis, start, messages));
        next = start + messages;
        return needsRegistration;
    }

    @Override
    public boolean append(PendingRecords records, long physical, long storeMillis) {
        boolean needsRegistration = false;
        long at = physical;
        for (int i = 0; i < records.count(); i++) {
            if (records.isQueued(i)) {
                long code = records.queueCode(i, storeMillis);
                needsRegistration |= append(at, records.size(i), code, storeMillis, records.messages(i));
            }
            at += records.size(i);
        }
        return needsRegistration;
    }

    private static void put(ByteBuffer tail, long physical, int size, long code, long millis, long start, int count) {
        tail.putLong(physical).putInt(size).putLong(code).putLong(millis).putLong(start);
        tail.putShort((short) count).putInt(-1).putInt(0);
    }

    @Override
    public int maxEntryMessages() {
        return InnerBatch.MAX_MESSAGES;
    }

    @Override
    public void read(long from, long to, Entries into) throws IOException {
        long end = Math.min(to, next);
        Span head = from < end ? locate(from) : null;
        into.beginRanges(head == null ? from : head.start);
        if (head != null && head.isLost) {
            // Files that retention has deleted meanwhile are not lost.
            if (from >= first) {
                into.add(0, 0, 0, head.end);
            }
        } else if (head != null) {
            readFrom(head, end, into);
        }
        into.end();
    }

    /** Reads in growing steps, because one entry often has all the messages that are wanted. */
    private void readFrom(Span head, long end, Entries into) throws IOException {
        long index = head.index;
        long offset = head.start;
        for (int step = SEARCH_BLOCK; offset < end && into.remaining() > 0; step *= 8) {
            ByteBuffer block = block(index, Math.min(step, into.remaining()));
            int at = 0;
            for (;
                    at < block.limit() && offset < end && isValid(block, at) && start(block, at) == offset;
                    at += ENTRY_BYTES) {
                offset = end(block, at);
                into.add(block.getLong(at), block.getInt(at + SIZE_AT), block.getLong(at + CODE_AT), offset);
                index++;
            }
            if (at == 0 || at < block.limit()) {
                return;
            }
        }
    }

    /** Finds the entry with an offset before {@link #next}, by turns of interpolation and bisection. */
    private Span locate(long offset) throws IOException {
        long highOffset = next;
        long high = entries.next();
        long lowOffset = first;
        long low = entries.first();
        // Most reads are at the end, whose entries are in memory.
        long guess = high - 1;
        for (int step = 0; low < high; step++) {
            long from = Math.max(low, Math.min(guess, high - 1) - SEARCH_BLOCK / 2);
            long index = from;
            boolean isAbove = true;
            while (index < high && isAbove) {
                ByteBuffer block = block(index, (int) Math.min(SEARCH_BLOCK, high - index));
                index = block.hasRemaining() ? index : entries.files().end(index);
                for (int at = 0; at < block.limit() && index < high; at += ENTRY_BYTES, index++) {
                    if (!isValid(block, at)) {
                        continue;
                    }
                    if (start(block, at) > offset) {
                        highOffset = start(block, at);
                        high = isAbove ? from : low;
                    } else if (end(block, at) > offset) {
                        return new Span(index, start(block, at), end(block, at), false);
                    } else {
                        lowOffset = end(block, at);
                        low = index + 1;
                        isAbove = false;
                    }
                }
            }
            high = isAbove ? from : high;
            double share = step % 3 == 2 ? 0.5 : (offset - lowOffset) / (double) Math.max(1, highOffset - lowOffset);
            guess = low + (long) (share * (high - low));
        }
        return new Span(low, Math.min(offset, lowOffset), Math.max(offset + 1, highOffset), true);
    }

    private ByteBuffer block(long index, int maxEntries) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(maxEntries * ENTRY_BYTES);
        entries.read(index, index + maxEntries, block);
        return block.flip();
    }

    private @Nullable Span spanAt(long index) throws IOException {
        ByteBuffer one = block(index, 1);
        return one.hasRemaining() && isValid(one, 0) ? new Span(index, start(one, 0), end(one, 0), false) : null;
    }

    private static boolean isValid(ByteBuffer block, int at) {
        return block.getInt(at + SIZE_AT) > 0 && start(block, at) >= 0 && block.getShort(at + COUNT_AT) > 0;
    }

    private static long start(ByteBuffer block, int at) {
        return block.getLong(at + START_AT);
    }

    private static long end(ByteBuffer block, int at) {
        return start(block, at) + block.getShort(at + COUNT_AT);
    }

    private long indexOf(long offset) throws IOException {
        return offset >= next ? entries.next() : locate(offset).index;
    }

    @Override
    public long endInMemory(long from, long physical) throws IOException {
        if (from >= next) {
            return from;
        }
        Span known = published;
        long index = known != null && known.end == from ? known.index + 1 : locate(from).index;
        long end = entries.endInMemory(index, physical);
        if (end <= index) {
            return end < 0 ? -1 : from;
        }
        Span last = spanAt(end - 1);
        published = last;
        return last == null ? -1 : last.end;
    }

    @Override
    public void sync(Set<Path> directories) throws IOException {
        long before = entries.synced();
        entries.sync(directories);
        Span last = entries.synced() > before ? spanAt(entries.synced() - 1) : null;
        synced = last == null ? synced : last.end;
    }

    @Override
    public void markUnsynced(long offset, long physical) throws IOException {
        if (offset >= first && offset < synced) {
            synced = offset;
            entries.markUnsynced(indexOf(offset), physical);
        }
    }

    @Override
    public void truncate(long offset) throws IOException {
        Span cut = offset < next ? locate(offset) : new Span(entries.next(), next, next, false);
        published = null;
        entries.truncate(cut.index);
        next = cut.start;
        synced = Math.min(synced, next);
    }

    @Override
    public void dropBefore(long offset) throws IOException {
        Span kept = spanAt(entries.firstKept(indexOf(offset)));
        if (kept != null) {
            first = kept.start;
            entries.dropBefore(kept.index);
        }
    }

    @Override
    public boolean lacksFiles(Queues.Extent known, long logStart) throws IOException {
        if (!loadFromFiles() || entries.hasGap() || next < known.next() || spanAt(entries.first()) == null) {
            return true;
        }
        return first > known.first() && (logStart == 0 || entries.isAfterLogStart(entries.first(), logStart));
    }
}
