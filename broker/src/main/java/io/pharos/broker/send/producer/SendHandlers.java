package io.pharos.broker.send.producer;

import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles sends and send-backs. */
public final class SendHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(SendHandlers.class);

    private final Sending sending;
    private final Retrying retrying;

    public SendHandlers(Sending sending, Retrying retrying) {
        this.sending = sending;
        this.retrying = retrying;
    }

    /**
     * Registers the handlers. They run on the event loop, which stores a message without a thread switch, unless they
     * have to create a topic first or read an old message from disk.
     *
     * @param creating runs the first message of a topic, which blocks on disk I/O
     * @param lookups reads messages from disk
     * @param logLimiter limits the warnings about rejected one-way sends, whose producers get no response
     */
    public void enter(RequestTable.Builder table, Executor creating, Executor lookups, LogLimiter logLimiter) {
        register(
                table,
                creating,
                lookups,
                (request, exchange) -> exchange.command().isOneWay()
                        ? sendOneWay(request, exchange, logLimiter)
                        : sending.send(request, exchange));
    }

    private CompletionStage<Reply> sendOneWay(SendMessage request, Exchange exchange, LogLimiter logLimiter) {
        CompletionStage<Reply> result;
        try {
            result = sending.send(request, exchange);
        } catch (RequestFailed refusal) {
            result = CompletableFuture.failedFuture(refusal);
        }
        return result.whenComplete((reply, failure) -> {
            if (failure != null && logLimiter.allows()) {
                LOG.warn(
                        "one-way message refused and lost topic=[{}] peer=[{}] reason=[{}]",
                        Quoted.bounded(request.topic()),
                        exchange.connection().peer(),
                        failure.getMessage());
            }
        });
    }

    private void register(RequestTable.Builder table, Executor creating, Executor lookups, Handler<SendMessage> store) {
        Handler<SendMessage> send = new FirstMessages(creating, sending::mustWaitFor, store);
        table.onEventLoop(SendMessage.LONG, send)
                .onEventLoop(SendMessage.SHORT, send)
                .onEventLoop(SendMessage.BATCH, send)
                .onEventLoop(
                        SendBack.SPEC,
                        Handler.handingOver(
                                lookups,
                                retrying::mustWaitFor,
                                (request, exchange) -> retrying.sendBack(
                                        request,
                                        exchange.command().ext(),
                                        exchange.connection().host(),
                                        creating)));
    }
}
