package io.pharos.client.consumer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Keeps popped messages invisible while a listener works on them, or they wait for their call. Thread-safe. */
final class PopLeases {
    private static final CompletableFuture<?> NO_RENEWAL = CompletableFuture.completedFuture(null);

    private final PopConsumer consumer;
    private final Duration invisibleTime;
    private final Consumer<Throwable> onFailure;

    /** The last renewal of each message. It never fails. */
    private final Map<PoppedMessage, CompletableFuture<?>> held = new ConcurrentHashMap<>();

    PopLeases(PopConsumer consumer, Duration invisibleTime, Consumer<Throwable> onFailure) {
        this.consumer = consumer;
        this.invisibleTime = invisibleTime;
        this.onFailure = onFailure;
    }

    void hold(List<PoppedMessage> messages) {
        messages.forEach(message -> held.put(message, NO_RENEWAL));
    }

    List<PoppedMessage> held() {
        return List.copyOf(held.keySet());
    }

    /** Waits for a renewal in flight, which could replace the receipt or overwrite the delay of a retry. */
    void release(PoppedMessage message) {
        releaseAsync(message).join();
    }

    /** As {@link #release}. The future never fails. */
    CompletableFuture<?> releaseAsync(PoppedMessage message) {
        return Objects.requireNonNullElse(held.remove(message), NO_RENEWAL);
    }

    /** Does not block, so that an unresponsive broker delays no renewal at another one. */
    CompletableFuture<Void> renewAll() {
        for (PoppedMessage message : held.keySet()) {
            CompletableFuture<?> unused =
                    held.computeIfPresent(message, (same, last) -> last.isDone() ? renew(message) : last);
        }
        return CompletableFuture.allOf(held.values().toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<?> renew(PoppedMessage message) {
        // Composing also catches the exception for a broker without a master.
        return CompletableFuture.completedFuture(message)
                .thenCompose(popped -> consumer.changeInvisibleTimeAsync(popped, invisibleTime))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        onFailure.accept(failure);
                    }
                })
                .handle((done, failure) -> message);
    }
}
