package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Route;
import io.pharos.client.internal.Rpc;
import io.pharos.client.metrics.ClientMetrics;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.frame.ResponseCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lag of a pop group in one topic, which only the brokers know. The first read starts periodic requests, so that a
 * consumer without metrics sends none. Thread-safe.
 */
final class PopLag implements LongSupplier {
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final ClientContext client;
    private final Rpc rpc;
    private final String group;
    private final Supplier<Route> route;
    private Scheduler.@Nullable Cancellation timer;
    private volatile long lag = ClientMetrics.UNKNOWN_LAG;

    PopLag(ClientContext client, Rpc rpc, String group, Supplier<Route> route) {
        this.client = client;
        this.rpc = rpc;
        this.group = group;
        this.route = route;
    }

    @Override
    public synchronized long getAsLong() {
        if (timer == null) {
            timer = client.scheduler().every(PERIOD, this::refresh);
            refresh();
        }
        return lag;
    }

    synchronized void close() {
        if (timer != null) {
            timer.cancel();
        }
        timer = () -> {};
    }

    private void refresh() {
        Route current = route.get();
        CompletableFuture<Long> sum = CompletableFuture.completedFuture(0L);
        for (MessageQueue queue : current.readable()) {
            String address = current.masterOrSlave(queue.brokerName());
            if (address == null) {
                lag = ClientMetrics.UNKNOWN_LAG;
                return;
            }
            sum = sum.thenCombine(lagOf(address, queue), Long::sum);
        }
        Future<?> unused =
                sum.whenComplete((total, failure) -> lag = failure == null ? total : ClientMetrics.UNKNOWN_LAG);
    }

    private CompletableFuture<Long> lagOf(String address, MessageQueue queue) {
        CompletableFuture<Long> consumed = rpc.call(
                        address,
                        new QueryConsumerOffset(group, queue.topic(), queue.queueId(), false),
                        client.requestTimeout())
                .thenApply(response -> response.code() == ResponseCode.QUERY_NOT_FOUND
                        ? 0
                        : QueryConsumerOffset.Answer.from(
                                        Rpc.checked(address, response).ext())
                                .offset());
        return consumed.thenCombine(lookUp(address, queue, StartPosition.EARLIEST), Math::max)
                .thenCombine(lookUp(address, queue, StartPosition.LATEST), (from, end) -> Math.max(0, end - from));
    }

    private CompletableFuture<Long> lookUp(String address, MessageQueue queue, StartPosition position) {
        return rpc.callChecked(address, position.lookup(queue), client.requestTimeout())
                .thenApply(response -> GetMaxOffset.Answer.from(response.ext()).offset());
    }
}
