package io.pharos.nameserver;

import io.pharos.base.FolderLock;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The data directory of a running name server, locked against use by a second one. The lock is released at the latest
 * when the process exits.
 */
final class DataDirectory implements AutoCloseable {
    private final Path path;
    private final FolderLock lock;

    private DataDirectory(Path path, FolderLock lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Creates the directory if necessary and locks it.
     *
     * @throws IOException if it cannot be used; the message names the directory, the reason and the remedy
     */
    static DataDirectory open(Path path) throws IOException {
        FolderLock lock;
        try {
            Files.createDirectories(path);
            lock = FolderLock.take(path);
        } catch (FileAlreadyExistsException notDirectory) {
            throw new IOException(
                    "data directory " + path + " cannot be created: " + notDirectory.getFile()
                            + " is not a directory; give another directory with --data",
                    notDirectory);
        } catch (FileSystemException failure) {
            throw new IOException(
                    "data directory " + path + " cannot be used ("
                            + failure.getClass().getSimpleName()
                            + "); give a writable directory with --data",
                    failure);
        } catch (IOException failure) {
            throw new IOException(
                    "data directory " + path + " cannot be locked: " + failure.getMessage()
                            + "; give a directory on another file system with --data",
                    failure);
        }
        if (lock == null) {
            throw new IOException("data directory " + path
                    + " is in use by another name server; stop it or give another directory with --data");
        }
        return new DataDirectory(path, lock);
    }

    Path path() {
        return path;
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        lock.close();
    }
}
