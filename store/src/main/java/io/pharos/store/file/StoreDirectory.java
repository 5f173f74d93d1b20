package io.pharos.store.file;

import io.pharos.base.FileOps;
import io.pharos.base.FolderLock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks the directories of a store and its log for this process, and detects whether the previous process shut down
 * cleanly. Uses Apache RocketMQ's files {@code lock} and {@code abort}. Must be opened before anything in the
 * directories is read.
 */
public final class StoreDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);

    private final Path root;
    private final FolderLock lock;
    private final @Nullable FolderLock logLock;
    private final boolean crashed;
    private final IntactMark intact;

    private StoreDirectory(Path root, FolderLock lock, @Nullable FolderLock logLock, boolean crashed) {
        this.root = root;
        this.lock = lock;
        this.logLock = logLock;
        this.crashed = crashed;
        intact = new IntactMark(root);
    }

    /**
     * Locks the store directory and the log directory, which may be elsewhere.
     *
     * @throws IOException if a directory is not writable or another broker has locked it; the message names the
     *     directory and the remedy
     */
    public static StoreDirectory open(Path root, Path commitLog) throws IOException {
        FolderLock lock = lockRoot(root);
        try {
            return new StoreDirectory(root, lock, lockLog(root, commitLog), Files.exists(root.resolve("abort")));
        } catch (IOException | RuntimeException failure) {
            lock.close();
            throw failure;
        }
    }

    private static FolderLock lockRoot(Path root) throws IOException {
        FolderLock lock;
        try {
            Files.createDirectories(root);
            lock = FolderLock.take(root);
        } catch (IOException failure) {
            throw new IOException(
                    "store directory " + root + " cannot be used (" + reason(failure)
                            + "); give a writable directory as storePathRootDir (--data)",
                    failure);
        }
        if (lock == null) {
            throw new IOException("store directory " + root
                    + " is in use by another broker; stop it or give this one a storePathRootDir (--data) of its own");
        }
        return lock;
    }

    /**
     * A log in the default location belongs to the process that has locked its parent directory, which may be Apache
     * RocketMQ. Any other log has a lock file next to its directory, because Apache RocketMQ would mistake a file
     * inside for a corrupt segment.
     *
     * @return null if the parent directory is the store's root
     */
    private static @Nullable FolderLock lockLog(Path root, Path commitLog) throws IOException {
        Path log;
        try {
            Files.createDirectories(commitLog);
            log = commitLog.toRealPath();
        } catch (IOException failure) {
            throw new IOException(
                    "commit log " + commitLog + " cannot be used (" + reason(failure)
                            + "); give a writable directory as storePathCommitLog",
                    failure);
        }
        Path parent = log.endsWith("commitlog") ? log.getParent() : null;
        if (parent != null && Files.isSameFile(parent, root)) {
            return null;
        }
        FolderLock lock;
        try {
            lock = parent != null
                    ? FolderLock.take(parent)
                    : FolderLock.take(log, log.resolveSibling(log.getFileName() + ".lock"));
        } catch (IOException failure) {
            // For example, the log has its own disk, mounted in a directory that is not writable.
            LOG.warn(
                    "locking the commit log failed; make sure that no other broker uses it folder=[{}]",
                    commitLog,
                    failure);
            return null;
        }
        if (lock == null) {
            throw new IOException("commit log " + commitLog
                    + " is in use by another broker; stop it or give this one a storePathCommitLog of its own");
        }
        return lock;
    }

    /** Returns the operating system's short reason for a failure. */
    public static String reason(IOException failure) {
        if (failure instanceof FileAlreadyExistsException notDirectory) {
            return notDirectory.getFile() + " is not a directory";
        }
        String reason = failure instanceof FileSystemException known ? known.getReason() : failure.getMessage();
        return reason == null ? failure.getClass().getSimpleName() : reason;
    }

    /** Whether the previous process ended without a clean shutdown. */
    public boolean crashed() {
        return crashed;
    }

    public IntactMark intact() {
        return intact;
    }

    /** From now on, an exit without {@link #markClean()} counts as a crash. */
    public void markInUse() {
        String pid = Long.toString(ProcessHandle.current().pid());
        try {
            FileOps.system().writeAndSync(root.resolve("abort"), pid.getBytes(StandardCharsets.US_ASCII));
            FileOps.system().syncFolder(root);
        } catch (IOException failure) {
            // A full disk must not prevent consumers from reading the stored messages.
            LOG.warn("store not marked as in use folder=[{}]", root, failure);
        }
    }

    /** Records that everything is flushed. */
    public void markClean() throws IOException {
        Files.deleteIfExists(root.resolve("abort"));
        FileOps.system().syncFolder(root);
    }

    @Override
    public void close() throws IOException {
        try {
            if (logLock != null) {
                logLock.close();
            }
        } finally {
            lock.close();
        }
    }
}
