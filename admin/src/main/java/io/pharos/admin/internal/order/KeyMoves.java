package io.pharos.admin.internal.order;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps by which commands keep the order of keys and their deduplication. They leave other topics alone. Where the masters
 * cannot call each other, keys move without order, and a warning says so. No step fails after its command's change. Not thread-safe.
 */
public final class KeyMoves {
    public static final String LIMITS = "docs/operations/order.md says when keys move in order";

    private final AdminClient client;
    private final TopicSlots.Findings findings = new TopicSlots.Findings();

    public KeyMoves(AdminClient client) {
        this.client = client;
    }

    /** What each master reports of a topic, or for null of all. Nothing from one that knows no slots, or hides them from this caller. */
    static Map<BrokerClient, List<GetSlots.Status>> read(AdminClient client, @Nullable String topic) {
        return combine(
                Survey.of(client, Scope.ALL, broker -> read(broker, topic)).value());
    }

    /** A master cannot tell a new consumer group from one that reads only at the others. */
    static Map<BrokerClient, List<GetSlots.Status>> combine(Map<BrokerClient, List<GetSlots.Status>> reports) {
        Set<Long> started = new HashSet<>();
        reports.values()
                .forEach(own ->
                        own.forEach(status -> started.addAll(status.readers().started())));
        Map<BrokerClient, List<GetSlots.Status>> all = new LinkedHashMap<>(reports);
        all.replaceAll((broker, own) ->
                own.stream().map(status -> status.given(started)).toList());
        return all;
    }

    static List<GetSlots.Status> read(BrokerClient broker, @Nullable String topic) {
        return read(broker, topic, () -> {});
    }

    private static List<GetSlots.Status> read(BrokerClient broker, @Nullable String topic, Runnable ifDenied) {
        Command response =
                broker.call(new GetSlots(topic), ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ResponseCode.NO_PERMISSION);
        if (response.code() == ResponseCode.NO_PERMISSION) {
            ifDenied.run();
        }
        return response.code() == ResponseCode.SUCCESS
                ? AdminClient.decode(broker.name(), response.body(), GetSlots::decodeStatus)
                : List.of();
    }

    private static boolean needsOrder(GetSlots.Status status) {
        return status.readInOrder() || status.slots().isFixed();
    }

    private static boolean isFollowed(GetSlots.Status status) {
        return needsOrder(status) || status.deduplicates();
    }

    private List<String> topics(@Nullable String topic, Predicate<GetSlots.Status> selected) {
        return select(read(client, topic), topic, selected);
    }

    private static List<String> select(
            Map<BrokerClient, List<GetSlots.Status>> all, @Nullable String only, Predicate<GetSlots.Status> selected) {
        return all.values().stream()
                .flatMap(List::stream)
                .filter(status -> only == null || only.equals(status.topic()))
                .filter(selected)
                .map(GetSlots.Status::topic)
                .distinct()
                .sorted()
                .toList();
    }

    private Stream<TopicSlots> each(@Nullable String topic, Predicate<GetSlots.Status> selected) {
        return topics(topic, selected).stream().map(name -> new TopicSlots(client, name, findings));
    }

    /** Those of some topics whose keys would move without order, if these broker groups joined or any left. */
    public List<String> uncovered(Collection<String> candidates, Set<String> joining) {
        List<String> ordered = topics(null, KeyMoves::needsOrder);
        return candidates.stream()
                .distinct()
                .filter(topic ->
                        !ordered.contains(topic) || !new TopicSlots(client, topic, findings).canKeepOrder(joining))
                .toList();
    }

    /** The topics that groups read in order at one broker. */
    public static List<String> readInOrderAt(BrokerClient broker) {
        List<GetSlots.Status> own = read(broker, null);
        List<String> confirmed =
                own.isEmpty() ? List.of() : new KeyMoves(broker.client()).topics(null, KeyMoves::needsOrder);
        return own.stream()
                .filter(KeyMoves::needsOrder)
                .filter(status -> status.readers().expected().isEmpty() || confirmed.contains(status.topic()))
                .map(GetSlots.Status::topic)
                .toList();
    }

    /** Whether a change of a topic's queues keeps the order of its keys. */
    public boolean covers(String topic) {
        return each(topic, KeyMoves::needsOrder).anyMatch(slots -> slots.canKeepOrder(Set.of()));
    }

    /** Moves the keys away from a broker group. Call it before its writes stop. */
    public void leave(String broker) {
        announceMovesAt(broker);
        each(null, KeyMoves::needsOrder).forEach(topic -> orUnordered(topic, () -> leave(topic, broker)));
    }

