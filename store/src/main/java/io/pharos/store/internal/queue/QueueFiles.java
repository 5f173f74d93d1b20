package io.pharos.store.internal.queue;

import io.pharos.base.FileOps;
import io.pharos.store.internal.file.DiskProbe;
import io.pharos.store.internal.file.FileWrites;
import io.pharos.store.internal.file.StoreDirectory;
import io.pharos.store.internal.log.Segment;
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
 * The files of one consume queue, the original's: of a fixed length each, named by the offset of their first byte in 20
 * digits. Nothing is mapped, and at most one is open, so that a hundred thousand queues cost no address space and few
 * open files. Reading and closing are anybody's, the rest is for one thread at a time.
 *
 * <p>No lock is held while the disk reads, writes or syncs: whoever uses the open file keeps it open until it is done.
 */
public final class QueueFiles {
    private static final Logger LOG = LoggerFactory.getLogger(QueueFiles.class);
    private static final int ENTRY = Entries.BYTES;

    private final Path folder;
    private final int fileEntries;
    private final OpenFiles openFiles;

    /** Replaced with this locked; read by anybody. */
    private volatile @Nullable Open open;

    /** Whether something is missing for good. */
    private volatile boolean damaged;

    /** Whether files were created that their folder may forget. */
    private boolean created;

    /** Where the file begins that the disk did not take when it was told to; negative for none. */
    private long doubtful = -1;

    public QueueFiles(Path folder, int fileEntries, OpenFiles openFiles) {
        this.folder = folder;
        this.fileEntries = fileEntries;
        this.openFiles = openFiles;
    }

    /** An open file; closed when the last who uses it lets go. */
    private record Open(long start, FileChannel channel, AtomicInteger users) {
        boolean retain() {
            return users.getAndUpdate(now -> now == 0 ? 0 : now + 1) > 0;
        }
    }

    /** Offset of the first entry of the file that has an offset. */
    public long start(long offset) {
        return offset - offset % fileEntries;
    }

    /** Offset behind the last entry that has room in the file that has an offset. */
    public long end(long offset) {
        return start(offset) + fileEntries;
    }

