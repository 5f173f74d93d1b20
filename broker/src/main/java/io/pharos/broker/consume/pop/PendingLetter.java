package io.pharos.broker.consume.pop;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A popped message that has used up its retries, and that the broker leases at {@code popTime} until its dead letter is stored. */
record PendingLetter(PopContext context, GroupQueue key, PopQueue queue, long offset, long popTime, Runnable wakeUp) {
    private static final Logger LOG = LoggerFactory.getLogger(PendingLetter.class);

    private static final Set<Integer> TRANSIENT_CODES = Set.of(
            ResponseCode.SYSTEM_BUSY,
            ResponseCode.SERVICE_NOT_AVAILABLE,
            ResponseCode.FLUSH_DISK_TIMEOUT,
            ResponseCode.FLUSH_SLAVE_TIMEOUT,
            ResponseCode.SLAVE_NOT_AVAILABLE);

    /** Stores the letter and acknowledges the message, unless {@code leased} completes with false. */
    void store(CompletableFuture<Boolean> leased, long physicalOffset, String host, long nowMillis) {
        CompletableFuture<?> unused = leased.thenCompose(applied -> !applied
                        ? CompletableFuture.completedFuture(false)
                        : context.rules()
                                .deadLetter(key.group(), physicalOffset, host)
                                .thenCompose(stored ->
                                        context.log().commit(new PopChange.Ack(key, List.of(offset), popTime))))
                .whenComplete((acknowledged, failure) -> {
                    if (failure == null) {
                        wakeUp.run();
                        return;
                    }
                    if (isPermanent(failure)) {
                        // Only a consumer can end this message, so it must not stay hidden and block its queue.
                        queue.deadLetterRefused(offset);
                        CompletableFuture<?> unusedReturn = context.log()
                                .commit(new PopChange.Extend(key, offset, popTime, nowMillis, true))
                                .thenRun(wakeUp);
                    }
                    if (context.setup().logLimiter().allows()) {
                        LOG.warn(
                                "dead letter not stored, will retry queue=[{}] offset=[{}] reason=[{}]",
                                key,
                                offset,
                                failure.getMessage());
                    }
                });
    }

    private static boolean isPermanent(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RequestFailed refusal && !TRANSIENT_CODES.contains(refusal.code());
    }
}
