package io.pharos.store.queue;

import io.pharos.base.FileOps;
import io.pharos.store.file.DiskProbe;
import io.pharos.store.file.FileWrites;
import io.pharos.store.file.StoreDirectory;
import io.pharos.store.log.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of one consume queue, in Apache RocketMQ's format: each has a fixed length, and is named by the offset of
 * its first byte in 20 digits. Nothing is mapped and at most one file is open, so that a hundred thousand queues cost
 * no address space and few descriptors. Any thread may read and close; other methods are for one thread at a time. An
 * offset here is the index of an entry, which in a batch queue is not a queue offset.
 *
 * <p>No lock is held during a read, write or flush. A reference count keeps the file open while it is in use.
 */
public final class QueueFiles {
    private static final Logger LOG = LoggerFactory.getLogger(QueueFiles.class);

    private final Path directory;
    private final int entryBytes;
    private final int fileEntries;
    private final OpenFiles openFiles;

    /** Replaced under this lock; read by any thread. */
    private volatile @Nullable Open open;

    /** Whether entries are permanently missing. */
    private volatile boolean corrupt;

    /** Whether files were created since the directory was last flushed. */
    private boolean created;

    /** The start of the file whose last flush failed; negative for none. */
    private long failedFlushStart = -1;

    public QueueFiles(Path directory, int entryBytes, int fileEntries, OpenFiles openFiles) {
        this.entryBytes = entryBytes;
        this.directory = directory;
        this.fileEntries = fileEntries;
        this.openFiles = openFiles;
    }

    /** An open file, which is closed when its last user releases it. */
    private record Open(long start, FileChannel channel, AtomicInteger users) {
        boolean retain() {
            return users.getAndUpdate(now -> now == 0 ? 0 : now + 1) > 0;
        }
    }

    int entryBytes() {
        return entryBytes;
    }

    int fileEntries() {
        return fileEntries;
    }

    /** Offset of the first entry in the file that holds an offset. */
    public long start(long offset) {
        return offset - offset % fileEntries;
    }

    /** Offset after the last entry that fits in the file that holds an offset. */
    public long end(long offset) {
        return start(offset) + fileEntries;
    }

