package io.pharos.client.producer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Completes the futures of sends, keeping application callbacks off the network thread. Thread-safe. */
final class Completions {
    /** So many stay in the CPU's cache from their receipt to their callback. */
    private static final int SENDS_AT_ONCE = 64;

    private final SendBuffer buffer;
    private final ExecutorService callbacks = Executors.newSingleThreadExecutor(this::newThread);
    private volatile @Nullable Thread callbackThread;

    Completions(SendBuffer buffer) {
        this.buffer = buffer;
    }

    /**
     * Each send has its receipt or failure set.
     *
     * @param unlocked wakes the waiting threads. They send again at once, so it must run without the lock of their topic
     */
    void complete(List<PendingSend> sends, Executor unlocked) {
        List<PendingSend> synchronous = new ArrayList<>();
        List<PendingSend> asynchronous = new ArrayList<>(sends.size());
        for (PendingSend send : sends) {
            send.finished = true;
            (send.synchronous ? synchronous : asynchronous).add(send);
        }
        if (!synchronous.isEmpty()) {
            unlocked.execute(() -> buffer.complete(synchronous));
        }
        if (!asynchronous.isEmpty()) {
            callbacks.execute(() -> buffer.complete(asynchronous));
        }
    }

    /** For asynchronous sends. Their receipts are made on the callback thread, which is the one that reads them. */
    void acknowledgeLater(Batch batch, String topic, Acknowledgement response) {
        callbacks.execute(() -> {
            int count = batch.sends.size();
            for (int from = 0; from < count; from += SENDS_AT_ONCE) {
                buffer.complete(batch.acknowledge(topic, response, from, Math.min(count, from + SENDS_AT_ONCE)));
            }
        });
    }

    /** The same result, completed on the callback thread. */
    <T> CompletableFuture<T> onCallbackThread(CompletableFuture<T> result) {
        CompletableFuture<T> handed = new CompletableFuture<>();
        var unused = result.whenComplete((value, failure) -> {
            Runnable completion =
                    failure == null ? () -> handed.complete(value) : () -> handed.completeExceptionally(failure);
            try {
                callbacks.execute(completion);
            } catch (RejectedExecutionException closed) {
                completion.run();
            }
        });
        return handed;
    }

    boolean isCallbackThread() {
        return Thread.currentThread().equals(callbackThread);
    }

    void close() {
        callbacks.shutdown();
    }

    private Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "pharos-producer-callbacks");
        thread.setDaemon(true);
        callbackThread = thread;
        return thread;
    }
}
