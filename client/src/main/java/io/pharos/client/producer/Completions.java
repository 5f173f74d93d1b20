package io.pharos.client.producer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Completes the futures of sends, keeping application callbacks off the network thread. Thread-safe. */
final class Completions {
    private final SendBuffer buffer;
    private final ExecutorService callbacks = Executors.newSingleThreadExecutor(this::newThread);
    private volatile @Nullable Thread callbackThread;

    Completions(SendBuffer buffer) {
        this.buffer = buffer;
    }

    /** Each send has its receipt or failure set. */
    void complete(List<PendingSend> sends) {
        List<PendingSend> synchronous = new ArrayList<>();
        List<PendingSend> asynchronous = new ArrayList<>(sends.size());
        for (PendingSend send : sends) {
            send.finished = true;
            (send.synchronous ? synchronous : asynchronous).add(send);
        }
        if (!synchronous.isEmpty()) {
            buffer.complete(synchronous);
        }
        if (!asynchronous.isEmpty()) {
            callbacks.execute(() -> buffer.complete(asynchronous));
        }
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
