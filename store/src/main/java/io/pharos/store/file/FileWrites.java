package io.pharos.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Writes whole buffers; a single call to a channel may write less. */
public final class FileWrites {
    private static final int STEP = 1 << 20;

    private FileWrites() {}

    /** Writes all bytes at a position in a file. */
    public static void write(FileChannel file, ByteBuffer bytes, long at) throws IOException {
        long position = at;
        while (bytes.hasRemaining()) {
            position += file.write(bytes, position);
        }
    }

    /**
     * Rewrites a file's content in place, so that the next fsync flushes all of it. This is needed after a failed
     * fsync: the kernel then marks the pages clean whether they reached the disk or not, and the next fsync would
     * succeed without them.
     */
    public static void rewrite(FileChannel file, long bytes) throws IOException {
        ByteBuffer part = ByteBuffer.allocate(STEP);
        for (long at = 0; at < bytes; at += part.limit()) {
            part.clear().limit((int) Math.min(STEP, bytes - at));
            if (file.read(part, at) < 0) {
                return;
            }
            write(file, part.flip(), at);
        }
    }
}
