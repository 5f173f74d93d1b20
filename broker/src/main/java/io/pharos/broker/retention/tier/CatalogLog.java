package io.pharos.broker.retention.tier;

import io.pharos.broker.core.statelog.StateLog;
import io.pharos.store.StoreRefused;
import io.pharos.store.replica.ReplicaLog;
import io.pharos.store.tier.CatalogChange;
import io.pharos.store.tier.ObjectCatalog;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Commits changes of the catalog during one term as the master. Thread-safe. */
final class CatalogLog {
    private static final int MAX_PART_BYTES = 256 * 1024;
    private static final long POLL_MILLIS = 100;

    private final StateLog state;
    private final TierState tier;
    private final ReplicaLog log;
    private volatile boolean ended;

    CatalogLog(StateLog state, TierState tier, ReplicaLog log) {
        this.state = state;
        this.tier = tier;
        this.log = log;
    }

    ObjectCatalog catalog() {
        return tier.catalog();
    }

    /** Nothing is appended after this returns. */
    synchronized void end() {
        ended = true;
    }

    boolean hasEnded() {
        return ended;
    }

    void requireMaster() throws IOException {
        if (ended) {
            throw new IOException("the broker is no longer the master");
        }
    }

    /** Returns once a change is confirmed, applied and flushed. After a failure, it may still be applied. */
    void commit(CatalogChange change) throws IOException {
        for (byte[] record : TierState.recordsOf(change, Math.min(MAX_PART_BYTES, log.segmentBytes() / 4))) {
            await(append(record));
        }
        log.flush();
    }

    private synchronized CompletableFuture<?> append(byte[] record) throws IOException {
        requireMaster();
        try {
            return state.commit(tier, record);
        } catch (StoreRefused refused) {
            throw new IOException("the catalog cannot be changed: " + refused.getMessage(), refused);
        }
    }

    private void await(CompletableFuture<?> applied) throws IOException {
        while (true) {
            try {
                applied.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException pending) {
                requireMaster();
            } catch (ExecutionException failure) {
                throw new IOException("a change of the catalog was not confirmed: " + failure.getCause(), failure);
            } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while waiting for the commit log", stop);
            }
        }
    }
}
