package io.pharos.grpc;

import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.protocol.internal.grpc.ListGrpcClients;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds clients that a balancer has connected to another broker. An instance queries each broker at most once. Thread-safe. */
final class MovedClients {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ClusterClient cluster;
    private final String ownAddress;
    private final Map<String, CompletableFuture<Set<String>>> byAddress = new ConcurrentHashMap<>();

    MovedClients(ClusterClient cluster, String ownAddress) {
        this.cluster = cluster;
        this.ownAddress = ownAddress;
    }

    /** Whether another replica of these topics has the client. One that does not respond counts as not having it. */
    CompletableFuture<Boolean> contains(String clientId, Set<String> topics) {
        return any(topics.stream()
                .map(topic -> cluster.cachedRoute(topic)
                        .thenCompose(route -> any(route.stream()
                                .flatMap(known -> known.brokers().stream())
                                .flatMap(broker -> broker.addresses().values().stream())
                                .filter(address -> !address.equals(ownAddress))
                                .map(address -> byAddress
                                        .computeIfAbsent(address, this::query)
                                        .thenApply(ids -> ids.contains(clientId)))))));
    }

    private CompletableFuture<Set<String>> query(String address) {
        return cluster.callAsBroker(address, new ListGrpcClients(), TIMEOUT)
                .thenApply(response -> ListGrpcClients.Answer.decode(response.body()).clients().stream()
                        .map(ListGrpcClients.Client::clientId)
                        .collect(Collectors.toSet()));
    }

    private static CompletableFuture<Boolean> any(Stream<CompletableFuture<Boolean>> results) {
        return results.map(result -> result.exceptionally(failure -> false))
                .reduce(
                        CompletableFuture.completedFuture(false),
                        (first, second) -> first.thenCombine(second, Boolean::logicalOr));
    }
}
