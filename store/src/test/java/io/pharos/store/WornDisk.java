package io.pharos.store;

import com.sun.nio.file.ExtendedOpenOption;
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
 * The real file system, but for files of which the disk cannot read a place, or nothing. As the system does, it may answer from
 * memory even then, but for those who ask the disk itself. Thread-safe.
 */
final class WornDisk extends FilterFileSystemProvider {
    private static final long NONE = -1;

    private final String worn;
    private volatile long bad = NONE;
    private final AtomicInteger reads = new AtomicInteger();
    private volatile boolean gone;
    private volatile boolean failsInMappings;

    /** Wears out where the log is. */
    WornDisk() {
        this("commitlog");
    }

    /**
     * Can read everything for now.
     *
     * @param worn part of the paths of files that will not be read
     */
    WornDisk(String worn) {
        super("worn://", FileSystems.getDefault());
        this.worn = worn;
    }

    /** What holds an index of a file cannot be read from now on, all else can. */
    void setBad(long index) {
        bad = index;
        gone = false;
    }

    /** The disk gives nothing from now on; the system has all in memory but for what holds an index of a file. */
    void setGone(long notInMemory) {
        bad = notInMemory;
        gone = true;
    }

    /** The read calls on its files so far. */
    int reads() {
        return reads.get();
    }

    /** All can be read from now on. */
    void replace() {
        bad = NONE;
        gone = false;
        failsInMappings = false;
    }

    /** Whoever reads such a file through a mapping that is made from now on gets what the system does when the disk fails. */
    void failInMappings() {
        failsInMappings = true;
    }

    /** Takes the end of a file away behind the back of those who have it open. */
    void cut(Path path, long bytes) throws IOException {
        try (FileChannel file = FileChannel.open(toDelegate(path), StandardOpenOption.WRITE)) {
            file.truncate(bytes);
        }
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        boolean isWorn = path.toString().contains(worn);
        boolean asksDisk = options.contains(ExtendedOpenOption.DIRECT);
        return new FilterFileChannel(super.newFileChannel(path, options, attributes)) {
            @Override
            public int read(ByteBuffer into, long position) throws IOException {
                reads.addAndGet(isWorn ? 1 : 0);
                boolean isBad = position <= bad && bad < position + into.remaining();
                if (isWorn && (isBad || (gone && asksDisk))) {
                    throw new IOException("Input/output error");
                }
                return super.read(into, position);
            }

            @Override
            public MappedByteBuffer map(MapMode mode, long position, long bytes) throws IOException {
                MappedByteBuffer mapped = super.map(mode, position, bytes);
                if (isWorn && failsInMappings) {
                    // To read behind a file's end is the same to the system.
                    cut(path, 0);
                }
                return mapped;
            }
        };
    }
}
