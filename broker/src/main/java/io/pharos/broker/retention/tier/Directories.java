package io.pharos.broker.retention.tier;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Working directories of the tier. */
final class Directories {
    private Directories() {}

    /** Deletes a directory with its content, if it exists. */
    static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    static Path createEmpty(Path directory) throws IOException {
        delete(directory);
        return Files.createDirectories(directory);
    }
}
