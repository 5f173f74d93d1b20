package io.pharos.simulation.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** The pages of a file that have disk space, and what undoes its unflushed writes. */
final class FileState {
    static final int PAGE = 4096;

    /** Linux writes a dirty page back by itself after 30 s, and checks for such pages every 5 s. */
    private static final long WRITEBACK_NANOS = Duration.ofSeconds(35).toNanos();

    private final BitSet allocated = new BitSet();

    /** Oldest first. A flush that runs covers those that existed at its start. */
    private final Deque<Undo> undos = new ArrayDeque<>();

    private long flushesStarted;

    /** The length and the changed pages of the file before a series of writes. */
    private static final class Undo {
        final long startNanos;
        final long flushesStarted;
        final NavigableMap<Long, ByteBuffer> pages = new TreeMap<>();
        long length;

        Undo(long startNanos, long flushesStarted, long length) {
            this.startNanos = startNanos;
            this.flushesStarted = flushesStarted;
            this.length = length;
        }
    }

    /** A file that is flushed, and has no holes. */
    FileState(long length) {
        allocated.set(0, pagesOf(length));
    }

    private static int pagesOf(long length) {
        return (int) ((length + PAGE - 1) / PAGE);
    }

    /** The bytes of a write that fit into the file's own pages and the free space. */
    int fitting(long position, int bytes, long freeBytes) {
        long left = freeBytes;
        for (int page = (int) (position / PAGE); page < pagesOf(position + bytes); page++) {
            left -= allocated.get(page) ? 0 : PAGE;
            if (left < 0) {
                return (int) Math.max(0, (long) page * PAGE - position);
            }
        }
        return bytes;
    }

    /** The space that a write would take. */
    long missingBytes(long position, int bytes) {
        int first = (int) (position / PAGE);
        int end = pagesOf(position + bytes);
        return (long) PAGE * (end - first - allocated.get(first, end).cardinality());
    }

    /** Precedes a write. One that appends needs no saved page, and its channel cannot read. */
    void writing(FileChannel file, long position, int bytes, boolean appends, long nanos) throws IOException {
        writeBack(nanos);
        Undo undo = undos.peekLast();
        if (undo == null || undo.flushesStarted != flushesStarted) {
            undo = new Undo(nanos, flushesStarted, file.size());
            undos.add(undo);
        }
        for (long at = position / PAGE * PAGE; at < position + bytes; at += PAGE) {
            if (!appends && !undo.pages.containsKey(at)) {
                ByteBuffer page = ByteBuffer.allocate(PAGE);
                if (allocated.get((int) (at / PAGE))) {
                    file.read(page, at);
                }
                undo.pages.put(at, page);
            }
            allocated.set((int) (at / PAGE));
        }
    }

    private void writeBack(long nanos) {
        undos.removeIf(undo -> undo.startNanos < nanos - WRITEBACK_NANOS);
    }

    /** Returns the argument for {@link #flushed}. */
    long startFlush() {
        return ++flushesStarted;
    }

    void flushed(long flush) {
        undos.removeIf(undo -> undo.flushesStarted < flush);
    }

    /** Returns the space that is free again. A truncation survives a power failure. */
    long truncate(long length) {
        for (Undo undo : undos) {
            undo.length = Math.min(undo.length, length);
            undo.pages.tailMap(length).clear();
        }
        int before = allocated.cardinality();
        allocated.clear(pagesOf(length), Math.max(pagesOf(length), allocated.length()));
        return (long) PAGE * (before - allocated.cardinality());
    }

    /** Each unflushed page, and the file's new length, survives if the supplier says so. */
    void losePower(Path path, long nanos, BooleanSupplier survives) throws IOException {
        writeBack(nanos);
        if (undos.isEmpty()) {
            return;
        }
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            long length = survives.getAsBoolean() ? file.size() : undos.getFirst().length;
            for (Undo undo; (undo = undos.pollLast()) != null; ) {
                for (Map.Entry<Long, ByteBuffer> page : undo.pages.entrySet()) {
                    if (!survives.getAsBoolean()) {
                        file.write(page.getValue().clear(), page.getKey());
                    }
                }
            }
            file.truncate(length);
        }
    }
}
