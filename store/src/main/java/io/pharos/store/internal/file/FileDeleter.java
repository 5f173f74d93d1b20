package io.pharos.store.internal.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files that nobody uses any more. They give their space back in steps, one file after the other: a disk that has to free much
 * at once keeps everybody waiting. One that the disk does not free holds up no other. Not thread-safe.
 */
public final class FileDeleter {
    public static final long STEP_BYTES = 64L * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(FileDeleter.class);

    private final Deque<Leftover> files = new ArrayDeque<>();

    /** Those that the disk did not free when it was their turn; tried again when there is nothing else to do. */
    private final Deque<Leftover> refused = new ArrayDeque<>();

    /** Frees space. */
    @FunctionalInterface
    public interface Shrinking {
        /** Gives back so many bytes, and the file with the last of them; says whether there are more. */
        boolean shrink(long bytes) throws IOException;
    }

    private record Leftover(Path file, Shrinking space) {}

    public void add(Path file) {
        add(file, bytes -> shrink(file, bytes));
    }

    /** Adds a file that is open. */
    public void add(Path file, Shrinking space) {
        files.add(new Leftover(file, space));
    }

    /** Whether there is nothing to give back, but for what the disk does not free. */
    public boolean isEmpty() {
        return files.isEmpty();
    }

    /** Files that the disk does not free. */
    public int refused() {
        return refused.size();
    }

    /** Gives one step's worth back, from the end of the first file; says whether that was the file's last. */
    public boolean reclaim() {
        boolean again = files.isEmpty();
        Deque<Leftover> turn = again ? refused : files;
        Leftover first = turn.poll();
        if (first == null) {
            return false;
        }
        try {
            if (!first.space.shrink(STEP_BYTES)) {
                return true;
            }
            turn.addFirst(first);
        } catch (NoSuchFileException gone) {
            return true;
        } catch (IOException failure) {
            if (!again) {
                LOG.error("freeing the space of a deleted file failed, retrying file=[{}]", first.file, failure);
            }
            refused.add(first);
        }
        return false;
    }

    private static boolean shrink(Path path, long bytes) throws IOException {
        long left;
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            left = shrink(file, bytes);
        }
        if (left == 0) {
            Files.delete(path);
        }
        return left > 0;
    }

    /** Cuts bytes off the end of a file; gives how many are left. */
    public static long shrink(FileChannel file, long bytes) throws IOException {
        long left = Math.max(0, file.size() - bytes);
        file.truncate(left);
        return left;
    }
}
