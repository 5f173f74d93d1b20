package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicRoute;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the routes of topics, as each name server gives them to clients. */
public record TopicRoutes(AdminClient client) {
    /**
     * A topic on a broker, for reading it. A caller that may not list topics gets the queues and the permission from
     * the name servers, and no attributes.
     */
    public Map<String, TopicConfig> readableTopics(BrokerClient broker, String topic) {
        try {
            return broker.topicsFor(topic);
        } catch (AdminException refused) {
            if (!refused.isMissingRight()) {
                throw refused;
            }
        }

        Partial<Map<String, Optional<TopicRoute>>> routes =
                client.gather(client.nameServers(), address -> route(address, topic));
        if (routes.value().isEmpty()) {
            routes.requireComplete();
        }
        return routes.value().values().stream()
                .flatMap(Optional::stream)
                .flatMap(route -> route.queues().stream())
                .filter(queues -> queues.brokerName().equals(broker.name()))
                .findFirst()
                .map(queues -> Map.of(
                        topic,
                        new TopicConfig(
                                topic,
                                queues.readQueues(),
                                queues.writeQueues(),
                                queues.permission(),
                                queues.sysFlag(),
                                false,
                                "SINGLE_TAG",
                                Map.of())))
                .orElse(Map.of());
    }

    /** The brokers that producers send a topic's messages to, according to one name server. */
    public List<BrokerRef> writableBrokers(String nameServer, String topic) {
        return route(nameServer, topic).map(TopicRoutes::writable).orElse(List.of());
    }

    /** Whether a broker is read-only, by its own permission or in the routes of a name server that responds. */
    public boolean isWriteStopped(BrokerClient broker) {
        return !Permissions.canWrite(broker.permission())
                || !nameServersStopping(broker).isEmpty();
    }

    /** The responding name servers that list a broker as read-only. */
    public List<String> nameServersStopping(BrokerClient broker) {
        return client.map(client.nameServers(), this::readOnlyBrokers).entrySet().stream()
                .filter(server -> server.getValue().contains(broker.name()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The brokers that a name server lists as read-only; none if it does not respond. */
    Set<String> readOnlyBrokers(String nameServer) {
        GetRouteInfo request = new GetRouteInfo(ResourceNames.SELF_TEST_TOPIC, true, false, null);
        return AdminClient.attempt(nameServer, address -> client.read(address, request, RouteCodec::decode))
                .value()
                .stream()
                .flatMap(route -> route.queues().stream())
                .filter(queues -> !Permissions.canWrite(queues.permission()))
                .map(QueueData::brokerName)
                .collect(Collectors.toSet());
    }

    private static List<BrokerRef> writable(TopicRoute route) {
        Set<String> names = route.queues().stream()
                .filter(queues -> Permissions.canWrite(queues.permission()) && queues.writeQueues() > 0)
                .map(QueueData::brokerName)
                .collect(Collectors.toSet());
        return route.brokers().stream()
                .map(BrokerRef::of)
                .filter(broker -> broker.master() != null && names.contains(broker.name()))
                .toList();
    }

    /** Whether a name server lists a topic on a broker group with the read queues that it has there. */
    public boolean lists(String nameServer, String broker, TopicConfig topic) {
        return route(nameServer, topic.name()).stream()
                .flatMap(route -> route.queues().stream())
                .anyMatch(queues -> queues.brokerName().equals(broker) && queues.readQueues() == topic.readQueues());
    }

    /** Whether a name server lists a topic on any broker of a cluster; null for all clusters. */
    public boolean listsIn(String nameServer, @Nullable String cluster, String topic) {
        return route(nameServer, topic).stream()
                .flatMap(route -> route.brokers().stream())
                .anyMatch(broker -> cluster == null || cluster.equals(broker.cluster()));
    }

    private Optional<TopicRoute> route(String nameServer, String topic) {
        return client.find(
                nameServer,
                new GetRouteInfo(topic, true, false, null),
                ResponseCode.TOPIC_NOT_EXIST,
                RouteCodec::decode);
    }
}
