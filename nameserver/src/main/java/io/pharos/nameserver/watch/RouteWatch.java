package io.pharos.nameserver.watch;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.nameserver.route.RouteQuery;
import io.pharos.nameserver.route.RouteSource;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.RouteStates;
import io.pharos.protocol.route.WatchList;
import io.pharos.remoting.CloseCause;
import io.pharos.remoting.Connection;
import io.pharos.remoting.ConnectionListener;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies connections of changes to the routes that they watch.
 *
 * <p>A change marks its topic, and all watchers of marked topics are sent the current state. This happens immediately
 * after a quiet period, otherwise at the end of the coalescing interval. No change is lost: a subscription is added
 * before its first state is read, and a change is published before its watchers are looked up.
 *
 * <p>{@link #watch} and {@link #unwatch} can be slow and must be called from a single thread. All other methods are
 * thread-safe and may be called on an event loop or the route writer.
 */
public final class RouteWatch implements ConnectionListener {
    private static final Logger LOG = LoggerFactory.getLogger(RouteWatch.class);

    /** The measured approximate memory of a watched topic. */
    private static final long TOPIC_BYTES = 200;

    /** The maximum bytes of routes in the response to a watch request. The remaining routes are pushed. */
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final RouteSource source;
    private final WatchLimits limits;
    private final Clock clock;
    private final Scheduler scheduler;
    private final RouteUpdateCache updates;
    private final PushBudget budget;
    private final WatchCounts counts = new WatchCounts();
    private final LogLimiter stuckLines;
    private final ConcurrentMap<Long, Watcher> watchers = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, WatchedTopic> topics = new ConcurrentHashMap<>();
    private final AtomicInteger subscriptions = new AtomicInteger();
    private final AtomicLong heldBytes = new AtomicLong();
    private final Queue<WatchedTopic> changed = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile long lastFlushNanos;

    /**
     * Creates it without watchers.
     *
     * @param source supplies the routes; its owner must call {@link #changed} after each change
     * @param maxCacheBytes the maximum size of the cache of encoded updates
     * @param scheduler runs the coalesced pushes
     */
    public RouteWatch(RouteSource source, WatchLimits limits, long maxCacheBytes, Clock clock, Scheduler scheduler) {
        this.source = source;
        this.limits = limits;
        this.clock = clock;
        this.stuckLines = new LogLimiter(clock, "watching connections that were closed", Duration.ofSeconds(10), 20);
        this.scheduler = scheduler;
        this.updates = new RouteUpdateCache(source, maxCacheBytes);
        this.budget = new PushBudget(limits.pendingBytes());
        this.lastFlushNanos = clock.monotonicNanos() - limits.coalescing().toNanos();
    }

    /** The maximum number of topics in a watch list. */
    public int maxTopics() {
        return limits.topicsPerConnection();
    }

    /** Counts a watch list that is too long and returns the error for it. */
    public RequestFailed tooManyTopics() {
        counts.refused.increment();
        return new RequestFailed(
                ResponseCode.SYSTEM_ERROR,
                "WATCH_ROUTES refused: a connection may watch " + limits.topicsPerConnection()
                        + " topics; watch the others over a further connection or raise watchMaxTopicsPerConnection");
    }

    /**
     * Subscribes a connection to topics, or changes the queries of its existing subscriptions. Either all topics are
     * accepted or none.
     *
     * @param list the topic names and the revisions that the client has
     * @param queryFor returns the query for a topic, always the same one for the same name
     * @return the response body with the route states; those that do not fit are pushed
     * @throws RequestFailed if the list is rejected; the message says why
     */
    public byte[] watch(Connection connection, WatchList list, Function<String, RouteQuery> queryFor) {
        list.topics().keySet().forEach(this::check);
        if (list.topics().isEmpty()) {
            return RouteStates.encode(List.of());
        }
        admit(watchers.get(connection.id()), list.topics().keySet(), queryFor);
        Watcher watcher = watcherOf(connection);
        int remainingBytes = MAX_RESPONSE_BYTES;
        boolean pushed = false;
        List<byte[]> states = new ArrayList<>(list.topics().size());
        for (Map.Entry<String, Optional<String>> topic : list.topics().entrySet()) {
            RouteQuery query = queryFor.apply(canonical(topic.getKey()));
            RouteQuery before = watcher.queryOf(query.topic());
            if (before != null && !before.equals(query)) {
                detach(query.topic(), watcher.unsubscribe(query.topic()));
            }
            Subscription subscription = watcher.subscribe(query, this::attach);
            if (subscription == null) {
                break;
            }
            RouteUpdate now =
                    watcher.initialState(subscription, topic.getValue().orElse(null), remainingBytes);
            if (now == null) {
                pushed = true;
            } else {
                states.add(now.entry());
                remainingBytes -= now.state() == RouteStates.State.EXISTS ? now.entry().length : 0;
            }
        }
        if (!connection.isOpen()) {
            end(watcher);
        } else if (pushed) {
            // Delay the push, so that the response is likely to arrive first.
            scheduler.schedule(limits.coalescing(), watcher::push);
        }
        return RouteStates.encode(states);
    }

    /** Unsubscribes a connection from topics. Topics that it does not watch are ignored. */
    public void unwatch(Connection connection, Collection<String> names) {
        Watcher watcher = watchers.get(connection.id());
        if (watcher != null) {
            for (String name : names) {
                detach(name, watcher.unsubscribe(name));
            }
        }
    }

    /** Unsubscribes a connection from all topics. */
    public void unwatchAll(Connection connection) {
        Watcher watcher = watchers.remove(connection.id());
        if (watcher != null) {
            end(watcher);
        }
    }

    @Override
    public void closed(Connection connection, CloseCause cause) {
        unwatchAll(connection);
    }

    /** Reports that a topic's route may have changed. Call it after the change is visible. */
    public void changed(String topic) {
        WatchedTopic watched = topics.get(topic);
        if (watched == null) {
            return;
        }
        if (watched.markChanged()) {
            changed.add(watched);
        } else {
            counts.coalesced.increment();
        }
        if (scheduled.compareAndSet(false, true)) {
            scheduler.schedule(untilNextFlush(), this::flush);
        }
    }

    /** Closes the connections of clients that do not read their pushes. Call it periodically. */
    public void closeStuck() {
        for (Watcher watcher : watchers.values()) {
            if (watcher.isStuck(limits.patience())) {
                counts.stuck.increment();
                if (stuckLines.allows()) {
                    LOG.info(
                            "watching connection closed peer=[{}] reason=[a push was not taken for {} s]",
                            Quoted.bounded(watcher.connection().peer()),
                            limits.patience().toSeconds());
                }
                watcher.connection().close();
            }
        }
    }

    /** The number of watching connections. */
    public int watchers() {
        return watchers.size();
    }

    /** The number of subscriptions, that is, pairs of connection and topic. */
    public int subscriptions() {
        return subscriptions.get();
    }

    /** The estimated memory of all subscriptions and watched topics, in bytes. */
    public long heldBytes() {
        return heldBytes.get();
    }

    /** The total number of pushes. */
    public long pushes() {
        return counts.pushes.sum();
    }

    /** The total number of changes that were coalesced into another push. */
    public long coalesced() {
        return counts.coalesced.sum();
    }

    /** The total number of watch lists rejected for exceeding a limit. */
    public long refused() {
        return counts.refused.sum();
    }

    /** The total number of connections closed for not reading a push. */
    public long stuck() {
        return counts.stuck.sum();
    }

    /** The bytes of pushes not yet written to sockets. */
    public long pendingBytes() {
        return budget.pending();
    }

    private Duration untilNextFlush() {
        long waited = clock.monotonicNanos() - lastFlushNanos;
        return Duration.ofNanos(Math.max(0, limits.coalescing().toNanos() - waited));
    }

    private void flush() {
        lastFlushNanos = clock.monotonicNanos();
        scheduled.set(false);
        Set<Watcher> touched = new LinkedHashSet<>();
        for (WatchedTopic watched = changed.poll(); watched != null; watched = changed.poll()) {
            watched.clearChanged();
            for (Subscription subscription : watched.subscriptions()) {
                subscription.watcher().changed(subscription);
                touched.add(subscription.watcher());
            }
        }
        if (source.isRemoved()) {
            // The clients keep their complete routes, and move to another name server.
            watchers.values().forEach(watcher -> watcher.connection().close());
        } else {
            touched.forEach(Watcher::push);
        }
    }

    private void check(String topic) {
        String problem = Names.registeredTopicProblem(topic);
        if (problem != null) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "WATCH_ROUTES refused: " + problem);
        }
        if (!source.isReady(topic)) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "name server not ready");
        }
    }

    private Watcher watcherOf(Connection connection) {
        return watchers.computeIfAbsent(connection.id(), id -> new Watcher(connection, updates, budget, counts, clock));
    }

    /** Rejects a watch list that would exceed a limit. */
    private void admit(@Nullable Watcher watcher, Set<String> names, Function<String, RouteQuery> queryFor) {
        int fresh = 0;
        long bytes = heldBytes.get();
        for (String name : names) {
            RouteQuery before = watcher == null ? null : watcher.queryOf(name);
            fresh += before == null ? 1 : 0;
            bytes += Subscription.bytes(queryFor.apply(name)) - (before == null ? 0 : Subscription.bytes(before));
            bytes += topics.containsKey(name) ? 0 : topicBytes(name);
        }
        if ((watcher == null ? 0 : watcher.size()) + fresh > limits.topicsPerConnection()) {
            throw tooManyTopics();
        }
        if (subscriptions.get() + fresh > limits.subscriptions()) {
            throw limitExceeded(limits.subscriptions() + " topics", "watchMaxSubscriptions");
        }
        if (bytes > limits.bytes()) {
            throw limitExceeded("what fits " + limits.bytes() + " bytes", "watchMaxBytes");
        }
    }

    private RequestFailed limitExceeded(String bound, String key) {
        counts.refused.increment();
        return new RequestFailed(
                ResponseCode.SYSTEM_ERROR,
                "WATCH_ROUTES refused: all connections together may watch " + bound + "; poll instead, or raise "
                        + key);
    }

    private static long topicBytes(String name) {
        return TOPIC_BYTES + name.length();
    }

    private void end(Watcher watcher) {
        watchers.remove(watcher.connection().id(), watcher);
        for (Subscription subscription : watcher.end()) {
            detach(subscription.query.topic(), subscription);
        }
    }

    private String canonical(String topic) {
        WatchedTopic watched = topics.get(topic);
        return watched == null ? topic : watched.name();
    }

    private void attach(Subscription subscription) {
        subscriptions.incrementAndGet();
        heldBytes.addAndGet(Subscription.bytes(subscription.query));
        topics.compute(subscription.query.topic(), (name, known) -> {
            WatchedTopic watched = known;
            if (watched == null) {
                watched = new WatchedTopic(name);
                heldBytes.addAndGet(topicBytes(name));
            }
            watched.add(subscription);
            return watched;
        });
    }

    private void detach(String topic, @Nullable Subscription subscription) {
        if (subscription == null) {
            return;
        }
        subscriptions.decrementAndGet();
        heldBytes.addAndGet(-Subscription.bytes(subscription.query));
        topics.computeIfPresent(topic, (name, watched) -> {
            if (!watched.remove(subscription)) {
                return watched;
            }
            heldBytes.addAndGet(-topicBytes(name));
            return null;
        });
    }
}
