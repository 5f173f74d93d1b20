package io.pharos.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Distinguishes a bad block from a failed disk. The kernel hides the difference, because it serves reads from the page
 * cache and returns zeros for unwritten space.
 */
public final class DiskProbe {
    private DiskProbe() {}

    /**
     * Reads with direct I/O until the disk returns a block that is not all zeros. It tries blocks from the start of the
     * file, doubling the offset each time.
     *
     * @param unreadable the read failure that caused this probe
     * @throws IOException {@code unreadable}, if the disk returns no data or does not support direct I/O
     */
    public static void requireDisk(Path file, IOException unreadable) throws IOException {
        try (FileChannel disk = FileChannel.open(file, StandardOpenOption.READ, directOption())) {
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

    /** The option is in an unsupported package, and javac's warning about that cannot be suppressed. */
    private static OpenOption directOption() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException missing) {
            throw new UnsupportedOperationException("this Java has no direct I/O", missing);
        }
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
