package io.pharos.interop.peer;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Continuously queries a name server for routes in turn, and records each response that lacks the expected broker,
 * including errors for existing topics. It waits while the name server is down.
 */
public final class RouteWatch implements AutoCloseable {
    private static final long PAUSE_NANOS = 2_000_000;

    private final int port;
    private final Map<String, String> brokerByTopic;
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final AtomicLong responses = new AtomicLong();
    private final AtomicLong interruptions = new AtomicLong();
    private final Thread thread;
    private volatile boolean stopped;

    /** Watches the route of each topic, which must name the broker it maps to. */
    public RouteWatch(int port, Map<String, String> brokerByTopic) {
        this.port = port;
        this.brokerByTopic = brokerByTopic;
        this.thread = new Thread(this::watch, "route-watch");
        thread.setDaemon(true);
        thread.start();
    }

    private void watch() {
        while (!stopped) {
            try (RawConnection connection = new RawConnection(port)) {
                while (!stopped) {
                    queryAll(connection);
                }
            } catch (IOException away) {
                interruptions.incrementAndGet();
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private void queryAll(RawConnection connection) throws IOException {
        for (Map.Entry<String, String> expected : brokerByTopic.entrySet()) {
            RawResponse response = connection.call(Requests.ROUTE, Map.of("topic", expected.getKey()));
            responses.incrementAndGet();
            if (response.code() != 0 || !response.body().contains(expected.getValue())) {
                wrong.add(expected.getKey() + ": " + response);
            }
        }
        LockSupport.parkNanos(PAUSE_NANOS);
    }

    /** The number of responses so far. */
    public long responses() {
        return responses.get();
    }

    /** How often a connection failed, was lost, or left a query without a response. */
    public long interruptions() {
        return interruptions.get();
    }

    /** The wrong responses so far, the oldest first; at most ten. */
    public List<String> wrong() {
        return wrong.stream().limit(10).toList();
    }

    @Override
    public void close() {
        stopped = true;
        try {
            thread.join(20_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
