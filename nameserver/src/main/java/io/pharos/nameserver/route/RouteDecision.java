package io.pharos.nameserver.route;

import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.QueueMapping;
import io.pharos.protocol.route.TopicRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of a route response and the reasons for each broker group, after applying fences, suspicion, zones and
 * acting masters. Responses and explanations are both built from it, so they cannot differ. Immutable.
 *
 * @param topic the single value from which everything here is derived
 * @param zone the client's zone; null if it has none
 * @param nearby whether groups in other zones are excluded, because the client has a zone and some group is in it
 * @param parts one for each group that has the topic, in the topic's order
 */
record RouteDecision(Topic topic, @Nullable String zone, boolean nearby, List<Part> parts) {
    /** Brokers find their own group by this topic, so it must show the ids as they are. */
    private static final String MEMBER_TOPIC_PREFIX = "rmq_sys_SYNC_BROKER_MEMBER_";

    private static final Long MASTER = 0L;

    /**
     * Apache's client for Go 2.1.2 maps keys to queues by the order of a route's groups, so all name servers must agree on it. Apache
     * RocketMQ's list up to 12 groups as a {@link HashMap} with 16 buckets does.
     */
    private static final Comparator<Part> ROUTE_ORDER = Comparator.comparing(
            part -> part.group().name(),
            Comparator.comparingInt((String name) -> (name.hashCode() ^ (name.hashCode() >>> 16)) & 15)
                    .thenComparing(Comparator.naturalOrder()));

    /**
     * The contribution of one group.
     *
     * @param group as published
     * @param registered queues as registered
     * @param stops the reasons why write permission is removed; may be empty
     * @param queues the queues in the response
     * @param data the addresses in the response
     * @param actingMaster the member that is shown as the master; null for none
     * @param leftOut whether the group is excluded because it is in another zone than the client
     */
    record Part(
            Group group,
            QueueData registered,
            Set<WriteStop> stops,
            QueueData queues,
            BrokerData data,
            @Nullable RouteMember actingMaster,
            boolean leftOut) {
        /** Whether the response contains a master. Producers ignore a group without one. */
        boolean hasMaster() {
            return data.addresses().containsKey(MASTER);
        }

        /** Whether a producer that receives the response writes to the group. */
        boolean isWritable() {
            return !leftOut && hasMaster() && hasRightToWrite() && queues.writeQueues() > 0;
        }

        boolean hasRightToWrite() {
            return (queues.permission() & Permission.WRITE) != 0;
        }
    }

    static RouteDecision of(Topic topic, @Nullable String zone) {
        boolean acting = topic.acting() && !topic.name().startsWith(MEMBER_TOPIC_PREFIX);
        boolean nearby = zone != null && hasZone(topic, zone);
        List<Part> parts = new ArrayList<>(topic.size());
        for (int i = 0; i < topic.size(); i++) {
            Group group = topic.group(i);
            Set<WriteStop> stops = stops(topic, group);
            QueueData queues = stops.isEmpty() ? topic.queue(i) : readOnly(topic.queue(i));
            RouteMember first = acting && mayAct(group, queues) ? group.first() : null;
            BrokerData data = first == null ? group.data() : withMaster(group.data(), first);
            boolean leftOut = nearby && data.addresses().containsKey(MASTER) && !isIn(zone, group);
            parts.add(new Part(group, topic.queue(i), stops, queues, data, first, leftOut));
        }
        return new RouteDecision(topic, zone, nearby, parts);
    }

