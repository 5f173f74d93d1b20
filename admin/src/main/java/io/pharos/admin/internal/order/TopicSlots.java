package io.pharos.admin.internal.order;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.client.internal.Route;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.MoveSlots;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.SlotPlans;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads and moves the slots of one topic. Each move can be repeated after an interruption. Not thread-safe. */
final class TopicSlots {
    /** Covers the lifetime of a producer's route, and a failover. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration ROUTE_TIMEOUT = Duration.ofSeconds(3);

    /** Covers several exchanges between the masters. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);

    private final AdminClient client;
    private final String topic;

    /** What the operation has learned about the cluster, for its further topics. */
    private final Findings findings;

    /** The masters that know slots. */
    private Map<BrokerClient, GetSlots.Status> brokers = Map.of();

    /** The masters that run Apache RocketMQ or an earlier release. */
    private Set<String> unable = Set.of();

    private TopicRoute route = Route.MISSING.source();

    /** Shared by the topics of one operation, so that it waits and warns only once. */
    static final class Findings {
        private final Set<Set<String>> disconnected = new HashSet<>();
        private final Set<String> raisedLevels = new HashSet<>();
    }

    /** Some masters cannot call each other, or one cannot store a topic's first slots. No key has moved. */
    static final class OrderUnavailable extends RuntimeException {
        private static final long serialVersionUID = 1;

        OrderUnavailable(String reason) {
            super(reason);
        }
    }

    TopicSlots(AdminClient client, String topic, Findings findings) {
        this.findings = findings;
        this.client = client;
        this.topic = topic;
        refresh();
    }

    private void refresh() {
        Map<BrokerClient, List<GetSlots.Status>> all = KeyMoves.read(client, topic);
        unable = all.entrySet().stream()
                .filter(on -> on.getValue().isEmpty())
                .map(on -> on.getKey().name())
                .collect(Collectors.toSet());
        brokers = new TreeMap<>(Comparator.comparing(BrokerClient::name));
        all.forEach((broker, own) -> own.forEach(status -> brokers.put(broker, status)));
        Partial<Map<String, Optional<TopicRoute>>> routes = client.gather(
                client.nameServers(),
                address -> client.find(
                        address,
                        new GetRouteInfo(topic, true, false, null),
                        ResponseCode.TOPIC_NOT_EXIST,
                        RouteCodec::decode));
        if (routes.value().isEmpty()) {
            // Without a route, the topic would seem to have no keys to move.
            routes.requireComplete();
        }
        // A name server that has just started may know only some of the brokers.
        route = routes.value().values().stream()
                .flatMap(Optional::stream)
                .max(Comparator.comparingInt(known -> known.queues().size()))
                .orElse(Route.MISSING.source());
    }

    private Stream<GetSlots.Status> statuses() {
        return holders(Set.of()).map(brokers::get);
    }

    private Stream<BrokerClient> holders(Set<String> more) {
        return brokers.keySet().stream()
                .filter(broker -> more.contains(broker.name())
                        || route.queues().stream()
                                .anyMatch(queues -> queues.brokerName().equals(broker.name())));
    }

    private Set<String> running() {
        return holders(Set.of()).map(BrokerClient::name).collect(Collectors.toSet());
    }

    String name() {
        return topic;
    }

    Slots slots() {
        return statuses()
                .map(GetSlots.Status::slots)
                .max(Comparator.comparingLong(Slots::version))
                .orElse(Slots.NONE);
    }

    /** The queues over which producers spread keys without slots, by broker group. */
    Map<String, Integer> routedQueues() {
        return new KeyLayout().update(route, 0);
    }

    /** The same, but a topic that is read-only everywhere keeps the queues of its slots. */
    private Map<String, Integer> usableQueues() {
        return routedQueues().isEmpty() ? new TreeMap<>(slots().queues()) : routedQueues();
    }

    /** Whether keys must move when the writes to some groups stop. */
    boolean needsMoveFrom(Set<String> brokers) {
        Set<String> others = new HashSet<>(routedQueues().keySet());
        others.retainAll(running());
        others.removeAll(brokers);
        return !others.isEmpty() && hasKeysOn(brokers);
    }

