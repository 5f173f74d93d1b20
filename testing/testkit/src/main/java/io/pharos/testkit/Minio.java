package io.pharos.testkit;

import io.pharos.suite.internal.Prerequisites;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A MinIO server on the loopback address, with one empty bucket. */
public final class Minio implements AutoCloseable {
    public static final String BUCKET = "pharos";
    public static final String ACCESS_KEY = "test-access-key";
    public static final String SECRET_KEY = "test-secret-key";

    private static final int MAX_HEALTH_CHECKS = 1_200;

    private final Process process;
    private final int port;

    private Minio(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Starts the {@code minio} on the PATH. Without one, reports the subject as not tested and returns nothing. */
    public static Optional<Minio> start(Path directory, String subject) throws IOException, InterruptedException {
        System.setProperty("aws.disableEc2Metadata", "true");
        int port = TestPorts.reserve();
        Files.createDirectories(directory.resolve("data").resolve(BUCKET));
        Path log = directory.resolve("minio.log");
        ProcessBuilder command = new ProcessBuilder(
                        "minio", "server", "--quiet", "--address", "127.0.0.1:" + port, "--certs-dir", "certs", "data")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        command.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD",
                        SECRET_KEY,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off"));
        Minio minio;
        try {
            minio = new Minio(command.start(), port);
        } catch (IOException missing) {
            Prerequisites.reportMissing(subject, "the PATH lacks minio");
            return Optional.empty();
        }
        for (int check = 0; check < MAX_HEALTH_CHECKS && !minio.process.waitFor(100, TimeUnit.MILLISECONDS); check++) {
            if (minio.isReady()) {
                return Optional.of(minio);
            }
        }
        minio.close();
        throw new IOException("MinIO did not become ready: " + Files.readString(log));
    }

    private boolean isReady() {
        try {
            HttpURLConnection health = (HttpURLConnection)
                    URI.create(endpoint() + "/minio/health/cluster").toURL().openConnection(Proxy.NO_PROXY);
            health.setReadTimeout(10_000);
            try {
                return health.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                health.disconnect();
            }
        } catch (IOException notListening) {
            return false;
        }
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** The broker's settings that reach this server. */
    public Map<String, String> settings() {
        return Map.of(
                "tieredS3Endpoint",
                endpoint(),
                "tieredS3Region",
                "us-east-1",
                "tieredS3AccessKey",
                ACCESS_KEY,
                "tieredS3SecretKey",
                SECRET_KEY);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
