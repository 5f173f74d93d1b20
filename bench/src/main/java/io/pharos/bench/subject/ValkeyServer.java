package io.pharos.bench.subject;

import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import redis.clients.jedis.Jedis;

/** A process of Valkey. Its append-only file is flushed each second, and is never rewritten. */
public final class ValkeyServer implements Closeable {
    private final Path home = Files.createTempDirectory("bench-");
    private final int port = Machine.freePort();
    private final Process server;

    public ValkeyServer(Path program) throws IOException {
        Path config = Files.write(
                home.resolve("valkey.conf"),
                List.of(
                        "bind 127.0.0.1",
                        "port " + port,
                        "dir " + home,
                        "save \"\"",
                        "appendonly yes",
                        "appendfsync everysec",
                        "auto-aof-rewrite-percentage 0"));
        server = Processes.startUntil(
                "Ready to accept", List.of(program.toString(), config.toString()), home.resolve("out.log"));
    }

    public Jedis connect() {
        return new Jedis("127.0.0.1", port, (int) Machine.TIMEOUT.toMillis());
    }

    public long pid() {
        return server.pid();
    }

    @Override
    public void close() throws IOException {
        Processes.kill(server);
        Machine.deleteTree(home);
    }
}
