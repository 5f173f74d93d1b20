package io.pharos.store.file;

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
 * Deletes unused files in steps, one file at a time, because freeing much space at once stalls all other disk I/O. A
 * file that cannot be freed does not block the others. Not thread-safe.
 */
public final class FileDeleter {
    public static final long STEP_BYTES = 64L * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(FileDeleter.class);

    private final Deque<Leftover> files = new ArrayDeque<>();

    /** Files that could not be freed. They are retried when there is no other work. */
    private final Deque<Leftover> refused = new ArrayDeque<>();

    /** Frees space. */
    @FunctionalInterface
    public interface Shrinking {
        /** Frees the given number of bytes, and deletes the file once it is empty. Returns whether bytes remain. */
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

    /** Whether no file is waiting, apart from those that could not be freed. */
    public boolean isEmpty() {
        return files.isEmpty();
    }

    /** The number of files that could not be freed. */
    public int refused() {
        return refused.size();
    }

    /** Frees one step from the end of the first file. Returns whether that file is now deleted. */
    public boolean reclaim() {
        boolean isRetry = files.isEmpty();
        Deque<Leftover> queue = isRetry ? refused : files;
        Leftover first = queue.poll();
        if (first == null) {
            return false;
        }
        try {
            if (!first.space.shrink(STEP_BYTES)) {
                return true;
            }
            queue.addFirst(first);
        } catch (NoSuchFileException gone) {
            return true;
        } catch (IOException failure) {
            if (!isRetry) {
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

    /** Truncates a file by the given number of bytes, and returns its remaining size. */
    public static long shrink(FileChannel file, long bytes) throws IOException {
        long left = Math.max(0, file.size() - bytes);
        file.truncate(left);
        return left;
    }
}
