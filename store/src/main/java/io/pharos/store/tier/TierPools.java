package io.pharos.store.tier;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The bounded pools that read from tiered storage. Their threads exist only while there is work. Thread-safe. */
public final class TierPools implements AutoCloseable {
    private static final int DOWNLOAD_THREADS = 8;
    private static final int MAX_WAITING_DOWNLOADS = 256;
    static final int PREFETCH_THREADS = 4;
    private static final int MAX_WAITING_PREFETCHES = 64;

    private final ExecutorService downloads = pool("tier-download", DOWNLOAD_THREADS, MAX_WAITING_DOWNLOADS);
    private final ExecutorService prefetches = pool("tier-prefetch", PREFETCH_THREADS, MAX_WAITING_PREFETCHES);

    public Executor downloads() {
        return downloads;
    }

    /** Separate from {@link #downloads}, because a prefetch may wait for a download. */
    public Executor prefetches() {
        return prefetches;
    }

    private static ExecutorService pool(String name, int size, int capacity) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(size, size, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(capacity), task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Interrupts the threads and does not wait for them, so that an unresponsive bucket cannot delay a stop. */
    @Override
    public void close() {
        prefetches.shutdownNow();
        downloads.shutdownNow();
    }
}
