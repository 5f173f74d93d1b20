package io.pharos.broker.consume.lane;

import io.pharos.broker.storage.store.StorageFeature;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Stores the master's changes of lanes, and makes the reads that a change concerns wait for it. Blocks; not thread-safe. */
record LaneLog(StorageFeature storage, LaneQueues queues) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Work that may wait for the log. */
    @FunctionalInterface
    interface Work<T> {
        T run() throws IOException;
    }

    /** Stores a period. Until that is applied, the later messages of its topic have no owner. */
    void record(Ownership owners, Period period) throws IOException {
        queues.gates().whileUndecided(List.of(owners), storage.store().logEnd(), () -> {
            join(storage.state().commit(queues.table(), LaneTable.put(owners, period)));
            return period;
        });
    }

    /** Removes all periods of a base group in a topic. */
    void forget(Ownership owners) throws IOException {
        join(storage.state().commit(queues.table(), LaneTable.forget(owners)));
    }

    /** No decision may rest on the table while the outcome of an earlier record is unknown. */
    void catchUp() throws IOException {
        if (queues.gates().hasChanges()) {
            awaitApplied();
            queues.gates().decideAll();
        }
    }

    void awaitApplied() throws IOException {
        join(storage.state().applied());
    }

    /** Waits for the log. After a failure, the change may still take effect. */
    static void join(CompletableFuture<?> change) throws IOException {
        try {
            change.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            throw new IOException("the commit log has not confirmed a change: " + failure, failure);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the commit log", stop);
        }
    }
}
