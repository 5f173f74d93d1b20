package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Futures;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.LiteSubscription;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives the messages of the lite topics that it subscribes to. Each name is delivered in order, and delivers nothing
 * while the group holds a message of it. Thread-safe. Failures throw a {@link PharosException}.
 */
public final class LiteConsumer implements AutoCloseable {
    private static final Duration SYNC_PERIOD = Duration.ofSeconds(10);

    private final ClientContext context;
    private final PopConsumer pops;
    private final String group;
    private final String topic;
    private final String clientId;
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile Scheduler.Cancellation syncing = () -> {};

    /** Changes are made in turn, so that the periodic one never undoes another. */
    private CompletableFuture<Void> lastChange = CompletableFuture.completedFuture(null);

    LiteConsumer(ClientContext context, PopConsumer pops, String group, String topic, String clientId) {
        this.context = context;
        this.pops = pops;
        this.group = group;
        this.topic = topic;
        this.clientId = clientId;
    }

    /** The first request shows whether the group is bound to the topic. */
    void start(boolean allowMissingTopic) {
        try {
            if (!allowMissingTopic) {
                Futures.join(sync());
            }
            context.children().addConsumer(this, this::close);
        } catch (RuntimeException failure) {
            pops.close();
            throw failure;
        }
        syncing = context.scheduler().every(SYNC_PERIOD, this::syncIfIdle);
    }

    /** Subscribes to a name, which need not exist yet. The group continues where it has stopped, or at the first message. */
    public void subscribe(String name) {
        add(name, null);
    }

    /**
     * Moves the group to a position in a name, and subscribes to it. It does nothing if this consumer has the name already.
     *
     * @throws io.pharos.client.error.UnavailableException if a broker group of the parent topic is down; call it again later
     */
    public void subscribe(String name, StartPosition position) {
        add(name, position.toLiteStart());
    }

    /** As {@link #subscribe(String, StartPosition)}, at a {@link io.pharos.client.message.ReceivedMessage#liteOffset}. */
    public void subscribe(String name, long offset) {
        Arguments.require(offset >= 0, "the offset must not be negative");
        add(name, new LiteSubscription.Start(LiteSubscription.Start.Type.OFFSET, offset));
    }

    private void add(String name, LiteSubscription.@Nullable Start start) {
        List<String> one = List.of(Arguments.liteTopic(name));
        pops.checkOpen();
        Futures.join(inTurn(() -> (start == null || names.contains(name)
                        ? send(LiteSubscription.Action.PARTIAL_ADD, one, start)
                        : addAt(one, start))
                .thenRun(() -> names.add(name))));
    }

    /**
     * A renewal does not repeat the position, so every broker group must get it now. A broker ignores it while it has the
     * subscription, which a missed unsubscribe or a failed attempt may have left there.
     */
    private CompletableFuture<Void> addAt(List<String> added, LiteSubscription.Start start) {
        return Futures.all(pops.callAllOrNone(topic, request(LiteSubscription.Action.PARTIAL_REMOVE, added, null)))
                .thenCompose(removed -> Futures.all(
                        pops.callAllOrNone(topic, request(LiteSubscription.Action.PARTIAL_ADD, added, start))));
    }

    private Request request(
            LiteSubscription.Action action, List<String> changed, LiteSubscription.@Nullable Start start) {
        return new ChangeLiteSubscriptions(
                List.of(new LiteSubscription(action, clientId, group, topic, changed, start)));
    }

    /** Messages that it holds can still be acknowledged. */
    public void unsubscribe(String name) {
        List<String> one = List.of(Arguments.liteTopic(name));
        pops.checkOpen();
        Futures.join(inTurn(
                () -> send(LiteSubscription.Action.PARTIAL_REMOVE, one, null).thenRun(() -> names.remove(name))));
    }

    /** Its names. One that another consumer has taken over in an exclusive group disappears within 10 seconds. */
    public Set<String> subscriptions() {
        return Set.copyOf(names);
    }

    /** As {@link PopConsumer#receive}, for up to 32 messages. Process the messages of one name in the order of the list. */
    public List<PoppedMessage> receive(int maxMessages, Duration invisibleTime, Duration wait) {
        return pops.receive(maxMessages, invisibleTime, wait);
    }

    /** Ends a message's delivery. Throws {@link BrokerException} with code 208 if it was delivered again. */
    public void ack(PoppedMessage message) {
        pops.ack(message);
    }

    /** As {@link #ack}. The future completes on a network thread, which must not be blocked. */
    public CompletableFuture<Void> ackAsync(PoppedMessage message) {
        return pops.ackAsync(message);
    }

    /** Sets when a message becomes visible. Its name continues once all its held messages are acknowledged or visible. */
    public void changeInvisibleTime(PoppedMessage message, Duration invisibleTime) {
        pops.changeInvisibleTime(message, invisibleTime);
    }

    /** As {@link #changeInvisibleTime}, but the next delivery does not count as a retry. It slows down one name. */
    public void suspend(PoppedMessage message, Duration time) {
        Futures.join(pops.change(message, time, true, ExtFields.EMPTY));
    }

    private synchronized void syncIfIdle() {
        if (lastChange.isDone() && !closed.get()) {
            // The next one repeats it if it fails.
            CompletableFuture<Void> unused = sync();
        }
    }

    /** Keeps the subscriptions alive, and brings them to new brokers. */
    private CompletableFuture<Void> sync() {
        return inTurn(() -> send(LiteSubscription.Action.COMPLETE_ADD, List.copyOf(names), null));
    }

    private synchronized CompletableFuture<Void> inTurn(Supplier<CompletableFuture<Void>> change) {
        lastChange = lastChange.exceptionally(failure -> null).thenCompose(earlier -> change.get());
        return lastChange;
    }

    private CompletableFuture<Void> send(
            LiteSubscription.Action action, List<String> changed, LiteSubscription.@Nullable Start start) {
        return CompletableFuture.allOf(pops.callAll(request(action, changed, start)).stream()
                .map(response -> response.thenAccept(
                        done -> ChangeLiteSubscriptions.evicted(done.ext()).forEach(names::remove)))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Ends its subscriptions. Messages that were not acknowledged return to the group when their invisible time ends. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        syncing.cancel();
        try {
            // A broker that misses it removes the subscriptions after a few minutes.
            inTurn(() -> send(LiteSubscription.Action.COMPLETE_REMOVE, List.of(), null))
                    .exceptionally(failure -> null)
                    .join();
        } finally {
            pops.close();
            context.children().remove(this);
        }
    }
}
