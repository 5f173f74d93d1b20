package io.pharos.client.producer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
