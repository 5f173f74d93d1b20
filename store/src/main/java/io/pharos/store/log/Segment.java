package io.pharos.store.log;

import io.pharos.store.file.DiskProbe;
import io.pharos.store.file.FileDeleter;
import io.pharos.store.file.FileReads;
import io.pharos.store.file.FileWrites;
import io.pharos.store.file.SharedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One file of the log, written with file writes and read through a mapping. The caller must order reads and writes of
 * the same range; the rest is thread-safe. A reader must retain the segment first. It is freed after the last holder
 * has released it.
 */
public final class Segment {
    private static final int RESERVED_AHEAD = 64 * 1024;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(RESERVED_AHEAD).asReadOnlyBuffer();

    /** After a brief disk outage, a second read may succeed where the first one failed. */
    private static final int READ_ATTEMPTS = 2;

    private final long start;
    private final int size;
    private final MappedByteBuffer map;
    private final AtomicInteger holders = new AtomicInteger(1);
    private volatile boolean retired;
    private volatile Path file;

    /** The channel for writes and flushes. */
    private final SharedFile writeFile;

    /** Readers have their own channel, so that their failures do not look like a disk failure to writers. */
    private final SharedFile readFile;

    /** The index up to which disk space is allocated. Used only by the writer. */
    private int reserved;

    private Segment(Path file, long start, int size, FileChannel channel) throws IOException {
        this.file = file;
        this.start = start;
        this.size = size;
        this.writeFile = new SharedFile(channel);
        this.map = channel.map(FileChannel.MapMode.READ_WRITE, 0, size);
        // Opened at once, because later the file may be unlinked or the process may be out of descriptors.
        this.readFile = new SharedFile(FileChannel.open(file, StandardOpenOption.READ));
    }

    /** The name of the segment that begins at an offset. */
    public static String name(long start) {
        return String.format("%020d", start);
    }

    /** Opens a segment. A missing file is created, and a short one is extended, with zeros. */
    public static Segment open(Path directory, long start, int size) throws IOException {
        Path file = directory.resolve(name(start));
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            if (channel.size() < size) {
                channel.write(ByteBuffer.allocate(1), size - 1L);
            }
            return new Segment(file, start, size, channel);
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }

    public Path file() {
        return file;
    }

    public long start() {
        return start;
    }

    /** The offset after the last byte. */
    public long end() {
        return start + size;
    }

    public int size() {
        return size;
    }

    /** The whole content, big-endian; only absolute access. */
    public ByteBuffer map() {
        return map;
    }

    /** Converts a log offset to an index in {@link #map()}. */
    public int index(long offset) {
        return (int) (offset - start);
    }

    /** Keeps the mapping usable until {@link #release()}. Returns false if the segment is already freed. */
    public boolean retain() {
        int now = holders.get();
        while (now > 0) {
            if (holders.compareAndSet(now, now + 1)) {
                return true;
            }
            now = holders.get();
        }
        return false;
    }

    /** Whether a reader holds it. */
    public boolean isRetained() {
        return holders.get() > 1;
    }

    public void release() {
        holders.decrementAndGet();
    }

    /** Releases the log's own reference. Readers may still hold the segment; see {@link #isFree()}. */
    void retire() {
        if (!retired) {
            retired = true;
            release();
        }
    }

    /** Whether the segment is retired and has no readers. */
    public boolean isFree() {
        return retired && holders.get() == 0;
    }

    /** Allocates pages for many small writes at once, which costs the kernel less than one page at a time. */
    private void reserve(int from, int bytes) throws IOException {
        if (from + bytes > reserved) {
            int begin = Math.max(reserved, from);
            int end = (int) Math.min(size, (long) begin + RESERVED_AHEAD);
            writeZeros(begin, end);
            reserved = end;
        }
    }

    private void writeZeros(int from, int to) throws IOException {
        for (int at = from; at < to; at += Math.min(to - at, ZEROS.capacity())) {
            write(ZEROS.slice(0, Math.min(to - at, ZEROS.capacity())), at);
        }
    }

    /** Writes bytes. They are visible in the mapping at once, because both use the same page cache. */
    public void write(ByteBuffer bytes, int at) throws IOException {
        FileWrites.write(channel(), bytes, at);
    }

