package io.pharos.broker.frontend.send;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.BrokerEndpoints;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.message.MessageKind;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Chooses the broker and queue of each message that a producer sends. Thread-safe. */
public final class SendTargets {
    private static final Duration LAYOUT_LIFETIME = Duration.ofMinutes(10);
    private static final int MAX_LAYOUTS = 10_000;

    /** Longer than a forwarded request's timeout, so that a client's own retry goes elsewhere. */
    private static final Duration AVOID_TIME = Duration.ofSeconds(5);

    private final BrokerCore core;
    private final String ownName;
    private final BrokerEndpoints endpoints;
    private final Brokers brokers;
    private final Placement placement;
    private final LoadingCache<String, KeyLayout> layouts;

    /** The broker groups that could not be reached lately. */
    private final Cache<String, Boolean> failed;

    /**
     * Where the messages of one call can go.
     *
     * @param own null if this broker does not have the topic
     * @param excluded brokers that the front end's consumers cannot use; empty if all messages stay on this broker
     */
    record Candidates(String topic, @Nullable TopicConfig own, Optional<TopicRoute> route, Set<String> excluded) {}

    /** Knows no topic yet. */
    public SendTargets(BrokerCore core, Brokers brokers, BrokerEndpoints endpoints, Placement placement) {
        this.placement = placement;
        this.core = core;
        this.endpoints = endpoints;
        ownName = brokers.ownName();
        this.brokers = brokers;
        failed = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(core.clock()::monotonicNanos)
                .expireAfterWrite(AVOID_TIME)
                .maximumSize(MAX_LAYOUTS)
                .build();
        layouts = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(core.clock()::monotonicNanos)
                .expireAfterAccess(LAYOUT_LIFETIME)
                .maximumSize(MAX_LAYOUTS)
                .build(topic -> new KeyLayout());
    }

    /** {@code hasKeys} is whether a message of the call has an ordering key, or {@link #isPinned is pinned}. */
    CompletableFuture<Candidates> candidates(String topic, @Nullable TopicConfig own, boolean hasKeys) {
        boolean needsRoute = hasKeys || own == null;
        // After a pause, a key must not follow an old route once more, and then overtake that message.
        CompletableFuture<Optional<TopicRoute>> recent = brokers.recentRoute(topic);
        return (needsRoute ? recent.thenCompose(refreshed -> core.cluster().cachedRoute(topic)) : recent)
                .thenCompose(route -> {
                    Candidates all = new Candidates(topic, own, route, Set.of());
                    return needsRoute || isSpread(all) ? withExclusions(all) : CompletableFuture.completedFuture(all);
                })
                .thenCompose(found ->
                        needsRoute && found.route.isPresent() && writable(found).isEmpty()
                                ? withFreshRoute(found)
                                : CompletableFuture.completedFuture(found));
    }

    /** A cached route can still have the fence of one group, while the next one has stopped already. */
    private CompletableFuture<Candidates> withFreshRoute(Candidates cached) {
        return core.cluster()
                .route(cached.topic)
                .exceptionally(unreachable -> cached.route)
                .thenCompose(route -> withExclusions(
                        new Candidates(cached.topic, cached.own, route.or(() -> cached.route), Set.of())));
    }

    private CompletableFuture<Candidates> withExclusions(Candidates all) {
        return all.route.isEmpty()
                ? CompletableFuture.completedFuture(all)
                : endpoints
                        .excludedFrom(all.route.get(), all.topic)
                        .thenApply(excluded -> new Candidates(all.topic, all.own, all.route, excluded));
    }

    /** Remembers the brokers of a route that a client has asked for, in case one is gone by its first send. */
    public void routeQueried(String topic, TopicRoute route, Set<String> excluded) {
        layouts.get(topic).update(route, excluded, false, core.clock().monotonicNanos());
    }

    /** The queue of a key, by these slots. */
    record Keyed(MessageQueue queue, Slots slots, boolean byJumpHash) {}

    /** Whether a message's timer name or idempotency key ties it to one broker group, also while that is down. */
    boolean isPinned(PreparedMessage message) {
        return message.timerName() != null || (placement.followsJavaClient() && message.idempotencyKey() != null);
    }

