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

/** A server process under measurement, with a home folder of its own that holds all that it writes. */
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

    /** What can be measured. */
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
         * Names what starts it.
         *
         * @param mainClass of the original
         * @param command of Pharos
         */
        Role(String mainClass, String command) {
            this.mainClass = mainClass;
            this.command = command;
        }
    }

    /**
     * What a server is started with; the same again starts it again.
     *
     * @param home holds all that it writes
     * @param settings the lines of its configuration
     */
    record Plan(Role role, Path home, int port, Map<String, String> settings) {
        /** A plan with a fresh home and port. */
        static Plan fresh(Role role, Map<String, String> settings) throws IOException {
            return new Plan(role, Files.createTempDirectory("bench-"), freePort(), settings);
        }
    }

    /**
     * Asked again and again while a server starts.
     *
     * @param expected text that the answer must have
     */
    record Question(Frame frame, String expected) {
        /** Any answer will do. */
        static final Question ANY = new Question(Frame.of(105, "\"topic\":\"none\"", new byte[0]), "\"code\":");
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
     * @param originalClassPath file that holds the class path of the original
     * @param pharos the start script of Pharos, built
     */
    record Launcher(List<String> jvmOptions, Path originalClassPath, Path pharos) {
        /** What the original's start scripts open for it on this JDK. */
        private static final List<String> OPENED = List.of(
                "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
                "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

        private List<String> command(Kind kind, Plan plan, Path config) throws IOException {
            return switch (kind) {
                case ORIGINAL -> {
                    String classPath = Files.readString(originalClassPath).trim();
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

    /** Starts a name server and waits for its first answer. */
    static Server start(Kind kind, Launcher launcher) throws IOException {
        return start(kind, launcher, Map.of());
    }

    /** As {@link #start(Kind, Launcher)}, with further settings. */
    static Server start(Kind kind, Launcher launcher, Map<String, String> settings) throws IOException {
        Map<String, String> all = new TreeMap<>(Map.of("bindAddress", "127.0.0.1", "metricsPort", "0"));
        all.putAll(settings);
        return start(kind, launcher, Plan.fresh(Role.NAME_SERVER, all), Question.ANY);
    }

    /** Starts what is planned and waits until a question is answered as expected. */
    static Server start(Kind kind, Launcher launcher, Plan plan, Question question) throws IOException {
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
        while (!answers(plan.port, question)) {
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
     * A port that nobody listens on now, nor on the one two below, which an original broker takes too. It is none that the
     * system gives to connections: a client that knocks at such a port before its server is there may reach itself.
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

    private static boolean answers(int port, Question question) throws IOException {
        try {
            if (ask(port, question.frame).contains(question.expected)) {
                return true;
            }
        } catch (ConnectException | EOFException notYet) {
            // Asked again.
        }
        pause(Duration.ofMillis(2));
        return false;
    }

    /** Asks over a connection of its own, and gives the header and the body of the answer as one text. */
    String ask(Frame frame) throws IOException {
        return ask(port(), frame);
    }

    private static String ask(int port, Frame frame) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(frame.bytes());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] answer = in.readNBytes(in.readInt());
            return new String(answer, StandardCharsets.UTF_8);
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

    /** From the start of the process to its first answer, in nanoseconds. */
    long startNanos() {
        return startNanos;
    }

    /** CPU until the first answer, the compiler included, in nanoseconds. */
    long startCpuNanos() {
        return startCpuNanos;
    }

    /** Stops its threads or lets them go on, so that what it does when idle is not in another's measurements. */
    void freeze(boolean frozen) throws IOException {
        command("kill", frozen ? "-STOP" : "-CONT", Long.toString(pid()));
    }

    /** Waits until the disk has all that was written to it. */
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
