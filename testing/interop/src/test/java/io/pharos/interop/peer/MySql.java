package io.pharos.interop.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.suite.internal.Prerequisites;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A MySQL server with its default isolation level, REPEATABLE READ. Its user {@code root} has no password. */
public final class MySql implements DatabaseServer {
    private final int port = TestPorts.reserve();
    private final Path directory = Files.createTempDirectory("pharos-mysql");
    private final Path log = directory.resolve("server.log");
    private Process server;

    /** Starts the {@code mysqld} on the PATH, or skips the test. */
    public static MySql start(String subject) throws IOException, InterruptedException {
        Prerequisites.requirePrograms(subject, "mysqld");
        return new MySql();
    }

    private MySql() throws IOException, InterruptedException {
        try {
            server = launch("--initialize-insecure");
            int exitCode = server.waitFor();
            assertThat(exitCode).as(Files.readString(log)).isZero();
            run();
        } catch (IOException | InterruptedException | RuntimeException | AssertionError failure) {
            close();
            throw failure;
        }
    }

    private void run() throws IOException {
        server = launch("--port=" + port, "--bind-address=127.0.0.1", "--socket=server.sock", "--mysqlx=OFF");
        await("MySQL").atMost(Duration.ofMinutes(3)).until(() -> {
            String output = Files.readString(log);
            assertThat(server.isAlive()).as(output).isTrue();
            return output.contains("ready for connections");
        });
    }

    private Process launch(String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "mysqld",
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + directory.resolve("data"),
                "--tmpdir=" + directory,
                "--skip-log-bin",
                "--performance-schema=OFF",
                "--innodb-buffer-pool-size=32M",
                "--innodb-redo-log-capacity=16M",
                "--innodb-use-native-aio=OFF",
                // The relay's cuts would otherwise block its host.
                "--max-connect-errors=1000000"));
        command.addAll(List.of(options));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public String url(int through, String database) {
        return "jdbc:mysql://127.0.0.1:" + through + "/" + database + "?sslMode=DISABLED&user=root";
    }

    @Override
    public String systemDatabase() {
        return "mysql";
    }

    @Override
    public void killAndRestart() throws IOException {
        server.destroyForcibly().onExit().join();
        run();
    }

    @Override
    public void close() {
        if (server != null) {
            server.destroyForcibly().onExit().join();
        }
        Lab.remove(directory);
    }
}
