package io.pharos.client.consumer;

import io.pharos.client.internal.Rpc;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pull.ContinuedPull;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The offsets of a clustering group, kept by the brokers. */
record BrokerOffsetStore(ConsumerContext context) implements OffsetStore {
    @Override
    public CompletableFuture<OptionalLong> load(MessageQueue queue) {
        return load(queue, CompletableFuture::completedFuture);
    }

    @Override
    public CompletableFuture<OptionalLong> load(MessageQueue queue, LongFunction<CompletableFuture<Long>> onStart) {
        Request request = new QueryConsumerOffset(context.settings.group(), queue.topic(), queue.queueId(), false);
        return context.withBroker(
                queue,
                address -> context.rpc
                        .call(address, request, context.client.requestTimeout())
                        .thenCompose(response -> decode(address, response, onStart)));
    }

    private CompletableFuture<OptionalLong> decode(
            String address, Command response, LongFunction<CompletableFuture<Long>> onStart) {
        // Starting at the end of an added queue would skip messages that are newer than the group.
        String added = response.ext().get(QueryConsumerOffset.ADDED_QUEUE_OFFSET);
        if (added != null
                && context.settings.start() == StartPosition.LATEST
                && !context.settings.subscriptions().isEmpty()) {
            return onStart.apply(Long.parseLong(added)).thenApply(OptionalLong::of);
        }
        return CompletableFuture.completedFuture(
                response.code() == ResponseCode.QUERY_NOT_FOUND
                        ? OptionalLong.empty()
                        : OptionalLong.of(QueryConsumerOffset.Answer.from(
                                        Rpc.checked(address, response).ext())
                                .offset()));
    }

    @Override
    public CompletableFuture<?> store(MessageQueue queue, long offset, @Nullable String generation) {
        Request commit = new UpdateConsumerOffset(context.settings.group(), queue.topic(), queue.queueId(), offset);
        return context.call(
                queue, new ContinuedPull(commit, generation == null ? ContinuedPull.DELIBERATE : generation));
    }
}
