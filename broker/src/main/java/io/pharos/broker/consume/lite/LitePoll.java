package io.pharos.broker.consume.lite;

import io.pharos.broker.consume.pop.Holder;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.remoting.Connection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A pop on its way to a result.
 *
 * @param deadlineNanos monotonic time at which it stops waiting
 * @param allowed whether the consumer still has the right to the messages
 */
record LitePoll(
        PopLiteMessage request,
        long deadlineNanos,
        Holder holder,
        BooleanSupplier allowed,
        CompletableFuture<LitePopped> result) {
    private static final long HASH_MULTIPLIER = 0x100000001B3L;

    Connection consumer() {
        return holder.connection();
    }

    boolean isWanted() {
        return !result.isDone() && consumer().isOpen() && allowed.getAsBoolean();
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0 || !isWanted();
    }

    /** The hash of its client and attempt id; 0 without an attempt id. */
    long attempt() {
        String id = request.attemptId();
        return id == null || id.isEmpty()
                ? 0
                : (request.clientId() + id).chars().asLongStream().reduce(0, (hash, c) -> (hash ^ c) * HASH_MULTIPLIER);
    }
}
