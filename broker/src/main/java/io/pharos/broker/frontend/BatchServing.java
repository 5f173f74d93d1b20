package io.pharos.broker.frontend;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.ForwardBatch;
import io.pharos.protocol.internal.replication.RelayRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves the entries of a {@link ForwardBatch}. */
final class BatchServing {
    /** Their responses have no body, and they do not wait for messages. */
    private static final Set<Integer> CODES =
            Set.of(SendMessage.SHORT.code(), AckMessage.SPEC.code(), ChangeInvisibleTime.SPEC.code());

    private BatchServing() {}

    /**
     * Throws {@link RequestFailed} before any entry begins if the batch is malformed.
     *
     * @param pipeline checks and serves one entry, and never fails
     */
    static CompletableFuture<Reply> serve(
            ForwardBatch batch, Function<RelayRequest, CompletionStage<Reply>> pipeline, Clock clock) {
        check(batch.entries());
        long deadlineNanos = clock.monotonicNanos() + ForwardBatch.TIME_LIMIT.toNanos();
        List<CompletableFuture<Optional<Reply>>> results = new ArrayList<>();
        for (ForwardBatch.Entry entry : batch.entries()) {
            CompletableFuture<Optional<Reply>> previous = entry.after() < 0
                    ? CompletableFuture.completedFuture(Optional.of(Reply.OK))
                    : results.get(entry.after());
            results.add(previous.thenCompose(
                    earlier -> isSuccess(earlier) && (entry.after() < 0 || clock.monotonicNanos() - deadlineNanos < 0)
                            ? pipeline.apply(entry.envelope()).thenApply(Optional::of)
                            : CompletableFuture.completedFuture(Optional.empty())));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> Reply.ok(ForwardBatch.encodeResults(
                        results.stream().map(CompletableFuture::join).toList())));
    }

    private static boolean isSuccess(Optional<Reply> result) {
        return result.isPresent() && result.get().code() == ResponseCode.SUCCESS;
    }

    private static void check(List<ForwardBatch.Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            ForwardBatch.Entry entry = entries.get(i);
            if (i == ForwardBatch.MAX_ENTRIES
                    || entry.after() >= i
                    || !CODES.contains(entry.envelope().command().code())) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "entry " + i + " cannot be forwarded; a batch has up to " + ForwardBatch.MAX_ENTRIES
                                + " sends and acknowledgements, and each may follow only an earlier one");
            }
        }
    }
}
