package io.pharos.client.consumer;

import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Futures;
import io.pharos.client.internal.Rpc;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgments of a {@link PopConsumer}, with an {@link AckBatcher} for each broker. Those of a thread that receives
 * without waiting for them travel with its next pop. Thread-safe.
 */
final class PopAcks {
    private final ClientContext client;
    private final Rpc rpc;
    private final String group;
    private final Map<String, AckBatcher> byAddress = new ConcurrentHashMap<>();

    // A race between threads only decides whether an acknowledgment waits for a pop.
    private @Nullable Thread lastThread;
    private CompletableFuture<Void> lastResult = CompletableFuture.completedFuture(null);

    /** The thread of the last receive, if it had not waited for its acknowledgments. */
    private @Nullable Thread overlapping;

    PopAcks(ClientContext client, Rpc rpc, String group) {
        this.client = client;
        this.rpc = rpc;
        this.group = group;
    }

    /** The application has called {@code receive}. */
    void receiving() {
        Thread caller = Thread.currentThread();
        overlapping = caller.equals(lastThread) && !lastResult.isDone() ? caller : null;
    }

    /** {@code mayWait} is false if the caller is known to wait for the result. */
    CompletableFuture<Void> add(String address, PoppedMessage message, boolean mayWait) {
        AckBatcher batcher = batcherOf(address);
        if (!mayWait) {
            return batcher.add(message.wireTopic(), message.receipt());
        }
        Thread caller = Thread.currentThread();
        CompletableFuture<Void> result = caller.equals(overlapping)
                ? batcher.addForNextPop(message.wireTopic(), message.receipt())
                : batcher.add(message.wireTopic(), message.receipt());
        lastThread = caller;
        lastResult = result;
        return result;
    }

    /** The acknowledgment waits for {@link #pop} or {@link #flush}, for at most a few milliseconds. */
    CompletableFuture<Void> addForNextPop(String address, PoppedMessage message) {
        return batcherOf(address).addForNextPop(message.wireTopic(), message.receipt());
    }

    private AckBatcher batcherOf(String address) {
        AckBatcher batcher = byAddress.get(address);
        return batcher != null
                ? batcher
                : byAddress.computeIfAbsent(address, same -> new AckBatcher(client, rpc, group, address));
    }

    void flush() {
        byAddress.values().forEach(AckBatcher::flush);
    }

    /** Sends a pop of a topic, and the acknowledgments that have waited for one. */
    CompletableFuture<Command> pop(String address, String topic, Request pop) {
        byAddress.forEach((other, batcher) -> {
            if (!other.equals(address)) {
                batcher.flush();
            }
        });
        AckBatcher batcher = byAddress.get(address);
        return batcher == null ? rpc.call(address, pop, client.requestTimeout()) : batcher.sendWith(pop, topic);
    }

    /** See {@link AckBatcher#drain}. */
    CompletableFuture<Void> drain() {
        return Futures.all(byAddress.values().stream().map(AckBatcher::drain).toList());
    }
}
