package io.pharos.broker.core.statelog;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The state records of one component, for callers that may block. Thread-safe. */
public final class ChangeLog {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int SCAN_BATCH = 256;

    private final StateLog state;
    private final StateComponent component;
    private final MessageStore store;
    private volatile CompletableFuture<Void> timedOut = CompletableFuture.completedFuture(null);

    ChangeLog(StateLog state, StateComponent component, MessageStore store) {
        this.state = state;
        this.component = component;
        this.store = store;
    }

    /** False on a slave. */
    public boolean isWritable() {
        return store.fenced().isEmpty();
    }

    /**
     * Appends a change, and waits until it is confirmed, applied and flushed.
     *
     * @throws RequestFailed 14 if the broker is no master, or its disk or its replicas did not accept the change. A change
     *     that was appended may still be applied later
     */
    public void commit(byte[] change) throws IOException {
        commit(change, () -> {});
    }

    /** As {@link #commit(byte[])}. {@code notAppended} runs if the change will never be applied. */
    public void commit(byte[] change, Runnable notAppended) throws IOException {
        try {
            state.commit(component, change).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (StoreRefused refused) {
            notAppended.run();
            throw new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, "change not stored: " + refused.getMessage());
        } catch (ExecutionException failure) {
            throw unconfirmed((failure.getCause() == null ? failure : failure.getCause()).getMessage());
        } catch (TimeoutException slow) {
            throw unconfirmed("no confirmation within " + TIMEOUT.toSeconds() + " s");
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the commit log", stop);
        }
        store.log().flush();
        state.snapshots().writeSoon();
    }

    /**
     * For a request that seems to change nothing, although an earlier change may still undo it.
     *
     * @throws RequestFailed 14 while a change that has timed out is undecided
     */
    public void requireSettled() {
        // After a truncation, the log ends before the awaited offset.
        if (!timedOut.isDone() && state.appliedOffset() < end()) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "change not stored: an earlier change still waits for the replicas; send the request again");
        }
    }

    private RequestFailed unconfirmed(@Nullable String reason) {
        timedOut = state.applied();
        return new RequestFailed(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "change not confirmed; it may still take effect, on all replicas or on none: " + reason);
    }

    /** Whether the commit log still has this change from after a time, in milliseconds since 1970. Reads all state records since. */
    public boolean hasSince(long millis, byte[] change) throws IOException {
        StateRecord wanted = new StateRecord(component.name(), ByteBuffer.wrap(change));
        long end = store.maxOffset(StateRecord.TOPIC, 0);
        for (long from = store.offsetByTime(StateRecord.TOPIC, 0, millis, true); from < end; from += SCAN_BATCH) {
            if (store.entries(StateRecord.TOPIC, 0, from, SCAN_BATCH).stream()
                    .flatMap(entry -> store.recordAt(entry.physicalOffset()).stream())
                    .filter(record -> record.bodyIsIntact() && StateRecord.is(record, record.topic()))
                    .map(StateRecord::decode)
                    .anyMatch(wanted::equals)) {
                return true;
            }
        }
        return false;
    }

    /** The end of the commit log. */
    public long end() {
        return store.log().end();
    }

    /** Whether the commit log has no record. */
    public boolean isEmpty() {
        return store.log().end() == store.log().start();
    }

    /** Whether the store was not closed cleanly before this run. */
    public boolean hasCrashed() {
        return store.log().crashed();
    }

    /** Whether that crash is proven to have lost nothing that was readable. */
    public boolean hasSurvivedCrash() {
        return store.log().survivedCrash();
    }

    /** Sets whether the next run may prove that. Blocks. */
    public void setIntact(boolean isIntact) {
        if (isIntact) {
            store.log().markIntact();
        } else {
            store.log().unmarkIntact();
        }
    }

    /** The offset up to which the commit log is confirmed. */
    public long confirmed() {
        return store.log().confirmed();
    }

    /** Completes once all records that are in the log now are confirmed and applied. */
    public CompletableFuture<Void> applied() {
        return state.applied();
    }

    /** Appends a change without waiting; false if the log refused it. */
    public boolean offer(byte[] change) {
        try {
            var unused = state.commit(component, change);
            return true;
        } catch (StoreRefused refused) {
            return false;
        }
    }

    /** The component has changed without a record, so its next snapshot must be written. */
    public void changedLocally() {
        state.snapshots().touch(component);
    }
}
