package io.pharos.nameserver.handler;

import io.pharos.nameserver.config.LiveSettings;
import io.pharos.nameserver.network.AddressAliases;
import io.pharos.nameserver.network.NetworkRoutes;
import io.pharos.nameserver.route.Group;
import io.pharos.nameserver.route.RouteQuery;
import io.pharos.nameserver.route.Routes;
import io.pharos.nameserver.route.SystemTopics;
import io.pharos.nameserver.route.UnitFilter;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.namesrv.GetBrokerMemberGroup;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.BrokerMemberGroup;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.JsonDialect;
import io.pharos.protocol.route.TopicList;
import io.pharos.remoting.Exchange;
import io.pharos.server.config.ConfigStore;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Handles queries that are served directly from the published routes. */
final class QueryHandlers {
    /** The first release that reads standard JSON. Source: Apache RocketMQ's {@code MQVersion.V4_9_4}. */
    private static final int FIRST_STANDARD_VERSION = 401;

    /** The maximum length of a zone name in characters. */
    static final int MAX_ZONE = 255;

    private final Routes routes;
    private final ConfigStore<LiveSettings> config;
    private final AddressAliases aliases;
    private final NetworkRoutes networks;

    QueryHandlers(Routes routes, ConfigStore<LiveSettings> config, AddressAliases aliases) {
        this.aliases = aliases;
        networks = new NetworkRoutes(routes, aliases);
        this.routes = routes;
        this.config = config;
    }

    Reply route(GetRouteInfo request, Exchange exchange) {
        RouteQuery query = query(
                request.topic(),
                request.acceptStandardJsonOnly(),
                request.zoneMode(),
                request.zoneName(),
                exchange,
                networkOf(exchange));
        return withAliases(networks.translate(query, routes.route(query, request.revision())), exchange);
    }

    /** The network whose addresses a response lists; null for the servers' own. */
    private @Nullable String networkOf(Exchange exchange) {
        String network = aliases.networkOf(exchange.connection());
        return network == null || wantsOwnAddresses(exchange) ? null : network;
    }

    private static boolean wantsOwnAddresses(Exchange exchange) {
        return exchange.command().ext().get(Networks.OWN_ADDRESSES) != null;
    }

    /** Our tools compare addresses with those that brokers and controllers report, so they translate only when they connect. */
    private Reply withAliases(Reply reply, Exchange exchange) {
        String network = aliases.networkOf(exchange.connection());
        if (network == null || !wantsOwnAddresses(exchange)) {
            return reply;
        }
        ExtFields ext = Networks.plus(reply.ext(), Networks.ALIASES, Networks.format(aliases.in(network)));
        return new Reply(reply.code(), reply.remark(), ext, reply.body());
    }

    /** Interprets the fields of a route query for the sender's version. Rejects a zone name that is too long. */
    static RouteQuery query(
            String topic,
            boolean acceptStandardJsonOnly,
            boolean zoneMode,
            @Nullable String zone,
            Exchange exchange,
            @Nullable String network) {
        boolean strict = exchange.command().version() >= FIRST_STANDARD_VERSION || acceptStandardJsonOnly;
        // Our tools of every release judge a broker group by its queues in the route.
        boolean followsSlots =
                wantsOwnAddresses(exchange) || exchange.command().ext().get(Slots.FOLLOWER_FIELD) != null;
        if (!zoneMode || zone == null || zone.isBlank()) {
            return new RouteQuery(topic, strict, null, network, followsSlots);
        }
        if (zone.length() > MAX_ZONE) {
            // Responses are cached by zone, and each watch subscription stores its zone.
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "header field __ZONE_NAME is [" + Quoted.bounded(zone) + "]; it may have " + MAX_ZONE
                            + " characters");
        }
        return new RouteQuery(topic, strict, zone, network, followsSlots);
    }

    Reply clusterInfo(Exchange exchange) {
        SortedMap<String, BrokerData> brokers = new TreeMap<>();
        SortedMap<String, SortedSet<String>> clusters = new TreeMap<>();
        for (Group group : routes.groups()) {
            brokers.put(group.name(), networks.translate(networkOf(exchange), group.data()));
            clusters.computeIfAbsent(group.cluster(), none -> new TreeSet<>()).add(group.name());
        }
        return withAliases(Reply.ok(new ClusterInfo(brokers, clusters).encode(JsonDialect.STANDARD)), exchange);
    }

    Reply memberGroup(GetBrokerMemberGroup request) {
        Group group = routes.group(request.brokerName());
        SortedMap<Long, String> addresses = new TreeMap<>();
        if (group != null) {
            group.members().forEach(member -> addresses.put(member.id(), member.address()));
        }
        return Reply.ok(new BrokerMemberGroup(request.clusterName(), request.brokerName(), addresses)
                .encode(JsonDialect.STANDARD));
    }

    Reply allTopics() {
        enabled(config.live().enableAllTopicList());
        return list(routes.topics());
    }

    Reply topicsOf(String cluster) {
        enabled(config.live().enableTopicList());
        return list(routes.topicsOf(cluster));
    }

    Reply unitTopics(UnitFilter filter) {
        enabled(config.live().enableTopicList());
        return list(routes.unitTopics(filter));
    }

    Reply systemTopics(Exchange exchange) {
        SystemTopics system = routes.systemTopics();
        String network = networkOf(exchange);
        String broker = system.brokerAddress();
        return Reply.ok(
                new TopicList(system.topics(), network == null || broker == null ? broker : aliases.in(network, broker))
                        .encode());
    }

    private static Reply list(List<String> topics) {
        return Reply.ok(new TopicList(topics, null).encode());
    }

    private static void enabled(boolean enabled) {
        if (!enabled) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "disable");
        }
    }
}
