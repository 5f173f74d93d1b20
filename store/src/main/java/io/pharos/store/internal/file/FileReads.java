package io.pharos.store.internal.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Reads for those who look at a file through a mapping. */
public final class FileReads {
    /** The most bytes of one system call. */
    public static final int STEP = 256 * 1024;

    /** Nobody reads it, so all threads share it. A heap buffer would cost another copy. */
    private static final ByteBuffer DISCARDED = ByteBuffer.allocateDirect(STEP);

    private FileReads() {}

    /**
     * Has the system read a part of a file into memory, as far as the file goes.
     *
     * @param to behind the last byte
     * @throws IOException when the disk cannot; met in the mapping, that would be an internal error of the JVM
     */
    public static void load(FileChannel file, long from, long to) throws IOException {
        ByteBuffer unused = DISCARDED.duplicate();
        long at = from;
        int read = 0;
        while (read >= 0 && at < to) {
            read = file.read(unused.clear().limit((int) Math.min(unused.capacity(), to - at)), at);
            at += read;
        }
    }
}
