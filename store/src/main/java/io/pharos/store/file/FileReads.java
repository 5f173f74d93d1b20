package io.pharos.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Loads file ranges into the page cache for code that reads them through a mapping. */
public final class FileReads {
    /** The maximum number of bytes per system call. */
    public static final int STEP = 256 * 1024;

    /** Its content is never used, so all threads share it. A heap buffer would cost another copy. */
    private static final ByteBuffer DISCARDED = ByteBuffer.allocateDirect(STEP);

    private FileReads() {}

    /**
     * Loads a range of a file into the page cache, up to the end of the file.
     *
     * @param to the position after the last byte
     * @throws IOException if the read fails; through a mapping, that would be an internal error of the JVM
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
