package io.pharos.testkit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.lucene.tests.mockfile.FilterFileChannel;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;

/**
 * A directory of the real file system whose disk can be made to hang. Writes and syncs through a channel then block
 * until it resumes. Memory-mapped access is not blocked. Thread-safe.
 */
public final class HangingDisk extends FilterFileSystemProvider {
    private final Path real;
    private final AtomicInteger syncs = new AtomicInteger();
    private volatile CountDownLatch hanging = new CountDownLatch(0);

    /**
     * Creates a disk that does not hang yet.
     *
     * @param real the directory; must exist
     */
    public HangingDisk(Path real) {
        super("hanging://", FileSystems.getDefault());
        this.real = real;
    }

    /** The directory, for access through this disk. */
    public Path root() {
        return wrapPath(real);
    }

    /** Blocks all writes and syncs until {@link #goOn()}. */
    public void hang() {
        hanging = new CountDownLatch(1);
    }

    /** Resumes, and releases the blocked operations. */
    public void goOn() {
        hanging.countDown();
    }

    /** The number of fsyncs so far. */
    public int syncs() {
        return syncs.get();
    }

    private void awaitResume() throws IOException {
        try {
            hanging.await();
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the disk hangs", stop);
        }
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        return new FilterFileChannel(super.newFileChannel(path, options, attributes)) {
            @Override
            public void force(boolean metaData) throws IOException {
                awaitResume();
                syncs.incrementAndGet();
                super.force(metaData);
            }

            @Override
            public int write(ByteBuffer bytes, long position) throws IOException {
                awaitResume();
                return super.write(bytes, position);
            }
        };
    }
}
