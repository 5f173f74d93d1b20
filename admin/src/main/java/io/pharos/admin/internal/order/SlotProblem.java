package io.pharos.admin.internal.order;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.Slots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What needs an operator about a topic's slots, or what a consumer group waits for. */
public record SlotProblem(@Nullable String group, String topic, String problem, String remedy) {
    /** A shorter wait is part of every move. */
    private static final int LONG_WAIT_SECONDS = 60;

    /** The group that waits, or else the topic. */
    public String subject() {
        return group == null ? topic : group;
    }

    /** The present waits at one broker, by consumer group. */
    public static List<SlotProblem> waitsAt(BrokerClient broker) {
        return waits(broker, SlotSurvey.read(broker, null), wait -> true, List.of());
    }

    private static List<SlotProblem> waits(
            BrokerClient broker,
            List<GetSlots.Status> topics,
            Predicate<GetSlots.Wait> selected,
            List<BrokerClient> sources) {
        return topics.stream()
                .flatMap(topic -> topic.waits().stream()
                        .filter(selected)
                        .map(wait -> new SlotProblem(
                                wait.group(),
                                topic.topic(),
                                describe(wait, topic.topic(), broker.name()) + cause(wait, topic.topic(), sources),
                                (wait.sourceResponds()
                                                ? "let it finish those"
                                                : "start " + wait.source().broker())
                                        + ", or run 'pharos topic rebalance " + topic.topic() + " --give-up-order'")))
                .toList();
    }

    private static String cause(GetSlots.Wait wait, String topic, List<BrokerClient> brokers) {
        return brokers.stream()
                .filter(broker -> wait.sourceResponds()
                        && broker.name().equals(wait.source().broker()))
                .flatMap(broker -> MovePreview.failingMessage(broker, wait.group(), topic).stream())
                .map(message -> "; " + message)
                .collect(Collectors.joining());
    }

    private static String describe(GetSlots.Wait wait, String topic, String broker) {
        boolean isLite = wait.queueId() == GetSlots.Wait.LITE_TOPICS;
        String queue = isLite ? "in lite topics" : "in queue " + wait.queueId();
        return "has waited %d s %s of topic %s on %s for the earlier messages of moved %s on %s"
                .formatted(
                        wait.seconds(),
                        wait.keys() == null ? queue : "with " + wait.keys() + " of the keys",
                        topic,
                        broker,
                        isLite ? "names" : "keys in queue " + wait.source().queueId(),
                        wait.source().broker());
    }

    /** The problems of all topics. A broker that does not respond is reported by other checks. */
    public static List<SlotProblem> find(AdminClient client, List<BrokerClient> brokers) {
        SlotSurvey all = new SlotSurvey(
                client.gather(brokers, broker -> SlotSurvey.read(broker, null)).value());
        List<SlotProblem> problems = new ArrayList<>();
        all.reports()
                .forEach((broker, topics) -> problems.addAll(waits(
                        broker,
                        topics,
                        wait -> !wait.sourceResponds() || wait.seconds() >= LONG_WAIT_SECONDS,
                        brokers)));
        all.reports().values().stream()
                .flatMap(List::stream)
                .filter(status -> all.needsOrder(status) || status.slots().version() > 0)
                .collect(Collectors.groupingBy(GetSlots.Status::topic, TreeMap::new, Collectors.toList()))
                .forEach((topic, statuses) -> problemOf(client, topic, statuses)
                        .ifPresent(problem -> problems.add(new SlotProblem(
                                null,
                                topic,
                                problem,
                                "run 'pharos topic rebalance " + topic + "', which keeps the order"))));
        return problems;
    }

    private static Optional<String> problemOf(AdminClient client, String topic, List<GetSlots.Status> statuses) {
        Slots slots = statuses.stream()
                .map(GetSlots.Status::slots)
                .max(Comparator.comparingLong(Slots::version))
                .orElse(Slots.NONE);
        Set<GetSlots.Placement> producers =
                statuses.stream().flatMap(status -> status.producers().stream()).collect(Collectors.toSet());
        if (!slots.unified()
                && producers.containsAll(Set.of(GetSlots.Placement.JUMP_HASH, GetSlots.Placement.REMAINDER))) {
            return Optional.of(
                    "gets keys from gRPC producers and from Pharos's client, which put the same key into different queues");
        }
        // Masters that can call each other move the keys by themselves, unless a group is down, which other checks
        // report.
        boolean isLed = statuses.stream()
                .anyMatch(status -> status.offer() != null && status.peers().size() >= statuses.size() - 1);
        Map<String, Integer> routed = slots.isFixed() && !isLed
                ? new TopicSlots(client, topic, new TopicSlots.Findings()).routedQueues()
                : slots.queues();
        return routed.isEmpty() || routed.equals(slots.queues())
                ? Optional.empty()
                : Optional.of(
                        "has its keys in the queues " + slots.queues() + ", but its writable queues are " + routed);
    }
}