    /** Where a message without a key goes. A repeat goes where the first message went, so that deduplication finds it. */
    MessageQueue of(PreparedMessage message, Candidates candidates) {
        if (isPinned(message)) {
            List<String> groups = layout(message, candidates).stream()
                    .filter(queues -> queues.writeQueues() > 0)
                    .map(QueueData::brokerName)
                    .toList();
            String name = message.timerName();
            String group = name != null
                    ? TimerNames.homeOf(name, groups)
                    : KeyLayout.groupOfIdempotencyKey(message.identity().hashCode(), groups);
            if (group == null) {
                throw noQueue(candidates);
            }
            return new MessageQueue(candidates.topic, group, -1);
        }
        if (candidates.own != null
                && (!isSpread(candidates) || writable(candidates).isEmpty())) {
            return new MessageQueue(candidates.topic, ownName, -1);
        }
        MessageQueue queue = choose(
                reachable(writable(candidates)), candidates, count -> placement.indexOf(message.identity(), count));
        return new MessageQueue(candidates.topic, queue.brokerName(), -1);
    }

    /**
     * The queue id of the request is ignored, because clients hash message groups differently. The jump hash is the formula of
     * Apache RocketMQ's proxy, so order holds across a migration. The remainder is that of all other producers.
     */
    Keyed ofKey(String key, PreparedMessage message, Candidates candidates) {
        List<QueueData> routed = layout(message, candidates);
        Slots slots = layouts.get(candidates.topic).slots();
        Slots listed = slots.isFixed() || !placement.followsJavaClient() ? slots : listedIn(candidates.route);
        List<QueueData> queues = listed.isFixed() && !(routed.isEmpty() && isReadOnly(candidates))
                ? listed.runs().stream()
                        .map(run -> new QueueData(run.broker(), 0, run.count(), Permission.WRITE, 0))
                        .toList()
                : routed;
        boolean byJumpHash = !slots.unified() && !placement.followsJavaClient();
        // A group with slots serves gRPC, although this broker may not have noticed that since its restart.
        return new Keyed(
                choose(
                        queues,
                        slots.isFixed() || placement.followsJavaClient()
                                ? new Candidates(candidates.topic, candidates.own, candidates.route, Set.of())
                                : candidates,
                        count -> byJumpHash || message.kind() == MessageKind.LITE
                                ? LiteTopics.queueIndex(key.hashCode(), count)
                                : Math.abs(key.hashCode() % count)),
                slots,
                byJumpHash);
    }

    /** The queues that an operator has listed in {@code ORDER_TOPIC_CONFIG}. */
    private static Slots listedIn(Optional<TopicRoute> route) {
        try {
            return route.map(TopicRoute::orderTopicConf)
                    .map(list -> Slots.parse("0 true " + list))
                    .orElse(Slots.NONE);
        } catch (IllegalArgumentException | RequestFailed malformed) {
            return Slots.NONE;
        }
    }

    /** Whether the route stops the writes to the whole topic, as after its fence. */
    private static boolean isReadOnly(Candidates candidates) {
        return candidates
                .route
                .filter(route -> route.queues().stream().allMatch(queues -> KeyLayout.writable(queues) == 0))
                .isPresent();
    }

    /** See {@link KeyLayout#follow}. */
    void follow(String topic, String remark) {
        layouts.get(topic).follow(remark);
    }

