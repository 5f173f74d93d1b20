package io.pharos.admin.internal.order;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.client.internal.Route;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.Detour;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.LimitSlots;
import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.order.MoveSlots;
import io.pharos.protocol.internal.order.QueueOffer;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.order.WantedSlots;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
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
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A command's view of the slots of one topic. Each step can be repeated after an interruption. Not thread-safe. */
final class TopicSlots {
    /** Covers the steps of two moves, and a failover. */
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration ROUTE_TIMEOUT = Duration.ofSeconds(3);

    /** Covers several exchanges between the masters. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);

    private final AdminClient client;
    private final String topic;

    /** What the operation has learned about the cluster, for its further topics. */
    private final Findings findings;

    private SlotSurvey survey = new SlotSurvey(Map.of());

    /** The masters that know slots. */
    private Map<BrokerClient, GetSlots.Status> brokers = Map.of();

    /** The masters that run Apache RocketMQ. */
    private Set<String> unable = Set.of();

    private TopicRoute route = Route.MISSING.source();

    /** When the keys were last seen in a queue beyond the limits, in monotonic nanoseconds. */
    private @Nullable Long usedNanos;

    /** What a command waits for. Keys that cannot move count as arrived. */
    enum Goal {
        /** The keys have left the queues beyond the limits. */
        LEFT,
        /** No producer uses those queues any longer. */
        UNUSED,
        /** The last step has begun, so the keys go where they belong. */
        MOVED
    }

    /** Shared by the topics of one operation, so that it waits and warns only once. */
    static final class Findings {
        private final Set<Set<String>> disconnected = new HashSet<>();
        private final Set<String> raisedLevels = new HashSet<>();
        private final Set<String> topics = new HashSet<>();

        boolean isFirstLookAt(String topic) {
            return topics.add(topic);
        }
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
        survey = SlotSurvey.read(client, topic);
        brokers = survey.of(topic);
        unable = new HashSet<>(survey.brokers());
        brokers.keySet().forEach(broker -> unable.remove(broker.name()));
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
        Set<String> routed = routedQueues().keySet();
        return !brokers.containsAll(routed)
                && !(Collections.disjoint(brokers, routed) && Collections.disjoint(brokers, slots().owners()));
    }

    /** Whether late messages may still enter a group's queues, or ordered groups are about to finish them. */
    boolean hasJustLeft(String broker) {
        return slots().isFixed()
                && ((!isAtLeast(GetSlots.Phase.SETTLED)
                                && previous()
                                        .map(from -> from.owners().contains(broker))
                                        .orElse(true))
                        || statuses()
                                .flatMap(status -> status.waits().stream())
                                .anyMatch(wait ->
                                        wait.source().broker().equals(broker) && wait.seconds() < 2 * routeSeconds()));
    }

    boolean holdsGroups(Limits limits) {
        WantedSlots wanted = wanted(limits);
        return wanted.gathers() || wanted.waitsForBacklog();
    }

    /** Whether keys may move when the writes to some groups resume. */
    boolean needsMoveTo(Set<String> brokers) {
        Map<String, Integer> routed = routedQueues();
        return slots().isFixed()
                ? !slots().owners().containsAll(brokers) || routed.isEmpty()
                : !routed.isEmpty()
                        && running().stream()
                                .anyMatch(broker -> brokers.contains(broker) && !routed.containsKey(broker));
    }

    /** Whether a group that has slots now runs Apache RocketMQ. */
    boolean hasOwnerWithoutSlots() {
        return !Collections.disjoint(unable, slots().owners());
    }

