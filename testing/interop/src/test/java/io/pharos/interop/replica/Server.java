package io.pharos.interop.replica;

import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.testkit.BusyMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** A Pharos name server or broker that keeps its address and directory over restarts. */
final class Server {
    final String address;
    final Path directory;
    private final Function<String, ChildJvm> launcher;
    private String classpath;
    private ChildJvm process;

    Server(Lab lab, List<String> prefix, String command, String address, Path directory, List<String> settings) {
        this(lab, prefix, Lab.ownClasspath(), command, address, directory, settings);
    }

    Server(
            Lab lab,
            List<String> prefix,
            String classpath,
            String command,
            String address,
            Path directory,
            List<String> settings) {
        this.classpath = classpath;
        this.address = address;
        this.directory = directory;
        List<String> arguments = new ArrayList<>(
                List.of(command, "--listen", address, "--data", directory.toString(), "--set", "metricsPort=-1"));
        if (command.equals("broker")) {
            arguments.addAll(List.of("--set", BusyMachine.SETTING));
        }
        settings.forEach(setting -> arguments.addAll(List.of("--set", setting)));
        launcher = build -> lab.pharos(prefix, build, arguments);
        process = launcher.apply(classpath);
    }

    ChildJvm process() {
        return process;
    }

    void restart() {
        process.close();
        process = launcher.apply(classpath);
    }

    /** Stops the process with SIGTERM, and starts another build on its directory. */
    void switchTo(String build) {
        process.terminate();
        classpath = build;
        restart();
    }

    /** Kills the process and deletes its directory. */
    void destroy() throws IOException {
        process.close();
        delete(directory);
    }

    /** The files of the commit log, oldest first. */
    List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("commitlog"))) {
            return files.filter(file -> file.getFileName().toString().matches("\\d{20}"))
                    .sorted()
                    .toList();
        }
    }

    static void delete(Path path) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
