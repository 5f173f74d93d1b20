package io.pharos.broker.state.offset;

import io.pharos.base.Scheduler;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Interceptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * In controller mode, a master reports success for an offset commit only once the sync state set has it.
 *
 * @param appending may block
 */
public record ConfirmedCommits(ReplicatedOffsets offsets, Executor appending, Scheduler timer) implements Interceptor {
    /** Below the clients' timeout of 3 s, so that they learn the reason. */
    private static final Duration TIMEOUT = Duration.ofMillis(2_500);

    @Override
    public CompletionStage<Reply> intercept(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        if (exchange.command().isOneWay() || !offsets.isMaster()) {
            return handler.get();
        }
        return handler.get()
                .thenCompose(reply -> reply.code() == ResponseCode.SUCCESS
                        ? confirm(reply)
                        : CompletableFuture.completedFuture(reply));
    }

    private CompletionStage<Reply> confirm(Reply success) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        Scheduler.Cancellation timeout = timer.schedule(TIMEOUT, () -> reply.complete(refusal()));
        var unused = CompletableFuture.completedFuture(offsets)
                .thenComposeAsync(ReplicatedOffsets::replicate, appending)
                .whenComplete((done, failure) -> {
                    timeout.cancel();
                    reply.complete(failure == null ? success : refusal());
                });
        return reply;
    }

    private static Reply refusal() {
        return Reply.failed(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the group's replicas have not confirmed the offset, so a failover may lose it; commit it again");
    }
}
