package io.pharos.simulation.internal.agent;

import static java.util.Objects.requireNonNull;

import io.pharos.simulation.internal.runtime.Simulator;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What rewritten code calls for files. They are real, but their times, flushes and free space are the machine's. */
public final class DiskHooks {
    private static final Simulator SIMULATOR = Simulator.get();
    private static final long DISK_BYTES = 100L << 30;
    private static final int MAX_FLUSH_NANOS = 1_000_000;
    private static final AtomicReference<@Nullable FileStore> ANY_STORE = new AtomicReference<>();

    private DiskHooks() {}

    /** Replaces {@link FileChannel#open(Path, OpenOption...)}, so that a kill closes the file. */
    public static FileChannel open(Path path, OpenOption... options) throws IOException {
        return owned(FileChannel.open(path, options));
    }

    /** Replaces {@link FileChannel#tryLock()}, so that a kill releases the lock however its file was opened. */
    public static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        return owned(channel).tryLock();
    }

    private static FileChannel owned(FileChannel channel) {
        if (SIMULATOR.isSimulated()) {
            SIMULATOR.currentProcess().own(channel, channel::isOpen);
        }
        return channel;
    }

    /** Replaces {@link FileChannel#force}. A flush only takes time, because a kill loses nothing that was written. */
    public static void force(FileChannel channel, boolean metadata) throws ClosedChannelException {
        if (!channel.isOpen()) {
            throw new ClosedChannelException();
        }
        waitForDisk();
    }

    /** Replaces {@link MappedByteBuffer#force()}. */
    public static MappedByteBuffer force(MappedByteBuffer buffer) {
        waitForDisk();
        return buffer;
    }

    /** Replaces {@link MappedByteBuffer#force(int, int)}. */
    public static MappedByteBuffer force(MappedByteBuffer buffer, int index, int length) {
        return force(buffer);
    }

    private static void waitForDisk() {
        if (SIMULATOR.isSimulated()) {
            boolean interrupted = Thread.interrupted();
            try {
                // A sleep keeps a permit of LockSupport for the program's next park.
                Thread.sleep(0, SIMULATOR.random().nextInt(1, MAX_FLUSH_NANOS));
            } catch (InterruptedException meanwhile) {
                interrupted = true;
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Replaces {@link Files#getFileStore}, which reads the table of mounts each time. */
    public static FileStore getFileStore(Path path) throws IOException {
        path.getFileSystem().provider().checkAccess(path);
        if (ANY_STORE.get() == null) {
            ANY_STORE.set(Files.getFileStore(path));
        }
        return requireNonNull(ANY_STORE.get());
    }

    /** Replaces {@link FileStore#getTotalSpace}. */
    public static long getTotalSpace(FileStore store) {
        return DISK_BYTES;
    }

    /** Replaces {@link FileStore#getUsableSpace}. */
    public static long getUsableSpace(FileStore store) {
        boolean full =
                SIMULATOR.isSimulated() && SIMULATOR.currentProcess().machine().isDiskFull();
        return DISK_BYTES / 100 * (full ? 2 : 80);
    }

    /** Replaces {@link FileStore#getUnallocatedSpace}. */
    public static long getUnallocatedSpace(FileStore store) {
        return getUsableSpace(store);
    }

    /** Replaces {@link Files#getLastModifiedTime} by what the machine's wall clock showed then. */
    public static FileTime getLastModifiedTime(Path path, LinkOption... options) throws IOException {
        FileTime real = Files.getLastModifiedTime(path, options);
        return SIMULATOR.isSimulated()
                ? FileTime.fromMillis(
                        SIMULATOR.currentProcess().machine().wallMillis(SIMULATOR.nanosAt(real.toMillis())))
                : real;
    }
}
