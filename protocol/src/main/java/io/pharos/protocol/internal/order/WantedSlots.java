package io.pharos.protocol.internal.order;

import io.pharos.protocol.internal.order.GetSlots.Placement;
import io.pharos.protocol.internal.order.LimitSlots.Intent;
import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.order.QueueOffer.Senders;
import io.pharos.protocol.internal.order.SlotMove.Kind;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the keys of a topic belong, and the next step there. A pure function of the topic's queues, permissions and fences, and of
 * the roster. The leading master takes that step, and a command computes the same to know what it waits for.
 *
 * @param last the kind of the move that has led to the current slots
 * @param offers of the masters that respond, by broker group
 * @param abandoned the groups that are fenced for the topic, or are no longer members; see {@link #needsAbandoned}
 */
public record WantedSlots(
        Slots current,
        Kind last,
        TopicRoute route,
        Map<String, QueueOffer> offers,
        Set<String> abandoned,
        Limits limits) {
    /** Whether the result depends on the fences and the roster, because a route does not say why it has no writable queue of a group. */
    public static boolean needsAbandoned(Slots current, TopicRoute route) {
        return current.owners().stream().anyMatch(owner -> routed(route, owner) == 0);
    }

    /** The masters that may begin a move. The first of them does. */
    public static Comparator<String> leadersFirst(Slots current) {
        Set<String> owners = current.owners();
        return Comparator.comparing((String name) -> !owners.contains(name)).thenComparing(Comparator.naturalOrder());
    }

    private static int routed(TopicRoute route, String broker) {
        return hasMaster(route, broker)
                ? route.queues().stream()
                        .filter(queues -> queues.brokerName().equals(broker))
                        .filter(queues -> (queues.permission() & Permission.WRITE) != 0)
                        .mapToInt(queues -> Math.max(0, queues.writeQueues()))
                        .sum()
                : 0;
    }

    private static boolean hasMaster(TopicRoute route, String broker) {
        return route.brokers().stream()
                .anyMatch(group ->
                        group.brokerName().equals(broker) && group.addresses().containsKey(0L));
    }

    private Stream<String> brokers() {
        return Stream.concat(route.queues().stream().map(QueueData::brokerName), current.owners().stream())
                .distinct();
    }

    /** Whether an operator has stopped the writes to a running group. */
    private boolean isClosed(String broker) {
        QueueOffer offer = offers.get(broker);
        if (offer == null || routed(route, broker) > 0) {
            return offer != null && offer.queues() == 0;
        }
        return abandoned.contains(broker) || offer.queues() == 0;
    }

    /** Whether an operator has gone on without a group that does not respond. */
    private boolean isLost(String broker) {
        return !offers.containsKey(broker)
                && (limits.lost().contains(broker) || (abandoned.contains(broker) && routed(route, broker) == 0));
    }

    /** A group with a full disk takes part only in the move that a command has asked of it. */
    private boolean takesPart(String broker) {
        return offers.containsKey(broker)
                && (routed(route, broker) > 0
                        || isClosed(broker)
                        || limits.queuesOf(broker) < current.queuesUsedOn(broker));
    }

    /** The queues of a group that are to have keys, whatever the limits. One that is down or full keeps what it has. */
    public int openQueuesOf(String broker) {
        QueueOffer offer = offers.get(broker);
        int routed = routed(route, broker);
        if (isClosed(broker) || isLost(broker)) {
            return 0;
        }
        if (offer == null || routed == 0) {
            return current.queuesUsedOn(broker);
        }
        return Math.min(routed, offer.queues());
    }

    /** Whether an operator has closed a queue that has keys, whose sends fail until the next move. */
    public boolean hasClosedQueues() {
        return offers.entrySet().stream()
                .anyMatch(offer -> current.queuesUsedOn(offer.getKey())
                        > (isClosed(offer.getKey()) ? 0 : offer.getValue().queues()));
    }

    /** The positive number of queues that are to have keys, by broker group. */
    public SortedMap<String, Integer> queues() {
        SortedMap<String, Integer> queues = new TreeMap<>();
        brokers().forEach(broker -> queues.put(broker, Math.min(openQueuesOf(broker), limits.queuesOf(broker))));
        queues.values().removeIf(count -> count <= 0);
        return queues;
    }

    /** Empty if the keys are where they belong. A topic that accepts no writes keeps its slots. */
    private Optional<Slots> target() {
        Map<String, Integer> queues = queues();
        long count = queues.values().stream().mapToLong(Integer::longValue).sum();
        boolean isParked = last == Kind.PARKED && queues.equals(current.queues()) && !limits.unifies();
        return !current.isFixed() || count == 0 || count > Slots.MAX_SLOTS || isParked || differInGrpc()
                ? Optional.empty()
                : Optional.of(Slots.of(queues, current.unified() || limits.unifies()))
                        .filter(target -> target.unified() != current.unified()
                                || !target.routeText().equals(current.routeText()));
    }

    /** The groups that are down or full, and without which the keys cannot get where they belong. */
    public List<String> awaited() {
        return target().isEmpty()
                ? List.of()
                : current.owners().stream()
                        .filter(owner -> !takesPart(owner) && !isLost(owner))
                        .toList();
    }

    private Stream<Senders> senders() {
        return offers.values().stream().map(QueueOffer::senders);
    }

    private List<Placement> formulas() {
        return senders()
                .flatMap(own -> own.formulas().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** gRPC producers leave out the groups that do not serve gRPC, so one list of slots would not fit all producers. */
    private boolean differInGrpc() {
        return offers.entrySet().stream()
                        .filter(offer -> routed(route, offer.getKey()) > 0)
                        .map(offer -> offer.getValue().senders().servesGrpc())
                        .distinct()
                        .count()
                > 1;
    }

    public boolean hasRoutedProducers() {
        return offers.values().stream().anyMatch(QueueOffer::hasRoutedProducers);
    }

    public Gathering gathering() {
        return senders().map(Senders::gathering).max(Comparator.naturalOrder()).orElse(Gathering.UNKNOWN);
    }

    /** Whether a move keeps the order for producers that follow routes. It cannot in an outage, because they leave a group that is down. */
    public boolean gathers() {
        boolean isRight = gathering() == Gathering.ONE_PROCESS || gathering() == Gathering.ALWAYS;
        return (last == Kind.STEP || last == Kind.PARKED || (isRight && limits.intent() != Intent.NONE))
                && current.owners().stream().allMatch(this::takesPart);
    }

    /**
     * Whether groups wait for their backlog in the old queues. That is for sends that may have named their key, and for a command
     * that finds no process with an old route.
     */
    public boolean waitsForBacklog() {
        return !formulas().isEmpty()
                || !hasRoutedProducers()
                || (gathering() == Gathering.NO_PROCESS && limits.intent() != Intent.NONE);
    }

    /**
     * Records the formulas of the sends that name their key, and first slots where those keys are. Two formulas become one.
     * Empty if that is done, or if a master cannot take part.
     */
    public Optional<SlotMove> record(long nowMillis) {
        Map<String, Integer> queues = current.isFixed() ? current.queues() : routedQueues();
        if (senders().noneMatch(Senders::needsRecord)
                || !senders().allMatch(Senders::isLevelFree)
                || !offers.keySet().containsAll(queues.keySet())
                || queues.isEmpty()
                || queues.values().stream().mapToLong(Integer::longValue).sum() > Slots.MAX_SLOTS
                || route.orderTopicConf() != null
                || last == Kind.STEP
                || differInGrpc()) {
            return Optional.empty();
        }
        boolean unifies = !current.unified() && formulas().size() > 1;
        boolean isFirst = !current.isFixed() && (unifies || senders().anyMatch(Senders::needsSlots));
        Slots placed = isFirst ? Slots.of(queues, false) : current;
        return Optional.of(new SlotMove(
                unifies ? new Slots(current.version(), false, placed.runs(), queues) : current,
                new Slots(0, current.unified() || unifies, placed.runs(), placed.queues()).after(current, nowMillis),
                false,
                List.of(),
                null,
                unifies ? Kind.DIRECT : Kind.RECORD,
                formulas()));
    }

    /** Where the keys of a topic without slots are. A group that is down keeps them. */
    private Map<String, Integer> routedQueues() {
        Map<String, Integer> queues = new TreeMap<>(route.reservedQueues());
        route.queues()
                .forEach(own -> queues.putIfAbsent(
                        own.brokerName(),
                        hasMaster(route, own.brokerName()) ? routed(route, own.brokerName()) : own.writeQueues()));
        queues.values().removeIf(count -> count <= 0);
        return queues;
    }

    /** Empty if the keys are where they belong, or as near to that as they can get without the {@link #awaited} groups. */
    public Optional<SlotMove> next(long nowMillis) {
        return target().flatMap(target -> stepTo(target, nowMillis))
                .filter(move -> move.participants().stream().allMatch(name -> takesPart(name) || isLost(name)));
    }

    private Optional<SlotMove> stepTo(Slots target, long nowMillis) {
        if (gathers() && !target.routeText().equals(current.routeText())) {
            boolean restarts = limits.intent() == Intent.RESTART;
            boolean parks = restarts && !target.owners().containsAll(current.owners());
            Optional<Slots> listed = !mayPublishOrderConf()
                    ? Optional.empty()
                    : parks ? confined() : new Detour(target, hubs()).stepFrom(current);
            Slots to = listed.orElseGet(() -> throughOneQueue(target));
            boolean isLast = to.equals(target) || (parks && listed.isPresent());
            Kind kind = !isLast ? Kind.STEP : restarts ? Kind.PARKED : Kind.LAST_STEP;
            return Optional.of(move(to, kind, listed.isPresent(), nowMillis));
        }
        boolean waits = senders().anyMatch(Senders::hasTransactions);
        return (awaited().isEmpty() ? Optional.of(waits ? throughOneQueue(target) : target) : confined())
                .map(to -> move(to, waits ? Kind.TRANSACTIONS : Kind.DIRECT, false, nowMillis));
    }

    private SlotMove move(Slots to, Kind kind, boolean isDetour, long nowMillis) {
        List<String> lost = kind == Kind.DIRECT && !waitsForBacklog()
                ? List.of(ReleaseSlots.ALL)
                : current.owners().stream().filter(this::isLost).toList();
        boolean isRuledOut = offers.values().stream().anyMatch(offer -> offer.routeUse() == RouteUse.QUEUES_ONLY);
        RouteUse use = isDetour ? RouteUse.ORDER_CONF : isRuledOut ? RouteUse.QUEUES_ONLY : null;
        return new SlotMove(origin(), to.after(current, nowMillis), kind != Kind.DIRECT, lost, use, kind, formulas());
    }

    /** Whether each producer would use the slots of a {@link Detour} as they are. One that stays in its zone gets other ones. */
    public boolean mayPublishOrderConf() {
        return hasRoutedProducers()
                && offers.values().stream().allMatch(offer -> offer.routeUse() == RouteUse.ORDER_CONF)
                && route.brokers().stream().map(BrokerData::zoneName).distinct().count() == 1;
    }

    /** A group that is being fenced may be failing, so it gets no further keys. */
    private Map<String, Integer> hubs() {
        Map<String, Integer> hubs = queues();
        current.owners().stream()
                .filter(limits.planned()::contains)
                .forEach(broker -> hubs.put(broker, openQueuesOf(broker)));
        hubs.keySet().removeIf(broker -> routed(route, broker) == 0);
        return hubs;
    }

    /**
     * While late messages arrive, a queue gets old and new messages mixed, so two queues that exchange keys would wait for each
     * other for ever. Without a detour, the keys therefore gather in one queue first. That works whatever formula a producer has.
     */
    private Slots throughOneQueue(Slots target) {
        List<Slots.Place> before = current.places();
        List<Slots.Place> after = target.places();
        if (before.size() == 1 || after.size() == 1 || before.equals(after)) {
            return target;
        }
        return Slots.of(Map.of(Collections.min(target.owners(), leadersFirst(current)), 1), target.unified());
    }

    /** Even shares need all groups. Meanwhile, only the slots of closed queues move. */
    private Optional<Slots> confined() {
        Map<String, Integer> queues = queues();
        Set<String> heirs = queues.keySet().stream().filter(this::takesPart).collect(Collectors.toSet());
        return heirs.isEmpty()
                ? Optional.empty()
                : Optional.of(SlotPlans.confine(current, queues, heirs))
                        .filter(slots -> !slots.places().equals(current.places()));
    }

    /** The present slots, with the queues that producers use. Go's client and Apache's proxy ignore slots that are not plain. */
    private Slots origin() {
        Map<String, Integer> used = new TreeMap<>();
        brokers()
                .forEach(broker -> used.put(
                        broker,
                        Math.max(
                                current.queuesUsedOn(broker),
                                !current.isPlain() && takesPart(broker) ? routed(route, broker) : 0)));
        used.values().removeIf(count -> count == 0);
        return new Slots(current.version(), current.unified(), current.runs(), used);
    }

    /** Whether the sends of some keys fail although other queues are writable, and the masters cannot call each other to move them. Also if no slots fit all producers. */
    public boolean isStranded() {
        List<String> live = brokers()
                .filter(broker ->
                        hasMaster(route, broker) && !route.reservedQueues().containsKey(broker))
                .toList();
        return differInGrpc()
                || (live.stream().anyMatch(broker -> routed(route, broker) < current.queuesUsedOn(broker))
                        && live.stream().anyMatch(broker -> routed(route, broker) > 0)
                        && live.stream()
                                .filter(broker -> routed(route, broker) > 0 || current.queuesUsedOn(broker) > 0)
                                .anyMatch(broker -> !offers.containsKey(broker)));
    }
}
