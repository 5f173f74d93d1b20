package io.pharos.interop.peer;

import io.pharos.suite.internal.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A disk in memory whose size can change while it is in use. */
public final class Tmpfs implements AutoCloseable {
    private static final long DEFAULT_BYTES = 4L << 30;

    private final Path directory;

    private Tmpfs(Path directory) {
        this.directory = directory;
    }

    /** Empty, and reported as not tested, if this machine allows no mounts. */
    public static Optional<Tmpfs> mount(Path directory) {
        try {
            ChildJvm.run("mount", "-t", "tmpfs", "-o", "size=" + DEFAULT_BYTES, "tmpfs", directory.toString());
            return Optional.of(new Tmpfs(directory));
        } catch (RuntimeException refused) {
            Prerequisites.reportMissing("replicas with full disks", "no mount is allowed: " + refused.getMessage());
            return Optional.empty();
        }
    }

    public long usedBytes() {
        try {
            FileStore store = Files.getFileStore(directory);
            return store.getTotalSpace() - store.getUnallocatedSpace();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Leaves out the files and directories whose names match a glob. Fails if a file disappears meanwhile. */
    public long usedBytesWithout(String glob) {
        String line = ChildJvm.run("du", "--summarize", "--block-size=1", "--exclude=" + glob, directory.toString());
        return Long.parseLong(line.split("\t", -1)[0]);
    }

    public void resize(long bytes) {
        ChildJvm.run("mount", "-o", "remount,size=" + bytes, directory.toString());
    }

    /** Writes a foreign file, which is shorter if the disk fills up first. */
    public void fill(long bytes) {
        byte[] block = new byte[4096];
        try (var out = Files.newOutputStream(directory.resolve("foreign"))) {
            for (long written = 0; written < bytes; written += block.length) {
                out.write(block);
            }
        } catch (IOException failure) {
            if (!String.valueOf(failure.getMessage()).contains("No space left")) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    public void removeForeignFile() throws IOException {
        Files.delete(directory.resolve("foreign"));
    }

    public void restoreSize() {
        resize(DEFAULT_BYTES);
    }

    @Override
    public void close() {
        ChildJvm.run("umount", "--lazy", directory.toString());
    }
}
