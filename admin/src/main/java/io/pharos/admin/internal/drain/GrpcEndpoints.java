package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.grpc.ListGrpcClients;
import io.pharos.protocol.internal.grpc.ListGrpcClients.Client;
import io.pharos.protocol.internal.grpc.ReconnectGrpcClients;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the gRPC and HTTP clients that would lose the cluster with a broker group. An endpoint is harmless once it is known to lead
 * to another group too, as a load balancer's does. To find that out, a drain makes its clients reconnect.
 */
final class GrpcEndpoints {
    private static final int MAX_NAMED_CLIENTS = 5;

    private GrpcEndpoints() {}

    /** With {@code act}, it makes the clients of each endpoint that blocks reconnect. */
    static List<Blocker> find(
            Roster members, BrokerClient broker, Set<String> ignored, boolean act, List<String> warnings) {
        AdminClient client = broker.client();
        Map<Boolean, List<String>> replicas = members.brokers().stream()
                .collect(Collectors.partitioningBy(
                        other -> other.name().equals(broker.name()),
                        Collectors.flatMapping(
                                other -> Stream.concat(
                                        Stream.ofNullable(other.ref().master()), other.ref().slaves().stream()),
                                Collectors.toList())));
        Partial<Map<String, ListGrpcClients.Answer>> own = read(client, replicas.getOrDefault(true, List.of()));
        List<Blocker> blockers = new ArrayList<>();
        own.failures()
                .forEach(failure ->
                        blockers.add(Blocker.unchecked("gRPC clients of " + failure.target(), failure.detail())));
        own.value().values().stream()
                .flatMap(answer -> answer.pinned().stream())
                .collect(Collectors.groupingBy(Client::endpoint, TreeMap::new, Collectors.toList()))
                .forEach((endpoint, producers) -> {
                    if (!isIgnored(endpoint, ignored, warnings)) {
                        blockers.add(pinnedBlocker(endpoint, producers));
                    }
                });
        List<Client> entering = own.value().values().stream()
                .flatMap(answer -> answer.clients().stream())
                .toList();
        if (entering.isEmpty()) {
            return blockers;
        }
        Collection<ListGrpcClients.Answer> others =
                read(client, replicas.getOrDefault(false, List.of())).value().values();
        dependent(entering, others).forEach((endpoint, clients) -> {
            if (isIgnored(endpoint, ignored, warnings)) {
                return;
            }
            blockers.add(blocker(endpoint, clients));
            if (act) {
                // One that fails is repeated at the next step, and the blocker stays.
                client.gather(
                        own.value().keySet(), address -> client.call(address, new ReconnectGrpcClients(endpoint)));
            }
        });
        return blockers;
    }

    private static String subjectOf(String endpoint) {
        return (endpoint.matches("https?://.*") ? "HTTP" : "gRPC") + " endpoint " + Quoted.bounded(endpoint);
    }

    /** Warns once of an endpoint that is ignored. */
    private static boolean isIgnored(String endpoint, Set<String> ignored, List<String> warnings) {
        String warning = "ignored: " + subjectOf(endpoint);
        if (ignored.contains(endpoint) && !warnings.contains(warning)) {
            warnings.add(warning);
        }
        return ignored.contains(endpoint);
    }

    private static Partial<Map<String, ListGrpcClients.Answer>> read(AdminClient client, List<String> addresses) {
        return client.gather(
                addresses,
                address -> client.find(
                                address,
                                new ListGrpcClients(),
                                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                                ListGrpcClients.Answer::decode)
                        .orElse(new ListGrpcClients.Answer(List.of(), List.of(), List.of())));
    }

    /** The clients by endpoint, without the endpoints that lead to the replicas of other groups. */
    static Map<String, List<Client>> dependent(List<Client> entering, Collection<ListGrpcClients.Answer> others) {
        Set<String> advertised =
                others.stream().flatMap(other -> other.endpoints().stream()).collect(Collectors.toSet());
        List<Client> elsewhere =
                others.stream().flatMap(other -> other.clients().stream()).toList();
        Set<String> moved = elsewhere.stream().map(Client::clientId).collect(Collectors.toSet());
        Set<String> shared = Stream.concat(
                        elsewhere.stream(), entering.stream().filter(client -> moved.contains(client.clientId())))
                .filter(client -> !client.endpoint().isEmpty() && !client.local())
                .map(Client::endpoint)
                .collect(Collectors.toSet());
        return entering.stream()
                .filter(client -> !moved.contains(client.clientId()) && !shared.contains(client.endpoint()))
                .filter(client -> client.local()
                        || Stream.of(client.endpoint().split(";", -1)).noneMatch(advertised::contains))
                .collect(Collectors.groupingBy(Client::endpoint, TreeMap::new, Collectors.toList()));
    }

    private static List<String> names(List<Client> clients) {
        return clients.stream()
                .map(client -> Quoted.bounded(client.clientId()) + " at "
                        + client.address().replaceFirst(":\\d+$", ""))
                .distinct()
                .sorted()
                .toList();
    }

    private static Blocker pinnedBlocker(String endpoint, List<Client> producers) {
        return Blocker.of(
                Blocker.Kind.GRPC_CLIENT,
                "gRPC producers at " + Quoted.bounded(endpoint),
                producers.size(),
                producers.size() + " producers keep their first route, which leads to this broker: "
                        + Examples.of(names(producers), MAX_NAMED_CLIENTS)
                        + "; restart them during the drain, or use --ignore-endpoint " + Quoted.bounded(endpoint));
    }

    private static Blocker blocker(String endpoint, List<Client> clients) {
        List<String> names = names(clients);
        String named = names.size() + " clients enter the cluster only through this broker: "
                + Examples.of(names, MAX_NAMED_CLIENTS)
                + "; give them the address of another broker or of a load balancer";
        return endpoint.isEmpty()
                ? Blocker.of(Blocker.Kind.GRPC_CLIENT, "gRPC clients", names.size(), named)
                : Blocker.of(
                        Blocker.Kind.GRPC_CLIENT,
                        subjectOf(endpoint),
                        names.size(),
                        named + ", or use --ignore-endpoint " + Quoted.bounded(endpoint));
    }
}
