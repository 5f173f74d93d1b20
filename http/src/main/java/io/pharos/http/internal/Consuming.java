package io.pharos.http.internal;

import io.pharos.broker.frontend.internal.BrokerCore;
import io.pharos.broker.frontend.internal.call.Brokers;
import io.pharos.broker.frontend.internal.call.Handles;
import io.pharos.broker.frontend.internal.call.Traces;
import io.pharos.broker.frontend.internal.receive.Delivery;
import io.pharos.broker.frontend.internal.receive.TopicPops;
import io.pharos.broker.frontend.internal.receive.TopicReceives;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.keys.PopMode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The operations receive, ack and extend. Thread-safe. */
final class Consuming {
    private static final int HEAP_PER_FILTER_CHAR = 4;

    private final BrokerCore core;
    private final Brokers brokers;
    private final Problems problems;
    private final Executor inflating;
    private final Traces traces;
    private final TopicReceives receives;

    Consuming(BrokerCore core, Brokers brokers, TopicReceives receives, Problems problems, Executor inflating) {
        this.core = core;
        this.brokers = brokers;
        this.receives = receives;
        this.problems = problems;
        this.inflating = inflating;
        traces = new Traces(core);
    }

    CompletableFuture<Response> receive(Target target, ByteBuffer body, HttpCaller caller, RequestMemory memory) {
        Requests.Receive request = Requests.receive(body);
        TopicPops pops = popsOf(target, request, caller);
        memory.releaseBuffers();
        memory.require((long) request.filter.length() * HEAP_PER_FILTER_CHAR);
        if (memory.room() <= 0) {
            throw RequestMemory.exhausted();
        }
        if (request.waitSeconds > 0) {
            memory.requireLongPoll();
        }
        TopicReceives.Options options = new TopicReceives.Options(
                "",
                null,
                TimeUnit.SECONDS.toMillis(request.waitSeconds),
                List.of(),
                late -> new Delivery(pops, late, receipt -> {}).giveBack());
        return receives.receive(pops, options)
                .thenCompose(found -> deliver(new Delivery(pops, found, receipt -> {}), memory))
                .exceptionallyCompose(failure -> TopicPops.isEmpty(failure)
                        ? CompletableFuture.completedFuture(new ReceivedMessages(memory).finish())
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Response> deliver(Delivery delivery, RequestMemory memory) {
        ReceivedMessages messages = new ReceivedMessages(memory);
        return delivery.deliver(messages, traces, inflating).thenApply(count -> {
            if (count == 0) {
                throw RequestMemory.exhausted();
            }
            return messages.finish();
        });
    }

    private TopicPops popsOf(Target target, Requests.Receive request, HttpCaller caller) {
        GroupConfig group = core.group(target.group());
        if (PopMode.of(group).broadcast() || LiteGroup.of(group) != null) {
            throw ProblemCode.UNSUPPORTED.because("group[" + target.group() + "] "
                    + (PopMode.of(group).broadcast() ? "broadcasts" : "reads lite topics")
                    + ", which needs clients that stay connected");
        }
        boolean ordered = PopMode.ordersQueues(group);
        PopMessage terms = new PopMessage(
                target.group(),
                target.topic(),
                -1,
                Math.min(request.max, PopMessage.MAX_MESSAGES),
                TimeUnit.SECONDS.toMillis(request.invisibleSeconds),
                0,
                core.clock().wallMillis(),
                true,
                request.filterType,
                request.filter.isEmpty() ? "*" : request.filter,
                ordered,
                null);
        return new TopicPops(brokers, caller, false, terms, ordered ? terms.maxMessages() : request.max, null, null);
    }

    CompletableFuture<Response> ack(Target target, ByteBuffer body, HttpCaller caller) {
        return forEach(target, Requests.ack(body), text -> {
            Handles.Receipt receipt = text.receipt();
            return call(caller, receipt, receipt.ack())
                    .thenRun(() -> traces.processed(caller, receipt, text.messageId(), true));
        });
    }

    CompletableFuture<Response> extend(Target target, ByteBuffer body, HttpCaller caller) {
        Requests.Extend request = Requests.extend(body);
        long millis = TimeUnit.SECONDS.toMillis(request.invisibleSeconds);
        return forEach(
                target,
                request.receipts,
                text -> call(
                        caller,
                        text.receipt(),
                        new ChangeInvisibleTime(text.receipt().ack(), millis, false)));
    }

    private CompletableFuture<Reply> call(HttpCaller caller, Handles.Receipt receipt, Request request) {
        return brokers.call(caller, receipt.brokerName(), receipt.topic(), request);
    }

    /** A receipt that fails does not stop the others. */
    private CompletableFuture<Response> forEach(
            Target target, List<String> receipts, Function<ReceiptText, CompletableFuture<?>> action) {
        List<CompletableFuture<Response.Result>> results = receipts.stream()
                .map(receipt -> CompletableFuture.completedFuture(receipt)
                        .thenCompose(text -> action.apply(ReceiptText.parse(target, text)))
                        .handle((done, failure) -> new Response.Result(
                                failure == null ? null : problems.of(failure), Response.Members.NONE)))
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> Response.ofAll(
                        "receipts",
                        results.stream().map(CompletableFuture::join).toList(),
                        Response.Members.NONE));
    }
}
