package io.pharos.bench.tier;

import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import java.io.Closeable;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** MinIO on loopback, behind a TCP proxy that delays each request. */
final class ProxiedMinio implements Closeable {
    private static final String USER = "bench-user";
    private static final String PASSWORD = "bench-password";
    private static final Pattern REQUEST = Pattern.compile("(GET|PUT|HEAD|DELETE) /bench");
    private static final int MAX_HEALTH_CHECKS = 600;

    private final Path home = Files.createTempDirectory("bench-minio-");
    private final int port = Machine.freePort();
    private final ServerSocket proxy = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Duration delay;
    private final Process process;

    ProxiedMinio(Duration delay) throws IOException {
        this.delay = delay;
        Files.createDirectories(data().resolve("bench"));
        ProcessBuilder command = Processes.server(
                List.of("minio", "server", "--quiet", "--address", "127.0.0.1:" + port, "--certs-dir", "certs", "data"),
                home.resolve("out.log"));
        command.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        USER,
                        "MINIO_ROOT_PASSWORD",
                        PASSWORD,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off"));
        process = command.start();
        for (int check = 0; !isReady(); check++) {
            if (check == MAX_HEALTH_CHECKS || !process.isAlive()) {
                throw new IOException("MinIO did not start: " + Files.readString(home.resolve("out.log")));
            }
            Machine.pause(Duration.ofMillis(100));
        }
        threads.execute(this::accept);
    }

    private boolean isReady() {
        try {
            URI health = URI.create("http://127.0.0.1:" + port + "/minio/health/cluster");
            return ((HttpURLConnection) health.toURL().openConnection(Proxy.NO_PROXY)).getResponseCode()
                    == HttpURLConnection.HTTP_OK;
        } catch (IOException notListening) {
            return false;
        }
    }

    Map<String, String> brokerSettings() {
        return Map.of(
                "tieredStoreUrl",
                "s3://bench/tier",
                "tieredS3Endpoint",
                "http://127.0.0.1:" + proxy.getLocalPort(),
                "tieredS3Region",
                "us-east-1",
                "tieredS3AccessKey",
                USER,
                "tieredS3SecretKey",
                PASSWORD);
    }

    Path data() {
        return home.resolve("data");
    }

    private void accept() {
        try {
            while (true) {
                Socket client = proxy.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                threads.execute(() -> copy(client, server));
                threads.execute(() -> copy(server, client));
            }
        } catch (IOException closed) {
            threads.shutdownNow();
        }
    }

    /** The client waits for each response, so a request starts a read. */
    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[256 << 10];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (int read = from.getInputStream().read(buffer);
                    read >= 0;
                    read = from.getInputStream().read(buffer)) {
                Matcher request = REQUEST.matcher(new String(buffer, 0, Math.min(read, 16), StandardCharsets.US_ASCII));
                if (request.lookingAt()) {
                    Machine.pause(delay);
                }
                to.getOutputStream().write(buffer, 0, read);
            }
        } catch (IOException closed) {
            // The other direction ends with its sockets.
        }
    }

    @Override
    public void close() throws IOException {
        proxy.close();
        Processes.kill(process);
        Machine.deleteTree(home);
    }
}
