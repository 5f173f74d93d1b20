package io.pharos.interop.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.suite.internal.Prerequisites;
import io.pharos.testkit.TestPorts;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A PostgreSQL server on the loopback address, in a temporary directory. It trusts the user {@link #USER}. */
public final class Postgres implements DatabaseServer {
    public static final String USER = "pharos";

    /** PostgreSQL refuses to run as root. */
    private static final int NOBODY = 65534;

    private static final List<String> AS_NOBODY =
            List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups");

    private final int port = TestPorts.reserve();
    private final Path directory = Files.createTempDirectory("pharos-postgres");
    private final boolean isRoot = Files.getAttribute(directory, "unix:uid").equals(0);
    private final Path programs = programDirectory();
    private Process server;

    /** Starts the {@code postgres} on the PATH, or skips the test. */
    public static Postgres start(String subject) throws IOException, InterruptedException {
        Prerequisites.requirePrograms(subject, "postgres");
        return new Postgres();
    }

    private Postgres() throws IOException, InterruptedException {
        try {
            if (isRoot) {
                Files.setAttribute(directory, "unix:uid", NOBODY);
            }
            run(unprivileged(
                    "initdb", "-D", "data", "-U", USER, "--auth=trust", "--no-sync", "--no-locale", "-E", "UTF8"));
            launch();
        } catch (IOException | RuntimeException | AssertionError failure) {
            Lab.remove(directory);
            throw failure;
        }
        try {
            awaitReady();
        } catch (RuntimeException | AssertionError failure) {
            close();
            throw failure;
        }
    }

    private void launch() throws IOException {
        server = builder(unprivileged(
                        "postgres",
                        "-D",
                        "data",
                        "-h",
                        "127.0.0.1",
                        "-p",
                        Integer.toString(port),
                        "-k",
                        "",
                        "-F",
                        "-c",
                        "shared_buffers=16MB",
                        "-c",
                        "dynamic_shared_memory_type=mmap"))
                .redirectOutput(directory.resolve("server.log").toFile())
                .start();
    }

    private void awaitReady() {
        await("PostgreSQL").ignoreExceptionsInstanceOf(IOException.class).until(() -> {
            assertThat(server.isAlive())
                    .as(Files.readString(directory.resolve("server.log")))
                    .isTrue();
            return sql("SELECT 1").equals(List.of("1"));
        });
    }

    @Override
    public void killAndRestart() throws IOException {
        // A stopped server starts no further session, which the list would miss.
        String unused = ChildJvm.run("kill", "-STOP", Long.toString(server.pid()));
        server.descendants().forEach(ProcessHandle::destroyForcibly);
        server.destroyForcibly().onExit().join();
        // It refuses to start while a dying session still has the shared memory.
        await("a restart of PostgreSQL")
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    if (!server.isAlive()) {
                        launch();
                    }
                    return sql("SELECT 1").equals(List.of("1"));
                });
    }

    /** Comes back as a read-only standby, as the server behind an address does during a failover. */
    public void restartAsStandby() throws IOException {
        Path signal = Files.createFile(directory.resolve("data/standby.signal"));
        Files.setOwner(signal, Files.getOwner(directory));

        builder(unprivileged("pg_ctl", "stop", "-D", "data", "--mode=fast", "--silent"))
                .start()
                .onExit()
                .join();
        server.onExit().join();
        launch();
        awaitReady();
    }

    public void promote() throws IOException, InterruptedException {
        assertThat(sql("SELECT pg_promote()")).containsExactly("t");
    }

    @Override
    public int port() {
        return port;
    }

    /** Without prepared statements on the server, so that a relay sees the text of each one. */
    @Override
    public String url(int through, String database) {
        return "jdbc:postgresql://127.0.0.1:" + through + "/" + database + "?sslmode=disable&prepareThreshold=0&user="
                + USER;
    }

    @Override
    public String systemDatabase() {
        return "postgres";
    }

    /** The PATH may have only a link to {@code postgres}, as on Debian. */
    private static Path programDirectory() throws IOException {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry, "postgres"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow()
                .toRealPath()
                .resolveSibling(".");
    }

    private List<String> unprivileged(String program, String... arguments) {
        List<String> command = new ArrayList<>(isRoot ? AS_NOBODY : List.of());
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        return command;
    }

    /** Without the user's variables, which could name another server. */
    private ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().putAll(Map.of("TZ", "UTC0", "LC_ALL", "C"));
        return builder;
    }

    private String run(List<String> command) throws IOException, InterruptedException {
        Process process = builder(command).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + " failed: " + output);
        }
        return output;
    }

    /** Runs statements, and returns a line for each row. */
    public List<String> sql(String statements) throws IOException, InterruptedException {
        String address = "postgresql://" + USER + "@127.0.0.1:" + port + "/postgres";
        return run(List.of(programs.resolve("psql").toString(), "-XAqt", "-c", statements, address))
                .lines()
                .toList();
    }

    /** The number of the server's log lines that have this text. */
    public long logged(String text) throws IOException {
        return Files.readAllLines(directory.resolve("server.log")).stream()
                .filter(line -> line.contains(text))
                .count();
    }

    public String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
    }

    /** An immediate shutdown ends the sessions and frees the shared memory, which a kill would not. */
    @Override
    public void close() throws IOException {
        if (server.isAlive()) {
            builder(unprivileged("pg_ctl", "stop", "-D", "data", "--mode=immediate", "--silent"))
                    .start()
                    .onExit()
                    .join();
        }
        server.destroyForcibly().onExit().join();
        Lab.remove(directory);
    }
}
