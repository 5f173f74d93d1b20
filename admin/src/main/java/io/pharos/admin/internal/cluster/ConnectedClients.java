package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.GetAllProducerInfo;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.grpc.ListGrpcClients;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the producers of a cluster, and the clients of its gRPC and HTTP ports. */
public final class ConnectedClients {
    private ConnectedClients() {}

    /**
     * A client, with its connections to all brokers.
     *
     * @param host without the port, which differs for each connection
     * @param endpoint the address that a gRPC or HTTP client is configured with; null for another
     */
    public record Client(
            String id,
            String host,
            @Nullable String language,
            @Nullable String endpoint,
            List<String> producerGroups,
            List<String> brokers) {
        private Client merge(Client other) {
            return new Client(
                    id,
                    host,
                    language == null ? other.language : language,
                    endpoint == null ? other.endpoint : endpoint,
                    union(producerGroups, other.producerGroups),
                    union(brokers, other.brokers));
        }
    }

    /** Sorted by id. A slave that does not respond is left out, because its clients have moved to other replicas. */
    public static Partial<List<Client>> list(AdminClient client) {
        return Survey.of(client, Scope.ALL, ConnectedClients::ofGroup)
                .map(all -> all.values().stream()
                        .flatMap(List::stream)
                        .collect(Collectors.toMap(one -> List.of(one.id, one.host), one -> one, Client::merge))
                        .values()
                        .stream()
                        .sorted(Comparator.comparing(Client::id).thenComparing(Client::host))
                        .toList());
    }

    private static List<Client> ofGroup(BrokerClient broker) {
        List<Client> all = ofReplica(broker, broker.ref().address());
        broker.client()
                .gather(broker.ref().slaves(), slave -> ofReplica(broker, slave))
                .value()
                .values()
                .forEach(all::addAll);
        return all;
    }

    private static List<Client> ofReplica(BrokerClient broker, String address) {
        List<Client> all = new ArrayList<>();
        List<String> brokers = List.of(broker.name());
        int unknown = ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
        broker.client()
                .find(address, new GetAllProducerInfo(), unknown, GetAllProducerInfo.Answer::decode)
                .ifPresent(table -> table.producers()
                        .forEach((group, producers) -> producers.forEach(one -> all.add(new Client(
                                String.valueOf(one.clientId()),
                                hostOf(one.remote()),
                                one.language(),
                                null,
                                List.of(group),
                                brokers)))));
        broker.client()
                .find(address, new ListGrpcClients(), unknown, ListGrpcClients.Answer::decode)
                .ifPresent(table -> table.clients()
                        .forEach(one -> all.add(new Client(
                                one.clientId(), hostOf(one.address()), null, one.endpoint(), List.of(), brokers))));
        return all;
    }

    private static String hostOf(@Nullable String address) {
        return Objects.requireNonNullElse(address, "").replaceAll("^/|:\\d+$", "");
    }

    private static List<String> union(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream())
                .distinct()
                .sorted()
                .toList();
    }
}
