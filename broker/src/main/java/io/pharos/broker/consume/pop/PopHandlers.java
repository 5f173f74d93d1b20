package io.pharos.broker.consume.pop;

import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.request.AccessGuard;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.PeekMessage;
import io.pharos.protocol.broker.PollingInfo;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.KeyRuns;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.internal.pop.PushPop;
import io.pharos.protocol.internal.pull.BulkPop;
import io.pharos.protocol.internal.pull.CarriedAcks;
import io.pharos.protocol.internal.retry.RetryFields;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntBinaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The requests of pop consumers. */
final class PopHandlers {
    private final PopService service;
    private final Statistics observer;
    private final AccessGuard guard;
    private final ExtensionPoint<LiteReceipts> lite;
    private final PopConsumers consumers;
    private final UnorderedReads unordered;
    private final PopClient.Members members;
    private final PopFailures failures;

    /** {@code observer} is notified of delivered messages. */
    PopHandlers(
            PopService service,
            Statistics observer,
            AccessGuard guard,
            ExtensionPoint<LiteReceipts> lite,
            PopConsumers consumers,
            UnorderedReads unordered,
            PopClient.Members members) {
        this.members = members;
        this.consumers = consumers;
        this.unordered = unordered;
        this.lite = lite;
        this.guard = guard;
        this.service = service;
        this.observer = observer;
        failures = new PopFailures(service, members, observer.failures().recent());
    }

    /** {@code disk} runs peeks. */
    void enter(RequestTable.Builder table, Executor disk) {
        table.onEventLoop(PopMessage.SPEC, this::ackAndPop)
                .onEventLoop(AckMessage.SPEC, (request, exchange) -> ack(request, exchange))
                .onEventLoop(BatchAck.SPEC, (request, exchange) -> ack(request))
                .onEventLoop(ChangeInvisibleTime.SPEC, (request, exchange) -> change(request, exchange))
                .onEventLoop(PopNotification.SPEC, this::awaitMessages)
                .onEventLoop(
                        PollingInfo.SPEC,
                        Handler.answering(
                                (request, exchange) -> Reply.ok(PollingInfo.answer(service.waitingPolls(request)))))
                .on(disk, PeekMessage.SPEC, Handler.answering((request, exchange) -> peek(request)));
    }

    /** The acknowledgements share the record of the pop, unless they can free messages for it. */
    private CompletionStage<Reply> ackAndPop(PopMessage request, Exchange exchange) {
        List<BatchAck.Entry> carried = CarriedAcks.of(request, exchange.command());
        if (carried.isEmpty()) {
            return pop(request, exchange);
        }
        try {
            CompletableFuture<Boolean> stored = addAcks(carried).handle((done, failure) -> failure == null);
            CompletionStage<Reply> popped = service.dependsOnAcks(request)
                    ? stored.thenCompose(done -> pop(request, exchange))
                    : pop(request, exchange);
            return popped.thenCombine(stored, CarriedAcks::confirm);
        } finally {
            service.flush();
        }
    }

    private CompletionStage<Reply> pop(PopMessage sent, Exchange exchange) {
        Holder.Kind kind = kindOf(sent, exchange);
        PopMessage request =
                kind == Holder.Kind.STATELESS ? StatelessPops.adapt(sent, service.settingsOf(sent.group())) : sent;
        BooleanSupplier allowed = watchRights(exchange, request.group(), request.topic());
        int bulkMessages = BulkPop.maxMessagesOf(exchange.command().ext());
        boolean isBulk = bulkMessages > 0;
        int wanted =
                isBulk ? bulkMessages : NamedPop.batchSizeOf(exchange.command().ext());
        int granted = wanted > 0 && service.isRateLimited(exchange.credential(), request.topic()) ? 0 : wanted;
        KeyRuns runs = isBulk ? KeyRuns.of(exchange.command().ext()) : runsOf(kind, exchange);
        Holder consumer = new Holder(PopConsumers.idOf(exchange), kind, runs, exchange.connection());
        CompletableFuture<Popped> result =
                service.pop(request, granted, consumer, allowed, () -> clientOf(request.group(), exchange));
        if (isBulk) {
            consumers.popped(request.group(), request.topic(), request.expression(), exchange);
        } else if (kind == Holder.Kind.STATELESS) {
            consumers.poppedByHttp(request.group(), request.topic(), request.expression(), consumer.id());
        }
        if (BulkPop.sparesLastAttemptsOf(exchange.command().ext())) {
            result = result.thenCompose(popped -> spareLastAttempts(request, popped));
        }
        unordered.popped(request, !isBulk);
        IntBinaryOperator retryCount = retryCountFor(request, kind, exchange);
        int holder = GetPopConsumers.holderOf(consumer.id());
        return result.thenApply(popped -> popped.deliveries().isEmpty()
                ? nothing(PopCodes.POLLING_TIMEOUT, popped)
                : delivered(request, isBulk, holder, runs, popped, retryCount));
    }

