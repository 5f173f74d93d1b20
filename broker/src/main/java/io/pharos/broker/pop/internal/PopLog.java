package io.pharos.broker.pop.internal;

import io.pharos.broker.state.internal.StateComponent;
import io.pharos.broker.state.internal.StateWriter;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Connects the pop state to the state log. One record is in flight at a time, and the changes that arrive meanwhile share
 * the next. Thread-safe.
 */
final class PopLog implements StateComponent {
    private static final int MAX_QUEUED_CHANGES = 50_000;
    private static final int RECORD_BYTES = 16 * 1024;

    private final PopState state;
    private final StateWriter writer;
    private final Deque<Submitted> queued = new ArrayDeque<>();
    private boolean writing;

    /** Random at first, so that a record of an earlier master or process is never mistaken for the one in flight. */
    private long nextBatchId = ThreadLocalRandom.current().nextLong();

    private volatile @Nullable Batch inFlight;

    private static final class Submitted {
        final PopChange change;
        final CompletableFuture<Boolean> result = new CompletableFuture<>();
        volatile boolean applied;

        Submitted(PopChange change) {
            this.change = change;
        }
    }

    private record Batch(long id, List<Submitted> changes, Encoder record) {}

    PopLog(PopState state, StateWriter writer) {
        this.state = state;
        this.writer = writer;
    }

    /**
     * Queues a change for the next {@link #flush}. Changes are applied in the order of these calls.
     *
     * @return whether it was applied or rejected. If this fails with {@link RequestFailed}, it may still be applied later
     */
    CompletableFuture<Boolean> add(PopChange change) {
        Submitted submitted = new Submitted(change);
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
    CompletableFuture<Boolean> commit(PopChange change) {
        CompletableFuture<Boolean> result = add(change);
        flush();
        return result;
    }

    void flush() {
        synchronized (this) {
            if (writing) {
                return;
            }
            writing = true;
        }
        write();
    }

    private void write() {
        for (Batch batch = nextBatch(); batch != null; batch = nextBatch()) {
            Batch written = batch;
            CompletableFuture<?> confirmed;
            try {
                confirmed = writer.commit(this, batch.record.toBytes());
            } catch (RuntimeException refused) {
                confirmed = CompletableFuture.failedFuture(refused);
            }
            CompletableFuture<?> finished = confirmed.whenComplete((appended, failure) -> finish(written, failure));
            if (!finished.isDone()) {
                CompletableFuture<?> unused = finished.whenComplete((appended, failure) -> write());
                return;
            }
        }
    }

    private synchronized @Nullable Batch nextBatch() {
        if (queued.isEmpty()) {
            writing = false;
            inFlight = null;
            return null;
        }
        Batch batch = new Batch(nextBatchId, new ArrayList<>(), new Encoder().number(nextBatchId++));
        while (!queued.isEmpty() && batch.record.size() < RECORD_BYTES) {
            Submitted next = queued.remove();
            next.change.write(batch.record);
            batch.changes.add(next);
        }
        inFlight = batch;
        return batch;
    }

    private static void finish(Batch batch, @Nullable Throwable failure) {
        if (failure == null) {
            batch.changes.forEach(submitted -> submitted.result.complete(submitted.applied));
            return;
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        RequestFailed refusal = new RequestFailed(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the pop state was not stored: " + (cause == null ? failure : cause.getMessage()));
        batch.changes.forEach(submitted -> submitted.result.completeExceptionally(refusal));
    }

    @Override
    public String name() {
        return "pop";
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        long id = in.number();
        Batch own = inFlight;
        if (own != null && own.id == id) {
            own.changes.forEach(submitted -> submitted.applied = state.apply(submitted.change));
            return;
        }
        while (in.hasMore()) {
            state.apply(PopChange.read(in));
        }
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        return state.remove(key -> key.topic().equals(topic));
    }

    @Override
    public void restore(byte @Nullable [] snapshot) throws IOException {
        state.restore(snapshot == null ? null : new ByteArrayInputStream(snapshot));
    }

    @Override
    public void restoreFrom(InputStream snapshot) throws IOException {
        state.restore(snapshot);
    }

    @Override
    public void installFrom(InputStream snapshot, Path directory) throws IOException {
        state.restore(snapshot);
    }

    @Override
    public Snapshot snapshot() {
        return state.snapshot();
    }
}
