package io.pharos.broker.send;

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

/** The handlers of what comes in. */
public final class SendHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(SendHandlers.class);

    private final Sending sending;
    private final Retrying retrying;

    public SendHandlers(Sending sending, Retrying retrying) {
        this.sending = sending;
        this.retrying = retrying;
    }

    /**
     * Enters the handlers. They run on the event loop, where the message arrives and is stored without a hand-over, but for
     * those that have to create a topic first, or to ask the disk for an old message.
     *
     * @param creating waits for the disk before a topic's first message
     * @param lookups reads messages from the disk
     */
    public void enter(RequestTable.Builder table, Executor creating, Executor lookups) {
        register(table, creating, lookups, sending::send);
    }

    /** The same, with a rate-limited warning for refused one-way sends, whose producers get no response. */
    public void enter(RequestTable.Builder table, Executor creating, Executor lookups, LogLimiter noise) {
        register(
                table,
                creating,
                lookups,
                (request, exchange) -> exchange.command().isOneWay()
                        ? sendOneWay(request, exchange, noise)
                        : sending.send(request, exchange));
    }

    private CompletionStage<Reply> sendOneWay(SendMessage request, Exchange exchange, LogLimiter noise) {
        CompletionStage<Reply> result;
        try {
            result = sending.send(request, exchange);
        } catch (RequestFailed refusal) {
            result = CompletableFuture.failedFuture(refusal);
        }
        return result.whenComplete((reply, failure) -> {
            if (failure != null && noise.allows()) {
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
                                        request, exchange.connection().host(), creating)));
    }
}
