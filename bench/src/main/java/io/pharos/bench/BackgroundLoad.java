package io.pharos.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Background load on a server: watching clients, brokers that respond to probes, and a metrics scrape each second. The
 * baseline server has none of it, and its probes and metrics are disabled.
 */
final class BackgroundLoad implements AutoCloseable {
    private static final int WATCHERS = 1_000;
    private static final Duration SCRAPES = Duration.ofSeconds(1);

    private final NameServerUnderTest subject;
    private final Watchers watchers;
    private final HttpRequest scrape;
    private final HttpClient http = HttpClient.newHttpClient();
    private volatile boolean over;

    /** The settings of the baseline server. */
    static Map<String, String> none() {
        return Map.of("metricsPort", "-1", "probeAfterMillis", "0");
    }

    /**
     * Starts the watchers.
     *
     * @param watched a topic that is not queried
     */
    BackgroundLoad(NameServerUnderTest subject, int metricsPort, String watched) throws IOException {
        this.subject = subject;
        this.watchers = new Watchers(subject.server().port(), WATCHERS, watched);
        this.scrape = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + metricsPort + "/metrics"))
                .build();
    }

    /** Runs until {@link #end}. No other code may use the server's brokers meanwhile. */
    CompletableFuture<Void> begin() {
        over = false;
        return CompletableFuture.runAsync(() -> {
            try {
                while (!over) {
                    HttpResponse<String> page = http.send(scrape, HttpResponse.BodyHandlers.ofString());
                    if (page.statusCode() != 200) {
                        throw new IOException("a scrape was answered with " + page.statusCode());
                    }
                    long unused = subject.listen(SCRAPES);
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Stops the load, and throws if any part of it failed. */
    void end(CompletableFuture<Void> running) {
        over = true;
        running.join();
    }

    @Override
    public void close() throws IOException {
        watchers.close();
    }
}
