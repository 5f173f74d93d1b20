package io.pharos.nameserver.watch;

import io.pharos.base.Clock;
import io.pharos.nameserver.route.RouteQuery;
import io.pharos.protocol.extension.RouteChanged;
import io.pharos.protocol.route.RouteStates;
import io.pharos.remoting.Connection;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One watching connection: its topics, the revision last sent for each, and which may have changed since. At most one
 * push is in flight. Changes during a push are marked, not queued, so a slow reader gets the latest state. Thread-safe.
 */
final class Watcher {
    /** No more topics are added to a push that has reached this size. */
    private static final int PUSH_BYTES = 64 * 1024;

    private final Connection connection;
    private final RouteUpdateCache updates;
    private final PushBudget budget;
    private final WatchCounts counts;
    private final Clock clock;
    private final Map<String, Subscription> subscriptions = new HashMap<>();
    private final Deque<Subscription> dirty = new ArrayDeque<>();
    private boolean pushing;
    private long pushingSinceNanos;
    private boolean waiting;
    private boolean ended;

    Watcher(Connection connection, RouteUpdateCache updates, PushBudget budget, WatchCounts counts, Clock clock) {
        this.connection = connection;
        this.updates = updates;
        this.budget = budget;
        this.counts = counts;
        this.clock = clock;
    }

    Connection connection() {
        return connection;
    }

    synchronized int size() {
        return subscriptions.size();
    }

    /** Returns the query for a topic, or null if the topic is not watched. */
    synchronized @Nullable RouteQuery queryOf(String topic) {
        Subscription known = subscriptions.get(topic);
        return known == null ? null : known.query;
    }

    /**
     * Subscribes to a topic. If it is already watched, the query must be the same as before.
     *
     * @param onCreated receives a new subscription before anything can end it
     * @return null when the connection has ended
     */
    synchronized @Nullable Subscription subscribe(RouteQuery query, Consumer<Subscription> onCreated) {
        if (ended) {
            return null;
        }
        Subscription known = subscriptions.get(query.topic());
        if (known != null) {
            return known;
        }
        Subscription fresh = new Subscription(this, query);
        subscriptions.put(query.topic(), fresh);
        onCreated.accept(fresh);
        return fresh;
    }

    /**
     * Returns the state of a subscribed topic for the watch response.
     *
     * @param knownRevision the revision that the client has; null if it has none
     * @param maxBytes the maximum size of the route in bytes; a larger route is pushed
     * @return null if the route is pushed instead
     */
    synchronized @Nullable RouteUpdate initialState(
            Subscription subscription, @Nullable String knownRevision, int maxBytes) {
        RouteUpdate now = updates.now(subscription.query, knownRevision);
        if (now.state() == RouteStates.State.EXISTS && now.entry().length > maxBytes) {
            subscription.sentRevision = knownRevision;
            mark(subscription);
            return null;
        }
        subscription.sentRevision = now.revision();
        return now;
    }

    /** Removes and returns a subscription; null if the topic is not watched. */
    synchronized @Nullable Subscription unsubscribe(String topic) {
        return subscriptions.remove(topic);
    }

    /** Stops all pushes, and removes and returns the subscriptions. */
    synchronized List<Subscription> end() {
        ended = true;
        List<Subscription> all = List.copyOf(subscriptions.values());
        subscriptions.clear();
        dirty.clear();
        return all;
    }

    /** A topic may have changed; {@link #push} sends it. */
    synchronized void changed(Subscription subscription) {
        if (isCurrent(subscription)) {
            mark(subscription);
        }
    }

    /** Sends the changed routes. If a push is in flight, they are sent after it. */
    void push() {
        ByteBuffer body = begin();
        if (body != null) {
            int bytes = body.remaining();
            budget.take(bytes);
            counts.pushes.increment();
            CompletableFuture<Void> unused = connection
                    .notify(new RouteChanged(body))
                    .whenComplete((done, failure) -> {
                        finished(bytes, failure);
                        push();
                    });
        }
    }

    /** Resumes after waiting for the push budget. */
    void resume() {
        synchronized (this) {
            waiting = false;
        }
        push();
    }

    /** Whether the push in flight has exceeded the timeout. */
    synchronized boolean isStuck(Duration timeout) {
        return pushing && clock.monotonicNanos() - pushingSinceNanos > timeout.toNanos();
    }

    /** Starts the next push and returns its body. Returns null if there is nothing to send or it must wait. */
    private @Nullable ByteBuffer begin() {
        synchronized (this) {
            if (pushing || waiting || dirty.isEmpty()) {
                return null;
            }
            if (budget.hasCapacity()) {
                ByteBuffer body = nextBody();
                pushing = body != null;
                pushingSinceNanos = clock.monotonicNanos();
                return body;
            }
            waiting = true;
        }
        budget.waitFor(this);
        return null;
    }

    private @Nullable ByteBuffer nextBody() {
        List<RouteUpdate> changes = new ArrayList<>(1);
        int bytes = 0;
        while (bytes < PUSH_BYTES && !dirty.isEmpty()) {
            Subscription subscription = dirty.remove();
            subscription.dirty = false;
            if (!isCurrent(subscription)) {
                continue;
            }
            RouteUpdate now = updates.now(subscription.query, subscription.sentRevision);
            if (!now.isUnchanged()) {
                subscription.sentRevision = now.revision();
                changes.add(now);
                bytes += now.entry().length;
            }
        }
        return switch (changes.size()) {
            case 0 -> null;
            case 1 -> changes.get(0).alone().duplicate();
            default ->
                ByteBuffer.wrap(RouteStates.encode(
                        changes.stream().map(RouteUpdate::entry).toList()));
        };
    }

    private void finished(int bytes, @Nullable Throwable failure) {
        synchronized (this) {
            pushing = false;
            if (failure != null) {
                // The update is lost. Only a reconnect, where the client sends its revisions, recovers it.
                ended = true;
                dirty.clear();
            }
        }
        if (failure != null) {
            connection.close();
        }
        budget.release(bytes);
    }

    private void mark(Subscription subscription) {
        if (subscription.dirty) {
            counts.coalesced.increment();
        } else {
            subscription.dirty = true;
            dirty.add(subscription);
        }
    }

    private boolean isCurrent(Subscription subscription) {
        return !ended && subscriptions.get(subscription.query.topic()) == subscription;
    }
}