    private boolean hasKeysOn(Set<String> brokers) {
        return !Collections.disjoint(brokers, (slots().isFixed() ? slots().queues() : routedQueues()).keySet());
    }

    /** Whether some groups have keys that only a group which is down could take. */
    boolean hasOnlyMissingHeirs(Set<String> brokers) {
        Set<String> routed = routedQueues().keySet();
        return hasKeysOn(brokers)
                && !needsMoveFrom(brokers)
                && !Collections.disjoint(brokers, routed)
                && !brokers.containsAll(routed);
    }

    /** Whether keys may move when the writes to some groups resume. */
    boolean needsMoveTo(Set<String> brokers) {
        Map<String, Integer> routed = routedQueues();
        return !routed.isEmpty()
                && running().stream().anyMatch(broker -> brokers.contains(broker) && !routed.containsKey(broker));
    }

    /** Whether all brokers that have keys or are to get some know slots, and no operator lists the queues in {@code ORDER_TOPIC_CONFIG}. */
    boolean canKeepOrder(Set<String> joining) {
        Set<String> names = new HashSet<>(usableQueues().keySet());
        names.addAll(joining);
        return !usableQueues().isEmpty()
                && serveGrpcAlike(names)
                && Collections.disjoint(unable, names)
                && (slots().version() > 0 || route.orderTopicConf() == null)
                && routedQueues().values().stream().mapToInt(Integer::intValue).sum() <= Slots.MAX_SLOTS;
    }

    /** gRPC producers leave out the groups that do not serve gRPC, so one list of slots would not fit all producers. */
    private boolean serveGrpcAlike(Set<String> names) {
        return client
                        .gather(
                                holders(names)
                                        .filter(broker -> names.contains(broker.name()))
                                        .toList(),
                                broker -> broker.config().number("grpcServerPort") < 0)
                        .value()
                        .values()
                        .stream()
                        .distinct()
                        .count()
                <= 1;
    }

    /**
     * Fixes the keys where they are, so that a change of the route no longer moves them. Returns false if that is impossible; the
     * keys then follow the route.
     */
    boolean fix(Set<String> joining) {
        if (!canKeepOrder(joining)) {
            unfix();
            return false;
        }
        if (!slots().isFixed()) {
            // Slots that could never move would only raise the feature level.
            requireConnected(running(), joining);
            warnOfPresumedOrder();
        }
        if (!slots().isFixed() || !running().containsAll(joining)) {
            move(slots().isFixed() ? slots() : Slots.of(routedQueues(), slots().unified()), joining, List.of());
        }
        return true;
    }

    /** Nothing else would tell an operator why a topic that no group reads in order gets slots. */
    private void warnOfPresumedOrder() {
        List<GetSlots.Readers> readers = statuses()
                .filter(GetSlots.Status::readInOrder)
                .map(GetSlots.Status::readers)
                .toList();
        if (readers.isEmpty() || readers.stream().anyMatch(own -> own.expected().isEmpty())) {
            return;
        }
        Set<Long> expected =
                readers.stream().flatMap(own -> own.expected().stream()).collect(Collectors.toSet());
        readers.forEach(own -> own.started().forEach(expected::remove));
        Set<String> names = new TreeSet<>();
        client.gather(brokers.keySet(), BrokerClient::groups)
                .value()
                .values()
                .forEach(table -> names.addAll(table.keySet()));
        names.removeIf(name -> !expected.contains(GetSlots.Readers.hashOf(name)));
        client.warn("topic " + topic + " gets slots, because a group with order has yet to start and may read it"
                + (names.isEmpty() ? "" : ": " + String.join(", ", names)) + "; see docs/operations/order.md");
    }

    /** Tells the brokers that the keys of a topic without slots are about to move, so that deduplication follows them. */
    void announceMove(Set<String> joining) {
        if (canKeepOrder(joining) && holders(joining).count() > 1) {
            requireConnected(running(), joining);
            move(Slots.of(Map.of(), slots().unified()), joining, List.of());
        }
    }

    /** Lets the keys follow the route, without order. It needs no exchange between the masters. */
    void unfix() {
        if (slots().isFixed()) {
            move(Slots.of(Map.of(), slots().unified()), Set.of(), List.of());
        }
    }

