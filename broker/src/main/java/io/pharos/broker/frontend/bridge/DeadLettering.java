package io.pharos.broker.frontend.bridge;

import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.retry.RetryFields;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Ends the delivery of a message that a front end's client has given up. */
public final class DeadLettering {
    private DeadLettering() {}

    /**
     * Makes the message a dead letter. While its group is paused, the message returns to the group instead, with its
     * attempts. The lease is extended first, which also proves that the client still holds the message.
     *
     * @param broker sends a request to the broker of the message
     */
    public static CompletableFuture<Reply> giveUp(
            AckMessage delivery, long physicalOffset, Function<Request, CompletableFuture<Reply>> broker) {
        return giveUp(delivery, physicalOffset, null, broker);
    }

    /** The same with a cause for the dead letter to name. */
    public static CompletableFuture<Reply> giveUp(
            AckMessage delivery,
            long physicalOffset,
            @Nullable String cause,
            Function<Request, CompletableFuture<Reply>> broker) {
        Request plain = new SendBack(physicalOffset, delivery.group(), -1, null, null, false, null);
        Request letter = cause == null ? plain : Networks.withField(plain, RetryFields.CAUSE, cause);
        return broker.apply(new ChangeInvisibleTime(delivery, Renewals.LEASE_MILLIS, false))
                .thenCompose(held -> broker.apply(letter))
                .thenCompose(stored -> broker.apply(delivery))
                .exceptionallyCompose(failure -> Renewals.isRefusal(failure, ResponseCode.ILLEGAL_OPERATION)
                        ? broker.apply(new ChangeInvisibleTime(delivery, 0, true))
                        : CompletableFuture.failedFuture(failure));
    }
}
