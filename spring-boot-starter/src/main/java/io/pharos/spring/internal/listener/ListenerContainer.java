package io.pharos.spring.internal.listener;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.error.PharosException;
import io.pharos.client.metrics.ClientMetrics;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The consumer of one listener method. It can be started again after a stop. Thread-safe. */
final class ListenerContainer {
    final String name;
    final ListenerSettings settings;

    /** Whether it runs while the context does: {@code autoStartup}, until the application starts or stops it. */
    volatile boolean enabled;

    private final ListenerMethod method;
    private final ConsumerBuilder builder;
    private final ClientMetrics metrics;

    /** Null while it is stopped. */
    private volatile @Nullable Running running;

    /** Completes when all stopped consumers have finished their calls. */
    private volatile CompletableFuture<Void> drained = CompletableFuture.completedFuture(null);

    /** What the container needs of either kind of consumer. */
    private record Running(Runnable check, Runnable close) {}

    ListenerContainer(
            String name, ListenerSettings settings, ListenerMethod method, PharosClient client, ClientMetrics metrics) {
        this.name = name;
        this.settings = settings;
        this.method = method;
        this.metrics = metrics;
        enabled = settings.autoStartup;
        builder = settings.builder(client);
    }

    synchronized void start() {
        if (isRunning()) {
            return;
        }
        try {
            running = settings.annotation.pop() ? startPopping() : startPulling();
        } catch (PharosException failure) {
            throw new IllegalStateException(name + " did not start: " + failure.getMessage(), failure);
        }
    }

    private Running startPulling() {
        PushConsumer consumer = settings.annotation.ordered()
                ? builder.listenToBatchesInOrder(settings.messagesPerCall, method)
                : builder.listenToBatches(settings.messagesPerCall, method);
        checkOrClose(consumer::checkFetching, consumer::close);
        return new Running(consumer::checkFetching, consumer::close);
    }

    private Running startPopping() {
        PopConsumer consumer = settings.annotation.ordered() ? builder.startPoppingInOrder() : builder.startPopping();
        checkOrClose(consumer::checkFilters, consumer::close);
        checkOrClose(consumer::checkFetching, consumer::close);
        PopLoop loop = new PopLoop(consumer, settings, new PopDelivery(consumer, settings, method, metrics));
        loop.start();
        return new Running(consumer::checkFetching, loop::close);
    }

    private static void checkOrClose(Runnable check, Runnable close) {
        try {
            check.run();
        } catch (RuntimeException failure) {
            close.run();
            throw failure;
        }
    }

    /** Why the running listener cannot fetch messages; null if it can, or is stopped. */
    @Nullable
    String problem() {
        Running current = running;
        if (current == null) {
            return null;
        }
        try {
            current.check.run();
            return null;
        } catch (PharosException | IllegalStateException failure) {
            // A stop may have closed the consumer meanwhile.
            return current.equals(running) ? String.valueOf(failure.getMessage()) : null;
        }
    }

    void stop() {
        Runnable close;
        CompletableFuture<Void> closed = new CompletableFuture<>();
        synchronized (this) {
            Running current = running;
            if (current == null) {
                return;
            }
            close = current.close;
            running = null;
            drained = CompletableFuture.allOf(drained, closed);
        }
        // Without the lock, because it waits for listener calls, which may call stop too.
        try {
            close.run();
        } finally {
            // In a listener call, it has returned at once. On another thread, it waits until the consumer is closed.
            CompletableFuture<Void> unused = CompletableFuture.runAsync(close, ListenerContainer::inBackground)
                    .whenComplete((done, failure) -> closed.complete(null));
        }
    }

    /** Stops in the background. The future also waits for calls that are still running after an earlier stop. */
    CompletableFuture<Void> drain() {
        return CompletableFuture.runAsync(this::stop, ListenerContainer::inBackground)
                .thenCompose(stopped -> drained);
    }

    private static void inBackground(Runnable task) {
        new Thread(task, "pharos-consumer-close").start();
    }

    boolean isRunning() {
        return running != null;
    }
}
