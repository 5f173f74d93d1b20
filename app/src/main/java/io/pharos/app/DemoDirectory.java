package io.pharos.app;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.pharos.base.FolderLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The temporary data directory of a demo. It is locked while in use, so that a later demo can delete a killed one's. */
final class DemoDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DemoDirectory.class);
    private static final String PREFIX = "pharos-demo-";
    private static final String LOCK = "demo.lock";

    /** Written under the lock. Without it, a directory is a user's, or its demo is about to lock it. */
    private static final String MARKER = "deleted-when-the-demo-ends";

    private final Path path;
    private final FolderLock lock;

    private DemoDirectory(Path path, FolderLock lock) {
        this.path = path;
        this.lock = lock;
    }

    /** Creates a directory in the parent, and deletes those that this user's killed demos have left there. */
    static DemoDirectory create(Path parent) throws IOException {
        Path path = Files.createTempDirectory(parent, PREFIX).toAbsolutePath().normalize();
        FolderLock lock = Objects.requireNonNull(FolderLock.take(path, path.resolve(LOCK)));
        Files.createFile(path.resolve(MARKER));
        try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
            others.forEach(other -> deleteIfAbandoned(other, path));
        }
        return new DemoDirectory(path, lock);
    }

    private static void deleteIfAbandoned(Path other, Path own) {
        try {
            if (Files.isDirectory(other, NOFOLLOW_LINKS)
                    && Files.getOwner(other).equals(Files.getOwner(own))
                    && Files.exists(other.resolve(MARKER))) {
                FolderLock lock = FolderLock.take(other, other.resolve(LOCK));
                if (lock != null) {
                    new DemoDirectory(other, lock).close();
                }
            }
        } catch (IOException failure) {
            LOG.warn("earlier demo's data not deleted directory=[{}] reason=[{}]", other, failure.toString());
        }
    }

    Path path() {
        return path;
    }

    /** Deletes the directory, unless that is done. */
    @Override
    public synchronized void close() {
        if (Files.notExists(path)) {
            return;
        }
        try (lock;
                Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException failure) {
            LOG.warn("demo's data not deleted directory=[{}] reason=[{}]", path, failure.toString());
        }
    }
}