    /** Lets all producers of a topic without messages place keys alike. Any broker may be a gRPC front end, so all must know slots. */
    void unifyNew() {
        var unused = until(ROUTE_TIMEOUT, () -> !route.queues().isEmpty());
        if (slots().version() == 0 && unable.isEmpty() && canKeepOrder(Set.of())) {
            move(Slots.of(Map.of(), true), Set.of(), List.of());
        }
    }

    /** Moves a group's slots to the other writable ones. */
    void leave(String broker, boolean isLost) {
        leave(Set.of(broker), isLost);
    }

    /** The same for several running groups, of which none gets the slots of another. */
    void leave(Set<String> leaving) {
        leave(leaving, false);
    }

    /** Moves the slots of the running groups that accept no writes, if another one does. */
    void leaveReadOnly() {
        Set<String> readOnly = new TreeSet<>(running());
        readOnly.removeAll(routedQueues().keySet());
        if (needsMoveFrom(readOnly)) {
            leave(readOnly);
        }
    }

    private void leave(Set<String> leaving, boolean isLost) {
        if (Collections.disjoint(slots().queues().keySet(), leaving)) {
            return;
        }
        Map<String, Integer> heirs = usableQueues();
        heirs.keySet().retainAll(running());
        heirs.keySet().removeAll(leaving);
        if (heirs.isEmpty()) {
            unfix();
            return;
        }
        Map<String, Integer> queues = new HashMap<>(heirs);
        queues.putAll(slots().queues());
        Slots target = new Slots(0, slots().unified(), slots().runs(), queues);
        for (String broker : new TreeSet<>(leaving)) {
            target = SlotPlans.leave(target, broker, heirs.keySet());
        }
        move(target, Set.of(), isLost ? List.copyOf(leaving) : List.of());
    }

    /** Moves the slots of the groups that have left the route, without order. */
    void leaveMissing() {
        slots().queues().keySet().stream()
                .filter(owner -> route.queues().stream()
                        .noneMatch(queues -> queues.brokerName().equals(owner)))
                .toList()
                .forEach(owner -> leave(owner, true));
    }

    /** Waits briefly until the route has the writable queues of some groups. */
    void awaitRoute(Set<String> changed) {
        Map<String, Integer> expected = new HashMap<>();
        holders(changed)
                .filter(broker -> changed.contains(broker.name()))
                .forEach(broker -> broker.topics(Set.of(topic)).values().stream()
                        .filter(config -> Permissions.canWrite(config.permission()) && config.writeQueues() > 0)
                        .forEach(config -> expected.put(broker.name(), config.writeQueues())));
        // A group that is drained or fenced never appears, and gets no slots.
        var unused = until(ROUTE_TIMEOUT, () -> routedQueues().entrySet().containsAll(expected.entrySet()));
    }

    /** Gives slots to the groups and queues of the route that have none. */
    void useRoutedQueues() {
        Map<String, Integer> wanted = new TreeMap<>(slots().queues());
        wanted.putAll(routedQueues());
        if (!wanted.entrySet().containsAll(slots().queues().entrySet())
                && running().containsAll(wanted.keySet())) {
            rebalance(wanted);
        }
        wanted.forEach((broker, queues) -> {
            if (!slots().queues().containsKey(broker) && running().contains(broker)) {
                move(SlotPlans.join(slots(), broker, queues, running()), Set.of(), List.of());
            }
        });
    }

    /** Takes the slots from the queues that are about to be closed, and waits until no producer uses them. */
    void shrinkTo(Map<String, Integer> counts) {
        long before = slots().version();
        boolean staysWritable = routedQueues().keySet().stream().anyMatch(broker -> counts.getOrDefault(broker, 1) > 0);
        if (staysWritable) {
            leave(counts.keySet().stream()
                    .filter(broker -> counts.getOrDefault(broker, 0) == 0)
                    .collect(Collectors.toSet()));
        }
        Map<String, Integer> kept = new TreeMap<>(slots().queues());
        kept.replaceAll((broker, count) ->
                counts.getOrDefault(broker, 0) == 0 ? count : Math.min(count, counts.getOrDefault(broker, 0)));
        if (!kept.equals(slots().queues())) {
            rebalance(kept);
        }
        if (slots().version() > before) {
            await(GetSlots.Phase.SETTLED);
        }
    }

