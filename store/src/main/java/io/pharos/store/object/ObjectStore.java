package io.pharos.store.object;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Objects under one URL. Thread-safe, and every call blocks.
 *
 * <p>A key is relative to the URL. Its parts are separated by slashes, consist of letters, digits, dots, underscores and
 * hyphens, and do not start with a dot. An unreachable bucket or directory is an {@link IOException}, and never looks like a
 * missing object. Error messages contain no secrets.
 */
public interface ObjectStore extends AutoCloseable {
    /** Stores or replaces an object atomically. It is durable when the call returns. */
    void put(String key, byte[] content) throws IOException;

    /** As {@link #put(String, byte[])}, with the content of a file. */
    void put(String key, Path file) throws IOException;

    /**
     * Reads exactly {@code length} bytes.
     *
     * @throws NoSuchObjectException if the object does not exist
     * @throws java.io.EOFException if the object ends before the range does
     */
    byte[] get(String key, long position, int length) throws IOException;

    /**
     * Reads a whole object into memory.
     *
     * @throws NoSuchObjectException if the object does not exist
     */
    byte[] get(String key) throws IOException;

    /** Describes an object; empty if it does not exist. */
    Optional<ObjectInfo> head(String key) throws IOException;

    /** All objects whose keys start with a text, sorted by key. Names that are not valid keys are left out. */
    List<ObjectInfo> list(String prefix) throws IOException;

    /** Deletes an object. Succeeds if the object does not exist. */
    void delete(String key) throws IOException;

    /** The URL, without a trailing slash. */
    String url();

    @Override
    void close();
}
