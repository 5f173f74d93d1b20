package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.DeleteTopic;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicRoute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds brokers and routes. Merges the views of all name servers, because one of them may be incomplete. */
public final class Discovery {
    private final AdminClient client;

    public Discovery(AdminClient client) {
        this.client = client;
    }

    /** The brokers that each name server knows. */
    public Partial<Map<String, ClusterInfo>> views() {
        return Roster.views(client, client.nameServers());
    }

    /** The registered brokers, by name. Throws if no name server responds. */
    public Partial<List<BrokerClient>> brokers() {
        Roster registered = Roster.of(client, views(), Map.of());
        return new Partial<>(registered.brokers(), registered.unreachable());
    }

    /** The broker with this name or master address. */
    public BrokerClient broker(String nameOrAddress) {
        List<BrokerClient> brokers = brokers().value();
        try {
            return Scope.named(brokers, nameOrAddress);
        } catch (AdminException unregistered) {
            throw Roster.read(client).failures(Scope.ALL).stream()
                    .filter(down -> down.target().equals(nameOrAddress))
                    .findFirst()
                    .map(down -> new AdminException(AdminException.Kind.NOT_FOUND, down.detail()))
                    .orElse(unregistered);
        }
    }

    /**
     * Refuses a destructive change that some brokers would make and others would miss. A group under a controller responds to
     * queries while it lacks replicas, but stores no change.
     */
    public void requireAllToAccept(Partial<? extends Map<BrokerClient, ?>> queried) {
        queried.requireComplete();
        Set<String> names =
                queried.value().keySet().stream().map(BrokerClient::name).collect(Collectors.toSet());
        Roster roster = names.size() > 1 ? Roster.read(client) : null;
        // A snapshot needs rights that the change may not, so it is read only if there is a reason.
        if (roster == null || names.stream().noneMatch(roster::lacksReplica)) {
            return;
        }
        for (BrokerGroup group : ClusterSnapshot.read(roster, false).groups()) {
            if (names.contains(group.name())
                    && !group.controllers().isEmpty()
                    && group.sends().status() == Verdict.Status.TOO_FEW_REPLICAS) {
                throw new AdminException(
                        AdminException.Kind.UNREACHABLE,
                        "nothing was changed, because " + group.name() + " "
                                + group.sends().reason() + "; start its replicas");
            }
        }
    }

    /**
     * Queries the brokers of a scope in parallel. The failures include the members that are down. They include unreachable name
     * servers only without a roster, because only then might those know further brokers.
     */
    public <T> Partial<Map<BrokerClient, T>> query(Scope scope, Function<BrokerClient, T> query) {
        Roster roster = Roster.read(client);
        List<BrokerClient> brokers = roster.brokers();
        new Partial<>(
                        scope,
                        roster.failures(Scope.ALL).stream()
                                .filter(down -> scope.brokers().contains(down.target()))
                                .toList())
                .requireComplete();
        return client.gather(scope.select(brokers), query)
                .plus(roster.isKept() ? roster.failures(scope) : roster.unreachable());
    }

    /**
     * Removes routes from the name servers, after the brokers have deleted the topics. With a roster, one that is down is no
     * failure: it takes the routes from the brokers' registrations when it returns.
     */
    public List<Outcome> deleteRoutes(@Nullable String cluster, Collection<String> topics, String done) {
        Roster roster = Roster.read(client);
        Collection<String> needed = roster.isKept() ? roster.views().keySet() : client.nameServers();
        return client.apply(needed, address -> {
            topics.forEach(topic -> client.call(address, new DeleteTopic(topic, cluster)));
            return done;
        });
    }

    /**
     * Finds a topic or group in the brokers' tables.
     *
     * @param type "topic" or "group"
     * @throws AdminException if no broker of the scope has it
     */
    public <T> Partial<Map<BrokerClient, T>> locate(
            Scope scope, String type, String name, Function<BrokerClient, Map<String, T>> table) {
        Partial<Map<BrokerClient, Map<String, T>>> tables = query(scope, table);
        Map<BrokerClient, T> found = new LinkedHashMap<>();
        tables.value()
                .forEach((broker, entries) ->
                        Optional.ofNullable(entries.get(name)).ifPresent(entry -> found.put(broker, entry)));
        if (found.isEmpty()) {
            tables.requireComplete();
            List<String> known = tables.value().values().stream()
                    .flatMap(entries -> entries.keySet().stream())
                    .toList();
            throw AdminException.notFound(type, name, known, "see 'pharos " + type + " list'");
        }
        return new Partial<>(found, tables.failures());
    }

    /**
     * A topic on a broker, for reading it. A caller that may not list topics gets the queues and the permission from
     * the name servers, and no attributes.
     */
    public Map<String, TopicConfig> readableTopics(BrokerClient broker, String topic) {
        try {
            return broker.topics();
        } catch (AdminException refused) {
            if (!refused.isMissingRight()) {
                throw refused;
            }
        }
        GetRouteInfo request = new GetRouteInfo(topic, true, false, null);
        Partial<Map<String, Optional<TopicRoute>>> routes = client.gather(
                client.nameServers(),
                address -> client.find(address, request, ResponseCode.TOPIC_NOT_EXIST, RouteCodec::decode));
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

    /** Changes every broker that responded to a query. The other servers are reported as failed. */
    public <T> List<Outcome> change(Partial<Map<BrokerClient, T>> queried, BiFunction<BrokerClient, T, String> change) {
        List<Outcome> outcomes = new ArrayList<>(client.apply(
                queried.value().keySet(),
                broker -> change.apply(broker, requireNonNull(queried.value().get(broker)))));
        outcomes.addAll(queried.failures());
        return outcomes;
    }

    /** The brokers that producers send a topic's messages to, according to one name server. */
    public List<BrokerRef> writableBrokers(String nameServer, String topic) {
        return client.find(
                        nameServer,
                        new GetRouteInfo(topic, true, false, null),
                        ResponseCode.TOPIC_NOT_EXIST,
                        RouteCodec::decode)
                .map(Discovery::writable)
                .orElse(List.of());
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
}
