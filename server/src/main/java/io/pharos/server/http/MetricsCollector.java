package io.pharos.server.http;

import io.pharos.remoting.WorkerPool;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Collects metrics on a thread of its own, which nobody interrupts. Some are read from files that others use too: an
 * interrupt would close those for all, and whoever interrupts would wait for the disk (source: {@link
 * java.nio.channels.FileChannel}). Thread-safe.
 */
final class MetricsCollector implements AutoCloseable {
    private final PrometheusRegistry metrics;
    private final Duration patience;
    private final WorkerPool thread;

    /**
     * Collects nothing yet.
     *
     * @param patience for which {@link #collect} waits
     * @param askers that may call it at once; 1 or more
     */
    MetricsCollector(PrometheusRegistry metrics, Duration patience, int askers) {
        this.metrics = metrics;
        this.patience = patience;
        // It fills up only with those who have given up, so that the next ones need not wait for what is stuck.
        this.thread = new WorkerPool("metrics", 1, askers);
    }

    /**
     * All metrics as they are now.
     *
     * @throws TimeoutException when that takes too long, or is known to
     * @throws ExecutionException when one of them can't be worked out
     */
    MetricSnapshots collect() throws TimeoutException, ExecutionException, InterruptedException {
        FutureTask<MetricSnapshots> collection = new FutureTask<>(metrics::scrape);
        try {
            thread.execute(collection);
            return collection.get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stuck) {
            throw new TimeoutException("too many scrapes are waiting");
        } finally {
            // Without an interrupt: it is dropped when it has not begun, and else goes on.
            collection.cancel(false);
        }
    }

    /** Waits up to ten seconds for what it is at. */
    @Override
    public void close() {
        thread.close();
    }
}
