package io.pharos.server;

import io.pharos.base.Clock;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Computes the age of a generational file from its modification times on disk. Thread-safe. */
final class FileAges {
    private final Clock clock;

    FileAges(Clock clock) {
        this.clock = clock;
    }

    /**
     * Seconds since the newest generation was written. Negative if there is none, and NaN if the directory is
     * unreadable.
     *
     * @param file the base name of the generations; see {@link io.pharos.base.GenerationalFile}
     */
    double seconds(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            return -1;
        }
        long newest = -1;
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, entry -> isGeneration(entry, file))) {
            for (Path generation : found) {
                newest = Math.max(newest, Files.getLastModifiedTime(generation).toMillis());
            }
        } catch (IOException unreadable) {
            return Double.NaN;
        }
        return newest < 0 ? -1 : Math.max(0, clock.wallMillis() - newest) / 1_000.0;
    }

    private static boolean isGeneration(Path entry, Path file) {
        String name = String.valueOf(entry.getFileName());
        String prefix = file.getFileName() + ".gen-";
        return name.startsWith(prefix)
                && name.substring(prefix.length()).chars().allMatch(Character::isDigit);
    }
}
