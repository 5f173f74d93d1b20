package io.pharos.nameserver;

import io.pharos.base.FolderLock;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The folder of one running name server: no second one may use it. The lock ends with the process at the latest. */
final class DataFolder implements AutoCloseable {
    private final Path path;
    private final FolderLock lock;

    private DataFolder(Path path, FolderLock lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Creates the folder if need be and locks it.
     *
     * @throws IOException when it cannot be used; says which folder, why, and what to do
     */
    static DataFolder open(Path path) throws IOException {
        FolderLock lock;
        try {
            Files.createDirectories(path);
            lock = FolderLock.take(path);
        } catch (FileAlreadyExistsException noFolder) {
            throw new IOException(
                    "data directory " + path + " cannot be created: " + noFolder.getFile()
                            + " is not a directory; give another directory with --data",
                    noFolder);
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
        return new DataFolder(path, lock);
    }

    Path path() {
        return path;
    }

    /** Lets others use it. */
    @Override
    public void close() throws IOException {
        lock.close();
    }
}
