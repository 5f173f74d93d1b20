package io.pharos.store.internal.file;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Tells a disk that cannot read one place from a disk that is gone. The system hides the difference: it answers with what it
 * has in memory, and with zeros for what was never written.
 */
public final class DiskProbe {
    private DiskProbe() {}

    /**
     * Reads past the system's memory until the disk gives something that it must have been told once: of blocks from the file's
     * begin on, each twice as far as the one before.
     *
     * @param unreadable why it is asked
     * @throws IOException {@code unreadable}, when the disk gives nothing, or cannot be asked in this way
     */
    public static void requireDisk(Path file, IOException unreadable) throws IOException {
        try (FileChannel disk = FileChannel.open(file, StandardOpenOption.READ, ExtendedOpenOption.DIRECT)) {
            int bytes = Math.toIntExact(Files.getFileStore(file).getBlockSize());
            ByteBuffer block = ByteBuffer.allocateDirect(2 * bytes).alignedSlice(bytes);
            for (long at = 0; at < disk.size(); at = Math.max(bytes, 2 * at)) {
                if (hasData(disk, block.clear().limit(bytes), at, unreadable)) {
                    return;
                }
            }
        } catch (IOException | UnsupportedOperationException unknown) {
            unreadable.addSuppressed(unknown);
        }
        throw unreadable;
    }

    private static boolean hasData(FileChannel disk, ByteBuffer block, long at, IOException unreadable) {
        try {
            int read = disk.read(block, at);
            for (int i = 0; i < read; i++) {
                if (block.get(i) != 0) {
                    return true;
                }
            }
        } catch (IOException unreadableToo) {
            unreadable.addSuppressed(unreadableToo);
        }
        return false;
    }
}
