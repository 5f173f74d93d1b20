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
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Class data sharing for child processes, which saves 40 to 50% of the CPU time of their startup. */
final class ClassDataArchive {
    /** Never changes for one JDK, so it stays in the user's cache. */
    private static final Path CACHE = PreviousBuild.CACHE.resolve("classes-" + Runtime.version());

    private static final boolean IS_ENABLED = Boolean.parseBoolean(System.getProperty("classArchives", "true"));
    private static final Duration START = Duration.ofMinutes(3);

    private ClassDataArchive() {}

    /** Starts typical processes in a directory. Each gets JVM options of its own from the supplier. */
    private interface Sample {
        void run(Path directory, Supplier<List<String>> options);
    }

    /** Returns JVM options with an archive of the classes that a broker and a producer of Apache RocketMQ load. */
    static List<String> optionsOf(Release release) {
        return optionsOf(CACHE.resolve(release.name()), release.classpath(), (directory, options) -> {
            String nowhere = "127.0.0.1:" + TestPorts.reserve();
            BrokerSpec spec = BrokerSpec.master("sample", nowhere);
            List<String> brokerOptions = new ArrayList<>(Release.OPTIONS);
            brokerOptions.addAll(options.get());
            try (Broker broker = ApacheBroker.start(directory.resolve("broker"), spec, release, brokerOptions)) {
                awaitLine(broker.child(), "boot success");
            }
            runAgent(new ChildJvm.Launch(
                    directory,
                    release.agentClasspath(),
                    options.get(),
                    "io.pharos.interop.agent.SenderAgent",
                    List.of(nowhere, "startup", "30000")));
        });
    }

    private static void runAgent(ChildJvm.Launch launch) {
        try (ChildJvm agent = ChildJvm.start(launch, false)) {
            new AgentProcess(agent).order(60, List.of("halt"));
        }
    }

    /** The same for a Pharos name server with a controller, its replica and a command. */
    static List<String> optionsOfPharos() {
        return optionsOf(Path.of("target", "cds").toAbsolutePath(), Lab.ownClasspath(), (directory, options) -> {
            String nameServer = "127.0.0.1:" + TestPorts.reserve();
            String controller = "127.0.0.1:" + TestPorts.reserve();
            String nameServerLine = "nameserver --listen " + nameServer + " --data . --set metricsPort=0"
                    + " --set enableControllerInNamesrv=true --set controllerDLegerPeers=n0-" + controller
                    + " --set controllerDLegerSelfId=n0 --set controllerRaftPortOffset=1";
            String brokerLine = "broker --listen 127.0.0.1:" + TestPorts.reserve() + " --data . -n " + nameServer
                    + " --set metricsPort=0 --set mappedFileSizeCommitLog=1048576 --set minInSyncReplicas=1"
                    + " --set enableControllerMode=true --set controllerAddr=" + controller
                    + " --set grpcServerPort=" + TestPorts.reserve();
            try (ChildJvm routes = pharos(directory.resolve("nameserver"), options.get(), nameServerLine);
                    ChildJvm broker = pharos(directory.resolve("broker"), options.get(), brokerLine)) {
                awaitLine(broker, "serving as the master");
                awaitLine(routes, "broker registered");
                try (ChildJvm command =
                        pharos(directory.resolve("command"), options.get(), "doctor -n " + nameServer)) {
                    await("the command").atMost(START).until(() -> !command.isAlive());
                }
            }
        });
    }

    private static ChildJvm pharos(Path directory, List<String> options, String line) {
        return ChildJvm.start(
                new ChildJvm.Launch(directory, Lab.ownClasspath(), options, Lab.MAIN, List.of(line.split(" ", -1))),
                true);
    }

    private static void awaitLine(ChildJvm server, String text) {
        await("'" + text + "' in " + server.directory())
                .atMost(START)
                .failFast("the server has ended; see " + server.directory(), () -> !server.isAlive())
                .until(() -> server.logged(text) > 0);
    }

    private static List<String> optionsOf(Path directory, String classpath, Sample sample) {
        // With other module options than the archive's, the JVM uses it, but prints errors before a command's output.
        return IS_ENABLED
                ? List.of("-XX:SharedArchiveFile=" + of(directory, classpath, sample), "-Xlog:cds*=off")
                : List.of();
    }

    /**
     * The first caller creates an archive while the others, in any test JVM, wait. It covers the jars of the class path,
     * which must come before its directories.
     */
    private static synchronized Path of(Path directory, String classpath, Sample sample) {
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

    private static Path dump(Path directory, List<File> jars, Sample sample) throws IOException {
        List<Path> lists = new ArrayList<>();
        sample.run(directory, () -> {
            lists.add(directory.resolve("classes-" + lists.size() + ".txt"));
            return List.of("-XX:DumpLoadedClassList=" + lists.get(lists.size() - 1));
        });
        Set<String> loaded = new LinkedHashSet<>();
        for (Path list : lists) {
            // The process may have been killed in the middle of a line. The ids of several processes would clash.
            String text = Files.readString(list);
            text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .map(line -> line.replaceFirst(" id: .*", ""))
                    .forEach(loaded::add);
        }
        Path classes = Files.write(directory.resolve("classes.txt"), loaded);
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
