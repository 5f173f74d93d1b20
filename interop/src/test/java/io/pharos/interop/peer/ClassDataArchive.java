package io.pharos.interop.peer;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Class data sharing for Apache RocketMQ's processes, which saves about 40% of the CPU time of a client's startup. */
final class ClassDataArchive {
    private ClassDataArchive() {}

    /** The archive of a release. The first caller creates it while the others, in any test JVM, wait. */
    static synchronized Path of(Release release) {
        int key = Objects.hash(release.classpath(), Runtime.version().toString());
        Path directory = Path.of("target", "cds", release + "-" + Integer.toHexString(key))
                .toAbsolutePath();
        Path archive = directory.resolve("classes.jsa");
        try (FileChannel lock =
                FileChannel.open(Files.createDirectories(directory).resolve("lock"), CREATE, WRITE)) {
            lock.lock();
            if (!Files.exists(archive)) {
                Files.move(dump(release, directory), archive);
            }
            return archive;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + archive, e);
        }
    }

    /** Archives the classes that a producer loads at startup. Servers and tools need most of them too. */
    private static Path dump(Release release, Path directory) throws IOException {
        Path classes = directory.resolve("classes.txt");
        ChildJvm.Launch launch = new ChildJvm.Launch(
                directory,
                release.agentClasspath(),
                List.of("-XX:DumpLoadedClassList=" + classes),
                "io.pharos.interop.agent.SenderAgent",
                List.of("127.0.0.1:" + TestPorts.reserve(), "startup", "30000"));
        try (ChildJvm producer = ChildJvm.start(launch, false)) {
            new AgentProcess(producer).order(60, List.of("halt"));
        }
        // The process may have been killed in the middle of a line.
        String loaded = Files.readString(classes);
        Files.writeString(classes, loaded.substring(0, loaded.lastIndexOf('\n') + 1));
        Path dump = directory.resolve("classes.tmp");
        ChildJvm.run(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + classes,
                "-XX:SharedArchiveFile=" + dump,
                "-cp",
                release.classpath());
        return dump;
    }
}