    private void announceMovesAt(String broker) {
        announceMoves(
                topics(null, GetSlots.Status::deduplicates),
                Set.of(),
                topic -> topic.routedQueues().containsKey(broker));
    }

    /** Deduplication follows the keys of a topic without slots too. A command goes on without that. */
    private void announceMoves(List<String> deduplicated, Set<String> joining, Predicate<TopicSlots> isAffected) {
        for (String name : deduplicated) {
            try {
                TopicSlots topic = new TopicSlots(client, name, findings);
                if (topics(name, KeyMoves::needsOrder).isEmpty() && isAffected.test(topic)) {
                    topic.announceMove(joining);
                }
            } catch (AdminException | TopicSlots.OrderUnavailable failure) {
                client.warn("deduplication starts anew for the keys of topic " + name + " that move: "
                        + failure.getMessage());
            }
        }
    }

    private void orUnordered(TopicSlots topic, Runnable step) {
        try {
            step.run();
        } catch (TopicSlots.OrderUnavailable failure) {
            topic.unfix();
            warnOfDisorder(topic.name(), failure.getMessage());
        }
    }

    private void warnOfDisorder(String topic, @Nullable String reason) {
        client.warn("the keys of topic " + topic + " move without order, so newer messages can overtake older ones: "
                + reason);
    }

    /** Runs a step that follows a command's change. If it fails, the keys stay where they are. */
    private void afterChange(String name, Consumer<TopicSlots> step) {
        try {
            TopicSlots topic = new TopicSlots(client, name, findings);
            orUnordered(topic, () -> step.accept(topic));
        } catch (AdminException failure) {
            client.warn("the change is made, but the keys of topic " + name + " have yet to follow it ("
                    + failure.getMessage() + "); see 'pharos doctor', and run 'pharos topic rebalance " + name + "'");
        }
    }

    private static void leave(TopicSlots topic, String broker) {
        if ((topic.routedQueues().containsKey(broker) || topic.slots().isFixed()) && topic.fix(Set.of())) {
            topic.leave(broker, false);
        }
    }

    /** The same for a group whose writes stop in any case. Returns the topics whose keys have moved without order. */
    public List<String> leaveByForce(String broker) {
        announceMovesAt(broker);
        List<String> unordered = new ArrayList<>();
        for (String name : topics(null, KeyMoves::needsOrder)) {
            TopicSlots topic = new TopicSlots(client, name, findings);
            try {
                leave(topic, broker);
            } catch (AdminException | TopicSlots.OrderUnavailable notInOrder) {
                topic.unfix();
                unordered.add(name);
            }
        }
        return unordered;
    }

    /**
     * Runs a change that stops the writes to some broker groups, for one topic or for null for all, and moves their keys away. The
     * change is made even if that fails, and does not wait for the keys of a group that is down.
     */
    List<Outcome> stopping(Set<String> brokers, @Nullable String only, Supplier<List<Outcome>> change) {
        Map<BrokerClient, List<GetSlots.Status>> all = readIfPossible();
        Set<String> running = new TreeSet<>(brokers);
        running.retainAll(all.keySet().stream().map(BrokerClient::name).toList());
        announceMoves(deduplicated(all, only), Set.of(), topic -> topic.needsMoveFrom(running));
        List<String> moved = new ArrayList<>();
        select(all, only, KeyMoves::needsOrder)
                .forEach(name -> orWarn(name, topic -> {
                    if (topic.needsMoveFrom(running) && fixOrWarn(topic, isInUse(all))) {
                        topic.leave(running);
                        moved.add(name);
                    } else if (topic.hasOnlyMissingHeirs(running)) {
                        warnOfDisorder(
                                name, "its other broker groups are down; resume the writes before you start them");
                    }
                }));

        List<Outcome> outcomes = List.of();
        try {
            outcomes = change.get();
        } finally {
            if (outcomes.stream().noneMatch(Outcome::ok)) {
                // A change that has failed may still be applied in part, so the keys stay away.
                moved.forEach(name -> client.warn("the keys of topic " + name + " have left "
                        + String.join(", ", running) + "; to return them, run 'pharos topic rebalance " + name + "'"));
            }
        }
        if (outcomes.stream().anyMatch(Outcome::ok)) {
            if (!moved.isEmpty()) {
                client.warn("ordered consumers that have not finished their messages on " + String.join(", ", running)
                        + " wait while it is down; run 'pharos drain' before a long stop");
            }
            Set<String> down = new TreeSet<>(brokers);
            down.removeAll(running);
            outcomes.stream().filter(outcome -> !outcome.ok()).forEach(outcome -> down.remove(outcome.target()));
            down.forEach(broker -> leaveWithoutOrder(
                    broker, select(all, only, status -> status.slots().isFixed())));
        }
        return outcomes;
    }

