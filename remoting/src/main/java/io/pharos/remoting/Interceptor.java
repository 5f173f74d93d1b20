package io.pharos.remoting;

import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Runs around a request's handler, on the handler's thread. */
@FunctionalInterface
public interface Interceptor {
    /**
     * Responds to a request.
     *
     * @param handler calls the handler; may be called later, on any thread, or not at all
     */
    CompletionStage<Reply> intercept(Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler);
}
