package io.pharos.broker.admin.handler;

import static io.pharos.remoting.Handler.answering;
import static io.pharos.remoting.Handler.handingOver;

import io.pharos.base.Scheduler;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.state.offset.Directory;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.QueueLookup;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.Starts;
import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pull.ContinuedPull;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles consumers' offset queries and commits. */
final class OffsetHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetHandlers.class);

    /** Clients wait 5 s for their offset. */
    private static final Duration AFTER_CLIENT_TIMEOUT = Duration.ofSeconds(7);

    private final Offsets offsets;
    private final QueueLookup queues;
    private final Directory directory;
    private final LogLimiter logLimiter;
    private final Scheduler scheduler;
    private final Clients clients;

    /**
     * Creates the handlers.
     *
     * @param logLimiter limits the log lines about rejected commits that get no response
     * @param clients records which queues are in use
     */
    OffsetHandlers(
            Offsets offsets,
            QueueLookup queues,
            Directory directory,
            LogLimiter logLimiter,
            Scheduler scheduler,
            Clients clients) {
        this.scheduler = scheduler;
        this.clients = clients;
        this.offsets = offsets;
        this.queues = queues;
        this.directory = directory;
        this.logLimiter = logLimiter;
    }

    /**
     * Registers the handlers.
     *
     * @param lookups opens queues that have not been used since startup
     * @param admin runs the requests that may take long
     */
    void enter(RequestTable.Builder table, Executor lookups, Executor admin) {
        Handler<QueryConsumerOffset> query = handingOver(
                lookups,
                queried -> queues.isUnopened(queried.topic(), queried.queueId()),
                (request, on) ->
                        delayingErrors(() -> query(request, on.connection().id(), lookups)));
        table.onEventLoop(QueryConsumerOffset.SPEC, (request, on) -> delayingErrors(() -> query.handle(request, on)))
                .onEventLoop(UpdateConsumerOffset.SPEC, (request, exchange) -> {
                    QueueCaller caller = callerOf(request, exchange);
                    return queues.isUnopened(request.topic(), request.queueId())
                                    || offsets.positions().mayBlock(caller, request.commitOffset())
                            ? CompletableFuture.supplyAsync(() -> update(request, caller, exchange), lookups)
                            : CompletableFuture.completedFuture(update(request, caller, exchange));
                })
                .on(
                        admin,
                        GetAllConsumerOffset.SPEC,
                        answering((request, on) -> Reply.ok(offsets.all().encode())));
    }

    /**
     * Delays an unexpected error until the client has timed out. Clients of 4.x treat any error as "no offset" and
     * resume at the end of the queue, but they retry after a timeout.
     */
    private CompletionStage<Reply> delayingErrors(Supplier<CompletionStage<Reply>> response) {
        try {
            return response.get();
        } catch (RequestFailed expected) {
            throw expected;
        } catch (RuntimeException unexpected) {
            CompletableFuture<Reply> late = new CompletableFuture<>();
            Scheduler.Cancellation unused =
                    scheduler.schedule(AFTER_CLIENT_TIMEOUT, () -> late.completeExceptionally(unexpected));
            return late;
        }
    }

    private CompletionStage<Reply> query(QueryConsumerOffset request, long connectionId, Executor lookups) {
        String group = request.consumerGroup();
        Starts starts = offsets.positions().starts();
        if (offsets.find(group, request.topic(), request.queueId()).isPresent()) {
            return CompletableFuture.completedFuture(offsetOf(request, connectionId));
        }
        if (clients.member(group, connectionId) != null) {
            starts.restarted(group, request.topic());
        } else if (!Boolean.FALSE.equals(request.setZeroIfNotFound()) && directory.hasGroup(group)) {
            // A consumer's query can precede its heartbeat. Pharos's tools ask for the stored offset alone.
            starts.subscribed(group, request.topic(), false);
        }
        // Finding the start in the queue may read from disk.
        return starts.settle(group, request.topic())
                .thenCompose(settled -> delayingErrors(() -> !starts.applies(group, request.topic())
                        ? CompletableFuture.completedFuture(offsetOf(request, connectionId))
                        : CompletableFuture.supplyAsync(
                                        () -> delayingErrors(() ->
                                                CompletableFuture.completedFuture(offsetOf(request, connectionId))),
                                        lookups)
                                .thenCompose(Function.identity())));
    }

    private Reply offsetOf(QueryConsumerOffset request, long connectionId) {
        OptionalLong offset = offsets.find(request.consumerGroup(), request.topic(), request.queueId());
        if (offset.isPresent()) {
            return found(offset.getAsLong());
        }
        long min = queues.minOffset(request.topic(), request.queueId());
        OptionalLong start =
                offsets.positions().starts().offset(request.consumerGroup(), request.topic(), request.queueId());
        if (Boolean.FALSE.equals(request.setZeroIfNotFound())) {
            // Until the group's start is binding, Pharos's client knows better, such as that it subscribed before the
            // topic existed.
            boolean isBinding = offsets.positions().starts().find(request.consumerGroup(), request.topic()) != null;
            ExtFields added = start.isPresent() && isBinding
                    ? ExtFields.of(
                            QueryConsumerOffset.ADDED_QUEUE_OFFSET, Long.toString(Math.max(min, start.getAsLong())))
                    : ExtFields.EMPTY;
            return new Reply(
                    ResponseCode.QUERY_NOT_FOUND,
                    "Not found, do not set to zero, maybe this group boot first",
                    added,
                    Command.NO_BODY);
        }
        // Every message is newer than the group, so it does not matter where the client would start.
        if (start.isPresent() && start.getAsLong() <= min) {
            return found(min);
        }
        // After "not found" the client would query the end offset, and skip a message that arrives in between.
        long end = queues.maxOffset(request.topic(), request.queueId());
        if (queues.exists(request.topic(), request.queueId()) && end == min) {
            return found(end);
        }
        // A queue from which nothing was deleted is new, so its group starts at the first message.
        if (min <= 0 && queues.isInMemory(request.topic(), request.queueId(), 0)) {
            return found(0);
        }
        start.ifPresent(owed -> offsets.positions()
                .endLookups()
                .offsetNotFound(connectionId, request.consumerGroup(), request.topic(), request.queueId(), owed));
        throw new RequestFailed(
                ResponseCode.QUERY_NOT_FOUND, "Not found, V3_0_6_SNAPSHOT maybe this group consumer boot first");
    }

    private static Reply found(long offset) {
        return Reply.ok(new QueryConsumerOffset.Answer(offset).toExt());
    }

    private QueueCaller callerOf(UpdateConsumerOffset request, Exchange exchange) {
        Member member =
                clients.member(request.consumerGroup(), exchange.connection().id());
        String generation = exchange.command().ext().get(ContinuedPull.LOG_ID);
        // After a reconnect, a consumer's commit can precede its heartbeat. A tool waits for the response.
        boolean isTool =
                member == null && generation == null && !exchange.command().isOneWay();
        QueueCaller.Kind ofConsumer =
                member == null || member.membership().isPushed() ? QueueCaller.Kind.PUSH : QueueCaller.Kind.POLL;
        return new QueueCaller(
                isTool
                                || ContinuedPull.SEEK.equals(generation)
                                || (member == null && ContinuedPull.DELIBERATE.equals(generation))
                        ? QueueCaller.Kind.TOOL
                        : ofConsumer,
                exchange.connection(),
                member == null ? null : member.clientId(),
                generation,
                request.consumerGroup(),
                request.topic(),
                request.queueId());
    }

    private Reply update(UpdateConsumerOffset request, QueueCaller caller, Exchange exchange) {
        try {
            // Clients repeat their commits one-way. One that waits for the response is the application's own.
            Reply reply = commit(request, caller, exchange.command().isOneWay());
            // A consumer whose buffer is full does not pull, but still commits its offset.
            clients.asked(
                    request.consumerGroup(),
                    request.topic(),
                    request.queueId(),
                    exchange.connection().id());
            return reply;
        } catch (RequestFailed refusal) {
            if (exchange.command().isOneWay() && logLimiter.allows()) {
                LOG.warn(
                        "commit refused group=[{}] topic=[{}] queue=[{}] offset=[{}] peer=[{}] reason=[{}]",
                        Quoted.bounded(request.consumerGroup()),
                        Quoted.bounded(request.topic()),
                        request.queueId(),
                        request.commitOffset(),
                        Quoted.bounded(exchange.connection().peer()),
                        refusal.remark());
            }
            throw refusal;
        }
    }

    private Reply commit(UpdateConsumerOffset request, QueueCaller caller, boolean isPeriodic) {
        if (!directory.hasGroup(request.consumerGroup())) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "Group " + Quoted.bounded(request.consumerGroup()) + " not exist!");
        }
        if (directory.topic(request.topic()) == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST, "Topic " + Quoted.bounded(request.topic()) + " not exist!");
        }
        boolean isContinuation = clients.positions()
                .committed(
                        caller.group(),
                        new QueueName(caller.topic(), caller.queueId()),
                        caller.connection().id(),
                        request.commitOffset());
        return switch (offsets.positions().commit(caller, request.commitOffset(), isContinuation, isPeriodic)) {
            case STORED, UNCHANGED -> Reply.OK;
            case OVERTAKEN ->
                Reply.failed(
                        ResponseCode.SYSTEM_ERROR,
                        "offset " + request.commitOffset() + " is stale and was not stored: another client has moved"
                                + " the group ahead in this queue; to rewind, reset the offset");
            case OUTDATED -> okWithRemark("Offset has been previously reset");
        };
    }

    private static Reply okWithRemark(String remark) {
        return new Reply(ResponseCode.SUCCESS, remark, ExtFields.EMPTY, Command.NO_BODY);
    }
}
