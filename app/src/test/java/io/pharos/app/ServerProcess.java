package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.BusyMachine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A server process that is started and stopped as a user does, with the memory settings of the start script. */
final class ServerProcess implements AutoCloseable {
    /** The exit code of a server that stopped with nothing pending. */
    static final int ENDED_BY_SIGTERM = 128 + 15;

    private static final String READY = "boot success. ";

    private final Process process;
    private final BufferedReader out;

    /** Starts it with the arguments of {@code pharos}. */
    ServerProcess(List<String> arguments) throws IOException {
        this(Main.class, arguments);
    }

    /** Starts another program in the same way. */
    ServerProcess(Class<?> program, List<String> arguments) throws IOException {
        this(List.of(), program, arguments);
    }

    /** Starts a program with further JVM options. */
    ServerProcess(List<String> options, Class<?> program, List<String> arguments) throws IOException {
        List<String> command = javaCommand(options, program.getName(), arguments);
        process = new ProcessBuilder(command).start();
        out = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Starts a class or a source file, with all its output in a file. */
    static Process startLogged(Path log, String program, String... arguments) throws IOException {
        return new ProcessBuilder(javaCommand(List.of(), program, List.of(arguments)))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private static List<String> javaCommand(List<String> options, String program, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(options);
        command.add(program);
        command.addAll(arguments);
        return command;
    }

    /** Starts a broker with small files in this directory. */
    static ServerProcess broker(String address, Path directory) throws IOException {
        return new ServerProcess(List.of(
                "broker",
                "--listen",
                address,
                "--data",
                directory.toString(),
                "--set",
                "metricsPort=-1",
                "--set",
                BusyMachine.SETTING,
                "--set",
                "mappedFileSizeCommitLog=1048576"));
    }

    /** Waits until the server is ready, and returns its output so far. */
    List<String> untilReady() throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            lines.add(line);
            if (line.contains(READY)) {
                return lines;
            }
        }
        throw new AssertionError("not started: " + lines + errors());
    }

    /** Keeps a server that logs much from blocking on its output. */
    void discardOutput() {
        Thread reader = new Thread(() -> {
            try {
                out.transferTo(Writer.nullWriter());
            } catch (IOException ended) {
                // The process is gone.
            }
        });
        reader.setDaemon(true);
        reader.start();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM and returns the exit code. */
    int stop() throws InterruptedException {
        // Use the handle, because the Process object would close the streams that are still to be read.
        assertThat(process.toHandle().destroy()).isTrue();
        return end();
    }

    /** Sends SIGKILL, and waits for the end. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Waits for the process to exit and returns the exit code. */
    int end() throws InterruptedException {
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    List<String> errors() {
        return process.errorReader(StandardCharsets.UTF_8).lines().toList();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
