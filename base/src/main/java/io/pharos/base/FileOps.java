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
 * The few operations on files that durable state needs, as a seam where tests lose power or fill the disk.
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

    /** Writes a file, replacing what it held, and returns when the bytes are on the device. Not atomic. */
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
     * Adds to the end of a file, which is created when there is none. What was added outlives this process, not a loss of
     * power; after a failure a part of it may be there.
     */
    void append(Path file, byte[] content) throws IOException;

    /** Gives a file another name in the same folder, replacing its holder, in one step. */
    void rename(Path from, Path to) throws IOException;

    /** Makes renames and deletions within a folder survive a loss of power. */
    void syncFolder(Path folder) throws IOException;

    /** The files in a folder, in no order; none when there is no such folder. */
    List<Path> list(Path folder) throws IOException;

    /** Deletes a file; does nothing when there is none. */
    void delete(Path file) throws IOException;

    /** Creates a folder and those above it; does nothing when it exists. */
    void createFolders(Path folder) throws IOException;
}
