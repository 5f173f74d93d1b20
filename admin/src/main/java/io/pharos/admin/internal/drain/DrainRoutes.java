package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.ClusterInfo;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Where producers send the topics of a draining broker.
 *
 * @param writable the writable brokers by name server and topic
 */
record DrainRoutes(String broker, Partial<Map<String, Map<String, List<BrokerRef>>>> writable) {
    static DrainRoutes read(BrokerClient broker, Collection<String> topics) {
        AdminClient client = broker.client();
        return new DrainRoutes(broker.name(), client.gather(client.nameServers(), address -> {
            // After a restart, a name server has no writable route only because the broker has not registered yet.
            BrokerData known = client.read(address, new GetBrokerClusterInfo(), ClusterInfo::decode)
                    .brokers()
                    .get(broker.name());
            if (known == null
                    || !broker.ref().address().equals(BrokerRef.of(known).master())) {
                throw AdminException.rejected("name server " + address + " does not list "
                        + broker.ref().address() + " as the master of " + broker);
            }
            return client.map(topics, topic -> new TopicRoutes(client).writableBrokers(address, topic));
        }));
    }

    /** The name servers that still send producers to the broker. */
    List<String> openNameServers() {
        return writable.value().entrySet().stream()
                .filter(routes -> routes.getValue().values().stream()
                        .flatMap(List::stream)
                        .anyMatch(this::isDraining))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether every name server has confirmed that no route is writable. */
    boolean isClosed() {
        return writable.failures().isEmpty() && openNameServers().isEmpty();
    }

    /** Whether some name server offers no other broker for a topic. */
    boolean lacksAlternative(String topic) {
        return routesOf(topic).anyMatch(brokers -> brokers.stream().allMatch(this::isDraining));
    }

    /** The other brokers that are writable for a topic on every name server that responded. */
    List<BrokerRef> alternatives(String topic) {
        return routesOf(topic)
                .flatMap(List::stream)
                .distinct()
                .filter(other -> !isDraining(other) && routesOf(topic).allMatch(brokers -> brokers.contains(other)))
                .toList();
    }

    private Stream<List<BrokerRef>> routesOf(String topic) {
        return writable.value().values().stream().map(routes -> routes.getOrDefault(topic, List.of()));
    }

    private boolean isDraining(BrokerRef other) {
        return other.name().equals(broker);
    }
}