    private MessageQueue choose(List<QueueData> queues, Candidates candidates, IntUnaryOperator indexAmong) {
        String topic = candidates.topic;
        int count = queues.stream().mapToInt(QueueData::writeQueues).sum();
        if (count == 0) {
            throw noQueue(candidates);
        }
        int index = indexAmong.applyAsInt(count);
        int broker = 0;
        while (index >= queues.get(broker).writeQueues()) {
            index -= queues.get(broker++).writeQueues();
        }
        String name = queues.get(broker).brokerName();
        if (candidates.excluded.contains(name)) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "broker[" + name + "] keeps this message's order, and does not serve " + brokers.protocol()
                            + " now; try again");
        }
        return new MessageQueue(topic, name, index);
    }

    private RequestFailed noQueue(Candidates candidates) {
        String topic = "topic[" + candidates.topic + "]";
        if (placement.followsJavaClient() && core.cluster().hasOutage(candidates.topic)) {
            return new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    topic + " has no writable queue, and a broker group or every name server is down");
        }
        return candidates.route.isEmpty()
                ? new RequestFailed(ResponseCode.TOPIC_NOT_EXIST, topic + " has no route; create it first")
                : new RequestFailed(
                        ResponseCode.NO_PERMISSION,
                        topic + " has no writable queue on a broker that serves " + brokers.protocol());
    }

    /** Messages without a key avoid a broker group for some seconds. */
    void unreachable(String brokerName) {
        failed.put(brokerName, true);
    }

    boolean isUnreachable(String brokerName) {
        return failed.getIfPresent(brokerName) != null;
    }

    /** All of them if none is reachable. */
    private List<QueueData> reachable(List<QueueData> writable) {
        List<QueueData> reachable = writable.stream()
                .filter(queues -> !isUnreachable(queues.brokerName()))
                .toList();
        return reachable.isEmpty() ? writable : reachable;
    }

    /** Another writable broker than the one that has refused a message, if there is one. */
    CompletableFuture<Optional<MessageQueue>> other(MessageQueue refused, Candidates candidates) {
        return withExclusions(candidates).thenApply(usable -> {
            List<MessageQueue> others = reachable(writable(usable)).stream()
                    .map(queues -> new MessageQueue(refused.topic(), queues.brokerName(), -1))
                    .filter(queue -> !queue.brokerName().equals(refused.brokerName()))
                    .toList();
            return others.isEmpty()
                    ? Optional.empty()
                    : Optional.of(others.get(ThreadLocalRandom.current().nextInt(others.size())));
        });
    }

    private List<QueueData> layout(PreparedMessage message, Candidates candidates) {
        TopicConfig own = candidates.own;
        QueueData ownQueues = own == null ? null : new QueueData(ownName, 0, own.writeQueues(), own.permission(), 0);
        if (ownQueues != null && !core.cluster().hasNameServers()) {
            return List.of(ownQueues);
        }
        if (candidates.route.isEmpty()) {
            return List.of();
        }
        TopicRoute route = candidates.route.get();
        SortedMap<String, Integer> layout = layouts.get(candidates.topic)
                .update(
                        route,
                        placement.followsJavaClient() ? Set.of() : candidates.excluded,
                        message.kind() == MessageKind.LITE,
                        core.clock().monotonicNanos());
        // After a restart, this broker serves before the name servers list it.
        boolean isUnlisted =
                route.queues().stream().noneMatch(queues -> queues.brokerName().equals(ownName));
        if (ownQueues != null && isUnlisted) {
            layout.putIfAbsent(ownName, KeyLayout.writable(ownQueues));
        } else if (ownQueues != null && ownQueues.writeQueues() > 0) {
            // The route can be a second old, and name queues that this broker no longer has.
            layout.replace(ownName, ownQueues.writeQueues());
        }
        return layout.entrySet().stream()
                .map(group -> new QueueData(group.getKey(), 0, group.getValue(), Permission.WRITE, 0))
                .toList();
    }

    private static List<QueueData> writable(Candidates candidates) {
        return candidates.route.stream()
                .flatMap(route -> route.queues().stream().filter(queues -> isWritable(candidates, route, queues)))
                .sorted(Comparator.comparing(QueueData::brokerName))
                .toList();
    }

    private static boolean isWritable(Candidates candidates, TopicRoute route, QueueData queues) {
        return queues.writeQueues() > 0
                && (queues.permission() & Permission.WRITE) != 0
                && Brokers.masterOf(route, queues.brokerName()).isPresent()
                && !candidates.excluded.contains(queues.brokerName());
    }

    /** Whether this broker chooses the broker group. Otherwise the client has, by the endpoint that it called. */
    private boolean isSpread(Candidates candidates) {
        return isBypassed(candidates)
                || (placement.spreads()
                        && candidates
                                .route
                                .filter(route -> route.queues().size() > 1)
                                .isPresent());
    }

    /** Whether the route sends writes past this broker, as after a fence. The Go and Rust SDKs ignore that. */
    private boolean isBypassed(Candidates candidates) {
        if (candidates.route.isEmpty()) {
            return false;
        }
        TopicRoute route = candidates.route.get();
        boolean listed = false;
        boolean otherWritable = false;
        for (QueueData queues : route.queues()) {
            boolean own = queues.brokerName().equals(ownName);
            boolean writable = isWritable(candidates, route, queues);
            if (own && writable) {
                return false;
            }
            listed |= own;
            otherWritable |= writable;
        }
        return listed && otherWritable;
    }
}
