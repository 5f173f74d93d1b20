package io.pharos.broker.send.transaction;

import io.pharos.broker.core.request.AccessGuard;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.protocol.broker.CheckTransactionState;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.ResumeCheckHalfMessage;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The remoting requests about transactions. */
final class TransactionHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionHandlers.class);

    private final Transactions transactions;
    private final AccessGuard guard;
    private final LogLimiter logLimiter;

    TransactionHandlers(Transactions transactions, AccessGuard guard, LogLimiter logLimiter) {
        this.guard = guard;
        this.transactions = transactions;
        this.logLimiter = logLimiter;
    }

    /** Registers the handlers. */
    void enter(RequestTable.Builder table, Executor admin) {
        table.onEventLoop(EndTransaction.SPEC, this::end)
                .on(admin, ResumeCheckHalfMessage.SPEC, this::resume)
                .on(admin, ResolveTransaction.SPEC, this::resolve)
                .on(
                        admin,
                        ListTransactions.SPEC,
                        Handler.answering((request, exchange) ->
                                Reply.ok(ListTransactions.encodePage(transactions.list(request)))));
    }

    /**
     * Sends checks over the connections of remoting producers.
     *
     * @param producers a live connection of a producer group that may send to a topic; null if it has none
     */
    static TransactionChecker checker(String brokerName, BiFunction<String, String, @Nullable Connection> producers) {
        return (group, topic) -> {
            Connection connection = producers.apply(group, topic);
            if (connection == null) {
                return null;
            }
            return (id, half) -> connection.notify(new CheckTransactionState(
                    topic,
                    brokerName,
                    half.queueOffset(),
                    half.physicalOffset(),
                    id,
                    MessageId.text(half.storeHost(), half.physicalOffset()),
                    half.bytes()));
        };
    }

    private CompletionStage<Reply> end(EndTransaction request, Exchange exchange) {
        CompletionStage<@Nullable Void> ended;
        try {
            ended = transactions.end(request, topic -> guard.require(exchange, Action.PUB, Resource.topic(topic)));
        } catch (RequestFailed refusal) {
            ended = CompletableFuture.failedFuture(refusal);
        }
        // The request is usually one-way, so only the log shows a refusal.
        return ended.whenComplete((done, failure) -> {
                    if (failure != null && logLimiter.allows()) {
                        LOG.warn(
                                "transaction decision refused id=[{}] peer=[{}] reason=[{}]",
                                Quoted.bounded(request.messageId()),
                                exchange.connection().peer(),
                                failure.getMessage());
                    }
                })
                .thenApply(done -> Reply.OK);
    }

    private CompletionStage<Reply> resolve(ResolveTransaction request, Exchange exchange) {
        Who caller = Who.of(exchange);
        Decision decision = request.commit() ? Decision.COMMIT : Decision.ROLLBACK;
        return transactions.resolve(request.id(), decision).thenApply(done -> {
            Audit.changed("transaction resolved", Quoted.bounded(request.id()), caller, "open", decision.participle());
            return Reply.OK;
        });
    }

    private CompletionStage<Reply> resume(ResumeCheckHalfMessage request, Exchange exchange) {
        MessageId id;
        try {
            id = MessageId.parse(request.messageId());
        } catch (IllegalArgumentException malformed) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, Quoted.bounded(request.messageId()) + " is not an offset message id");
        }
        Who caller = Who.of(exchange);
        return transactions.resume(id.physicalOffset()).thenApply(appended -> {
            Audit.changed("transaction reopened", id.text(), caller, "discarded", "open");
            return Reply.OK;
        });
    }
}
