package io.pharos.interop.order;

import io.pharos.interop.agent.LaggingBodies;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The sends and deliveries of one topic. A round sends one message for each key, and begins after the previous one has been
 * acknowledged. Thread-safe.
 */
final class TopicLoad implements AutoCloseable {
    static final int KEYS = 12;

    private final Workload workload;
    private final Set<String> failed = new HashSet<>();

    /** The first delivery of each body, in the order of the listener's calls. */
    private final Map<Group, Map<String, Delivery>> deliveries = new EnumMap<>(Group.class);

    private CompletableFuture<Void> sending = new CompletableFuture<>();
    private volatile int rounds;
    private volatile boolean isClosed;

    /** A call of a listener, at a time in milliseconds since 1970. */
    record Delivery(String broker, int queueId, String body, int round, long millis) {}

    /**
     * What a group has got of some rounds.
     *
     * @param outOfOrder the messages that came after a later one of their key
     * @param longestWaitMillis from the start of a round to the listener
     */
    record Figures(int messages, int outOfOrder, long failedSends, long longestWaitMillis) {}

    TopicLoad(Workload workload) {
        this.workload = workload;
        for (Group group : Group.values()) {
            deliveries.put(group, new LinkedHashMap<>());
        }
    }

    Workload workload() {
        return workload;
    }

    synchronized void start(List<Producers.Instance> instances, Timing timing) {
        sending = CompletableFuture.runAsync(
                () -> {
                    while (!isClosed) {
                        sendRound(instances);
                        LockSupport.parkNanos(timing.pause().toNanos());
                    }
                },
                task -> new Thread(task, workload.topic()).start());
    }

    private void sendRound(List<Producers.Instance> instances) {
        int round = rounds;
        boolean sharesKeys = workload.gather() != Workload.Gather.ALWAYS;
        Map<Integer, List<String>> bodies = IntStream.range(0, KEYS)
                .boxed()
                .collect(Collectors.groupingBy(
                        key -> (sharesKeys ? round : key) % instances.size(),
                        Collectors.mapping(key -> LaggingBodies.of("order-" + 37 * key, round), Collectors.toList())));
        bodies.forEach((index, own) -> noteFailed(instances.get(index).send(workload.topic(), own)));
        rounds = round + 1;
    }

    private synchronized void noteFailed(List<String> bodies) {
        failed.addAll(bodies);
    }

    synchronized void noteDelivery(Group group, Delivery delivery) {
        deliveries.get(group).putIfAbsent(delivery.body(), delivery);
    }

    /** The number of finished rounds. Throws if the load has ended by a failure. */
    synchronized int rounds() {
        sending.getNow(null);
        return rounds;
    }

    /** How many acknowledged messages of the rounds before {@code end} a group has not received. */
    synchronized long missing(Group group, int end) {
        return (long) end * KEYS
                - failedIn(0, end)
                - acknowledged(group, 0, end).size();
    }

    /** The last round of which a message has come from certain queues, or -1. */
    synchronized int lastRoundFrom(Predicate<Delivery> queues) {
        return deliveries.values().stream()
                .flatMap(received -> received.values().stream())
                .filter(queues)
                .mapToInt(Delivery::round)
                .max()
                .orElse(-1);
    }

    synchronized Figures measure(Group group, int from, int end) {
        Map<String, Integer> highest = new HashMap<>();
        int outOfOrder = 0;
        long longestWait = 0;
        List<Delivery> received = acknowledged(group, from, Integer.MAX_VALUE);
        for (Delivery delivery : received) {
            int highestRound = highest.merge(LaggingBodies.keyOf(delivery.body()), delivery.round(), Math::max);
            if (delivery.round() < end) {
                outOfOrder += delivery.round() < highestRound ? 1 : 0;
                longestWait = Math.max(longestWait, delivery.millis() - LaggingBodies.createdMillisOf(delivery.body()));
            }
        }
        return new Figures((end - from) * KEYS, outOfOrder, failedIn(from, end), longestWait);
    }

    private List<Delivery> acknowledged(Group group, int from, int end) {
        return deliveries.get(group).values().stream()
                .filter(delivery -> delivery.round() >= from && delivery.round() < end)
                .filter(delivery -> !failed.contains(delivery.body()))
                .toList();
    }

    private long failedIn(int from, int end) {
        return failed.stream()
                .map(LaggingBodies::numberOf)
                .filter(round -> round >= from && round < end)
                .count();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
