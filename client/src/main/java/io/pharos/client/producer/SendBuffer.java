package io.pharos.client.producer;

import io.pharos.client.error.BufferFullException;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.internal.Futures;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Accounts for unacknowledged messages: bounds their memory, and knows when a flush is complete. Thread-safe. */
final class SendBuffer {
    private final int capacityBytes;
    /** Fair, so that small messages cannot starve a large one. */
    private final Semaphore freeBytes;

    private final Deque<Generation> flushing = new ArrayDeque<>();
    private Generation current = new Generation();
    private volatile boolean closed;

    /** The sends between two flushes. */
    static final class Generation {
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private int pending;
    }

    SendBuffer(int capacityBytes) {
        this.capacityBytes = capacityBytes;
        freeBytes = new Semaphore(capacityBytes, true);
    }

    void acquire(PendingSend send, long timeoutNanos) {
        int bytes = send.heapBytes();
        if (bytes > capacityBytes) {
            throw new InvalidArgumentException("the message needs " + bytes + " bytes, the send buffer has "
                    + capacityBytes + "; raise bufferBytes");
        }
        try {
            if (!freeBytes.tryAcquire(bytes, timeoutNanos, TimeUnit.NANOSECONDS)) {
                throw new BufferFullException(capacityBytes);
            }
        } catch (InterruptedException interrupted) {
            throw Futures.interrupted(interrupted);
        }
        synchronized (this) {
            if (closed) {
                freeBytes.release(bytes);
            }
            checkOpen();
            send.generation = current;
            current.pending++;
        }
    }

    /** Frees the memory before the futures complete, so that callbacks can send; a flush ends after them. */
    void complete(List<PendingSend> sends) {
        int bytes = 0;
        for (PendingSend send : sends) {
            bytes += send.heapBytes();
            // Loads the future and its callbacks into this core's cache. Here, unlike in completing, the misses
            // overlap.
            int unused = send.future.getNumberOfDependents();
        }
        freeBytes.release(bytes);
        sends.forEach(PendingSend::completeFuture);
        synchronized (this) {
            for (PendingSend send : sends) {
                Objects.requireNonNull(send.generation).pending--;
            }
            completeFlushes();
        }
    }

    synchronized CompletableFuture<Void> flush() {
        Generation flushed = current;
        current = new Generation();
        flushing.add(flushed);
        completeFlushes();
        return flushed.done;
    }

    private void completeFlushes() {
        while (!flushing.isEmpty() && flushing.getFirst().pending == 0) {
            flushing.removeFirst().done.complete(null);
        }
    }

    long usedBytes() {
        return (long) capacityBytes - freeBytes.availablePermits();
    }

    void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the producer is closed; start a new one");
        }
    }

    /** Rejects further sends. Returns false when it was closed already. */
    synchronized boolean close() {
        boolean wasOpen = !closed;
        closed = true;
        return wasOpen;
    }
}
