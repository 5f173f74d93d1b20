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
 * Collects metrics on a dedicated thread that is never interrupted. Some metrics read files that other threads use too.
 * An interrupt would close those files for all threads, and the interrupting thread would wait for the disk (source:
 * {@link java.nio.channels.FileChannel}). Thread-safe.
 */
final class MetricsCollector implements AutoCloseable {
    private final PrometheusRegistry metrics;
    private final Duration timeout;
    private final WorkerPool thread;

    /**
     * Creates a collector.
     *
     * @param timeout how long {@link #collect} waits
     * @param maxCallers the number of concurrent callers; 1 or more
     */
    MetricsCollector(PrometheusRegistry metrics, Duration timeout, int maxCallers) {
        this.metrics = metrics;
        this.timeout = timeout;
        // The queue fills up only with abandoned scrapes. Later ones then fail at once instead of waiting for a stuck
        // one.
        this.thread = new WorkerPool("metrics", 1, maxCallers);
    }

    /**
     * Collects the current value of all metrics.
     *
     * @throws TimeoutException if that takes too long, or an earlier collection is stuck
     * @throws ExecutionException if a metric cannot be computed
     */
    MetricSnapshots collect() throws TimeoutException, ExecutionException, InterruptedException {
        FutureTask<MetricSnapshots> collection = new FutureTask<>(metrics::scrape);
        try {
            thread.execute(collection);
            return collection.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stuck) {
            throw new TimeoutException("too many scrapes are waiting");
        } finally {
            // No interrupt: the task is dropped if it has not started, and otherwise runs to its end.
            collection.cancel(false);
        }
    }

    /** Waits up to ten seconds for the running collection. */
    @Override
    public void close() {
        thread.close();
    }
}
