package io.pharos.broker.core.statelog;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A component whose records hold conditional changes. One record is in flight at a time, and the changes that arrive
 * meanwhile share the next. Thread-safe.
 *
 * @param <C> a change
 */
public abstract class BatchingLog<C> implements EncodedComponent {
    private static final int MAX_QUEUED_CHANGES = 50_000;
    private static final int RECORD_BYTES = 16 * 1024;

    private final StateWriter writer;

    @GuardedBy("this")
    private final Deque<Submitted<C>> queued = new ArrayDeque<>();

    @GuardedBy("this")
    private boolean writing;

    /** Random at first, so that a record of an earlier master or process is never mistaken for the one in flight. */
    @GuardedBy("this")
    private long nextBatchId = ThreadLocalRandom.current().nextLong();

    private volatile @Nullable Batch<C> inFlight;

    private static final class Submitted<C> {
        final C change;
        final CompletableFuture<Boolean> result = new CompletableFuture<>();
        volatile boolean applied;

        Submitted(C change) {
            this.change = change;
        }
    }

    private record Batch<C>(long id, List<Submitted<C>> changes, Encoder record) {}

    protected BatchingLog(StateWriter writer) {
        this.writer = writer;
    }

    /**
     * Queues a change for the next {@link #flush}. Changes are applied in the order of these calls.
     *
     * @return whether it was applied or rejected. If this fails with {@link RequestFailed}, it may still be applied later
     */
    public CompletableFuture<Boolean> add(C change) {
        Submitted<C> submitted = new Submitted<>(change);
        synchronized (this) {
            if (queued.size() < MAX_QUEUED_CHANGES) {
                queued.add(submitted);
                return submitted.result;
            }
        }
        return CompletableFuture.failedFuture(new RequestFailed(
                ResponseCode.SYSTEM_BUSY,
                MAX_QUEUED_CHANGES + " pops and acknowledgements wait for the commit log; try again later"));
    }

    /** {@link #add} and {@link #flush}. */
    public CompletableFuture<Boolean> commit(C change) {
        CompletableFuture<Boolean> result = add(change);
        flush();
        return result;
    }

    public void flush() {
        flush(false);
    }

    /**
     * As {@link #flush}, with {@link StateWriter#commitDirectly}. That suits requests with many messages each. Small ones are
     * better left to share a record.
     */
    public void flushDirectly() {
        flush(true);
    }

    private void flush(boolean directly) {
        synchronized (this) {
            if (writing) {
                return;
            }
            writing = true;
        }
        write(directly);
    }

    private void write(boolean directly) {
        // Only the first record, or the changes of other threads could keep this one here for ever.
        boolean isDirect = directly;
        for (Batch<C> batch = nextBatch(); batch != null; batch = nextBatch()) {
            Batch<C> written = batch;
            CompletableFuture<?> confirmed;
            try {
                byte[] record = batch.record.toBytes();
                confirmed = isDirect ? writer.commitDirectly(this, record) : writer.commit(this, record);
            } catch (RuntimeException refused) {
                confirmed = CompletableFuture.failedFuture(refused);
            }
            CompletableFuture<?> finished = confirmed.whenComplete((appended, failure) -> finish(written, failure));
            if (!finished.isDone()) {
                CompletableFuture<?> unused = finished.whenComplete((appended, failure) -> write(directly));
                return;
            }
            isDirect = false;
        }
    }

    private synchronized @Nullable Batch<C> nextBatch() {
        if (queued.isEmpty()) {
            writing = false;
            inFlight = null;
            return null;
        }
        Batch<C> batch = new Batch<>(nextBatchId, new ArrayList<>(), new Encoder().number(nextBatchId++));
        while (!queued.isEmpty() && batch.record.size() < RECORD_BYTES) {
            Submitted<C> next = queued.remove();
            encode(next.change, batch.record);
            batch.changes.add(next);
        }
        inFlight = batch;
        return batch;
    }

    private void finish(Batch<C> batch, @Nullable Throwable failure) {
        if (failure == null) {
            batch.changes.forEach(submitted -> submitted.result.complete(submitted.applied));
            return;
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        RequestFailed refusal = new RequestFailed(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the " + name() + " state was not stored: " + (cause == null ? failure : cause.getMessage()));
        batch.changes.forEach(submitted -> submitted.result.completeExceptionally(refusal));
    }

    protected abstract void encode(C change, Encoder out);

    protected abstract C decode(Decoder in);

    /** Returns false if the change is rejected. */
    protected abstract boolean applyChange(C change);

    @Override
    public void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        long id = in.number();
        Batch<C> own = inFlight;
        if (own != null && own.id == id) {
            own.changes.forEach(submitted -> submitted.applied = applyChange(submitted.change));
            return;
        }
        while (in.hasMore()) {
            applyChange(decode(in));
        }
    }
}
