package io.pharos.broker.send.producer;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Queues the sends that wait for their topic to be created. Later sends to the same topic queue after them, so each
 * producer's order is kept. All other sends are stored on the calling thread, at the cost of one counter read.
 * Thread-safe.
 */
final class FirstMessages implements Handler<SendMessage> {
    private static final int MAX_WAITING = 10_000;

    private final Executor creating;
    private final Predicate<SendMessage> waits;
    private final Handler<SendMessage> sending;

    /** The last queued send, by topic. It completes when the message is stored. */
    private final Map<String, CompletableFuture<CompletionStage<Reply>>> last = new ConcurrentHashMap<>();

    private final AtomicInteger waiting = new AtomicInteger();

    /**
     * Creates the handler.
     *
     * @param creating runs the sends that have to wait
     * @param waits whether a send needs a topic that does not exist
     * @param sending stores a message before it returns
     */
    FirstMessages(Executor creating, Predicate<SendMessage> waits, Handler<SendMessage> sending) {
        this.creating = creating;
        this.waits = waits;
        this.sending = sending;
    }

    @Override
    public CompletionStage<Reply> handle(SendMessage request, Exchange exchange) {
        boolean hasPredecessor = waiting.get() > 0 && last.containsKey(request.topic());
        return hasPredecessor || waits.test(request) ? enqueue(request, exchange) : sending.handle(request, exchange);
    }

    private CompletionStage<Reply> enqueue(SendMessage request, Exchange exchange) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            throw full();
        }
        String topic = request.topic();
        CompletableFuture<CompletionStage<Reply>> stored = last.compute(
                topic,
                (name, before) -> (before == null ? CompletableFuture.completedFuture(null) : before)
                        .handleAsync((ended, failure) -> sending.handle(request, exchange), creating));
        return stored.handle((response, failure) -> {
                    last.remove(topic, stored);
                    waiting.decrementAndGet();
                    return failure == null ? response : CompletableFuture.<Reply>failedFuture(refusal(failure));
                })
                .thenCompose(Function.identity());
    }

    private static Throwable refusal(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause instanceof RejectedExecutionException ? full() : cause == null ? failure : cause;
    }

    /**
     * A full pool would respond with SYSTEM_BUSY, which 4.9 producers treat as final. On this code, all producers try
     * another broker.
     */
    private static RequestFailed full() {
        return new RequestFailed(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "too many topics wait to be created; send to another broker, or again");
    }
}
