package io.pharos.nameserver;

import io.pharos.protocol.extension.Probe;
import io.pharos.remoting.Connection;
import io.pharos.server.OpenConnections;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/** Sends liveness probes to brokers over their registration connections, and counts them. Thread-safe. */
final class Probes {
    /** Longer than any broker timeout, so that a late response is still matched to its probe. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofHours(1);

    private final OpenConnections connections;
    private final Duration lossWithin;
    private final LongAdder sent = new LongAdder();
    private final LongAdder responses = new LongAdder();

    /**
     * Creates the prober.
     *
     * @param lossWithin the time after which the operating system should give up on a broker's host; zero for the
     *     system's default
     */
    Probes(OpenConnections connections, Duration lossWithin) {
        this.connections = connections;
        this.lossWithin = lossWithin;
    }

    /** Enables TCP loss detection on a connection that a broker has registered over. */
    void monitor(long connectionId) {
        Connection connection = connections.find(connectionId);
        if (connection != null && !lossWithin.isZero()) {
            connection.noticeLossWithin(lossWithin);
        }
    }

    /** Returns the monotonic time of the last data received on a connection, or {@code otherwise} if it is closed. */
    long heardNanos(long connectionId, long otherwise) {
        Connection connection = connections.find(connectionId);
        return connection == null ? otherwise : connection.heardNanos();
    }

    /**
     * Sends a probe.
     *
     * @param onResponse receives the connection id when a response with any code arrives; must not block
     */
    void probe(long connectionId, LongConsumer onResponse) {
        Connection connection = connections.find(connectionId);
        if (connection == null) {
            return;
        }
        sent.increment();
        CompletableFuture<Void> unused = connection
                .call(new Probe(), RESPONSE_TIMEOUT)
                .handle((response, failure) -> {
                    // A failure means that the connection closed, which is reported to its listeners.
                    if (failure == null) {
                        responses.increment();
                        onResponse.accept(connectionId);
                    }
                    return null;
                });
    }

    long sent() {
        return sent.sum();
    }

    long responses() {
        return responses.sum();
    }
}
