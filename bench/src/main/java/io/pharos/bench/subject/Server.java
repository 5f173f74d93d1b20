package io.pharos.bench.subject;

import io.pharos.bench.load.Frame;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.process.Processes;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A server process under measurement. It writes only to its own home directory. */
public final class Server implements AutoCloseable {
    /** The heap of Apache RocketMQ, and of Pharos where both have the same. */
    public static final List<String> COMPARED_HEAP = List.of("-Xms256m", "-Xmx2g");

    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    private final Plan plan;
    private final Process process;
    private final long startNanos;
    private final long startCpuNanos;

    /** The servers that can be measured. */
    public enum Kind implements Subject {
        APACHE,
        PHAROS;

        @Override
        public String label() {
            return this == APACHE ? "Apache" : "Pharos";
        }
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
    public record Plan(Role role, Path home, int port, Map<String, String> settings) {
        /** A plan with a fresh home and port. */
        static Plan fresh(Role role, Map<String, String> settings) throws IOException {
            return new Plan(role, Files.createTempDirectory("bench-"), Machine.freePort(), settings);
        }
    }

    /**
     * A request that is repeated until a starting server responds.
     *
     * @param expected text that the response must contain
     */
    public record StartupProbe(Frame frame, String expected) {
        /** Accepts any response. */
        public static final StartupProbe ANY =
                new StartupProbe(Frame.of(105, "\"topic\":\"none\"", new byte[0]), "\"code\":");
    }

    private Server(Plan plan, Process process, long startNanos, long startCpuNanos) {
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
    public record Launcher(List<String> jvmOptions, Path apacheClassPathFile, Path pharos) {
        /** The packages that Apache RocketMQ's start scripts open on this JDK. */
        public static final List<String> OPENED = List.of(
                "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
                "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

        private List<String> command(Kind kind, Plan plan, Path config) throws IOException {
            if (kind == Kind.PHAROS) {
                return List.of(pharos.toAbsolutePath().toString(), plan.role.command, "-c", config.toString());
            }
            List<String> options = new ArrayList<>(plan.role == Role.BROKER ? OPENED : List.of());
            options.addAll(jvmOptions);
            options.add("-Duser.home=" + plan.home);
            return Processes.java(
                    options,
                    Files.readString(apacheClassPathFile).trim(),
                    plan.role.mainClass,
                    "-c",
                    config.toString());
        }
    }

    /** Starts a name server and waits for its first response. */
    public static Server start(Kind kind, Launcher launcher) throws IOException {
        return start(kind, launcher, Map.of());
    }

    /** As {@link #start(Kind, Launcher)}, with further settings. */
    public static Server start(Kind kind, Launcher launcher, Map<String, String> settings) throws IOException {
        Map<String, String> all = new TreeMap<>(Map.of("bindAddress", "127.0.0.1", "metricsPort", "0"));
        all.putAll(settings);
        return start(kind, launcher, Plan.fresh(Role.NAME_SERVER, all), StartupProbe.ANY);
    }

    /** Starts a server and waits until the probe succeeds. */
    public static Server start(Kind kind, Launcher launcher, Plan plan, StartupProbe probe) throws IOException {
        Path config = plan.home.resolve("server.properties");
        List<String> lines = new ArrayList<>(List.of("listenPort=" + plan.port));
        plan.settings.forEach((key, value) -> lines.add(key + "=" + value));
        Files.write(config, lines);
        ProcessBuilder builder = Processes.server(launcher.command(kind, plan, config), plan.home.resolve("out.log"));
        builder.environment()
                .put("PHAROS_JAVA_OPTS", String.join(" ", launcher.jvmOptions()) + " -Duser.home=" + plan.home);
        long begun = System.nanoTime();
        Process process = builder.start();
        while (!responds(plan.port, probe)) {
            if (!process.isAlive() || System.nanoTime() - begun > START_LIMIT.toNanos()) {
                process.destroyForcibly();
                throw new IOException(kind + " did not start:\n" + Files.readString(plan.home.resolve("out.log")));
            }
        }
        long took = System.nanoTime() - begun;
        return new Server(plan, process, took, ProcessCost.of(process.pid()).totalNanos());
    }

    private static boolean responds(int port, StartupProbe probe) throws IOException {
        try {
            if (call(port, probe.frame).contains(probe.expected)) {
                return true;
            }
        } catch (ConnectException | EOFException notYet) {
            // The caller retries.
        }
        Machine.pause(Duration.ofMillis(2));
        return false;
    }

    /** Sends a request over a new connection, and returns the response's header and body as one string. */
    public String call(Frame frame) throws IOException {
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

    public int port() {
        return plan.port;
    }

    public long pid() {
        return process.pid();
    }

    /** The time from the start of the process to its first response, in nanoseconds. */
    public long startNanos() {
        return startNanos;
    }

    /** The time until the first response, and the CPU time until then, including the compiler. */
    public Map<String, Double> startFigures() {
        return Map.of("start ms", startNanos / 1e6, "start CPU ms", startCpuNanos / 1e6);
    }

    /** Suspends or resumes the process, so that its idle work does not disturb the measurement of another server. */
    public void freeze(boolean frozen) throws IOException {
        Processes.run("kill", frozen ? "-STOP" : "-CONT", Long.toString(pid()));
    }

    /** Flushes the file system that holds the server's files. */
    public void settle() throws IOException {
        Processes.run("sync", "-f", plan.home.toString());
    }

    /** Ends the process at once, as {@code kill -9} does; its files stay. */
    public void kill() {
        Processes.kill(process);
    }

    /** Ends the process and deletes its files. */
    @Override
    public void close() throws IOException {
        kill();
        Machine.deleteTree(plan.home);
    }
}
