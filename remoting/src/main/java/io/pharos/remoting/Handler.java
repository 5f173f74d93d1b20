package io.pharos.remoting;

import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Handles one type of request. Its entry in the {@link RequestTable} determines the thread on which it runs.
 *
 * @param <Q> the request's record
 */
@FunctionalInterface
public interface Handler<Q extends Request> {

    /**
     * Handles a request.
     *
     * @return the response, now or later. A {@link io.pharos.protocol.frame.RequestFailed}, thrown or in the stage,
     *     becomes its code and remark. Any other failure is logged and becomes SYSTEM_ERROR
     */
    CompletionStage<Reply> handle(Q request, Exchange exchange);

    /** Creates a handler that responds synchronously. */
    static <Q extends Request> Handler<Q> answering(BiFunction<Q, Exchange, Reply> responder) {
        return (request, exchange) -> CompletableFuture.completedFuture(responder.apply(request, exchange));
    }

    /**
     * Creates a handler that runs on the calling thread unless the request would block.
     *
     * @param executor runs the handler for requests that would block
     * @param wouldBlock whether a request would block, for example on the disk. It is tested for each request, so it
     *     must be cheap
     */
    static <Q extends Request> Handler<Q> handingOver(Executor executor, Predicate<Q> wouldBlock, Handler<Q> handler) {
        return (request, exchange) ->
                wouldBlock.test(request) ? on(executor, handler, request, exchange) : handler.handle(request, exchange);
    }

    private static <Q extends Request> CompletionStage<Reply> on(
            Executor executor, Handler<Q> handler, Q request, Exchange exchange) {
        return CompletableFuture.supplyAsync(() -> handler.handle(request, exchange), executor)
                .thenCompose(Function.identity());
    }
}