    /** None before the first use of slots, so that the feature level stays. */
    private static List<String> deduplicated(Map<BrokerClient, List<GetSlots.Status>> all, @Nullable String only) {
        return isInUse(all) ? select(all, only, GetSlots.Status::deduplicates) : List.of();
    }

    private void leaveWithoutOrder(String broker, List<String> topics) {
        topics.forEach(name -> afterChange(name, topic -> {
            if (topic.needsMoveFrom(Set.of(broker))) {
                warnOfDisorder(name, broker + " does not respond");
                topic.release(broker);
                topic.leave(broker, true);
            }
        }));
    }

    private boolean fixOrWarn(TopicSlots topic, boolean mayUseSlots) {
        boolean isFixed = mayUseSlots && topic.fix(Set.of());
        if (!isFixed) {
            warnOfDisorder(topic.name(), LIMITS);
        }
        return isFixed;
    }

    private void orWarn(String name, Consumer<TopicSlots> step) {
        try {
            step.accept(new TopicSlots(client, name, findings));
        } catch (AdminException | TopicSlots.OrderUnavailable failure) {
            // A group that accepts no writes ends the slots by itself.
            warnOfDisorder(name, failure.getMessage());
        }
    }

    /** Runs the change that undoes one of {@link #stopping}, and then returns the keys. */
    <T> T resuming(Set<String> brokers, @Nullable String only, Supplier<T> change) {
        Map<BrokerClient, List<GetSlots.Status>> all = readIfPossible();
        announceMoves(deduplicated(all, only), Set.of(), topic -> topic.needsMoveTo(brokers));
        List<String> fixed = new ArrayList<>();
        for (String name : select(all, only, KeyMoves::needsOrder)) {
            orWarn(name, topic -> {
                if (topic.slots().isFixed() || (topic.needsMoveTo(brokers) && fixOrWarn(topic, isInUse(all)))) {
                    fixed.add(name);
                }
            });
        }
        return thenFollow(fixed, brokers, change);
    }

    /** A fence needs only the name servers. */
    private Map<BrokerClient, List<GetSlots.Status>> readIfPossible() {
        try {
            AtomicBoolean isDenied = new AtomicBoolean();
            Map<BrokerClient, List<GetSlots.Status>> all = Survey.of(
                            client, Scope.ALL, broker -> read(broker, null, () -> isDenied.set(true)))
                    .value();
            if (isDenied.get()) {
                client.warn(
                        "any ordering keys move without order, because the brokers deny this caller the list of topics; use an administrator's credential");
            }
            return combine(all);
        } catch (AdminException noBroker) {
            return Map.of();
        }
    }

    /** Gives a broker group its slots back, once it accepts writes again. */
    public void returned(String broker) {
        announceMovesAt(broker);
        each(null, status -> status.slots().isFixed())
                .forEach(topic -> orUnordered(topic, () -> {
                    topic.awaitRoute(Set.of(broker));
                    topic.useRoutedQueues();
                }));
    }

    /** The topics of which a producer may still send keys to where they were. */
    public List<String> unsettledTopics() {
        return topics(null, status -> status.slots().isFixed() && status.phase() != GetSlots.Phase.SETTLED);
    }

    /** Whether any topic has had slots, so that a move raises no feature level that is not in use already. */
    public boolean isInUse() {
        return isInUse(read(client, null));
    }

    private static boolean isInUse(Map<BrokerClient, List<GetSlots.Status>> all) {
        return !select(all, null, status -> status.slots().version() > 0).isEmpty();
    }

    /** A broker group is drained or lost, so no consumer waits for its messages any longer. */
    public void retire(String broker) {
        each(null, status -> status.slots().version() > 0).forEach(topic -> {
            topic.release(broker);
            orUnordered(topic, () -> topic.leave(broker, true));
        });
    }

    /** The same after a drain, which has succeeded whatever this step does. */
    public void drained(String broker) {
        for (String name : topics(null, status -> status.slots().version() > 0)) {
            afterChange(name, topic -> {
                topic.release(broker);
                topic.leave(broker, true);
            });
        }
    }

    /** Runs a change that lets a broker group accept writes to its topics and to some new ones, and then gives it keys. */
    public <T> T joining(BrokerClient broker, Collection<String> newTopics, Supplier<T> change) {
        List<String> affected = topics(null, KeyMoves::isFollowed).stream()
                .filter(topic -> newTopics.contains(topic)
                        || !broker.topics(Set.of(topic)).isEmpty())
                .toList();
        return around(affected, Set.of(broker.name()), Map.of(), change);
    }

