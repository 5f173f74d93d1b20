package io.pharos.interop.peer;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Java process with a class path, a home directory and logs of its own. Its output goes to {@code output.log} and
 * {@code errors.log} in its directory; agents read the output instead. Safe for use by several threads.
 */
public final class ChildJvm implements AutoCloseable {
    /**
     * Options that change only the speed of a program. The optimizing compiler and the relocation of class archives slow
     * down these short-lived processes. Huge pages save CPU time in a virtual machine, and only Linux has them.
     */
    static final List<String> QUICK_START = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:ArchiveRelocationMode=0",
            "-XX:+UseTransparentHugePages",
            "-Xlog:pagesize=off");

    /**
     * The same without the bytecode verifier, for Maven and for the servers and peers of a test. Never use it for a user's
     * program: the verifier loads classes, so a program may start without it and fail with it.
     */
    static final List<String> UNVERIFIED_START = Stream.concat(
                    QUICK_START.stream(), Stream.of("-XX:-BytecodeVerificationRemote"))
            .toList();

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Thread hook = new Thread(() -> RUNNING.forEach(Process::destroyForcibly), "destroy-children");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private final Process process;
    private final Path directory;

    private ChildJvm(Process process, Path directory) {
        this.process = process;
        this.directory = directory;
    }

    /**
     * What to start.
     *
     * @param prefix of the command line; usually empty
     * @param directory becomes the home and working directory of the process
     */
    record Launch(
            List<String> prefix,
            Path directory,
            String classpath,
            List<String> options,
            String mainClass,
            List<String> arguments) {
        Launch(Path directory, String classpath, List<String> options, String mainClass, List<String> arguments) {
            this(List.of(), directory, classpath, options, mainClass, arguments);
        }
    }

    static ChildJvm start(Launch launch, boolean outputToFile) {
        List<String> line = new ArrayList<>(launch.prefix());
        line.add(JAVA);
        line.addAll(UNVERIFIED_START);
        line.addAll(List.of("-XX:+UseSerialGC", "-Xshare:auto"));
        line.addAll(List.of("-Duser.home=" + launch.directory(), "-Drocketmq.home.dir=" + launch.directory()));
        line.add("-Djava.io.tmpdir=" + launch.directory());
        line.addAll(launch.options());
        line.addAll(List.of("-cp", launch.classpath(), launch.mainClass()));
        line.addAll(launch.arguments());
        return start(launch.directory(), line, outputToFile);
    }

    /** Starts an executable jar as a user does. */
    static ChildJvm startJar(Path directory, Path jar, List<String> arguments) {
        List<String> line = new ArrayList<>(List.of(JAVA));
        line.addAll(QUICK_START);
        line.addAll(
                List.of("-XX:+UseSerialGC", "-Xmx256m", "-Duser.home=" + directory, "-Djava.io.tmpdir=" + directory));
        line.addAll(List.of("-jar", jar.toString()));
        line.addAll(arguments);
        return start(directory, line, true);
    }

    /** Starts a command that becomes a Java process. */
    static ChildJvm start(Path directory, List<String> line, boolean outputToFile) {
        ProcessBuilder builder = new ProcessBuilder(line).directory(directory.toFile());
        Map<String, String> environment = builder.environment();
        environment.put("ROCKETMQ_HOME", directory.toString());
        environment.remove("NAMESRV_ADDR");
        builder.redirectError(
                ProcessBuilder.Redirect.appendTo(directory.resolve("errors.log").toFile()));
        if (outputToFile) {
            builder.redirectOutput(ProcessBuilder.Redirect.appendTo(
                    directory.resolve("output.log").toFile()));
        }
        try {
            Files.createDirectories(directory);
            Process process = builder.start();
            RUNNING.add(process);
            return new ChildJvm(process, directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + line, e);
        }
    }

    Process process() {
        return process;
    }

    /** Where the process lives and logs. */
    public Path directory() {
        return directory;
    }

    /** Whether the process has not ended. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Only after the process has ended. */
    public int exitCode() {
        return process.exitValue();
    }

    /** Ends the process as {@code kill -9} does, and waits until it is gone. */
    public void kill() {
        process.destroyForcibly();
        awaitExit();
    }

    /** Ends the process as {@code kill} does, and waits until it is gone. */
    public void terminate() {
        process.destroy();
        awaitExit();
    }

    private void awaitExit() {
        try {
            if (!process.waitFor(90, TimeUnit.SECONDS)) {
                throw new IllegalStateException("process " + process.pid() + " does not end; see " + directory);
            }
            RUNNING.remove(process);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a process ended", e);
        }
    }

    /** Freezes the process ({@code SIGSTOP}). */
    public void freeze() {
        run("kill", "-STOP", Long.toString(process.pid()));
    }

    /** Resumes a frozen process ({@code SIGCONT}). */
    public void thaw() {
        run("kill", "-CONT", Long.toString(process.pid()));
    }

    /** Runs a garbage collection in the process and returns the used heap afterwards, in bytes. */
    public long heapAfterCollection() {
        String pid = Long.toString(process.pid());
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        run(jcmd, pid, "GC.run");
        String usage = run(jcmd, pid, "GC.heap_info");
        long used = 0;
        for (String line : usage.lines().toList()) {
            if (line.startsWith("DefNew") || line.startsWith("Tenured")) {
                String text = line.substring(line.indexOf("used ") + 5);
                used += Long.parseLong(text.substring(0, text.indexOf('K'))) * 1024;
            }
        }
        if (used == 0) {
            throw new IllegalStateException("cannot read the heap's use from: " + usage);
        }
        return used;
    }

    /** The number of threads of the process. */
    public int threads() {
        return status("Threads:");
    }

    /** The number of open file descriptors of the process. */
    public int descriptors() {
        String[] names =
                Path.of("/proc", Long.toString(process.pid()), "fd").toFile().list();
        return names == null ? 0 : names.length;
    }

    /** How many lines of all its logs have a part that matches a regular expression. */
    public long logged(String expression) {
        Pattern pattern = Pattern.compile(expression);
        try {
            long found = 0;
            for (Path log :
                    files().filter(path -> path.toString().endsWith(".log")).toList()) {
                try (Stream<String> lines = Files.lines(log)) {
                    found += lines.filter(pattern.asPredicate()).count();
                }
            }
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the logs in " + directory, e);
        }
    }

    /**
     * The files in its directory. Unlike {@link Files#walk}, this does not fail when the process deletes one meanwhile.
     */
    public Stream<Path> files() {
        return filesIn(directory.toFile());
    }

    private static Stream<Path> filesIn(File file) {
        File[] children = file.listFiles();
        return children == null ? Stream.of(file.toPath()) : Stream.of(children).flatMap(ChildJvm::filesIn);
    }

    private int status(String key) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status"))) {
                if (line.startsWith(key)) {
                    return Integer.parseInt(line.substring(key.length()).trim());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the process's status", e);
        }
        throw new IllegalStateException("no " + key + " in the process's status");
    }

    static String run(String... line) {
        try {
            Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
            String output =
                    new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(String.join(" ", line) + " failed: " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + String.join(" ", line), e);
        }
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            kill();
        }
    }
}