    /** Gives each queue one slot. */
    void rebalance(Map<String, Integer> queues) {
        SlotPlans.rebalance(slots(), queues, hasRoutedProducers()).forEach(step -> move(step, Set.of(), List.of()));
    }

    /** See {@link ReleaseSlots}. */
    void release(String source) {
        requireConfirmed();
        holders(Set.of())
                .filter(broker -> !broker.name().equals(source))
                .forEach(broker -> broker.call(new ReleaseSlots(topic, source)));
    }

    private void requireConfirmed() {
        Survey.of(client, Scope.ALL, BrokerClient::ref)
                .members()
                .requireConfirmed(holders(Set.of()).toList());
    }

    private boolean hasRoutedProducers() {
        return statuses().anyMatch(status -> status.producers().contains(GetSlots.Placement.ROUTE));
    }

    private void move(Slots target, Set<String> joining, List<String> lost) {
        requireConfirmed();
        Slots from = slots();
        if (from.version() == 0) {
            warnOfLevel(joining);
            try {
                holders(joining).forEach(broker -> broker.call(new ReleaseSlots(topic, ReleaseSlots.ALL)));
            } catch (AdminException refused) {
                throw new OrderUnavailable(String.valueOf(refused.getMessage()));
            }
        }
        await(GetSlots.Phase.SETTLED);
        SlotMove move = new SlotMove(from, target.after(from, client.clock().wallMillis()), hasRoutedProducers(), lost);
        Set<String> participants = move.participants();
        lost.forEach(participants::remove);
        requireConnected(participants, Set.of());
        holders(joining).forEach(broker -> broker.call(MoveSlots.of(topic, move)));
        refresh();
        await(GetSlots.Phase.OPEN);
    }

    private void warnOfLevel(Set<String> joining) {
        List<String> rising = holders(joining)
                .filter(broker -> findings.raisedLevels.add(broker.name()))
                .filter(broker -> requireNonNullElse(broker.runtime().featureLevel(), 0) < Slots.FEATURE_LEVEL)
                .map(BrokerClient::name)
                .toList();
        if (!rising.isEmpty()) {
            client.warn("placing the keys of topic " + topic + " raises the feature level of "
                    + String.join(", ", rising) + " to " + Slots.FEATURE_LEVEL
                    + ", so Pharos 1.2 can no longer run there; see docs/operations/upgrade.md");
        }
    }

    /** A move that the brokers could not finish would stop the sends of its keys. No route lists the joining groups yet, so nobody calls them. */
    private void requireConnected(Set<String> participants, Set<String> joining) {
        if (!running().containsAll(participants)) {
            throw AdminException.rejected("the keys of topic " + topic + " cannot move in order unless all of "
                    + participants + " run; start them, or run 'pharos topic rebalance " + topic + " --give-up-order'");
        }
        Set<String> all = new TreeSet<>(participants);
        all.addAll(joining);
        boolean isConnected = until(
                findings.disconnected.contains(all) ? Duration.ofMillis(1) : CONNECT_TIMEOUT,
                () -> brokers.entrySet().stream()
                        .filter(on -> all.contains(on.getKey().name()))
                        .allMatch(on -> participants.stream()
                                .allMatch(peer -> peer.equals(on.getKey().name())
                                        || on.getValue().peers().contains(peer))));
        if (!isConnected) {
            findings.disconnected.add(all);
            throw new OrderUnavailable(
                    "the masters of " + all + " cannot call each other; check their brokerAllow and their credential");
        }
    }

    private void await(GetSlots.Phase phase) {
        poll(
                TIMEOUT,
                () -> statuses()
                        .allMatch(status -> status.slots().version() < slots().version()
                                || status.phase().compareTo(phase) >= 0),
                "an unfinished move continues by itself once all its brokers run; see 'pharos doctor', and run the command again");
    }

    private void poll(Duration timeout, BooleanSupplier condition, String problem) {
        if (!until(timeout, condition)) {
            throw AdminException.rejected("the keys of topic " + topic + " have not moved: " + problem);
        }
    }

    private boolean until(Duration timeout, BooleanSupplier condition) {
        return condition.getAsBoolean()
                || client.poller().until(timeout, () -> {
                    refresh();
                    return condition.getAsBoolean();
                });
    }
}
