package io.pharos.interop.peer;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * A name server in its own process. It keeps its port and directory across restarts. Thread-safe, except for
 * {@link #restart}.
 */
public final class NameServer implements AutoCloseable {
    private static final Set<Integer> READY = Set.of(0, 16);
    private static final Duration START = Duration.ofMinutes(3);

    /** The name server implementation. */
    public enum Kind {
        /** Apache RocketMQ 5.5.0. */
        STOCK,
        /** Pharos. */
        PHAROS
    }

    private final ChildJvm.Launch launch;
    private final int port;
    private ChildJvm child;

    NameServer(ChildJvm.Launch launch, int port) {
        this.launch = launch;
        this.port = port;
        this.child = ChildJvm.start(launch, true);
    }

    /** Waits until it responds. */
    public NameServer awaitReady() {
        await("name server of " + launch.directory())
                .atMost(START)
                .failFast("the name server has ended; see " + launch.directory(), () -> !child.isAlive())
                .ignoreExceptions()
                // A name server that requires signatures responds with a rejection.
                .until(() ->
                        READY.contains(call(Requests.CLUSTER_INFO, Map.of()).code()));
        return this;
    }

    /** The port it listens on. */
    public int port() {
        return port;
    }

    /** {@code host:port}. */
    public String address() {
        return "127.0.0.1:" + port;
    }

    /** Its process. */
    public ChildJvm child() {
        return child;
    }

    /** Starts it again after its process has ended, and waits until it responds. */
    public void restart() {
        child.close();
        child = ChildJvm.start(launch, true);
        awaitReady();
    }

    /** Sends a request over a new connection, as release 5.5.0. */
    public RawResponse call(int code, Map<String, String> fields) {
        return RawConnection.callOnce(port, code, fields);
    }

    /** The route of a topic in the strict dialect. */
    public RawResponse route(String topic) {
        return call(Requests.ROUTE, Map.of("topic", topic));
    }

    @Override
    public void close() {
        child.close();
    }
}