    /** Offsets at which the files begin, rising. */
    List<Long> starts() throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(file -> file.matches("[0-9]{20}"))
                    .map(file -> Long.parseLong(file) / ENTRY)
                    .sorted()
                    .toList();
        }
    }

    /**
     * Reads entries of one file.
     *
     * @param into takes them at its position
     * @return false when there is no such file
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
            // Another reader was interrupted, which closes the file under all.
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
            into.limit(into.position() + count * ENTRY);
            long position = (from - file.start) * ENTRY;
            while (into.hasRemaining()) {
                int read = file.channel.read(into, position);
                if (read < 0) {
                    // Shorter than it should be: what is missing was never there.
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

    /** What helps against a place that cannot be read; one that the disk alone is to blame for is noted. */
    private String remedy(Path file, IOException unreadable) {
        try {
            DiskProbe.requireDisk(file, unreadable);
        } catch (IOException gone) {
            return "if this persists, stop the broker and delete the file's directory, which is"
                    + " rebuilt at the next startup";
        }
        damaged = true;
        return "restart the broker to rebuild the queue from the whole commit log";
    }

    /** Something is missing for good. */
    public void damage() {
        damaged = true;
    }

    /** Whether something is missing for good, or the disk cannot read it. */
    public boolean isDamaged() {
        return damaged;
    }

    /** Writes entries of one file, created with its full length when there is none. */
    public void write(long from, ByteBuffer entries) throws IOException {
        Open file = create(from);
        try {
            FileWrites.write(file.channel, entries, (from - file.start) * ENTRY);
        } finally {
            release(file);
        }
    }

    /** Marks the places of a file before its queue's first entry, as the original does. */
    void fillBefore(long first) throws IOException {
        ByteBuffer filler = ByteBuffer.allocate((int) (first - start(first)) * ENTRY);
        while (filler.hasRemaining()) {
            filler.putLong(0).putInt(Entries.HOLE).putLong(0);
        }
        write(start(first), filler.flip());
    }

    /** Whether the disk did not take the file that has an offset when it was told to last. */
    boolean isDoubtful(long offset) {
        return doubtful == start(offset);
    }

    /** Brings the file that has an offset to the disk; no later one is written before that has succeeded. */
    public void force(long offset) throws IOException {
        Open file = create(offset);
        try {
            if (doubtful == file.start) {
                FileWrites.writeAnew(file.channel, length());
            }
            doubtful = file.start;
            file.channel.force(false);
            doubtful = -1;
        } finally {
            release(file);
        }
    }

    /** Brings the folder's names to the disk, so that it has no later file without the ones that are there. */
    public void syncFolder() throws IOException {
        FileOps.system().syncFolder(folder);
    }

    /** Lets the next {@link #syncNames} bring them to the disk, whoever created the files. */
    void doubtNames() {
        created = true;
    }

    /**
     * Brings the names of new files to the disk.
     *
     * @param folders takes the topic's folder when that may have got this queue's, to be brought to the disk too
     */
    void syncNames(Set<Path> folders) throws IOException {
        if (created) {
            syncFolder();
            folders.add(folder.resolveSibling(""));
            created = false;
        }
    }

    /** Makes an offset the end of the file that has it: zeros follow, on the disk too. */
    public void cut(long offset) throws IOException {
        Open file = create(offset);
        try {
            file.channel.truncate((offset - file.start) * ENTRY);
            file.channel.write(ByteBuffer.allocate(1), length() - 1);
            file.channel.force(true);
        } finally {
            release(file);
        }
    }

    /** Deletes the file that begins at an offset. */
    public synchronized void delete(long start) throws IOException {
        Open there = open;
        if (there != null && there.start == start) {
            close();
        }
        Files.delete(path(start));
    }

    /** Deletes all files and their folder, as {@link #deleteFolder}. */
    synchronized void deleteAll() throws IOException {
        close();
        for (long start : starts()) {
            Files.delete(path(start));
        }
        deleteFolder(folder);
        damaged = false;
    }

    /** Deletes a folder whose files are gone, for good; it stays when somebody else has put something into it. */
    static void deleteFolder(Path folder) throws IOException {
        try {
            Files.deleteIfExists(folder);
        } catch (DirectoryNotEmptyException strange) {
            LOG.warn("queue or topic directory not deleted, it contains unknown files path=[{}]", folder);
            FileOps.system().syncFolder(folder);
        }
    }

    /** Lets go of the open file; it is opened again when needed. */
    public synchronized void close() {
        Open there = open;
        open = null;
        if (there != null) {
            release(there);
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

    /** The file that has an offset, created with its full length; to be released. */
    private Open create(long offset) throws IOException {
        Open file = use(start(offset), true);
        if (file == null) {
            throw new NoSuchFileException(path(start(offset)).toString());
        }
        try {
            long size = file.channel.size();
            if (size < length()) {
                created |= size == 0;
                // Entries were written to it before: somebody has deleted it.
                damaged |= size == 0 && offset != file.start;
                file.channel.write(ByteBuffer.allocate(1), length() - 1);
            }
            return file;
        } catch (IOException | RuntimeException failure) {
            release(file);
            throw failure;
        }
    }

    /** The file that begins at an offset, to be released; null when there is none and none is to be created. */
    private @Nullable Open use(long start, boolean create) throws IOException {
        Open there = open;
        if (there != null && there.start == start && there.channel.isOpen() && there.retain()) {
            return there;
        }
        return open(start, create);
    }

    private synchronized @Nullable Open open(long start, boolean create) throws IOException {
        Open there = open;
        if (there != null && there.start == start && there.channel.isOpen() && there.retain()) {
            return there;
        }
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
        if (create) {
            Files.createDirectories(folder);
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
        return folder.resolve(Segment.name(start * ENTRY));
    }

    private long length() {
        return (long) fileEntries * ENTRY;
    }
}
