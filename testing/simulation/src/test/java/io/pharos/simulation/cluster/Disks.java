package io.pharos.simulation.cluster;

import io.pharos.simulation.internal.disk.Disk;
import io.pharos.simulation.internal.runtime.Simulator;
import io.pharos.testcluster.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Copies and erases the directories of simulated machines. A missing directory counts as empty. */
public final class Disks {
    private Disks() {}

    static void copy(Path from, Path to) {
        try {
            if (Files.exists(from)) {
                Directories.copy(from, to);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static void losePower(Disk disk) {
        try {
            disk.losePower(Simulator.get().random().split());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public static void delete(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
