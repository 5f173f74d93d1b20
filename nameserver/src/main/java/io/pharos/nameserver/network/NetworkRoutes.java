package io.pharos.nameserver.network;

import io.pharos.nameserver.route.RouteQuery;
import io.pharos.nameserver.route.RouteSource;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.JsonDialect;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Gives routes the addresses of the caller's network. Queries from the servers' own network pass unchanged. */
public record NetworkRoutes(RouteSource source, AddressAliases aliases) implements RouteSource {
    @Override
    public Reply current(RouteQuery query, @Nullable String knownRevision) {
        return translate(query, source.current(query, knownRevision));
    }

    /** Translates the response to a query. */
    public Reply translate(RouteQuery query, Reply reply) {
        String network = query.network();
        if (network == null || reply.code() != ResponseCode.SUCCESS) {
            return reply;
        }
        TopicRoute route = RouteCodec.decode(reply.body().duplicate());
        TopicRoute translated = new TopicRoute(
                route.brokers().stream().map(group -> translate(network, group)).toList(),
                route.queues(),
                route.filterServers(),
                route.orderTopicConf(),
                route.mappings(),
                route.reservedQueues(),
                route.closedBrokers());
        return Reply.ok(
                reply.ext(),
                RouteCodec.encode(translated, query.strict() ? JsonDialect.STANDARD : JsonDialect.UNQUOTED_KEYS));
    }

    /** A null network is the servers' own. */
    public BrokerData translate(@Nullable String network, BrokerData group) {
        if (network == null) {
            return group;
        }
        SortedMap<Long, String> addresses = new TreeMap<>(group.addresses());
        addresses.replaceAll((id, address) -> aliases.in(network, address));
        return new BrokerData(
                group.cluster(), group.brokerName(), addresses, group.zoneName(), group.enableActingMaster());
    }

    @Override
    public boolean isReady(String topic) {
        return source.isReady(topic);
    }

    @Override
    public boolean isRemoved() {
        return source.isRemoved();
    }
}
