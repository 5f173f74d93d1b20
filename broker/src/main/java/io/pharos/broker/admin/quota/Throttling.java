package io.pharos.broker.admin.quota;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.protocol.frame.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the throttles share.
 *
 * @param timer runs delayed requests, on one thread
 * @param maxDelayNanos the longest delay that a client's timeout is assumed to allow
 * @param stopping once true, nothing is delayed
 */
record Throttling(
        Usages usages,
        ThrottleStats stats,
        Scheduler timer,
        Clock clock,
        LongSupplier maxDelayNanos,
        BooleanSupplier stopping) {

    /** Runs a delayed request's handler, and passes on its result. */
    static void resume(Supplier<CompletionStage<Reply>> handler, CompletableFuture<Reply> reply) {
        try {
            var unused = handler.get().whenComplete((response, failure) -> {
                if (failure == null) {
                    reply.complete(response);
                } else {
                    reply.completeExceptionally(failure);
                }
            });
        } catch (RuntimeException failure) {
            reply.completeExceptionally(failure);
        }
    }
}