    /**
     * The count of a dead letter begins again for a consumer that applies a retry limit to it, and for the HTTP API, which shows
     * it as the attempt. Apache RocketMQ's push consumer would otherwise acknowledge the letter unseen.
     */
    private IntBinaryOperator retryCountFor(PopMessage request, Holder.Kind kind, Exchange exchange) {
        boolean polls = kind == Holder.Kind.POLLING || kind == Holder.Kind.FORWARDED;
        if (!polls && request.topic().startsWith(Names.DEAD_LETTERS)) {
            return (stored, retries) -> retries;
        }
        int maxCount = maxCountFor(request.group(), kind, exchange);
        return (stored, retries) -> Math.max(stored, Math.min(stored + retries, maxCount));
    }

    /**
     * Apache RocketMQ's push consumer acknowledges a popped message without calling its listener once the count exceeds its own
     * limit. So that a group's higher limit loses no message, it sees no count above its default.
     */
    private int maxCountFor(String group, Holder.Kind kind, Exchange exchange) {
        boolean isApache =
                kind == Holder.Kind.PUSH && !PushPop.isPush(exchange.command().ext());
        return isApache
                        && RetryPolicy.of(service.settingsOf(group)).limitFor(RetryPolicy.DEFAULT_RETRIES)
                                > RetryPolicy.DEFAULT_RETRIES
                ? RetryPolicy.DEFAULT_RETRIES
                : Integer.MAX_VALUE;
    }

    /** A remoting consumer of Apache RocketMQ is not known to be a push consumer before its heartbeat, so only the front ends get runs. */
    private static KeyRuns runsOf(Holder.Kind kind, Exchange exchange) {
        boolean isSimpleConsumer = kind == Holder.Kind.FORWARDED
                || kind == Holder.Kind.STATELESS
                || (kind == Holder.Kind.POLLING && exchange.connection() instanceof VerifiedConnection);
        return isSimpleConsumer ? KeyRuns.IF_GROUP_ALLOWS : KeyRuns.NEVER;
    }

    private Holder.Kind kindOf(PopMessage request, Exchange exchange) {
        ExtFields header = exchange.command().ext();
        int bulkMessages = BulkPop.maxMessagesOf(header);
        if (bulkMessages == 1 && request.queueId() >= 0) {
            return Holder.Kind.ISOLATED;
        }
        if (bulkMessages > 0) {
            return BulkPop.sparesLastAttemptsOf(header) ? Holder.Kind.LISTENER : Holder.Kind.POLLING;
        }
        if (NamedPop.isStateless(header)) {
            return Holder.Kind.STATELESS;
        }
        if (PushPop.isPush(header) || members.isPushConsumer(request.group(), exchange.connection())) {
            return Holder.Kind.PUSH;
        }
        return NamedPop.clientIdOf(header) == null || exchange.connection() instanceof VerifiedConnection
                ? Holder.Kind.POLLING
                : Holder.Kind.FORWARDED;
    }

    private @Nullable PopClient clientOf(String group, Exchange exchange) {
        ExtFields header = exchange.command().ext();
        String id = NamedPop.clientIdOf(header);
        return id == null
                ? members.find(group, exchange.connection())
                : new PopClient(id, NamedPop.subscribedMillisAgoOf(header));
    }

    /** A consumer cannot do this itself, because another message may crash it first. If it fails, the attempt counts. */
    private CompletableFuture<Popped> spareLastAttempts(PopMessage request, Popped popped) {
        int lastRetry = Math.max(1, service.maxRetries(request.group()));
        CompletableFuture<?>[] changes = popped.deliveries().stream()
                .filter(delivery -> delivery.retries() >= lastRetry)
                .map(delivery -> CompletableFuture.completedFuture(
                                delivery.record().queueOffset())
                        .thenCompose(offset -> service.changeInvisibleTime(
                                delivery.queue(), offset, popped.popTime(), request.invisibleMillis(), true)))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(changes).handle((done, failure) -> popped);
    }

    private BooleanSupplier watchRights(Exchange exchange, String group, String topic) {
        return guard.watch(exchange, Action.SUB, List.of(Resource.group(group), Resource.topic(topic)));
    }

