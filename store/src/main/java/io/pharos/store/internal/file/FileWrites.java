package io.pharos.store.internal.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Writes that take all they are given: one call to a channel may take less. */
public final class FileWrites {
    private static final int STEP = 1 << 20;

    private FileWrites() {}

    /** Writes bytes to a place in a file. */
    public static void write(FileChannel file, ByteBuffer bytes, long at) throws IOException {
        long position = at;
        while (bytes.hasRemaining()) {
            position += file.write(bytes, position);
        }
    }

    /**
     * Writes what a file holds into its place again, so that the next sync brings all of it to the disk. That is what to do
     * when the disk did not take it: the system then calls its pages clean, whether they are on the disk or not, and the next
     * sync would succeed without them.
     */
    public static void writeAnew(FileChannel file, long bytes) throws IOException {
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
