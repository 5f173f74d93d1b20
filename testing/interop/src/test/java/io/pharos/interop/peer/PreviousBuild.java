package io.pharos.interop.peer;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.pharos.suite.internal.Prerequisites;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An earlier release. It is built from the git history once, and its jars stay in {@code ~/.cache/pharos-releases}. */
public enum PreviousBuild {
    /** Pharos 1.5.0. */
    LAST_RELEASE("92d952c10"),
    /** Its clients work with this release, and its servers are refused. */
    RELEASE_1_4_0("928a4ce2");

    private static final String MAVEN = "mvn -B -ntp -Punchecked -Dmaven.test.skip -pl app -am package";
    static final Path CACHE = Path.of(
            System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
            "pharos-releases");

    private final String commit;

    PreviousBuild(String commit) {
        this.commit = commit;
    }

    /** Returns its class path. The first caller builds it while the others, in any JVM, wait. */
    public synchronized String classpath() throws IOException, InterruptedException {
        Path jars = Files.createDirectories(CACHE).resolve(commit);
        try (FileChannel lock = FileChannel.open(CACHE.resolve(commit + ".lock"), CREATE, WRITE)) {
            lock.lock();
            if (!Files.exists(jars)) {
                Path root = CACHE.resolve(commit + ".build");
                Lab.remove(root);
                build(Files.createDirectory(root));
                Files.move(root.resolve("app/target/pharos/lib"), jars, StandardCopyOption.ATOMIC_MOVE);
                Lab.remove(root);
            }
        }
        try (Stream<Path> files = Files.list(jars)) {
            return files.map(Path::toString)
                    .filter(file -> file.endsWith(".jar"))
                    .sorted()
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    /** Unpacks its sources into an empty directory. */
    public void unpack(Path root) throws IOException, InterruptedException {
        Path checkout = Path.of("../..").toAbsolutePath();
        Path log = root.resolve("build.log");
        if (succeeds(checkout, log, "test \"$(git rev-parse --is-shallow-repository)\" = true")
                && !succeeds(
                        checkout,
                        log,
                        "git cat-file -e " + commit + " || GIT_TERMINAL_PROMPT=0 git fetch --unshallow")) {
            throw new IOException("this shallow clone lacks commit " + commit + "; run 'git fetch --unshallow'");
        }
        Prerequisites.require(
                succeeds(checkout, log, "git archive -o \"$1\" " + commit, root.resolve("source.tar")),
                "the upgrade from an earlier release",
                "the git history lacks commit " + commit);
        if (!succeeds(root, log, "tar xf source.tar")) {
            throw new IOException("the release was not unpacked; see " + log);
        }
    }

    private void build(Path root) throws IOException, InterruptedException {
        unpack(root);
        Path log = root.resolve("build.log");
        if (!succeeds(root, log, MAVEN + " --offline || " + MAVEN)) {
            throw new IOException("the release was not built; see " + log);
        }
    }

    private static boolean succeeds(Path directory, Path log, String script, Path... arguments)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(
                                Stream.of("sh", "-c", script, "sh"),
                                Stream.of(arguments).map(Path::toString))
                        .toList())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment()
                .merge(
                        "MAVEN_OPTS",
                        String.join(" ", ChildJvm.UNVERIFIED_START),
                        (given, added) -> given + " " + added);
        Process process = builder.start();
        try {
            return process.waitFor(15, TimeUnit.MINUTES) && process.exitValue() == 0;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
