package io.pharos.http;

import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.bridge.DeadLettering;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.CallBatch;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.broker.frontend.call.Traces;
import io.pharos.broker.frontend.receive.PoppedBatch;
import io.pharos.broker.frontend.receive.TopicPops;
import io.pharos.broker.frontend.receive.TopicReceives;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.retry.RetryDelays;
import io.pharos.protocol.internal.retry.RetryFields;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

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

    CompletableFuture<Response> receive(RequestPath target, ByteBuffer body, HttpCaller caller, RequestMemory memory) {
        OperationBodies.Receive request = OperationBodies.receive(body);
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
                late -> new PoppedBatch(pops, late, receipt -> {}).giveBack());
        return receives.receive(pops, options)
                .thenCompose(found -> deliver(new PoppedBatch(pops, found, receipt -> {}), memory))
                .exceptionallyCompose(failure -> TopicPops.isEmpty(failure)
                        ? CompletableFuture.completedFuture(ReceivedMessages.none(TopicPops.quotaIn(failure)))
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Response> deliver(PoppedBatch delivery, RequestMemory memory) {
        ReceivedMessages messages = new ReceivedMessages(memory);
        return delivery.deliver(messages, traces, inflating).thenApply(count -> {
            if (count == 0) {
                throw RequestMemory.exhausted();
            }
            return messages.finish();
        });
    }

    private TopicPops popsOf(RequestPath target, OperationBodies.Receive request, HttpCaller caller) {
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

    /** The results of the failures follow those of the receipts. */
    CompletableFuture<Response> ack(RequestPath target, ByteBuffer body, HttpCaller caller, RequestMemory memory) {
        OperationBodies.Ack request = OperationBodies.ack(body);
        request.requireOneOutcomeEach();
        int acks = request.receipts.size();
        memory.requireEntries(acks + request.failures.size(), body.remaining());
        CallBatch batch = new CallBatch(brokers, caller, target.topic());
        List<CompletableFuture<Response.Result>> results = new ArrayList<>();
        for (String receipt : request.receipts) {
            results.add(resultOf(
                    target,
                    receipt,
                    text -> batch.add(
                                    text.receipt().brokerName(), text.receipt().ack(), null)
                            .thenRun(() -> traces.processed(caller, text.receipt(), text.messageId(), true))));
        }
        for (OperationBodies.Failure failure : request.failures) {
            results.add(resultOf(
                    target,
                    failure.receipt,
                    text -> fail(text, failure, caller, batch)
                            .thenRun(() -> traces.processed(caller, text.receipt(), text.messageId(), false))));
        }
        batch.send();
        return respond(results, i -> i < acks ? "receipts[" + i + "]" : "failures[" + (i - acks) + "]");
    }

    private CompletableFuture<Reply> fail(
            ReceiptText text, OperationBodies.Failure failure, HttpCaller caller, CallBatch batch) {
        Handles.Receipt receipt = text.receipt();
        Supplier<CompletableFuture<Reply>> giveUp = () -> DeadLettering.giveUp(
                receipt.ack(), receipt.physicalOffset(), failure.cause, step -> call(caller, receipt, step));
        if (failure.isDeadLetter) {
            return giveUp.get();
        }
        boolean isByPolicy = failure.retryAfterSeconds < 0;
        String id = text.messageId().isEmpty() ? "at log offset " + receipt.physicalOffset() : text.messageId();
        ExtFields fields = RetryFields.ofFailure(id, failure.cause, brokers.ordersQueues(receipt.group()))
                .put(RetryFields.GIVES_UP, "true")
                .put(RetryFields.BY_POLICY, isByPolicy ? "true" : null)
                .build();
        // A broker of Apache RocketMQ ignores the fields, and waits for this time.
        Duration delay = isByPolicy ? RetryDelays.byDefault(0) : Duration.ofSeconds(failure.retryAfterSeconds);
        return batch.add(
                        receipt.brokerName(),
                        Networks.withFields(new ChangeInvisibleTime(receipt.ack(), delay.toMillis(), false), fields),
                        null)
                .thenCompose(reply -> reply.ext().get(RetryFields.GIVES_UP) == null
                        ? CompletableFuture.completedFuture(reply)
                        : giveUp.get());
    }

    CompletableFuture<Response> extend(RequestPath target, ByteBuffer body, HttpCaller caller, RequestMemory memory) {
        OperationBodies.Extend request = OperationBodies.extend(body);
        memory.requireEntries(request.receipts.size(), body.remaining());
        long millis = TimeUnit.SECONDS.toMillis(request.invisibleSeconds);
        CallBatch batch = new CallBatch(brokers, caller, target.topic());
        Function<ReceiptText, CompletableFuture<?>> extend = text -> batch.add(
                text.receipt().brokerName(),
                new ChangeInvisibleTime(text.receipt().ack(), millis, false),
                null);
        List<CompletableFuture<Response.Result>> results = request.receipts.stream()
                .map(receipt -> resultOf(target, receipt, extend))
                .toList();
        batch.send();
        return respond(results, i -> "receipts[" + i + "]");
    }

    private CompletableFuture<Reply> call(HttpCaller caller, Handles.Receipt receipt, Request request) {
        return brokers.call(caller, receipt.brokerName(), receipt.topic(), request);
    }

    /** A receipt that fails does not stop the others. */
    private CompletableFuture<Response.Result> resultOf(
            RequestPath target, String receipt, Function<ReceiptText, CompletableFuture<?>> action) {
        return CompletableFuture.completedFuture(receipt)
                .thenCompose(text -> action.apply(ReceiptText.parse(target, text)))
                .handle((done, failure) ->
                        new Response.Result(failure == null ? null : problems.of(failure), Response.Members.NONE));
    }

    private static CompletableFuture<Response> respond(
            List<CompletableFuture<Response.Result>> results, IntFunction<String> paths) {
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> Response.ofAll(
                        paths, results.stream().map(CompletableFuture::join).toList(), Response.Members.NONE));
    }
}
