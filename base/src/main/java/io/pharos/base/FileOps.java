package io.pharos.base;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * The file operations that durable state needs. Tests replace them to simulate a power loss or a full disk.
 *
 * <p>Thread-safe. Every failure is an {@link IOException}.
 */
public interface FileOps {

    /** The machine's file system. */
    static FileOps system() {
        return SystemFileOps.INSTANCE;
    }

    /** The whole content; {@link java.nio.file.NoSuchFileException} when there is no such file. */
    byte[] read(Path file) throws IOException;

    /** Replaces the content of a file, and returns after an fsync. Not atomic. */
    void writeAndSync(Path file, byte[] content) throws IOException;

    /** Opens a file that may be too large for {@link #read}. */
    default InputStream open(Path file) throws IOException {
        return new ByteArrayInputStream(read(file));
    }

    /**
     * As {@link #writeAndSync(Path, byte[])}, for content that may be too large for an array.
     *
     * @param header called after the content is written; its bytes overwrite the start of the file
     */
    default void streamAndSync(Path file, Content content, Supplier<byte[]> header) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        content.writeTo(out);
        writeAndSync(file, ByteBuffer.wrap(out.toByteArray()).put(header.get()).array());
    }

    /** Bytes that are produced while they are written. */
    @FunctionalInterface
    interface Content {
        /** Writes the bytes, and leaves the stream open. */
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * Appends to a file, and creates it if necessary. The appended bytes survive a process crash, but not a power loss.
     * After a failure, some of them may have been written.
     */
    void append(Path file, byte[] content) throws IOException;

    /** Atomically renames a file within its directory, replacing any file with the new name. */
    void rename(Path from, Path to) throws IOException;

    /** Fsyncs a directory, so that renames and deletions in it survive a power loss. */
    void syncFolder(Path directory) throws IOException;

    /** The files in a directory, in no particular order; empty if the directory does not exist. */
    List<Path> list(Path directory) throws IOException;

    /** Deletes a file; does nothing when there is none. */
    void delete(Path file) throws IOException;

    /** Creates a directory and its parents. Does nothing if it exists. */
    void createFolders(Path directory) throws IOException;
}