    /** Runs a change that gives a topic these numbers of writable queues on some broker groups, and moves its keys with it. */
    public <T> T resizing(String topic, Map<String, Integer> queues, Supplier<T> change) {
        return around(
                queues.isEmpty() ? List.of() : topics(topic, KeyMoves::isFollowed), queues.keySet(), queues, change);
    }

    /** One broker group's part of the argument of {@link #resizing}. {@code before} is null if it lacks the topic. */
    public static Map<String, Integer> changedQueues(String broker, @Nullable TopicConfig before, TopicConfig after) {
        if (before != null && writable(before) == 0 && after.writeQueues() < before.writeQueues()) {
            // The queues of a read-only topic can have slots too.
            return Map.of(broker, after.writeQueues());
        }
        return writable(before) == writable(after) ? Map.of() : Map.of(broker, writable(after));
    }

    private static int writable(@Nullable TopicConfig topic) {
        return topic != null && Permissions.canWrite(topic.permission()) ? topic.writeQueues() : 0;
    }

    /** Runs a change that creates a topic on further broker groups, and then gives them keys. */
    public <T> T extending(String topic, Set<String> brokers, Supplier<T> change) {
        return around(brokers.isEmpty() ? List.of() : topics(topic, KeyMoves::isFollowed), brokers, Map.of(), change);
    }

    private <T> T around(List<String> topics, Set<String> brokers, Map<String, Integer> queues, Supplier<T> change) {
        List<String> fixed = new ArrayList<>();

        for (String name : topics) {
            if (topics(name, KeyMoves::needsOrder).isEmpty()) {
                announceMoves(List.of(name), brokers, topic -> true);
                continue;
            }
            TopicSlots topic = new TopicSlots(client, name, findings);
            orUnordered(topic, () -> {
                if (topic.fix(brokers)) {
                    topic.shrinkTo(queues);
                    fixed.add(name);
                }
            });
        }
        return thenFollow(fixed, brokers, change);
    }

    /** A topic that was read-only everywhere still has slots on the groups that the change leaves so. */
    private <T> T thenFollow(List<String> fixed, Set<String> brokers, Supplier<T> change) {
        List<String> closed = fixed.stream()
                .filter(name ->
                        new TopicSlots(client, name, findings).routedQueues().isEmpty())
                .toList();
        T result = change.get();
        fixed.forEach(name -> afterChange(name, topic -> {
            if (topic.slots().isFixed()) {
                topic.awaitRoute(brokers);
                if (closed.contains(name)) {
                    // This comes first, because the read-only groups end the slots after a minute.
                    topic.leaveReadOnly();
                }
                topic.useRoutedQueues();
            }
        }));
        return result;
    }

    /** Lets all producers of a new FIFO topic place keys alike. Where that is not possible, the doctor reports a topic that needs it. */
    public void created(TopicConfig topic) {
        if ("FIFO".equals(topic.attributes().get("message.type"))) {
            var unused = AdminClient.attempt(topic.name(), name -> {
                try {
                    new TopicSlots(client, name, findings).unifyNew();
                } catch (TopicSlots.OrderUnavailable refused) {
                    client.warn("gRPC producers place the keys of topic " + name + " by another formula: "
                            + refused.getMessage());
                }
                return name;
            });
        }
    }

    /** Spreads a topic's keys over all its writable queues, by one formula and in order. */
    public Outcome rebalance(String name) {
        TopicSlots topic = new TopicSlots(client, name, findings);
        try {
            if (topic.routedQueues().isEmpty() || !topic.canKeepOrder(Set.of()) || !topic.fix(Set.of())) {
                throw AdminException.rejected(
                        "the keys of topic " + name
                                + " cannot move in order; it needs a writable queue, Pharos 1.3 on all its brokers, and no entry in ORDER_TOPIC_CONFIG");
            }
            topic.rebalance(topic.routedQueues());
        } catch (TopicSlots.OrderUnavailable failure) {
            throw AdminException.rejected("the keys of topic " + name + " have not moved: " + failure.getMessage());
        }
        return new Outcome(name, true, "its keys go to " + topic.slots().routeText());
    }

    /** Lets the groups of a topic read on without waiting for the earlier messages of moved keys, and moves the keys of missing broker groups. */
    public Outcome giveUpOrder(String name) {
        each(name, status -> status.slots().version() > 0).forEach(topic -> {
            topic.release(ReleaseSlots.ALL);
            orUnordered(topic, topic::leaveMissing);
        });
        return new Outcome(name, true, "no group waits for moved keys");
    }
}
