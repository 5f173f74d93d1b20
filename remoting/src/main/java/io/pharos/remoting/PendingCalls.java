package io.pharos.remoting;

import io.pharos.base.Scheduler;
import io.pharos.protocol.frame.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The outgoing calls on one connection that wait for their responses, by opaque. Thread-safe. */
final class PendingCalls {
    private final ConcurrentHashMap<Integer, CompletableFuture<Command>> waiting = new ConcurrentHashMap<>();
    private final AtomicInteger nextOpaque = new AtomicInteger();
    private final AtomicInteger outstanding = new AtomicInteger();
    private final int limit;
    private volatile @Nullable IOException ended;

    PendingCalls(int limit) {
        this.limit = limit;
    }

    /** An opaque that no waiting call has. */
    int newOpaque() {
        return nextOpaque.getAndIncrement();
    }

    /**
     * Registers a call. It ends with its response, its timeout or the close of the connection.
     *
     * @throws RejectedExecutionException if the scheduler accepts no more tasks; the call is then not registered
     */
    CompletableFuture<Command> register(int opaque, Duration timeout, Scheduler scheduler, String peer) {
        CompletableFuture<Command> response = new CompletableFuture<>();
        if (outstanding.incrementAndGet() > limit) {
            outstanding.decrementAndGet();
            response.completeExceptionally(
                    new IOException("call to " + peer + " refused: " + limit + " calls wait for responses already"));
            return response;
        }
        waiting.put(opaque, response);
        Scheduler.Cancellation expiry;
        try {
            expiry = scheduler.schedule(timeout, () -> {
                if (take(opaque) != null) {
                    response.completeExceptionally(
                            new TimeoutException("no answer from " + peer + " within " + timeout.toMillis() + " ms"));
                }
            });
        } catch (RejectedExecutionException closed) {
            CompletableFuture<Command> unusedEntry = take(opaque);
            throw closed;
        }
        CompletableFuture<Command> unused = response.whenComplete((given, failure) -> expiry.cancel());
        IOException gone = ended;
        if (gone != null) {
            fail(opaque, gone);
        }
        return response;
    }

    /** Completes the call for this response. Returns false if there is none. */
    boolean complete(Command response) {
        CompletableFuture<Command> call = take(response.opaque());
        return call != null && call.complete(response);
    }

    /** Fails all pending and future calls. */
    void end(IOException reason) {
        ended = reason;
        for (Integer opaque : waiting.keySet()) {
            fail(opaque, reason);
        }
    }

    private void fail(int opaque, IOException reason) {
        CompletableFuture<Command> call = take(opaque);
        if (call != null) {
            call.completeExceptionally(reason);
        }
    }

    private @Nullable CompletableFuture<Command> take(int opaque) {
        CompletableFuture<Command> call = waiting.remove(opaque);
        if (call != null) {
            outstanding.decrementAndGet();
        }
        return call;
    }
}
