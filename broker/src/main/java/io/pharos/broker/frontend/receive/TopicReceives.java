package io.pharos.broker.frontend.receive;

import io.pharos.base.Scheduler;
import io.pharos.broker.frontend.bridge.BrokerCore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The open receives of a front end. Each serves its whole topic, whichever broker group its client has named. Thread-safe. */
public final class TopicReceives {
    private static final int HEAP_PER_WATCH = 16_384;

    /** A client that has not asked for a topic for so long may have dropped it, and must not be sent round in circles. */
    private static final long RECENT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final Duration YIELD_DELAY = Duration.ofMillis(50);

    private final BrokerCore core;
    private final TopicWatches watches;
    private final Set<TopicReceive> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * What a receive asks for besides its pops.
     *
     * @param preferred the broker group that comes first among those with messages; empty for none
     * @param repeated the broker group that has served the same attempt before; null for none
     * @param otherTopics those that the client cannot ask for while this receive waits
     * @param giveBack makes messages visible again that the receive will not deliver
     */
    public record Options(
            String preferred,
            @Nullable String repeated,
            long waitMillis,
            List<ConsumedTopics.Topic> otherTopics,
            Consumer<TopicPops.Found> giveBack) {
        public Options withWaitMillis(long millis) {
            return new Options(preferred, repeated, millis, otherTopics, giveBack);
        }
    }

    /** Runs until it is closed. */
    public TopicReceives(BrokerCore core, ReadableBrokers readable, long heapBytes) {
        this.core = core;
        watches = new TopicWatches(core.clock(), core.timer(), readable::mastersFor, heapBytes / HEAP_PER_WATCH);
    }

    /** The receives without a response yet. */
    public int openCount() {
        return open.size();
    }

    /** Completes with the messages of one broker group, or fails. See {@link TopicPops#isEmpty}. */
    public CompletableFuture<TopicPops.Found> receive(TopicPops pops, Options options) {
        TopicWatches.Key key = pops.key();
        return watches.acquire(key)
                .thenCompose(watch -> receive(pops, options, watch))
                .whenComplete((found, failure) -> watches.release(key));
    }

    private CompletableFuture<TopicPops.Found> receive(TopicPops pops, Options options, TopicWatch watch) {
        CompletableFuture<Void> waiting = new CompletableFuture<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        TopicReceive receive = new TopicReceive(
                pops,
                watch,
                core.clock(),
                core.timer(),
                options.preferred,
                options.waitMillis,
                () -> waiting.complete(null),
                options.giveBack);
        for (ConsumedTopics.Topic topic : options.otherTopics) {
            CompletableFuture<Void> unused = waiting.thenRun(() -> yieldTo(topic, pops, receive, ended));
        }
        if (options.repeated != null) {
            receive.require(options.repeated);
        }
        open.add(receive);
        if (closed) {
            receive.expire();
        }
        return receive.start().whenComplete((found, failure) -> {
            open.remove(receive);
            ended.complete(null);
        });
    }

    /** Ends a receive without messages when another topic of its client has some. The SDKs take their topics in turn. */
    private void yieldTo(ConsumedTopics.Topic topic, TopicPops own, TopicReceive receive, CompletableFuture<?> ended) {
        if (watches.isFull()) {
            return;
        }
        TopicPops pops = own.withSubscription(topic.name(), topic.expressionType(), topic.expression());
        Runnable listener = () -> {
            long now = core.clock().monotonicNanos();
            if (topic.receivedNanos().stream().anyMatch(received -> now - received < RECENT_NANOS)) {
                receive.expire();
            } else {
                Scheduler.Cancellation unused = core.timer().schedule(YIELD_DELAY, receive::expire);
            }
        };
        TopicWatches.Key key = pops.key();
        CompletableFuture<Void> unused = watches.acquire(key).thenCompose(watch -> {
            watch.listen(listener, pops);
            return ended.thenRun(() -> {
                watch.stopListening(listener);
                watches.release(key);
            });
        });
    }

    /** Ends all waits, and lets none begin. */
    public void close() {
        closed = true;
        watches.close();
        open.forEach(TopicReceive::expire);
    }
}
