package io.pharos.client.consumer;

import io.pharos.base.Clock;
import io.pharos.client.internal.Futures;
import io.pharos.protocol.frame.ExtFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Sends the outcomes of a pop listener's messages. A receipt survives a restart and a change of master, so a request that
 * fails temporarily is repeated for one invisible time. Otherwise its message would wait that long and use a retry.
 * Thread-safe; no method blocks.
 *
 * <p>The returned futures never fail. They complete after the first attempt, with whether it has succeeded.
 */
final class PopOutcomes {
    private final PopConsumer consumer;
    private final Clock clock;
    private final Duration invisibleTime;
    private final BiConsumer<String, Throwable> onFailure;
    private List<Outcome> failed = new ArrayList<>();

    private record Outcome(Supplier<CompletableFuture<Void>> request, long deadlineNanos) {}

    /** {@code onFailure} gets the name and the failure of each first attempt. */
    PopOutcomes(PopConsumer consumer, Clock clock, Duration invisibleTime, BiConsumer<String, Throwable> onFailure) {
        this.consumer = consumer;
        this.clock = clock;
        this.invisibleTime = invisibleTime;
        this.onFailure = onFailure;
    }

    CompletableFuture<Boolean> acknowledge(PoppedMessage message) {
        return send("acknowledgment", () -> consumer.acknowledge(message, false));
    }

    /** {@code failure} has the header fields that report it; none for a message that only waits for a failed one. */
    CompletableFuture<Boolean> retry(PoppedMessage message, Duration delay, boolean counts, ExtFields failure) {
        return send(counts ? "retry" : "return of a message", () -> consumer.change(message, delay, !counts, failure));
    }

    /** The next delivery, after the delay, does not count as a retry. */
    CompletableFuture<Boolean> giveBack(PoppedMessage message, Duration delay) {
        return retry(message, delay, false, ExtFields.EMPTY);
    }

    /** Makes one more attempt for each request that has failed. */
    void repeatFailed() {
        List<Outcome> due;
        synchronized (this) {
            due = failed;
            failed = new ArrayList<>();
        }
        for (Outcome outcome : due) {
            var unused = attempt(outcome.request).exceptionally(failure -> {
                keep(outcome, failure);
                return null;
            });
        }
    }

    private CompletableFuture<Boolean> send(String name, Supplier<CompletableFuture<Void>> request) {
        return attempt(request).handle((done, failure) -> {
            if (failure != null) {
                keep(new Outcome(request, clock.monotonicNanos() + invisibleTime.toNanos()), failure);
                onFailure.accept(name, failure);
            }
            return failure == null;
        });
    }

    private static CompletableFuture<Void> attempt(Supplier<CompletableFuture<Void>> request) {
        // Composing also catches the exception for a broker without a master.
        return CompletableFuture.completedFuture(request).thenCompose(Supplier::get);
    }

    private synchronized void keep(Outcome outcome, Throwable failure) {
        if (!FetchProblems.isLasting(Futures.typed(failure)) && clock.monotonicNanos() - outcome.deadlineNanos < 0) {
            failed.add(outcome);
        }
    }
}
