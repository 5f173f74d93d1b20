package io.pharos.store.file;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reports disk usage. Tests replace it, so that they need no full disk. */
@FunctionalInterface
public interface DiskSpace {

    /** Returns the implementation that queries the file system. */
    static DiskSpace system() {
        return directory -> {
            FileStore disk = Files.getFileStore(directory);
            return new Use(disk.getTotalSpace() - disk.getUnallocatedSpace(), disk.getUsableSpace());
        };
    }

    /** Returns the usage of the disk that holds an existing directory. */
    Use of(Path directory) throws IOException;

    /**
     * The usage of a disk.
     *
     * @param usedBytes used by all processes
     * @param usableBytes available to this process; space reserved for the system counts as neither
     */
    record Use(long usedBytes, long usableBytes) {

        /** The usage in percent, rounded up as in Apache RocketMQ. */
        public int percent() {
            return percentWithout(0);
        }

        /** The usage in percent if the given number of bytes were freed. */
        public int percentWithout(long bytes) {
            long all = Math.max(1, usedBytes + usableBytes);
            return (int) Math.ceil(100.0 * Math.max(0, usedBytes - bytes) / all);
        }
    }
}
