package io.pharos.broker.consume.lite;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/** The segment files of one {@link LiteIndex}, named {@code lite-ID-SEGMENT}. Not thread-safe, except for {@link #path}. */
final class IndexFiles {
    static final String PREFIX = "lite-";
    static final int SEGMENT_ENTRIES = 1 << 18;

    private static final int MAX_OPEN = 16;

    private final Path directory;
    private final long id;
    private final Map<Long, FileChannel> open = new HashMap<>();

    /** {@code id} is the commit log offset of the parent's first lite message. */
    IndexFiles(Path directory, long id) {
        this.directory = directory;
        this.id = id;
    }

    long id() {
        return id;
    }

    Path path(long segment) {
        return directory.resolve(PREFIX + id + "-" + segment);
    }

    /** Fills a buffer with entries of one segment. */
    void read(long entry, ByteBuffer into) throws IOException {
        FileChannel file = channel(entry);
        long start = entry % SEGMENT_ENTRIES * IndexEntry.BYTES;
        while (into.hasRemaining()) {
            if (file.read(into, start + into.position()) < 0) {
                throw new EOFException(path(entry / SEGMENT_ENTRIES) + " is truncated");
            }
        }
    }

    void write(long firstEntry, ByteBuffer entries) throws IOException {
        for (int done = 0; done < entries.remaining(); ) {
            long entry = firstEntry + done / IndexEntry.BYTES;
            long start = entry % SEGMENT_ENTRIES * IndexEntry.BYTES;
            int length = (int) Math.min(entries.remaining() - done, (long) SEGMENT_ENTRIES * IndexEntry.BYTES - start);
            ByteBuffer part = entries.slice(entries.position() + done, length);
            while (part.hasRemaining()) {
                channel(entry).write(part, start + part.position());
            }
            done += length;
        }
    }

    private FileChannel channel(long entry) throws IOException {
        long segment = entry / SEGMENT_ENTRIES;
        FileChannel file = open.get(segment);
        if (file == null || !file.isOpen()) {
            if (open.size() >= MAX_OPEN) {
                close();
            }
            Files.createDirectories(directory);
            file = FileChannel.open(
                    path(segment), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            open.put(segment, file);
        }
        return file;
    }

    /** Closes the files. Their next use opens them again. */
    void close() {
        for (FileChannel file : open.values()) {
            try {
                file.close();
            } catch (IOException _) {
                // A snapshot flushes the file, and reports a failed write.
            }
        }
        open.clear();
    }
}
