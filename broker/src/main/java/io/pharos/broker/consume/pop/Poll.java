package io.pharos.broker.consume.pop;

import io.pharos.protocol.broker.PopMessage;
import io.pharos.remoting.Connection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A pop or a notification request on its way to a result.
 *
 * @param bulkMessages the limit of a bulk pop, which replaces the request's; 0 for an ordinary pop
 * @param notifyOnly whether it only waits until {@link Popped#remaining} is positive
 * @param deadlineNanos monotonic time at which it stops waiting
 * @param holder nothing is delivered once its connection is closed
 * @param allowed whether the consumer still has the right to the messages
 */
record Poll(
        PopMessage request,
        int bulkMessages,
        PopFilter filter,
        boolean notifyOnly,
        long deadlineNanos,
        Holder holder,
        BooleanSupplier allowed,
        CompletableFuture<Popped> result) {
    private static final int CHARS_PER_SLOT = 32;
    private static final int ID_CHARS_PER_SLOT = 256;
    private static final long HASH_MULTIPLIER = 0x100000001B3L;

    Connection consumer() {
        return holder.connection();
    }

    boolean isStateless() {
        return holder.kind() == Holder.Kind.STATELESS;
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0 || !isWanted();
    }

    boolean isWanted() {
        return consumer().isOpen() && allowed.getAsBoolean();
    }

    /** Whether no other poll can find a message when this one finds none. */
    boolean seesEverything() {
        return request.queueId() < 0 && !request.ordered() && !notifyOnly;
    }

    /** Its share of the limit on waiting polls, by the memory that it keeps. */
    int slots() {
        String attemptId = request.attemptId();
        return 1 + filter.chars() / CHARS_PER_SLOT + (attemptId == null ? 0 : attemptId.length() / ID_CHARS_PER_SLOT);
    }

    /** Of the attempt id of an ordered pop; 0 for none. */
    long attemptHash() {
        String id = request.attemptId();
        return id == null || !request.ordered()
                ? 0
                : id.chars().asLongStream().reduce(0, (hash, c) -> (hash ^ c) * HASH_MULTIPLIER);
    }
}
