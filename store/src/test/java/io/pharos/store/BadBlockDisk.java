package io.pharos.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.lucene.tests.mockfile.FilterFileChannel;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;

/**
 * The real file system, with a bad block or a failed disk for some files. Like the kernel, it may still serve reads
 * from the page cache, but not reads with direct I/O. Thread-safe.
 */
final class BadBlockDisk extends FilterFileSystemProvider {
    private static final long NONE = -1;

    private final String affectedPath;
    private volatile long bad = NONE;
    private final AtomicInteger reads = new AtomicInteger();
    private final Thread creator = Thread.currentThread();
    private volatile boolean gone;
    private volatile boolean failsInMappings;

    /** Creates a disk whose failures affect the commit log. */
    BadBlockDisk() {
        this("commitlog");
    }

    /**
     * Creates a disk without failures yet.
     *
     * @param affectedPath part of the paths of the files that failures affect
     */
    BadBlockDisk(String affectedPath) {
        super("worn://", FileSystems.getDefault());
        this.affectedPath = affectedPath;
    }

    /** Makes reads fail that cover a position in a file. All other reads succeed. */
    void setBad(long index) {
        bad = index;
        gone = false;
    }

    /** Fails the whole disk. Everything is in the page cache except for the given position in a file. */
    void setGone(long notInMemory) {
        bad = notInMemory;
        gone = true;
    }

    /** The read calls on its files so far, by the thread that created the disk. */
    int reads() {
        return reads.get();
    }

    /** Ends all failures. */
    void replace() {
        bad = NONE;
        gone = false;
        failsInMappings = false;
    }

    /** Makes reads through new mappings of the affected files fail, as they do on a failing disk. */
    void failInMappings() {
        failsInMappings = true;
    }

    /** Truncates a file without the knowledge of the code that has it open. */
    void cut(Path path, long bytes) throws IOException {
        try (FileChannel file = FileChannel.open(toDelegate(path), StandardOpenOption.WRITE)) {
            file.truncate(bytes);
        }
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        boolean isAffected = path.toString().contains(affectedPath);
        boolean isDirect = options.stream().anyMatch(option -> option.toString().equals("DIRECT"));
        return new FilterFileChannel(super.newFileChannel(path, options, attributes)) {
            @Override
            public int read(ByteBuffer into, long position) throws IOException {
                reads.addAndGet(isAffected && Thread.currentThread().equals(creator) ? 1 : 0);
                boolean isBad = position <= bad && bad < position + into.remaining();
                if (isAffected && (isBad || (gone && isDirect))) {
                    throw new IOException("Input/output error");
                }
                return super.read(into, position);
            }

            @Override
            public MappedByteBuffer map(MapMode mode, long position, long bytes) throws IOException {
                MappedByteBuffer mapped = super.map(mode, position, bytes);
                if (isAffected && failsInMappings) {
                    // Reading past the end of a mapped file causes the same fault.
                    cut(path, 0);
                }
                return mapped;
            }
        };
    }
}
