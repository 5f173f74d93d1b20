package io.pharos.store.internal.log;

import io.pharos.store.internal.file.DiskProbe;
import io.pharos.store.internal.file.FileDeleter;
import io.pharos.store.internal.file.FileReads;
import io.pharos.store.internal.file.FileWrites;
import io.pharos.store.internal.file.SharedFile;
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
 * One file of the log, written as a file and read through a mapping. What is read while it is written is for the caller to
 * order; the rest is thread-safe. It is let go of when the last holder has released it: whoever reads it retains it first.
 */
public final class Segment {
    private static final int RESERVED_AHEAD = 64 * 1024;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(RESERVED_AHEAD).asReadOnlyBuffer();

    /** A disk that was away and is back reads the second time what it did not the first. */
    private static final int READS = 2;

    private final long start;
    private final int size;
    private final MappedByteBuffer map;
    private final AtomicInteger holders = new AtomicInteger(1);
    private volatile boolean retired;
    private volatile Path file;

    /** For those who write it, and bring it to the disk. */
    private final SharedFile written;

    /** For those who read: what happens to them must not look to the others as if the disk had failed. */
    private final SharedFile read;

    /** Index up to which the disk has room for what comes; the writer's alone. */
    private int reserved;

    private Segment(Path file, long start, int size, FileChannel channel) throws IOException {
        this.file = file;
        this.start = start;
        this.size = size;
        this.written = new SharedFile(channel);
        this.map = channel.map(FileChannel.MapMode.READ_WRITE, 0, size);
        // At once: later the file may have no name, or the process no descriptor left.
        this.read = new SharedFile(FileChannel.open(file, StandardOpenOption.READ));
    }

    /** The name of the segment that begins at an offset. */
    public static String name(long start) {
        return String.format("%020d", start);
    }

    /** Opens a segment, created with nothing but zeros when there is none, extended with zeros when it is shorter. */
    public static Segment open(Path folder, long start, int size) throws IOException {
        Path file = folder.resolve(name(start));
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

    /** The offset behind the last byte. */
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

    /** Where an offset of the log is in {@link #map()}. */
    public int index(long offset) {
        return (int) (offset - start);
    }

    /** Keeps the mapping usable until {@link #release()}; false when it is gone already. */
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

    /** Lets go of it for good; it may still be held by readers, see {@link #isFree()}. */
    void retire() {
        if (!retired) {
            retired = true;
            release();
        }
    }

    /** Whether it was given up and nobody reads it any more. */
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

    /** Writes bytes, which the mapping has at once: both are the same pages of the system's cache. */
    public void write(ByteBuffer bytes, int at) throws IOException {
        FileWrites.write(channel(), bytes, at);
    }

    /**
     * Writes records at the end of the log while readers use the mapping. A full disk may take a part of them, which is
     * overwritten with zeros, so that recovery does not find records that were refused.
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
                // Expected on a full disk, once the zeros have covered all that it took.
                failure.addSuppressed(second);
            }
            throw failure;
        }
    }

    /** Writes bytes at the end of the log. A failed write leaves nothing that recovery could take for records. */
    public void writeOrClear(ByteBuffer bytes, int at) throws IOException {
        try {
            write(bytes, at);
        } catch (IOException failure) {
            clearFrom(at);
            throw failure;
        }
    }

    /**
     * Has the system read bytes into memory, where they are not there. To meet them first in the mapping would not only keep
     * this thread waiting: one that waits there holds up every garbage collection, and with it all others.
     *
     * @return false when the disk cannot read them
     * @throws IOException as {@link #read}
     */
    public boolean load(int from, int bytes) throws IOException {
        int end = from + Math.min(size - from, bytes);
        return ask(file -> FileReads.load(file, from, end));
    }

    /**
     * Fills a buffer by system calls, as far as the segment goes.
     *
     * @return false when the disk cannot read this place, time and again, and is there for others
     * @throws IOException when it may be gone: messages are not passed over for that
     */
    public boolean read(ByteBuffer into, int at) throws IOException {
        int begin = into.position();
        return ask(file -> fill(file, into.position(begin), at));
    }

    /** What is read of a file. */
    @FunctionalInterface
    private interface Question {
        void ask(FileChannel file) throws IOException;
    }

    private boolean ask(Question question) throws IOException {
        int left = READS;
        while (left > 0) {
            // A file that cannot be opened says nothing about a place in it.
            FileChannel channel = read.open(file);
            try {
                question.ask(channel);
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

    /** Brings to the disk what was written. */
    public void sync() throws IOException {
        channel().force(false);
    }

    /** Makes all bytes from an index on zeros, on the disk too. Nobody may use the mapping meanwhile. */
    void clearFrom(int at) throws IOException {
        channel().truncate(at);
        if (at < size) {
            channel().write(ByteBuffer.allocate(1), size - 1L);
        }
        channel().force(true);
        reserved = 0;
    }

    /**
     * Gives space back, from the end, and deletes the file with the last of it; nobody may read the mapping any more.
     *
     * @return whether there is more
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

    /** Gives the file another place on the same disk. */
    public void rename(Path place) throws IOException {
        Files.move(file, place, StandardCopyOption.ATOMIC_MOVE);
        file = place;
    }

    /** Gives the file another place; it is not used any more. */
    public void moveTo(Path place) throws IOException {
        close();
        Files.move(file, place);
    }

    public void close() throws IOException {
        written.close();
        read.close();
    }

    private FileChannel channel() throws IOException {
        return written.open(file);
    }
}
