package io.pharos.broker.consume.order;

import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.protocol.extension.DecisionList;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.PublishSlots;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.order.WantedSlots;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.route.TopicRoute;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls the other masters of a topic, and the name servers. Thread-safe; never blocks. */
record SlotPeers(ClusterClient cluster, String ownName) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final TopicRoute NO_ROUTE = new TopicRoute(List.of(), List.of(), Map.of(), null, null);

    /** {@code answers} are by broker group, and lack those that have failed. */
    record Round(TopicRoute route, Map<String, ExchangeSlots.Answer> answers) {
        /** False if no name server has responded. */
        boolean isDown(String broker) {
            return !route.brokers().isEmpty()
                    && route.brokers().stream()
                            .noneMatch(group -> group.brokerName().equals(broker)
                                    && group.addresses().containsKey(0L));
        }

        boolean isWritable(String broker) {
            return route.queues().stream()
                    .anyMatch(queues -> queues.brokerName().equals(broker) && KeyLayout.writable(queues) > 0);
        }
    }

    CompletableFuture<Round> exchange(ExchangeSlots request) {
        CompletableFuture<Optional<TopicRoute>> lookup =
                cluster.route(request.topic()).exceptionally(failure -> Optional.empty());
        return ask(lookup, (route, peer, master) -> call(master, request).thenApply(ExchangeSlots.Answer::decode))
                .thenCombine(lookup, (answers, route) -> new Round(route.orElse(NO_ROUTE), answers));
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

    /**
     * The groups with slots that each responding name server has fenced for a topic, or no longer counts as members. Apache
     * RocketMQ's name servers list no fences, so there it is those that are {@code ableToStore}, and read-only in the route.
     */
    CompletableFuture<Set<String>> abandoned(
            String topic, Slots slots, TopicRoute route, Predicate<String> ableToStore) {
        if (!WantedSlots.needsAbandoned(slots, route)) {
            return CompletableFuture.completedFuture(Set.of());
        }
        return askNameServers(new ListFences(), DecisionList::decode)
                .thenCombine(
                        askNameServers(new GetBrokerRoster(), BrokerRoster::decode),
                        (fences, rosters) -> slots.owners().stream()
                                .filter(owner -> holdsForAll(fences, list -> hasFence(list, owner, topic))
                                        || (fences.isEmpty() && ableToStore.test(owner))
                                        || holdsForAll(rosters, roster -> hasRemoved(roster, owner)))
                                .collect(Collectors.toSet()));
    }

    private static <T> boolean holdsForAll(List<T> responses, Predicate<T> condition) {
        return !responses.isEmpty() && responses.stream().allMatch(condition);
    }

    private static boolean hasFence(DecisionList fences, String broker, String topic) {
        return fences.decisions().stream()
                .map(FenceDecision::key)
                .anyMatch(key -> key.brokerName().equals(broker)
                        && (key.isBroker() || key.topic().equals(topic)));
    }

    private static boolean hasRemoved(BrokerRoster roster, String broker) {
        return roster.groups().stream()
                .anyMatch(group -> group.name().equals(broker) && group.state() != RosterEntry.State.MEMBER);
    }

    private <T> CompletableFuture<List<T>> askNameServers(Request request, Function<ByteBuffer, T> decoder) {
        List<T> responses = new CopyOnWriteArrayList<>();
        return CompletableFuture.allOf(cluster.nameServers().stream()
                        .map(address ->
                                call(address, request).thenApply(decoder).thenAccept(responses::add))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> responses);
    }

    /** Completes when each name server has responded or failed. */
    CompletableFuture<?> publish(String topic, Slots slots) {
        return askNameServers(new PublishSlots(topic, ownName, slots.producerText()), body -> body);
    }
}
