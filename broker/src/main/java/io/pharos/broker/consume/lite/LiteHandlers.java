package io.pharos.broker.consume.lite;

import io.pharos.broker.client.stats.PullObserver;
import io.pharos.broker.consume.pop.Holder;
import io.pharos.broker.consume.pop.LiteReceipts;
import io.pharos.broker.consume.pop.PopConsumers;
import io.pharos.broker.core.request.AccessGuard;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.internal.pop.PushPop;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The requests of lite consumers. */
final class LiteHandlers implements LiteReceipts {
    /** Keeps the header of a response small. The client learns of the other names with its next request. */
    private static final int MAX_EVICTED_NAMES = 200;

    private final LiteService service;
    private final PullObserver observer;
    private final AccessGuard guard;
    private final PopConsumers consumers;

    /** {@code observer} is notified of delivered messages. */
    LiteHandlers(LiteService service, PullObserver observer, AccessGuard guard, PopConsumers consumers) {
        this.consumers = consumers;
        this.service = service;
        this.observer = observer;
        this.guard = guard;
    }

    void enter(RequestTable.Builder table) {
        table.onEventLoop(PopLiteMessage.SPEC, this::pop)
                .onEventLoop(PopLiteMessage.AWAIT, this::pop)
                .onEventLoop(ChangeLiteSubscriptions.SPEC, this::subscribe);
    }

    private CompletionStage<Reply> pop(PopLiteMessage request, Exchange exchange) {
        BooleanSupplier allowed = guard.watch(
                exchange, Action.SUB, List.of(Resource.group(request.group()), Resource.topic(request.topic())));
        Holder.Kind kind = PushPop.isPush(exchange.command().ext()) ? Holder.Kind.PUSH : Holder.Kind.POLLING;
        CompletionStage<LitePopped> result =
                service.pop(request, new Holder(request.clientId(), kind, exchange.connection()), allowed);
        if (NamedPop.clientIdOf(exchange.command().ext()) != null) {
            consumers.popped(request.group(), request.topic(), null, exchange);
        }
        return result.thenApply(popped -> {
            if (popped.deliveries().isEmpty()) {
                return popped.equals(LitePopped.AVAILABLE)
                        ? Reply.OK
                        : new Reply(
                                PopCodes.POLLING_TIMEOUT,
                                "NO_MESSAGE_IN_QUEUE",
                                new PopLiteMessage.Answer(0, 0, null).toExt(),
                                Command.NO_BODY);
            }
            List<ByteBuffer> parts = new ArrayList<>();
            StringJoiner retries = new StringJoiner(";");
            for (LitePopped.Delivery delivery : popped.deliveries()) {
                parts.addAll(LiteRecords.delivered(delivery));
                retries.add(Integer.toString(delivery.retries()));
                observer.given(
                        request.group(),
                        request.topic(),
                        delivery.record().queueId(),
                        1,
                        delivery.record().size());
            }
            PopLiteMessage.Answer answer =
                    new PopLiteMessage.Answer(popped.popTime(), request.invisibleMillis(), retries.toString());
            return new Reply(
                    ResponseCode.SUCCESS,
                    "FOUND",
                    answer.toExt(),
                    Command.NO_BODY,
                    new LentBody(parts, popped::release));
        });
    }

    @Override
    public CompletionStage<Boolean> awaitMessages(PopNotification request, String clientId, Exchange exchange) {
        PopLiteMessage waiting = new PopLiteMessage(
                LiteSubscription.checkedClientId(clientId),
                request.group(),
                request.topic(),
                1,
                1,
                0,
                request.pollMillis(),
                request.bornMillis(),
                null,
                true);
        return pop(waiting, exchange).thenApply(reply -> reply.code() == ResponseCode.SUCCESS);
    }

    /** The changes are made in turn. The first that fails ends the request. */
    private CompletionStage<Reply> subscribe(ChangeLiteSubscriptions request, Exchange exchange) {
        List<String> evicted = new ArrayList<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (LiteSubscription change : request.changes()) {
            done = done.thenCompose(earlier -> service.subscribe(change)).thenAccept(evicted::addAll);
        }
        return done.thenApply(all -> evicted.isEmpty()
                ? Reply.OK
                : Reply.ok(ExtFields.of(
                        ChangeLiteSubscriptions.EVICTED,
                        String.join(",", evicted.subList(0, Math.min(evicted.size(), MAX_EVICTED_NAMES))))));
    }

    @Override
    public CompletableFuture<Void> ack(AckMessage request) {
        return service.ack(request);
    }

    @Override
    public CompletableFuture<Long> changeInvisibleTime(ChangeInvisibleTime request, long expectedVisibleAt) {
        return service.changeInvisibleTime(request, expectedVisibleAt);
    }

    @Override
    public CompletableFuture<?> forget(String group, @Nullable String topic) {
        return topic != null && service.context().rules().groupsOf(topic).containsKey(group)
                ? CompletableFuture.completedFuture(null)
                : service.forget(group, topic);
    }
}