    /** The groups that have slots, and have left the route. */
    Set<String> missingOwners() {
        Set<String> missing = slots().owners();
        route.queues().forEach(queues -> missing.remove(queues.brokerName()));
        return missing;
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

    /** Fixes the keys where they are, and tells the joining groups. Call it only if {@link #canKeepOrder}. */
    void fix(Set<String> joining) {
        Set<String> movers = new TreeSet<>(routedQueues().keySet());
        movers.addAll(slots().owners());
        movers.retainAll(running());
        // Slots that could never move would only raise the feature level.
        requireConnected(movers, joining);
        if (!slots().isFixed()) {
            warnOfPresumedOrder();
            Set<String> down = new TreeSet<>(routedQueues().keySet());
            down.removeAll(running());
            if (!down.isEmpty()) {
                client.warn("topic " + topic + " gets its first slots without " + String.join(", ", down)
                        + "; start that while another broker group runs, or newer messages can overtake older ones");
            }
            record(own -> own.isFixed() ? own : Slots.of(routedQueues(), own.unified()), joining);
        } else if (!running().containsAll(joining)) {
            // This move must not cross one that the masters begin.
            if (!until(TIMEOUT, () -> advance(Limits.NONE, Goal.MOVED) && isAtLeast(GetSlots.Phase.SETTLED))) {
                throw unfinished();
            }
            record(own -> own, joining);
        }
    }

    /** Nothing else would tell an operator why a topic that no group reads in order gets slots. */
    private void warnOfPresumedOrder() {
        Set<Long> expected = survey.newGroups(statuses());
        if (expected.isEmpty()
                || statuses()
                        .anyMatch(own ->
                                own.readInOrder() && own.readers().expected().isEmpty())) {
            return;
        }
        Set<String> names = MovePreview.namesOf(client, brokers.keySet(), expected);
        client.warn("topic " + topic + " gets slots, because a group with order has yet to start and may read it"
                + (names.isEmpty() ? "" : ": " + String.join(", ", names)) + "; see docs/operations/order.md");
    }

    /** Tells the brokers that the keys of a topic without slots are about to move, so that deduplication follows them. */
    void announceMove(Set<String> joining) {
        if (canKeepOrder(joining) && holders(joining).count() > 1) {
            requireConnected(running(), joining);
            record(own -> own, joining);
        }
    }

    /** Lets the keys follow the route, without order. It needs no exchange between the masters. */
    void unfix() {
        if (slots().isFixed()) {
            record(Slots::ended, Set.of());
        }
    }

    /** Lets all producers of a topic without messages place keys alike. Any broker may be a gRPC front end, so all must know slots. */
    void unifyNew() {
        var unused = until(ROUTE_TIMEOUT, () -> !route.queues().isEmpty());
        if (slots().version() == 0 && unable.isEmpty() && canKeepOrder(Set.of())) {
            record(own -> own.version() == 0 ? Slots.of(Map.of(), true) : own, Set.of());
        }
    }

    /** Waits briefly until the route has the writable queues of some groups. */
    void awaitRoute(Set<String> changed) {
        refresh();
        Map<String, Integer> expected = new HashMap<>();
        holders(changed)
                .filter(broker -> changed.contains(broker.name()))
                .forEach(broker -> broker.topics(Set.of(topic)).values().stream()
                        .filter(config -> Permissions.canWrite(config.permission()) && config.writeQueues() > 0)
                        .forEach(config -> expected.put(broker.name(), config.writeQueues())));
        // A group that is drained or fenced never appears, and gets no slots.
        var unused = until(ROUTE_TIMEOUT, () -> routedQueues().entrySet().containsAll(expected.entrySet()));
    }

    WantedSlots wanted(Limits limits) {
        Map<String, QueueOffer> offers = new HashMap<>();
        brokers.forEach((broker, status) -> offers.put(broker.name(), requireNonNull(status.offer())));
        offers.keySet().retainAll(running());
        SlotMove.Kind last = current()
                .flatMap(status -> Stream.ofNullable(status.kind()))
                .findAny()
                .orElse(SlotMove.Kind.DIRECT);
        return new WantedSlots(
                slots(),
                last,
                route,
                offers,
                WantedSlots.needsAbandoned(slots(), route) ? abandoned() : Set.of(),
                limits);
    }

    /** Whether the keys would take a {@link Detour} for a change. A group that joins is expected to get as many queues as the others. */
    boolean expectsDetour(Limits after) {
        Map<String, Integer> hubs = new HashMap<>(routedQueues());
        int usual = hubs.values().stream().reduce(0, Math::max);
        after.queues().forEach((broker, count) -> {
            if (count == Limits.UNLIMITED) {
                hubs.putIfAbsent(broker, usual);
            } else if (!after.planned().contains(broker)) {
                hubs.put(broker, count);
            }
        });
        return Detour.isPossible(hubs) && wanted(after).mayPublishOrderConf();
    }

    private Set<String> abandoned() {
        Collection<List<FenceAdmin.Fence>> fences = client.gather(
                        client.nameServers(),
                        address -> new FenceAdmin(client).fencesOf(address).orElse(List.of()))
                .value()
                .values();
        Roster roster = Roster.read(client);
        Set<String> abandoned = slots().owners();
        abandoned.removeIf(owner -> !roster.isRetired(owner)
                && (fences.isEmpty()
                        || !fences.stream()
                                .allMatch(own -> own.stream()
                                        .anyMatch(fence -> fence.isOn(owner, null) || fence.isOn(owner, topic)))));
        return abandoned;
    }

    /** Passes limits on to the masters, and returns whether the keys have reached a goal. Throws if they cannot leave. */
    boolean advance(Limits limits, Goal goal) {
        if (!limits.admit(slots())) {
            usedNanos = client.clock().monotonicNanos();
        }
        int masters = running().size();
        List<Outcome> failures = send(limits);
        refresh();
        if (!slots().isFixed()) {
            return true;
        }
        WantedSlots wanted = wanted(limits);
        Optional<SlotMove> next = wanted.next(client.clock().wallMillis());
        if (!failures.isEmpty() && failures.size() == masters && next.isPresent()) {
            throw AdminException.rejected("the keys of topic " + topic + " have not moved: "
                    + failures.getFirst().detail());
        }
        boolean hasLeft = limits.admit(slots());
        if (next.isEmpty()
                && !hasLeft
                && wanted.queues().keySet().stream().anyMatch(running()::contains)
                && !wanted.awaited().isEmpty()) {
            throw blockedBy(String.join(", ", wanted.awaited()));
        }
        return isAtLeast(GetSlots.Phase.OPEN)
                && (next.isEmpty() || (hasLeft && goal != Goal.MOVED))
                && (goal != Goal.UNUSED || isUnused(limits));
    }

    /** A broker refuses the sends to a closed queue, so the command waits for old routes even if no group does. */
    private boolean isUnused(Limits limits) {
        return (isAtLeast(GetSlots.Phase.SETTLED)
                        || previous().filter(limits::admit).isPresent())
                && (usedNanos == null
                        || !hasRoutedProducers()
                        || TimeUnit.NANOSECONDS.toSeconds(client.clock().monotonicNanos() - usedNanos)
                                >= routeSeconds());
    }

    /** Whether the masters wait for routes or transactions. */
    boolean isInStep() {
        return current().anyMatch(status -> status.phase() == GetSlots.Phase.OPEN);
    }

    private boolean hasRoutedProducers() {
        return statuses().anyMatch(status -> status.producers().contains(GetSlots.Placement.ROUTE));
    }

    /** The route grace period. */
    long routeSeconds() {
        return MovePreview.max(
                client, brokers.keySet(), broker -> broker.config().number("permissionGraceSeconds"));
    }

    /** Passes limits on to the masters, and returns the failures. */
    List<Outcome> send(Limits limits) {
        return client.gather(holders(Set.of()).toList(), broker -> broker.call(LimitSlots.of(topic, limits)))
                .failures();
    }

    /** The groups that are down or full, and without which the keys cannot get where they belong. */
    Optional<String> awaited(Limits limits) {
        return Optional.of(String.join(", ", wanted(limits).awaited())).filter(names -> !names.isEmpty());
    }

    AdminException blockedBy(String groups) {
        return AdminException.rejected("the keys of topic " + topic + " cannot move in order without " + groups
                + "; start it, or run 'pharos topic rebalance " + topic + " --give-up-order'");
    }

    AdminException unfinished() {
        return AdminException.rejected("the keys of topic " + topic
                + " are still moving; that continues by itself once all its brokers run, see 'pharos doctor'");
    }

    private Stream<GetSlots.Status> current() {
        long version = slots().version();
        return statuses().filter(status -> status.slots().version() == version);
    }

    private boolean isAtLeast(GetSlots.Phase phase) {
        return current().allMatch(status -> status.phase().compareTo(phase) >= 0);
    }

    private Optional<Slots> previous() {
        return current().flatMap(status -> Stream.ofNullable(status.previous())).findAny();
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

    /** Records slots that move no key. If a move of the masters comes first, it records them after that one. */
    private void record(UnaryOperator<Slots> change, Set<String> joining) {
        if (slots().version() == 0) {
            requireConfirmed();
            raiseLevel(joining);
        }
        Slots from = slots();
        Slots to = change.apply(from).after(from, client.clock().wallMillis());
        try {
            begin(new SlotMove(from, to, hasRoutedProducers(), List.of()), joining);
        } catch (AdminException refused) {
            if (!refused.hasCode(ResponseCode.INVALID_PARAMETER)
                    || !until(
                            ROUTE_TIMEOUT,
                            () -> slots().version() > from.version() && isAtLeast(GetSlots.Phase.SETTLED))) {
                throw refused;
            }
            record(change, joining);
        }
        refresh();
        if (!until(TIMEOUT, () -> isAtLeast(GetSlots.Phase.OPEN))) {
            throw unfinished();
        }
    }

    /** The leading master comes first, because it refuses a move that crosses one of its own. */
    private void begin(SlotMove move, Set<String> joining) {
        requireConfirmed();
        holders(joining)
                .sorted(Comparator.comparing(BrokerClient::name, WantedSlots.leadersFirst(move.from())))
                .forEach(broker -> broker.call(MoveSlots.of(topic, move)));
    }

    /** Names only the brokers that have agreed. */
    private void raiseLevel(Set<String> joining) {
        List<String> raised = new ArrayList<>();
        try {
            for (BrokerClient broker : holders(joining).toList()) {
                boolean rises = requireNonNullElse(broker.runtime().featureLevel(), 0) < Slots.FEATURE_LEVEL;
                broker.call(new ReleaseSlots(topic, ReleaseSlots.ALL));
                if (rises && findings.raisedLevels.add(broker.name())) {
                    raised.add(broker.name());
                }
            }
        } catch (AdminException refused) {
            throw new OrderUnavailable(String.valueOf(refused.getMessage()));
        } finally {
            if (!raised.isEmpty()) {
                client.warn("placing the keys of topic " + topic + " raises the feature level of "
                        + String.join(", ", raised) + " to " + Slots.FEATURE_LEVEL
                        + "; see docs/operations/upgrade.md");
            }
        }
    }

    /** A move that the brokers could not finish would stop the sends of its keys. No route lists the joining groups yet, so nobody calls them. */
    private void requireConnected(Set<String> participants, Set<String> joining) {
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

    private boolean until(Duration timeout, BooleanSupplier condition) {
        return condition.getAsBoolean()
                || client.poller().until(timeout, () -> {
                    refresh();
                    return condition.getAsBoolean();
                });
    }
}
