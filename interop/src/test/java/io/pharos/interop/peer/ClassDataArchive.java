package io.pharos.interop.peer;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.awaitility.Awaitility.await;

import io.pharos.testkit.TestPorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Class data sharing for child processes, which saves 40 to 50% of the CPU time of their startup. */
final class ClassDataArchive {
    private ClassDataArchive() {}

    /** Archives the classes that a producer of Apache RocketMQ loads at startup. Servers and tools need most of them too. */
    static Path of(Release release) {
        return of(release.name(), release.classpath(), (directory, options) -> {
            ChildJvm.Launch launch = new ChildJvm.Launch(
                    directory,
                    release.agentClasspath(),
                    options,
                    "io.pharos.interop.agent.SenderAgent",
                    List.of("127.0.0.1:" + TestPorts.reserve(), "startup", "30000"));
            try (ChildJvm producer = ChildJvm.start(launch, false)) {
                new AgentProcess(producer).order(60, List.of("halt"));
            }
        });
    }

    /** Archives the classes that a Pharos broker loads at startup. Name servers and commands need many of them too. */
    static Path ofPharos() {
        return of("pharos", Lab.ownClasspath(), (directory, options) -> {
            List<String> arguments = List.of(
                    "broker",
                    "--listen",
                    "127.0.0.1:" + TestPorts.reserve(),
                    "--data",
                    directory.resolve("store").toString(),
                    "--set",
                    "metricsPort=0",
                    "--set",
                    "mappedFileSizeCommitLog=1048576");
            try (ChildJvm broker = ChildJvm.start(
                    new ChildJvm.Launch(directory, Lab.ownClasspath(), options, Lab.MAIN, arguments), true)) {
                await("a broker's startup")
                        .atMost(Duration.ofMinutes(3))
                        .failFast("the broker has ended; see " + directory, () -> !broker.isAlive())
                        .until(() -> broker.logged("boot success") > 0);
            }
        });
    }

    /**
     * The first caller creates an archive while the others, in any test JVM, wait. It covers the jars of the class path,
     * which must come before its directories.
     *
     * @param sample runs a typical process in a directory with the given JVM options
     */
    private static synchronized Path of(String name, String classpath, BiConsumer<Path, List<String>> sample) {
        List<File> jars = Stream.of(classpath.split(File.pathSeparator, -1))
                .map(File::new)
                .filter(File::isFile)
                .toList();
        // The JVM ignores an archive if a jar has changed.
        String key = Runtime.version()
                + jars.stream()
                        .map(jar -> jar + " " + jar.lastModified())
                        .toList()
                        .toString();
        Path directory = Path.of("target", "cds", name).toAbsolutePath();
        Path archive = directory.resolve("classes.jsa");
        Path keyFile = directory.resolve("key.txt");
        try (FileChannel lock =
                FileChannel.open(Files.createDirectories(directory).resolve("lock"), CREATE, WRITE)) {
            lock.lock();
            if (!Files.exists(keyFile) || !Files.readString(keyFile).equals(key)) {
                Path work = Files.createTempDirectory(directory, "sample");
                Files.move(dump(work, jars, sample), archive, StandardCopyOption.REPLACE_EXISTING);
                Files.writeString(keyFile, key);
                Lab.remove(work);
            }
            return archive;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + archive, e);
        }
    }

    private static Path dump(Path directory, List<File> jars, BiConsumer<Path, List<String>> sample)
            throws IOException {
        Path classes = directory.resolve("classes.txt");
        sample.accept(directory, List.of("-XX:DumpLoadedClassList=" + classes));
        // The process may have been killed in the middle of a line.
        String loaded = Files.readString(classes);
        Files.writeString(classes, loaded.substring(0, loaded.lastIndexOf('\n') + 1));
        Path dump = directory.resolve("classes.jsa");
        ChildJvm.run(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + classes,
                "-XX:SharedArchiveFile=" + dump,
                "-cp",
                jars.stream().map(File::toString).collect(Collectors.joining(File.pathSeparator)));
        return dump;
    }
}