    /** The start offsets of the files, in ascending order. */
    List<Long> starts() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(file -> file.matches("[0-9]{20}"))
                    .map(file -> Long.parseLong(file) / entryBytes)
                    .sorted()
                    .toList();
        }
    }

    /**
     * Reads entries of one file.
     *
     * @param into receives them at its position
     * @return false if the file does not exist
     */
    public boolean read(long from, int count, ByteBuffer into) throws IOException {
        int position = into.position();
        int limit = into.limit();
        try {
            return readOnce(from, count, into);
        } catch (ClosedChannelException closed) {
            if (Thread.currentThread().isInterrupted()) {
                throw closed;
            }
            // Another reader was interrupted, which closes the channel for all threads.
            return readOnce(from, count, into.limit(limit).position(position));
        }
    }

    private boolean readOnce(long from, int count, ByteBuffer into) throws IOException {
        Open file = use(start(from), false);
        if (file == null) {
            return false;
        }
        try {
            int limit = into.limit();
            into.limit(into.position() + count * entryBytes);
            long position = (from - file.start) * entryBytes;
            while (into.hasRemaining()) {
                int read = file.channel.read(into, position);
                if (read < 0) {
                    // The file is too short. The missing part counts as never written.
                    into.put(new byte[into.remaining()]);
                } else {
                    position += read;
                }
            }
            into.limit(limit);
            return true;
        } catch (ClosedChannelException closed) {
            throw closed;
        } catch (IOException unreadable) {
            throw new IOException(
                    "the disk cannot read " + path(file.start) + " (" + StoreDirectory.reason(unreadable) + "); "
                            + remedy(path(file.start), unreadable),
                    unreadable);
        } finally {
            release(file);
        }
    }

    /** Returns the remedy for a read failure. Marks the queue as corrupt if the rest of the disk works. */
    private String remedy(Path file, IOException unreadable) {
        try {
            DiskProbe.requireDisk(file, unreadable);
        } catch (IOException gone) {
            return "if this persists, stop the broker and delete the file's directory, which is"
                    + " rebuilt at the next startup";
        }
        corrupt = true;
        return "restart the broker to rebuild the queue from the whole commit log";
    }

    /** Records that entries are permanently missing. */
    public void markCorrupt() {
        corrupt = true;
    }

    /** Whether entries are permanently missing or unreadable. */
    public boolean isCorrupt() {
        return corrupt;
    }

    /** Writes entries of one file, created with its full length when there is none. */
    public void write(long from, ByteBuffer entries) throws IOException {
        Open file = create(from);
        try {
            FileWrites.write(file.channel, entries, (from - file.start) * entryBytes);
        } finally {
            release(file);
        }
    }

    /** Writes fillers into the slots of a file before the queue's first entry, as Apache RocketMQ does. */
    void fillBefore(long first) throws IOException {
        ByteBuffer filler = ByteBuffer.allocate((int) (first - start(first)) * entryBytes);
        while (filler.hasRemaining()) {
            filler.putLong(0).putInt(Entries.HOLE).putLong(0);
        }
        write(start(first), filler.flip());
    }

    /** Whether the last flush of the file that holds an offset failed. */
    boolean hasFailedFlush(long offset) {
        return failedFlushStart == start(offset);
    }

    /** Flushes the file that holds an offset. No later file is written until that has succeeded. */
    public void force(long offset) throws IOException {
        Open file = create(offset);
        try {
            if (failedFlushStart == file.start) {
                FileWrites.rewrite(file.channel, length());
            }
            failedFlushStart = file.start;
            file.channel.force(false);
            failedFlushStart = -1;
        } finally {
            release(file);
        }
    }

    /** Flushes the directory, so that a crash cannot keep a later file and lose an existing one. */
    public void syncDirectory() throws IOException {
        FileOps.system().syncFolder(directory);
    }

    /** Makes the next {@link #syncNames} flush the directory, even if another process created the files. */
    void markNamesUnsynced() {
        created = true;
    }

    /**
     * Flushes the directory entries of new files.
     *
     * @param directories receives the topic's directory if it must be flushed too, because this queue's directory may
     *     be new
     */
    void syncNames(Set<Path> directories) throws IOException {
        if (created) {
            syncDirectory();
            directories.add(directory.resolveSibling(""));
            created = false;
        }
    }

    /** Durably zeroes the file that holds an offset from that offset on. */
    public void truncate(long offset) throws IOException {
        Open file = create(offset);
        try {
            file.channel.truncate((offset - file.start) * entryBytes);
            file.channel.write(ByteBuffer.allocate(1), length() - 1);
            file.channel.force(true);
        } finally {
            release(file);
        }
    }

    /** Deletes the file that begins at an offset. */
    public synchronized void delete(long start) throws IOException {
        Open current = open;
        if (current != null && current.start == start) {
            close();
        }
        Files.delete(path(start));
    }

    /** Deletes all files and their directory; see {@link #deleteDirectory}. */
    synchronized void deleteAll() throws IOException {
        close();
        for (long start : starts()) {
            Files.delete(path(start));
        }
        deleteDirectory(directory);
        corrupt = false;
    }

    /** Deletes a directory whose files have been deleted. It is kept, and flushed, if it contains unknown files. */
    static void deleteDirectory(Path directory) throws IOException {
        try {
            Files.deleteIfExists(directory);
        } catch (DirectoryNotEmptyException notEmpty) {
            LOG.warn("queue or topic directory not deleted, it contains unknown files path=[{}]", directory);
            FileOps.system().syncFolder(directory);
        }
    }

    /** Closes the open file. It is reopened when needed. */
    public synchronized void close() {
        Open current = open;
        open = null;
        if (current != null) {
            release(current);
        }
    }

    private void release(Open file) {
        if (file.users.decrementAndGet() == 0) {
            try {
                file.channel.close();
            } catch (IOException failure) {
                openFiles.closeFailed(path(file.start), failure);
            }
        }
    }

    /** Opens the file that holds an offset, creating it at full length if needed. The caller must release it. */
    private Open create(long offset) throws IOException {
        Open file = use(start(offset), true);
        if (file == null) {
            throw new NoSuchFileException(path(start(offset)).toString());
        }
        try {
            long size = file.channel.size();
            if (size < length()) {
                created |= size == 0;
                // Entries were written to this file earlier, so it was deleted from outside.
                corrupt |= size == 0 && offset != file.start;
                file.channel.write(ByteBuffer.allocate(1), length() - 1);
            }
            return file;
        } catch (IOException | RuntimeException failure) {
            release(file);
            throw failure;
        }
    }

    /**
     * Returns the file that starts at an offset, which the caller must release; null if it is missing and not created.
     */
    private @Nullable Open use(long start, boolean create) throws IOException {
        Open current = open;
        if (current != null && current.start == start && current.channel.isOpen() && current.retain()) {
            return current;
        }
        return open(start, create);
    }

    private synchronized @Nullable Open open(long start, boolean create) throws IOException {
        Open current = open;
        if (current != null && current.start == start && current.channel.isOpen() && current.retain()) {
            return current;
        }
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
        if (create) {
            Files.createDirectories(directory);
            options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        }
        FileChannel channel;
        try {
            channel = FileChannel.open(path(start), options);
        } catch (NoSuchFileException none) {
            return null;
        }
        close();
        Open opened = new Open(start, channel, new AtomicInteger(2));
        open = opened;
        openFiles.opened(this);
        return opened;
    }

    private Path path(long start) {
        return directory.resolve(Segment.name(start * entryBytes));
    }

    private long length() {
        return (long) fileEntries * entryBytes;
    }
}
