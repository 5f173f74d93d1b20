package io.pharos.broker.core.statelog;

import io.pharos.base.FileOps;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Operations on the files that a component keeps beside its snapshot. */
public final class StateFiles {
    private StateFiles() {}

    /** The files whose names start with a prefix; empty if the directory does not exist. */
    public static List<Path> list(Path directory, String prefix) throws IOException {
        return FileOps.system().list(directory).stream()
                .filter(file -> String.valueOf(file.getFileName()).startsWith(prefix))
                .toList();
    }

    /** Puts a file that no longer changes into a directory: as a hard link, or as a copy if that fails. */
    public static void linkOrCopy(Path file, Path directory) throws IOException {
        Path target = directory.resolve(file.getFileName());
        try {
            Files.createLink(target, file);
        } catch (IOException | UnsupportedOperationException noLinks) {
            Files.copy(file, target);
        }
    }

    /** Moves the files whose names start with a prefix, and replaces those of the same name. Does not flush them. */
    public static void moveAll(Path source, String prefix, Path directory) throws IOException {
        for (Path file : list(source, prefix)) {
            Files.move(
                    file,
                    Files.createDirectories(directory).resolve(file.getFileName()),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Flushes a file or a directory. */
    public static void fsync(Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path)) {
            file.force(true);
        }
    }
}
