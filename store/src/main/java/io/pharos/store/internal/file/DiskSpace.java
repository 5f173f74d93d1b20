package io.pharos.store.internal.file;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** How full disks are; a seam, so that tests need no full one. */
@FunctionalInterface
public interface DiskSpace {

    /** The machine's. */
    static DiskSpace system() {
        return folder -> {
            FileStore disk = Files.getFileStore(folder);
            return new Use(disk.getTotalSpace() - disk.getUnallocatedSpace(), disk.getUsableSpace());
        };
    }

    /** What is used of the disk that holds a folder, which exists. */
    Use of(Path folder) throws IOException;

    /**
     * What is used of a disk.
     *
     * @param usedBytes by anybody
     * @param usableBytes left to this process; what is kept for the system counts as neither
     */
    record Use(long usedBytes, long usableBytes) {

        /** Rounded up, as the original does. */
        public int percent() {
            return percentWithout(0);
        }

        /** As if some of the used bytes were free. */
        public int percentWithout(long bytes) {
            long all = Math.max(1, usedBytes + usableBytes);
            return (int) Math.ceil(100.0 * Math.max(0, usedBytes - bytes) / all);
        }
    }
}
