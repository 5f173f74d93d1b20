package io.pharos.base;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a directory, both within this process and across processes. It is released at the latest when
 * the process ends.
 *
 * <p>A lock file excludes other processes: {@code lock} in the directory, as in Apache RocketMQ. The operating system
 * releases that lock as soon as this process closes any channel to the file, so a rejected caller in this process must
 * never open it. Therefore the directory itself is locked first, which only decides between callers in this process.
 */
public final class FolderLock implements AutoCloseable {
    // Keep the references, because Java forgets locks that are unreachable.
    private final FileLock directoryLock;
    private final FileLock fileLock;

    private FolderLock(FileLock directoryLock, FileLock fileLock) {
        this.directoryLock = directoryLock;
        this.fileLock = fileLock;
    }

    /**
     * Locks a directory, which must exist.
     *
     * @return null if it is already locked
     */
    public static @Nullable FolderLock take(Path directory) throws IOException {
        return take(directory, directory.resolve("lock"));
    }

    /** Locks a directory with a lock file elsewhere, for a directory that must contain no other file. */
    public static @Nullable FolderLock take(Path directory, Path lockFile) throws IOException {
        // A directory allows only a shared lock. Within one process, that is exclusive anyway.
        FileLock directoryLock = lock(directory, true, StandardOpenOption.READ);
        if (directoryLock == null) {
            return null;
        }
        FileLock fileLock = null;
        try {
            fileLock = lock(lockFile, false, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } finally {
            if (fileLock == null) {
                directoryLock.acquiredBy().close();
            }
        }
        return fileLock == null ? null : new FolderLock(directoryLock, fileLock);
    }

    private static @Nullable FileLock lock(Path path, boolean shared, OpenOption... options) throws IOException {
        FileChannel channel = FileChannel.open(path, options);
        FileLock lock = null;
        try {
            lock = channel.tryLock(0, 1, shared);
        } catch (OverlappingFileLockException sameProcess) {
            // Return null, as for a lock that another process holds.
        } finally {
            if (lock == null) {
                channel.close();
            }
        }
        return lock;
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        try {
            fileLock.acquiredBy().close();
        } finally {
            directoryLock.acquiredBy().close();
        }
    }
}