    private Reply delivered(
            PopMessage request, boolean isBulk, int holder, KeyRuns runs, Popped popped, IntBinaryOperator retryCount) {
        StringBuilder starts = new StringBuilder();
        StringBuilder offsets = new StringBuilder();
        List<Popped.Delivery> all = popped.deliveries();
        unordered.delivered(request, all.get(0).record());
        for (int from = 0, to = 0; from < all.size(); from = to) {
            GroupQueue queue = all.get(from).queue();
            int bytes = 0;
            for (; to < all.size() && all.get(to).queue().equals(queue); to++) {
                bytes += all.get(to).record().size();
                if (all.get(to).retries() > 0) {
                    observer.failures().add(queue.group(), 1);
                    observer.failures().ofTopic(queue.topic()).count().increment();
                }
            }
            service.delivered(queue, all.subList(from, to), popped.popTime(), holder);
            observer.given(queue.group(), queue.topic(), queue.queueId(), to - from, bytes);
            if (!isBulk) {
                String prefix =
                        (from == 0 ? "" : ";") + PopReceipt.retryFlag(queue.topic()) + " " + queue.queueId() + " ";
                starts.append(prefix).append(all.get(from).record().queueOffset());
                for (int i = from; i < to; i++) {
                    offsets.append(i == from ? prefix : ",")
                            .append(all.get(i).record().queueOffset());
                }
            }
        }
        PopMessage.Answer answer = new PopMessage.Answer(
                popped.popTime(),
                request.invisibleMillis(),
                Math.max(all.get(0).queue().instance(), request.ordered() ? PopReceipt.ORDERED : 0),
                popped.remaining(),
                isBulk ? null : starts.toString(),
                isBulk ? null : offsets.toString());
        if (!isBulk) {
            return found(popped, popped.body(retryCount), answer.toExt());
        }
        int maxRetries = service.maxRetries(request.group());
        IntStream lastAttempts =
                IntStream.range(0, all.size()).filter(i -> all.get(i).retries() >= maxRetries);
        return found(
                popped,
                popped.body(retryCount),
                BulkPop.response(answer, lastAttempts, runs == KeyRuns.ALWAYS ? popped.runs() : List.of()));
    }

    private Reply peek(PeekMessage request) {
        Popped popped = service.peeks().peek(request);
        return popped.deliveries().isEmpty()
                ? nothing(ResponseCode.PULL_NOT_FOUND, popped)
                : found(popped, popped.body(), new PopMessage.Answer(0, 0, 0, popped.remaining(), null, null).toExt());
    }

    private static Reply nothing(int code, Popped popped) {
        popped.release();
        return new Reply(
                code, "NO_MESSAGE_IN_QUEUE", new PopMessage.Answer(0, 0, 0, 0, null, null).toExt(), Command.NO_BODY);
    }

    private static Reply found(Popped popped, List<ByteBuffer> body, ExtFields header) {
        return new Reply(ResponseCode.SUCCESS, "FOUND", header, Command.NO_BODY, new LentBody(body, popped::release));
    }

    private CompletionStage<Reply> ack(AckMessage request, Exchange exchange) {
        if (request.liteTopic() != null) {
            service.attempts().ended(keyOf(request), request.receipt().popTime());
            return lite.all().get(0).ack(request).thenApply(done -> Reply.OK);
        }
        List<Long> offsets = List.of(request.offset());
        long popTime = request.receipt().popTime();
        CompletableFuture<Void> stored;
        if (exchange.connection() instanceof VerifiedConnection frontEnd) {
            // A gRPC client has a call for each message. The calls of one read share a record.
            stored = service.addAck(queueOf(request), offsets, popTime);
            frontEnd.afterPendingRequests(service::flush);
        } else if (consumers.contains(exchange.connection())) {
            // Pharos's client forms batches itself, so nothing is gained by a change of threads.
            stored = service.addAck(queueOf(request), offsets, popTime);
            service.flush();
        } else {
            stored = service.ack(queueOf(request), offsets, popTime);
        }
        return stored.thenApply(done -> Reply.OK);
    }

    private CompletionStage<Reply> ack(BatchAck request) {
        if (request.entries().isEmpty()) {
            throw new RequestFailed(PopCodes.NO_MESSAGE, "the batch names no message");
        }
        try {
            return addAcks(request.entries()).thenApply(done -> Reply.OK);
        } finally {
            service.flush();
        }
    }

