package io.pharos.store.internal.file;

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
 * Holds a store's folder and that of its log for this process alone, and knows whether the last one let go of it properly:
 * the files {@code lock} and {@code abort} of the original. Taken before anything in the folder is read.
 */
public final class StoreDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);

    private final Path root;
    private final FolderLock lock;
    private final @Nullable FolderLock logLock;
    private final boolean crashed;

    private StoreDirectory(Path root, FolderLock lock, @Nullable FolderLock logLock, boolean crashed) {
        this.root = root;
        this.lock = lock;
        this.logLock = logLock;
        this.crashed = crashed;
    }

    /**
     * Takes a folder, and that of the log, which may be elsewhere.
     *
     * @throws IOException naming the folder and the remedy, when it cannot be written or another broker has it
     */
    public static StoreDirectory open(Path root, Path commitLog) throws IOException {
        FolderLock lock = takeRoot(root);
        try {
            return new StoreDirectory(root, lock, takeLog(root, commitLog), Files.exists(root.resolve("abort")));
        } catch (IOException | RuntimeException failure) {
            lock.close();
            throw failure;
        }
    }

    private static FolderLock takeRoot(Path root) throws IOException {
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
     * A log in its usual place belongs to whoever has the root around it, the original included. Any other has a lock file
     * beside it: the original would take one inside for a damaged segment.
     *
     * @return null when the root is the one around it
     */
    private static @Nullable FolderLock takeLog(Path root, Path commitLog) throws IOException {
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
        Path around = log.endsWith("commitlog") ? log.getParent() : null;
        if (around != null && Files.isSameFile(around, root)) {
            return null;
        }
        FolderLock lock;
        try {
            lock = around != null
                    ? FolderLock.take(around)
                    : FolderLock.take(log, log.resolveSibling(log.getFileName() + ".lock"));
        } catch (IOException failure) {
            // Such as a disk of its own, mounted where nothing else may be written.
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

    /** What the system says, in few words. */
    public static String reason(IOException failure) {
        if (failure instanceof FileAlreadyExistsException noFolder) {
            return noFolder.getFile() + " is not a directory";
        }
        String reason = failure instanceof FileSystemException known ? known.getReason() : failure.getMessage();
        return reason == null ? failure.getClass().getSimpleName() : reason;
    }

    /** Whether the last process ended without letting go. */
    public boolean crashed() {
        return crashed;
    }

    /** From here on a process that ends without {@link #markClean()} has crashed. */
    public void markInUse() {
        String pid = Long.toString(ProcessHandle.current().pid());
        try {
            FileOps.system().writeAndSync(root.resolve("abort"), pid.getBytes(StandardCharsets.US_ASCII));
            FileOps.system().syncFolder(root);
        } catch (IOException failure) {
            // A full disk must not keep consumers from what is there.
            LOG.warn("store not marked as in use folder=[{}]", root, failure);
        }
    }

    /** All is on the disk. */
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
