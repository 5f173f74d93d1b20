package io.pharos.nameserver;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A restartable name server on loopback with its own data directory, and a client. */
final class NameServerRig implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final EventLoop timer = new EventLoop("test");
    private final RemotingClient client;
    private final Map<String, String> settings = new HashMap<>();
    private @Nullable NameServer server;

    NameServerRig(Path directory, String... keysAndValues) throws IOException {
        client = new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer);
        settings.put("bindAddress", "127.0.0.1");
        settings.put("listenPort", "0");
        settings.put("metricsPort", "0");
        settings.put("dataDir", directory.toString());
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.put(keysAndValues[i], keysAndValues[i + 1]);
        }
    }

    NameServer start() throws Exception {
        return start(Clock.system());
    }

    NameServer start(Clock clock) throws Exception {
        NameServer started =
                NameServer.start(NameServerConfig.reader().flags(settings).build(), clock);
        server = started;
        return started;
    }

    void restart() throws Exception {
        server().close();
        start();
    }

    NameServer server() {
        if (server == null) {
            throw new IllegalStateException("not started");
        }
        return server;
    }

    Command call(Request request) throws Exception {
        return send(request).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    CompletableFuture<Command> send(Request request) {
        return client.call(server().address(), request, TIMEOUT);
    }

    /** Closes the client's connection, which removes the brokers that registered over it. */
    void closeClient() {
        client.close();
    }

    /** Sums the samples of a metric that have all these labels (name, value pairs); -1 if there is none. */
    double metric(String name, String... labels) throws Exception {
        return scrape().sum(name, labels);
    }

    /** Scrapes the server's metrics over HTTP. */
    Scrape scrape() throws Exception {
        return Scrape.of(server().metricsUrl().orElseThrow());
    }

    @Override
    public void close() {
        client.close();
        if (server != null) {
            server.close();
        }
        timer.close();
    }
}