    /** Builds the route for the response. See {@link RouteQuery#followsSlots}. */
    TopicRoute route(QueueReservations reservations, boolean followsSlots) {
        QueueOrder order = topic.order();
        Map<String, Integer> offered = order == null || followsSlots ? null : order.offeredIn(this);
        List<BrokerData> brokers = new ArrayList<>(parts.size());
        List<QueueData> queues = new ArrayList<>(parts.size());
        Map<String, List<String>> filters = new HashMap<>();
        for (Part part : parts.stream().sorted(ROUTE_ORDER).toList()) {
            if (!part.leftOut()) {
                brokers.add(part.data());
                queues.add(offered == null ? part.queues() : narrowed(part.queues(), offered));
                if (part.group().hasFilterServers()) {
                    for (RouteMember member : part.group().members()) {
                        if (!member.filterServers().isEmpty()) {
                            filters.put(member.address(), member.filterServers());
                        }
                    }
                }
            }
        }
        String listed = order == null || offered == null ? orderConf() : order.narrowedTextFor(this);
        Map<String, Integer> reserved = reservations.of(this);
        return new TopicRoute(
                brokers, queues, filters, listed, mappings(), reserved, reservations.closedAmong(reserved, topic));
    }

    /** The {@code orderTopicConf} of the response; null for none. */
    @Nullable
    String orderConf() {
        QueueOrder order = topic.order();
        return order == null ? null : order.textFor(this);
    }

    /** Whether fences stop the writes to the topic on all its groups. */
    boolean isFenced() {
        return topic.fence().everywhere()
                || parts.stream()
                        .allMatch(part -> part.group().fenced() || topic.fence().holdsOn(part.group()));
    }

    /** The number of queues of each group that a producer may write to. */
    Map<String, Integer> writableQueues() {
        Map<String, Integer> queues = new HashMap<>();
        for (Part part : parts) {
            if (part.isWritable()) {
                queues.put(part.group().name(), part.queues().writeQueues());
            }
        }
        return queues;
    }

    private @Nullable Map<String, QueueMapping> mappings() {
        if (!topic.isStatic()) {
            return null;
        }
        Map<String, QueueMapping> mappings = new HashMap<>();
        for (int i = 0; i < topic.size(); i++) {
            QueueMapping mapping = topic.mapping(i);
            if (mapping != null) {
                String host = mapping.brokerName();
                mappings.put(host == null ? topic.group(i).name() : host, mapping);
            }
        }
        return mappings;
    }

    private static Set<WriteStop> stops(Topic topic, Group group) {
        Set<WriteStop> stops = EnumSet.noneOf(WriteStop.class);
        if (group.fenced()) {
            stops.add(WriteStop.BROKER_FENCE);
        }
        if (topic.fence().everywhere()) {
            stops.add(WriteStop.TOPIC_FENCE);
        }
        if (topic.fence().holdsOn(group)) {
            stops.add(WriteStop.TOPIC_ON_BROKER_FENCE);
        }
        if (group.suspect()) {
            stops.add(WriteStop.SUSPECT);
        }
        if (group.readOnlyWithoutMaster()) {
            stops.add(WriteStop.NO_MASTER);
        }
        return stops;
    }

    private static QueueData narrowed(QueueData queues, Map<String, Integer> offered) {
        Integer count = offered.get(queues.brokerName());
        return count == null
                ? readOnly(queues)
                : new QueueData(queues.brokerName(), queues.readQueues(), count, queues.permission(), queues.sysFlag());
    }

    private static QueueData readOnly(QueueData registered) {
        int permission = Permission.withoutWrite(registered.permission());
        return permission == registered.permission()
                ? registered
                : new QueueData(
                        registered.brokerName(),
                        registered.readQueues(),
                        registered.writeQueues(),
                        permission,
                        registered.sysFlag());
    }

    private static boolean mayAct(Group group, QueueData queues) {
        return group.readOnlyWithoutMaster() && Permission.withoutWrite(queues.permission()) == queues.permission();
    }

    private static BrokerData withMaster(BrokerData data, RouteMember first) {
        SortedMap<Long, String> addresses = new TreeMap<>((Map<Long, String>) data.addresses());
        addresses.remove(first.id());
        addresses.put(MASTER, first.address());
        return new BrokerData(data.cluster(), data.brokerName(), addresses, data.zoneName(), data.enableActingMaster());
    }

    private static boolean hasZone(Topic topic, String zone) {
        for (int i = 0; i < topic.size(); i++) {
            if (isIn(zone, topic.group(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isIn(@Nullable String zone, Group group) {
        return zone != null && zone.equalsIgnoreCase(group.data().zoneName());
    }
}