    /**
     * Writes records at the end of the log while readers use the mapping. A full disk may accept a part of them, which
     * is overwritten with zeros, so that recovery does not find records that were refused.
     */
    public void append(ByteBuffer bytes, int at) throws IOException {
        int length = bytes.remaining();
        if (length < RESERVED_AHEAD / 4) {
            reserve(at, length);
        }
        try {
            write(bytes, at);
        } catch (IOException failure) {
            try {
                writeZeros(at, at + length);
            } catch (IOException second) {
                // Expected on a full disk, once the zeros have covered all that was written.
                failure.addSuppressed(second);
            }
            throw failure;
        }
    }

    /** Writes bytes at the end of the log. A failed write leaves nothing that recovery could mistake for records. */
    public void writeOrClear(ByteBuffer bytes, int at) throws IOException {
        try {
            write(bytes, at);
        } catch (IOException failure) {
            clearFrom(at);
            throw failure;
        }
    }

    /**
     * Loads a range into the page cache. A page fault in the mapping would block more than this thread: it delays every
     * garbage collection, and with it all other threads.
     *
     * @return false if the range is unreadable
     * @throws IOException as {@link #read}
     */
    public boolean load(int from, int bytes) throws IOException {
        int end = from + Math.min(size - from, bytes);
        return tryRead(file -> FileReads.load(file, from, end));
    }

    /**
     * Fills a buffer with system calls, up to the end of the segment.
     *
     * @return false if this range is repeatedly unreadable while the rest of the disk works
     * @throws IOException if the whole disk may have failed; messages must not be skipped for that
     */
    public boolean read(ByteBuffer into, int at) throws IOException {
        int begin = into.position();
        return tryRead(file -> fill(file, into.position(begin), at));
    }

    /**
     * Returns the index after the last byte of a range that may not be zero, or the start of the range. It uses system calls,
     * because reading unwritten space through the mapping needs free space on some file systems.
     */
    public int endOfData(int from, int to) {
        ByteBuffer part = ByteBuffer.allocateDirect(ZEROS.capacity());
        for (int end = to; end > from; end -= part.capacity()) {
            int bytes = Math.min(part.capacity(), end - from);
            try {
                fill(readFile.open(file), part.clear().limit(bytes), end - bytes);
            } catch (IOException unreadable) {
                return end;
            }
            if (part.flip().mismatch(ZEROS.slice(0, part.limit())) >= 0) {
                int last = part.limit();
                while (part.get(last - 1) == 0) {
                    last--;
                }
                return end - bytes + last;
            }
        }
        return from;
    }

    /** A read from the file. */
    @FunctionalInterface
    private interface ReadOperation {
        void run(FileChannel file) throws IOException;
    }

    private boolean tryRead(ReadOperation operation) throws IOException {
        int left = READ_ATTEMPTS;
        while (left > 0) {
            // A failure to open the file does not mean that this range is unreadable.
            FileChannel channel = readFile.open(file);
            try {
                operation.run(channel);
                return true;
            } catch (ClosedChannelException closed) {
                if (Thread.currentThread().isInterrupted()) {
                    throw closed;
                }
                // Another reader was interrupted.
            } catch (IOException unreadable) {
                DiskProbe.requireDisk(file, unreadable);
                left--;
            }
        }
        return false;
    }

    private static void fill(FileChannel file, ByteBuffer into, int at) throws IOException {
        int next = at;
        while (into.hasRemaining()) {
            int count = file.read(into, next);
            if (count < 0) {
                return;
            }
            next += count;
        }
    }

    /** Flushes the written data. */
    public void sync() throws IOException {
        channel().force(false);
    }

    /** Durably zeroes all bytes from an index on. The mapping must not be used meanwhile. */
    void clearFrom(int at) throws IOException {
        channel().truncate(at);
        if (at < size) {
            channel().write(ByteBuffer.allocate(1), size - 1L);
        }
        channel().force(true);
        reserved = 0;
    }

    /**
     * Frees space from the end, and deletes the file once it is empty. The mapping must no longer be read.
     *
     * @return whether bytes remain
     */
    public boolean shrink(long bytes) throws IOException {
        long left = FileDeleter.shrink(channel(), bytes);
        if (left == 0) {
            delete();
        }
        return left > 0;
    }

    public void delete() throws IOException {
        close();
        Files.deleteIfExists(file);
    }

    /** Moves the file to another path on the same disk. */
    public void rename(Path target) throws IOException {
        Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
        file = target;
    }

    /** Closes the file and moves it to another path. */
    public void moveTo(Path target) throws IOException {
        close();
        Files.move(file, target);
    }

    public void close() throws IOException {
        writeFile.close();
        readFile.close();
    }

    private FileChannel channel() throws IOException {
        return writeFile.open(file);
    }
}
