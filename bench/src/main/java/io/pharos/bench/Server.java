package io.pharos.bench;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A server process under measurement. It writes only to its own home directory. */
final class Server implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final int FIRST_PORT = 20_000;
    private static final int LAST_PORT = 32_000;
    private static final int PORT_TRIES = 100;

    private final Kind kind;
    private final Plan plan;
    private final Process process;
    private final long startNanos;
    private final long startCpuNanos;

    /** The servers that can be measured. {@code ORIGINAL} is Apache RocketMQ. */
    enum Kind {
        ORIGINAL,
        PHAROS,
        ECHO
    }

    /** What a server does. */
    enum Role {
        NAME_SERVER("org.apache.rocketmq.namesrv.NamesrvStartup", "nameserver"),
        BROKER("org.apache.rocketmq.broker.BrokerStartup", "broker");

        private final String mainClass;
        private final String command;

        /**
         * Names the entry points of the role.
         *
         * @param mainClass Apache RocketMQ's main class
         * @param command the Pharos subcommand
         */
        Role(String mainClass, String command) {
            this.mainClass = mainClass;
            this.command = command;
        }
    }

    /**
     * The launch parameters of a server, which can be reused for a restart.
     *
     * @param home the directory for everything that it writes
     * @param settings the lines of its configuration
     */
    record Plan(Role role, Path home, int port, Map<String, String> settings) {
        /** A plan with a fresh home and port. */
        static Plan fresh(Role role, Map<String, String> settings) throws IOException {
            return new Plan(role, Files.createTempDirectory("bench-"), freePort(), settings);
        }
    }

    /**
     * A request that is repeated until a starting server responds.
     *
     * @param expected text that the response must contain
     */
    record StartupProbe(Frame frame, String expected) {
        /** Accepts any response. */
        static final StartupProbe ANY = new StartupProbe(Frame.of(105, "\"topic\":\"none\"", new byte[0]), "\"code\":");
    }

    private Server(Kind kind, Plan plan, Process process, long startNanos, long startCpuNanos) {
        this.kind = kind;
        this.plan = plan;
        this.process = process;
        this.startNanos = startNanos;
        this.startCpuNanos = startCpuNanos;
    }

    /**
     * How servers are started.
     *
     * @param jvmOptions the same for every kind, after those that its own start script gives
     * @param apacheClassPathFile the file that holds Apache RocketMQ's class path
     * @param pharos the start script of Pharos, built
     */
    record Launcher(List<String> jvmOptions, Path apacheClassPathFile, Path pharos) {
        /** The packages that Apache RocketMQ's start scripts open on this JDK. */
        private static final List<String> OPENED = List.of(
                "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
                "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

        private List<String> command(Kind kind, Plan plan, Path config) throws IOException {
            return switch (kind) {
                case ORIGINAL -> {
                    String classPath = Files.readString(apacheClassPathFile).trim();
                    List<String> command = java(plan.home, classPath, plan.role.mainClass);
                    if (plan.role == Role.BROKER) {
                        command.addAll(1, OPENED);
                    }
                    command.addAll(List.of("-c", config.toString()));
                    yield command;
                }
                case ECHO -> {
                    List<String> command =
                            java(plan.home, System.getProperty("java.class.path"), EchoServer.class.getName());
                    command.add(Integer.toString(plan.port));
                    yield command;
                }
                case PHAROS -> List.of(pharos.toAbsolutePath().toString(), plan.role.command, "-c", config.toString());
            };
        }

        private List<String> java(Path home, String classPath, String mainClass) {
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(jvmOptions);
            command.addAll(List.of("-Duser.home=" + home, "-cp", classPath, mainClass));
            return command;
        }
    }

    /** Starts a name server and waits for its first response. */
    static Server start(Kind kind, Launcher launcher) throws IOException {
        return start(kind, launcher, Map.of());
    }

    /** As {@link #start(Kind, Launcher)}, with further settings. */
    static Server start(Kind kind, Launcher launcher, Map<String, String> settings) throws IOException {
        Map<String, String> all = new TreeMap<>(Map.of("bindAddress", "127.0.0.1", "metricsPort", "0"));
        all.putAll(settings);
        return start(kind, launcher, Plan.fresh(Role.NAME_SERVER, all), StartupProbe.ANY);
    }

    /** Starts a server and waits until the probe succeeds. */
    static Server start(Kind kind, Launcher launcher, Plan plan, StartupProbe probe) throws IOException {
        Path config = plan.home.resolve("server.properties");
        List<String> lines = new ArrayList<>(List.of("listenPort=" + plan.port));
        plan.settings.forEach((key, value) -> lines.add(key + "=" + value));
        Files.write(config, lines);
        ProcessBuilder builder = new ProcessBuilder(launcher.command(kind, plan, config));
        builder.environment().put("ROCKETMQ_HOME", plan.home.toString());
        builder.environment()
                .put("PHAROS_JAVA_OPTS", String.join(" ", launcher.jvmOptions()) + " -Duser.home=" + plan.home);
        builder.directory(plan.home.toFile());
        builder.redirectErrorStream(true).redirectOutput(new File(plan.home.toFile(), "out.log"));
        long begun = System.nanoTime();
        Process process = builder.start();
        while (!responds(plan.port, probe)) {
            if (!process.isAlive() || System.nanoTime() - begun > START_LIMIT.toNanos()) {
                process.destroyForcibly();
                throw new IOException(kind + " did not start:\n" + Files.readString(plan.home.resolve("out.log")));
            }
        }
        long took = System.nanoTime() - begun;
        return new Server(
                kind, plan, process, took, ProcessCost.of(process.pid()).totalNanos());
    }

    /**
     * Returns a free port whose port minus two is free too, because an Apache RocketMQ broker also binds that. The port
     * is outside the ephemeral range, where a client that connects before the server listens may connect to itself.
     */
    static int freePort() throws IOException {
        for (int tries = 0; tries < PORT_TRIES; tries++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT);
            if (isFree(port) && isFree(port - 2)) {
                return port;
            }
        }
        throw new IOException("no free port from " + FIRST_PORT + " to " + LAST_PORT);
    }

    private static boolean isFree(int port) throws IOException {
        try (ServerSocket socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (BindException taken) {
            return false;
        }
    }

    private static boolean responds(int port, StartupProbe probe) throws IOException {
        try {
            if (call(port, probe.frame).contains(probe.expected)) {
                return true;
            }
        } catch (ConnectException | EOFException notYet) {
            // The caller retries.
        }
        pause(Duration.ofMillis(2));
        return false;
    }

    /** Sends a request over a new connection, and returns the response's header and body as one string. */
    String call(Frame frame) throws IOException {
        return call(port(), frame);
    }

    private static String call(int port, Frame frame) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(frame.bytes());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] response = in.readNBytes(in.readInt());
            return new String(response, StandardCharsets.UTF_8);
        }
    }

    /** Waits; the only place where the benchmark sleeps. */
    static void pause(Duration time) throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(time.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    Kind kind() {
        return kind;
    }

    int port() {
        return plan.port;
    }

    long pid() {
        return process.pid();
    }

    /** The time from the start of the process to its first response, in nanoseconds. */
    long startNanos() {
        return startNanos;
    }

    /** The CPU time until the first response, including the compiler, in nanoseconds. */
    long startCpuNanos() {
        return startCpuNanos;
    }

    /** Suspends or resumes the process, so that its idle work does not disturb the measurement of another server. */
    void freeze(boolean frozen) throws IOException {
        command("kill", frozen ? "-STOP" : "-CONT", Long.toString(pid()));
    }

    /** Flushes the file system that holds the server's files. */
    void settle() throws IOException {
        command("sync", "-f", plan.home.toString());
    }

    static void command(String... words) throws IOException {
        try {
            int exit = new ProcessBuilder(words).start().waitFor();
            if (exit != 0) {
                throw new IOException(String.join(" ", words) + " ended with " + exit);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Ends the process at once, as {@code kill -9} does; its files stay. */
    void kill() {
        process.destroyForcibly();
        process.onExit().join();
    }

    /** Ends the process and deletes its files. */
    @Override
    public void close() throws IOException {
        kill();
        deleteTree(plan.home);
    }

    static void deleteTree(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
