package io.pharos.remoting;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes a request to its handler, and turns the result or failure into a response. It does not depend on sockets, so a
 * server's requests can be run without one. Thread-safe.
 *
 * <p>The remarks of codes 2 and 3 are Apache RocketMQ's, because tools show them (source:
 * {@code NettyRemotingAbstract}).
 */
public final class RequestDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(RequestDispatcher.class);
    private static final Reply BUSY =
            Reply.failed(ResponseCode.SYSTEM_BUSY, "[OVERLOAD]system busy, start flow control for a while");

    private final RequestTable table;
    private final LogLimiter logLimiter;

    /**
     * Creates a dispatcher for a table.
     *
     * @param logLimiter limits the log lines about requests that fail with an internal error, because a peer can repeat
     *     them
     */
    public RequestDispatcher(RequestTable table, LogLimiter logLimiter) {
        this.table = table;
        this.logLimiter = logLimiter;
    }

    /** Whether a request is exempt from its peer's rate limit. */
    boolean isExemptFromRateLimit(int code) {
        return table.isExemptFromRateLimit(code);
    }

    /** Whether a request may have to wait for a thread. */
    boolean mayWait(int code) {
        RequestTable.Route<?> route = table.find(code);
        return route != null && route.mayWait();
    }

    /**
     * Handles a request. Handlers that are registered for the event loop run on the calling thread.
     *
     * @return completes with the response, never exceptionally. It also completes for a one-way request, whose response
     *     is not sent
     */
    public CompletionStage<Reply> dispatch(Connection connection, Command command) {
        CompletableFuture<Reply> response = new CompletableFuture<>();
        dispatch(connection, command, response::complete);
        return response;
    }

    /** Passes the response to {@code sink} exactly once, on the calling thread or any other. */
    void dispatch(Connection connection, Command command, Consumer<Reply> sink) {
        dispatch(connection, command, null, sink);
    }

    /** Dispatches a request that may already be decoded. Its command then needs no fields. */
    void dispatch(Connection connection, Command command, @Nullable Request decoded, Consumer<Reply> sink) {
        RequestTable.Route<?> route = table.find(command.code());
        if (route == null) {
            sink.accept(Reply.failed(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, table.unsupportedRemark(command.code())));
        } else if (route.gate() == null) {
            enter(route, connection, command, decoded, null, sink);
        } else {
            // Check access before the request takes a slot in a queue.
            String credential;
            try {
                credential = route.gate().check(connection, command);
            } catch (RuntimeException failure) {
                sink.accept(replyTo(failure, route, connection));
                return;
            }
            enter(route, connection, command, decoded, credential, sink);
        }
    }

    private void enter(
            RequestTable.Route<?> route,
            Connection connection,
            Command command,
            @Nullable Request decoded,
            @Nullable String credential,
            Consumer<Reply> sink) {
        if (route.executor() == null) {
            run(route, connection, command, decoded, credential, sink);
            return;
        }
        try {
            route.executor().execute(() -> run(route, connection, command, decoded, credential, sink));
        } catch (RejectedExecutionException full) {
            sink.accept(BUSY);
        }
    }

    private void run(
            RequestTable.Route<?> route,
            Connection connection,
            Command command,
            @Nullable Request decoded,
            @Nullable String credential,
            Consumer<Reply> sink) {
        CompletionStage<Reply> stage;
        try {
            stage = route.respond(connection, command, decoded, credential);
        } catch (RuntimeException | Error failure) {
            sink.accept(replyTo(failure, route, connection));
            return;
        }
        if (stage instanceof CompletableFuture<Reply> future && future.isDone() && !future.isCompletedExceptionally()) {
            sink.accept(orFailed(future.join(), null, route, connection));
        } else if (stage == null) {
            sink.accept(orFailed(null, null, route, connection));
        } else {
            stage.whenComplete((reply, failure) -> sink.accept(orFailed(reply, failure, route, connection)));
        }
    }

    private Reply orFailed(
            @Nullable Reply reply, @Nullable Throwable failure, RequestTable.Route<?> route, Connection connection) {
        if (failure != null) {
            return replyTo(failure, route, connection);
        }
        return reply != null
                ? reply
                : replyTo(new IllegalStateException("the handler returned no response"), route, connection);
    }

    private Reply replyTo(Throwable failure, RequestTable.Route<?> route, Connection connection) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof RequestFailed refusal) {
            return refusal.toReply();
        }
        if (cause instanceof RejectedExecutionException) {
            return BUSY;
        }
        String name = route.spec().name();
        if (logLimiter.allows()) {
            LOG.error("request failed request=[{}] peer=[{}]", name, Quoted.bounded(connection.peer()), cause);
        }
        return Reply.failed(ResponseCode.SYSTEM_ERROR, name + " failed inside the server; its log has the cause");
    }
}
