package io.pharos.broker.consume.pop;

import io.pharos.base.Scheduler;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.keys.PopMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks the receipts of popped messages, and stores their acknowledgements. Thread-safe. */
final class Receipts {
    /** How long an acknowledgement waits for those of the earlier messages of its run, which it may have overtaken. */
    private static final Duration EARLY_ACK_WAIT = Duration.ofMillis(500);

    private final PopContext context;
    private final Consumer<GroupTopic> onAcknowledged;

    Receipts(PopContext context, Consumer<GroupTopic> onAcknowledged) {
        this.context = context;
        this.onAcknowledged = onAcknowledged;
    }

    /** See {@link PopService#addAck}. */
    CompletableFuture<Void> acknowledge(GroupQueue key, List<Long> offsets, long popTime) {
        return acknowledge(key, offsets, popTime, true);
    }

    private CompletableFuture<Void> acknowledge(GroupQueue key, List<Long> offsets, long popTime, boolean mayWait) {
        PopQueue queue = context.state().find(key);
        long nowMillis = context.setup().clock().wallMillis();
        // Pharos's listener needs no such check, because it repeats an acknowledgement that has failed.
        boolean mayBeRuns = PopMode.of(context.rules().settingsOf(key.group())).maxRun() > 1;
        List<Long> held = new ArrayList<>(offsets.size());
        List<Long> early = new ArrayList<>(0);
        RequestFailed invalid = null;
        for (long offset : offsets) {
            try {
                if (heldLease(key, queue, offset, popTime, nowMillis) != null) {
                    switch (Objects.requireNonNull(queue).acknowledging(offset, mayWait, mayBeRuns)) {
                        case IN_ORDER -> held.add(offset);
                        case EARLY -> early.add(offset);
                        case REFUSED ->
                            throw invalidReceipt(
                                    key,
                                    offset,
                                    "an earlier message of its key is not acknowledged; process a run in order, and stop at a failure");
                    }
                }
                context.attempts().ended(new Attempts.Key(key, offset), popTime);
            } catch (RequestFailed refusal) {
                invalid = refusal;
            }
        }
        CompletableFuture<Void> done = held.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : context.log().add(new PopChange.Ack(key, held, popTime)).thenAccept(applied -> {
                    onAcknowledged.accept(key.groupTopic());
                    if (!applied) {
                        throw invalidReceipt(key, held.get(0), "the message was delivered again");
                    }
                });
        if (!early.isEmpty()) {
            done = CompletableFuture.allOf(done, ackLater(key, early, popTime));
        }
        RequestFailed failure = invalid;
        return failure == null ? done : done.thenCompose(others -> CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> ackLater(GroupQueue key, List<Long> offsets, long popTime) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        Scheduler.Cancellation unused = context.setup().timer().schedule(EARLY_ACK_WAIT, () -> elapsed.complete(null));
        return elapsed.thenCompose(now -> {
            CompletableFuture<Void> done = acknowledge(key, offsets, popTime, false);
            context.log().flush();
            return done;
        });
    }

    /** The lease of a valid receipt; null if the message is already acknowledged. */
    @Nullable
    Lease heldLease(GroupQueue key, long offset, long popTime) {
        return heldLease(
                key,
                context.state().find(key),
                offset,
                popTime,
                context.setup().clock().wallMillis());
    }

    private @Nullable Lease heldLease(
            GroupQueue key, @Nullable PopQueue queue, long offset, long popTime, long nowMillis) {
        if (queue == null || offset < 0 || queue.isUndelivered(offset)) {
            throw invalidReceipt(key, offset, "the message was not delivered, or the group's offset was reset");
        }
        Lease lease = queue.lease(offset);
        if (lease == null && context.attempts().wasGivenUp(new Attempts.Key(key, offset), popTime)) {
            throw invalidReceipt(key, offset, "the message has become a dead letter");
        }
        if (lease != null && lease.popTime() != popTime) {
            throw invalidReceipt(key, offset, "the message was delivered again");
        }
        if (lease != null && lease.isExpired(nowMillis)) {
            throw invalidReceipt(key, offset, "its invisible time has expired; use a longer one, or extend it in time");
        }
        return lease;
    }

    static RequestFailed invalidReceipt(GroupQueue key, long offset, String why) {
        return new RequestFailed(
                PopCodes.NO_MESSAGE,
                "the receipt for offset " + offset + " of topic[" + Quoted.bounded(key.topic()) + "] queue["
                        + key.queueId() + "] is not valid: " + why);
    }
}
