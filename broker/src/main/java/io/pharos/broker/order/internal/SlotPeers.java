package io.pharos.broker.order.internal;

import io.pharos.broker.cluster.internal.ClusterClient;
import io.pharos.protocol.extension.Decision;
import io.pharos.protocol.extension.DecisionList;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.PublishSlots;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.protocol.route.TopicRoute;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Calls the other masters of a topic, and the name servers. Thread-safe; never blocks. */
public record SlotPeers(ClusterClient cluster, String ownName) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** {@code isWritable} is false for a drained group, which may still have the slots of a deleted topic. */
    record Response(ExchangeSlots.Answer answer, boolean isWritable) {
        long version() {
            return answer.move().to().version();
        }

        boolean hasOpened(long version) {
            return version() > version || (version() == version && answer.phase() != GetSlots.Phase.CUT);
        }
    }

    /** The responses by broker group. A group that fails to give one is left out. */
    CompletableFuture<Map<String, Response>> exchange(ExchangeSlots request) {
        return ask(
                cluster.route(request.topic()),
                (route, peer, master) -> call(master, request)
                        .thenApply(body -> new Response(ExchangeSlots.Answer.decode(body), isWritable(route, peer))));
    }

    /** A call of one master. */
    interface Call<T> {
        CompletableFuture<T> start(TopicRoute route, String brokerName, String address);
    }

    /** The results of a call of each other master in a route, by broker group. One that fails is left out. */
    <T> CompletableFuture<Map<String, T>> ask(CompletableFuture<Optional<TopicRoute>> lookup, Call<T> call) {
        Map<String, T> results = new ConcurrentHashMap<>();
        return lookup.thenCompose(route -> CompletableFuture.allOf(route.stream()
                        .flatMap(known -> known.brokers().stream()
                                .filter(peer -> !peer.brokerName().equals(ownName))
                                .flatMap(peer -> Stream.ofNullable(
                                                peer.addresses().get(0L))
                                        .map(master -> call.start(known, peer.brokerName(), master)
                                                .thenAccept(result -> results.put(peer.brokerName(), result)))))
                        .toArray(CompletableFuture<?>[]::new)))
                .handle((done, failure) -> results);
    }

    /** The body of a successful response. */
    CompletableFuture<ByteBuffer> call(String address, Request request) {
        return cluster.callAsBroker(address, request, TIMEOUT).thenApply(response -> {
            if (response.code() != ResponseCode.SUCCESS) {
                throw new RequestFailed(response.code(), String.valueOf(response.remark()));
            }
            return response.body();
        });
    }

    private static boolean isWritable(TopicRoute route, String broker) {
        return route.queues().stream()
                .anyMatch(queues -> queues.brokerName().equals(broker) && KeyLayout.writable(queues) > 0);
    }

    /** Whether this group is fenced for a topic on each name server that responds. A route alone does not tell that from a full disk. */
    CompletableFuture<Boolean> isFenced(String topic) {
        Set<Boolean> responses = ConcurrentHashMap.newKeySet();
        return cluster.cachedRoute(topic)
                .thenCompose(route ->
                        CompletableFuture.allOf(route.filter(known -> !isWritable(known, ownName)).stream()
                                .flatMap(readOnly -> cluster.nameServers().stream())
                                .map(address -> call(address, new ListFences())
                                        .thenAccept(body -> responses.add(hasFence(body, topic))))
                                .toArray(CompletableFuture<?>[]::new)))
                .handle((done, failure) -> responses.equals(Set.of(true)));
    }

    private boolean hasFence(ByteBuffer fences, String topic) {
        return DecisionList.decode(fences).decisions().stream()
                .map(Decision::key)
                .anyMatch(key -> key.brokerName().equals(ownName)
                        && (key.isBroker() || key.topic().equals(topic)));
    }

    /** Completes when each name server has responded or failed. */
    CompletableFuture<?> publish(String topic, Slots slots) {
        PublishSlots request = new PublishSlots(topic, ownName, slots.producerText());
        return CompletableFuture.allOf(cluster.nameServers().stream()
                        .map(address -> cluster.callAsBroker(address, request, TIMEOUT))
                        .toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> null);
    }
}