    private CompletableFuture<Void> addAcks(List<BatchAck.Entry> entries) {
        CompletableFuture<?>[] stored = new CompletableFuture<?>[entries.size()];
        for (int i = 0; i < stored.length; i++) {
            BatchAck.Entry entry = entries.get(i);
            stored[i] = service.addAck(
                    queueOf(AckMessage.of(entry.group(), entry.topic(), entry.receipt())),
                    entry.offsets(),
                    entry.receipt().popTime());
        }
        return CompletableFuture.allOf(stored);
    }

    private CompletionStage<Reply> change(ChangeInvisibleTime sent, Exchange exchange) {
        return failures.handle(sent, queueOf(sent.delivery()), exchange, request -> applyChange(request, exchange));
    }

    private CompletionStage<ChangeInvisibleTime.Answer> applyChange(ChangeInvisibleTime request, Exchange exchange) {
        AckMessage delivery = request.delivery();
        PopReceipt receipt = delivery.receipt();
        long expected = RenewLease.conditionOf(exchange.command().ext());
        boolean isLite = delivery.liteTopic() != null;
        if (expected != RenewLease.ANY && !isLite) {
            service.checkVisibleAt(queueOf(delivery), delivery.offset(), receipt.popTime(), expected);
        }
        Attempts attempts = service.attempts();
        Attempts.Key key = keyOf(delivery);
        boolean isFree = attempts.isFree(request);
        long millis = isFree
                ? request.invisibleMillis()
                : attempts.changing(key, receipt.popTime(), request.invisibleMillis(), expected != RenewLease.ANY);
        CompletableFuture<Long> changed = isLite
                ? lite.all().get(0).changeInvisibleTime(new ChangeInvisibleTime(delivery, millis, isFree), expected)
                : service.changeInvisibleTime(queueOf(delivery), delivery.offset(), receipt.popTime(), millis, isFree);
        if (isFree) {
            attempts.ended(key, receipt.popTime());
        }
        // Front ends and Pharos's client extend the time of a message that is still being processed.
        boolean hasFailed = exchange.command().ext().get(RetryFields.FAILED) != null
                || (expected == RenewLease.ANY && !consumers.contains(exchange.connection()));
        if (hasFailed && !isLite) {
            service.deferred(queueOf(delivery), delivery.offset(), receipt.popTime());
        }
        return changed.thenApply(visibleAt -> new ChangeInvisibleTime.Answer(
                receipt.popTime(), visibleAt - receipt.popTime(), receipt.reviveQueueId()));
    }

    private CompletionStage<Reply> awaitMessages(PopNotification sent, Exchange exchange) {
        PopNotification request = NamedPop.isStateless(exchange.command().ext())
                ? StatelessPops.adapt(sent, service.settingsOf(sent.group()))
                : sent;
        // Since Apache RocketMQ 5.5.1, a notification can wait for the lite topics of one client.
        ExtFields header = exchange.command().ext();
        String liteClient = Boolean.parseBoolean(header.get("isLiteConsumer")) ? header.get("clientId") : null;
        try {
            CompletionStage<Boolean> result = liteClient != null && !lite.all().isEmpty()
                    ? lite.all().get(0).awaitMessages(request, liteClient, exchange)
                    : service.awaitMessages(
                            request,
                            NamedPop.isStateless(header) ? Holder.Kind.STATELESS : Holder.Kind.POLLING,
                            exchange.connection(),
                            watchRights(exchange, request.group(), request.topic()),
                            () -> clientOf(request.group(), exchange));
            return result.thenApply(found -> Reply.ok(PopNotification.answer(found, false)));
        } catch (RequestFailed refusal) {
            if (refusal.code() != PopCodes.POLLING_FULL) {
                throw refusal;
            }
            return CompletableFuture.completedFuture(Reply.ok(PopNotification.answer(false, true)));
        }
    }

    /**
     * Clients take each record of a retry topic for a pop retry. When they pop from such a topic itself, they put another
     * prefix in front of its name.
     */
    private static GroupQueue queueOf(AckMessage request) {
        String topic = request.topic();
        int inner = Names.RETRY.length() + request.group().length() + 1;
        return new GroupQueue(
                request.group(),
                topic.startsWith(Names.RETRY) && topic.startsWith(Names.RETRY, inner) ? topic.substring(inner) : topic,
                request.queueId(),
                NamedPop.instanceOf(request.receipt().reviveQueueId()));
    }

    private static Attempts.Key keyOf(AckMessage request) {
        String name = request.liteTopic();
        return name == null
                ? new Attempts.Key(queueOf(request), request.offset())
                : Attempts.Key.ofLite(request.group(), request.topic(), name, request.offset());
    }
}
