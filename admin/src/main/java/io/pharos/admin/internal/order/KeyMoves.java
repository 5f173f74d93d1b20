package io.pharos.admin.internal.order;

import io.pharos.admin.internal.cluster.ApacheFeatures;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.order.TopicSlots.Goal;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Poller;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.LimitSlots.Intent;
import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.route.TopicConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the order of keys and their deduplication through a command's change. The masters move the keys. A command only gives a
 * topic its first slots, names the queues that it is about to close, and waits. It leaves other topics alone, and says before its
 * change where it cannot keep order. No step fails after the change. Not thread-safe.
 */
public final class KeyMoves {
    public static final String LIMITS = "docs/operations/order.md says when keys move in order";

    /** A longer move waits for routes. */
    private static final Duration QUICK_MOVE = Duration.ofSeconds(3);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SLOW_POLL = Duration.ofMillis(700);

    private final AdminClient client;
    private final boolean waits;
    private final TopicSlots.Findings findings = new TopicSlots.Findings();

    /** The groups that had keys and did not respond when their writes were stopped. */
    private final Set<String> down = new HashSet<>();

    public KeyMoves(AdminClient client) {
        this(client, true);
    }

    /** {@code waits} is false for an application's start, which only opens queues. It waits until sends use them, but for no route, transaction or backlog. */
    public KeyMoves(AdminClient client, boolean waits) {
        this.waits = waits;
        this.client = client;
    }

    private TopicSlots topic(String name) {
        return new TopicSlots(client, name, findings);
    }

    /** Those of some topics whose keys would move without order, if these broker groups joined or any left. */
    public List<String> uncovered(Collection<String> candidates, Set<String> joining) {
        List<String> ordered = SlotSurvey.read(client, null).ordered(null);
        return candidates.stream()
                .distinct()
                .filter(name -> !ordered.contains(name) || !topic(name).canKeepOrder(joining))
                .toList();
    }

    /** Whether a change of a topic's queues keeps the order of its keys. */
    public boolean covers(String topic) {
        return !SlotSurvey.read(client, topic).ordered(topic).isEmpty()
                && topic(topic).canKeepOrder(Set.of());
    }

    /** The topics that groups read in order at one broker. */
    public static List<String> readInOrderAt(BrokerClient broker) {
        List<String> own = new SlotSurvey(Map.of(broker, SlotSurvey.read(broker, null))).ordered(null);
        return own.isEmpty()
                ? own
                : SlotSurvey.read(broker.client(), null).ordered(null).stream()
                        .filter(own::contains)
                        .toList();
    }

    /** The topics in which a broker's gRPC producers place keys by the formula of the Java clients. */
    public static List<String> unifiedAt(BrokerClient broker) {
        return SlotSurvey.read(broker, null).stream()
                .filter(status -> status.slots().unified())
                .map(GetSlots.Status::topic)
                .toList();
    }

    /** Says what it would mean if some broker groups got the keys of some topics, or gave up their own. Changes nothing. */
    public void preview(Collection<String> topics, Limits after) {
        SlotSurvey all = SlotSurvey.readIfPossible(client);
        preview(
                all,
                all.ordered(null).stream()
                        .filter(topics::contains)
                        .map(this::topic)
                        .filter(topic -> topic.canKeepOrder(after.queues().keySet()))
                        .toList(),
                after);
    }

    private void preview(SlotSurvey all, List<TopicSlots> topics, Limits after) {
        topics.forEach(topic -> client.noticeOnce(
                "keys of " + topic.name(), () -> MovePreview.of(client, topic, all.of(topic.name()), after)));
    }

    /** As {@link #fix} before a group leaves, and says what the move means. */
    private List<TopicSlots> prepareLeave(Limits leave, Predicate<TopicSlots> isAffected) {
        SlotSurvey all = SlotSurvey.read(client, null);
        List<TopicSlots> fixed = fix(all, null, isAffected, Set.of());
        preview(all, fixed, leave);
        return fixed;
    }

    /**
     * Fixes the keys of the affected topics where they are, so that a change of the route no longer moves them by itself.
     * Returns those that have slots.
     */
    private List<TopicSlots> fix(
            SlotSurvey all, @Nullable String only, Predicate<TopicSlots> isAffected, Set<String> joining) {
        List<String> ordered = all.ordered(only);
        List<TopicSlots> fixed = new ArrayList<>();
        for (String name : all.topics(only, status -> all.needsOrder(status) || status.deduplicates())) {
            TopicSlots topic = topic(name);
            if (!isAffected.test(topic)) {
                continue;
            }
            if (!ordered.contains(name)) {
                announce(topic, joining);
            } else if (fixOrWarn(topic, joining)) {
                fixed.add(topic);
            }
        }
        return fixed;
    }

    /** Deduplication follows the keys of a topic without slots too. A command goes on without that. */
    private void announce(TopicSlots topic, Set<String> joining) {
        try {
            if (findings.isFirstLookAt(topic.name())) {
                topic.announceMove(joining);
            }
        } catch (AdminException | TopicSlots.OrderUnavailable failure) {
            client.warn("deduplication starts anew for the keys of topic " + topic.name() + " that move: "
                    + failure.getMessage());
        }
    }

    private boolean fixOrWarn(TopicSlots topic, Set<String> joining) {
        String reason = LIMITS;
        try {
            if (topic.canKeepOrder(joining)) {
                topic.fix(joining);
                return true;
            }
        } catch (TopicSlots.OrderUnavailable failure) {
            reason = failure.getMessage();
        }
        topic.unfix();
        if (findings.isFirstLookAt(topic.name())) {
            warnOfDisorder(topic.name(), reason);
        }
        return false;
    }

    private void warnOfDisorder(String topic, @Nullable String reason) {
        client.warn("the keys of topic " + topic + " move without order, so newer messages can overtake older ones: "
                + reason);
    }

    /** Passes limits on, and returns a topic that has yet to reach a goal. All topics move side by side. */
    private static Optional<TopicSlots> poll(List<TopicSlots> topics, Limits limits, Goal goal) {
        List<TopicSlots> pending = new ArrayList<>(topics);
        pending.removeIf(topic -> topic.advance(limits, goal));
        return pending.stream().findFirst();
    }

    private void await(List<TopicSlots> topics, Limits limits, Goal goal) {
        Poller poller = client.poller();
        if (!waits) {
            var unused = poller.until(
                    START_TIMEOUT,
                    () -> topics.stream().allMatch(topic -> topic.advance(limits, goal) || topic.isInStep()));
            return;
        }
        Optional<TopicSlots> pending = poller.until(QUICK_MOVE, () -> poll(topics, limits, goal), Optional::isEmpty);
        if (pending.isPresent()) {
            pending = poller.until(
                    TopicSlots.TIMEOUT,
                    () -> {
                        poller.pause(SLOW_POLL);
                        return poll(topics, limits, goal);
                    },
                    Optional::isEmpty);
        }
        if (pending.isPresent()) {
            throw pending.get().unfinished();
        }
    }

    /** Waits for the keys after a change. The masters move them whatever becomes of the command. */
    private void follow(List<TopicSlots> topics, Set<String> opened) {
        afterChange(() -> {
            topics.forEach(topic -> topic.awaitRoute(opened));
            await(topics, Limits.of(opened, Limits.UNLIMITED), Goal.MOVED);
            finish(topics);
            topics.forEach(topic -> topic.awaited(Limits.NONE)
                    .ifPresent(groups -> client.warn("the keys of topic " + topic.name()
                            + " spread over all its queues once " + groups + " can take part")));
        });
    }

    /** Tells the masters that the command has ended, so that no later change gathers keys. */
    private void finish(List<TopicSlots> topics) {
        if (waits) {
            topics.forEach(topic -> topic.send(Limits.NONE));
        }
    }

    /** The same after the steps of a restart. */
    public void finish() {
        finish(topics(null, Slots::isFixed));
    }

    /** Moves the keys away from a broker group. Call it before its writes stop. */
    public void leave(String broker) {
        Limits leave = Limits.plannedLeave(broker, Intent.CHANGE);
        List<TopicSlots> topics = prepareLeave(leave, topic -> topic.needsMoveFrom(Set.of(broker)));
        await(topics, leave, Goal.LEFT);
        finish(topics);
    }

    /** One step of {@link #leave} for a restart. Returns a topic that the group is still needed for, before or after its fence. */
    public Optional<String> stepToLeave(String broker, boolean isFenced) {
        Limits leave = Limits.plannedLeave(broker, Intent.RESTART);
        List<TopicSlots> topics =
                prepareLeave(leave, topic -> topic.needsMoveFrom(Set.of(broker)) || topic.hasJustLeft(broker));
        return poll(topics, leave, Goal.LEFT)
                .or(() -> topics.stream()
                        .filter(topic -> isFenced && topic.hasJustLeft(broker))
                        .findFirst())
                .map(TopicSlots::name);
    }

    /** One step of the wait for the keys after some groups accept writes again. Returns a topic whose keys are still moving. */
    public Optional<String> stepToReturn(Set<String> brokers) {
        return poll(topics(null, Slots::isFixed), Limits.of(brokers, Limits.UNLIMITED), Goal.MOVED)
                .map(TopicSlots::name);
    }

    /** A topic whose keys have moved less than a route grace period ago. Empty if no master says so. */
    public Optional<String> topicAwaitingRoutes() {
        try {
            return SlotSurvey.read(client, null).topics(null, status -> status.phase() == GetSlots.Phase.OPEN).stream()
                    .findFirst();
        } catch (AdminException noBroker) {
            return Optional.empty();
        }
    }

    private List<TopicSlots> withSlots(@Nullable String only) {
        return topics(only, slots -> slots.version() > 0);
    }

    private List<TopicSlots> topics(@Nullable String only, Predicate<Slots> selected) {
        return SlotSurvey.read(client, only).topics(only, status -> selected.test(status.slots())).stream()
                .map(this::topic)
                .toList();
    }

    /**
     * Runs a change that stops the writes to some broker groups, for one topic or for null for all, after their keys have left.
     * The change is made even if that fails, and does not wait for a group that is down.
     */
    <T> T stopping(Set<String> brokers, @Nullable String only, Supplier<T> change) {
        SlotSurvey all = SlotSurvey.readIfPossible(client);
        warnOfApache(all, brokers, only);
        Set<String> running = new TreeSet<>(brokers);
        running.retainAll(all.brokers());
        Limits leave = Limits.of(running, 0);
        try {
            List<TopicSlots> topics = fix(all, only, topic -> topic.needsMoveFrom(brokers), Set.of());
            if (!running.isEmpty()) {
                preview(all, topics, Limits.of(brokers, 0));
            }
            topics.forEach(topic -> topic.slots().owners().stream()
                    .filter(owner -> brokers.contains(owner) && !running.contains(owner))
                    .forEach(owner -> {
                        down.add(owner);
                        warnOfDisorder(topic.name(), owner + " does not respond");
                    }));
            await(topics, leave, Goal.LEFT);
            finish(topics);
            if (!running.isEmpty() && topics.stream().anyMatch(topic -> topic.holdsGroups(leave))) {
                client.warn("ordered consumers that have not finished their messages on " + String.join(", ", running)
                        + " wait while it is down; run 'pharos drain' before a long stop");
            }
        } catch (AdminException failure) {
            client.warn(
                    "keys may move without order, so newer messages can overtake older ones: " + failure.getMessage());
        }
        return change.get();
    }

    private void warnOfApache(SlotSurvey all, Set<String> brokers, @Nullable String only) {
        warnOfApache(
                all.reports().entrySet().stream()
                        .filter(report -> brokers.contains(report.getKey().name())
                                && report.getValue().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList(),
                only);
    }

    /** Apache RocketMQ reports no topic as read in order. A caller who may not ask it goes on without the names. */
    void warnOfApache(Collection<BrokerClient> brokers, @Nullable String only) {
        client.gather(
                        brokers,
                        broker -> ApacheFeatures.isApache(broker.config())
                                ? OrderedTopics.warningFor(broker, only)
                                : Optional.<String>empty())
                .value()
                .values()
                .forEach(warning -> warning.ifPresent(client::warn));
    }

    /** The topics with slots that a broker group has too. */
    public List<String> withSlotsAt(BrokerClient broker) {
        List<String> fixed = SlotSurvey.read(client, null)
                .topics(null, status -> status.slots().isFixed());
        return List.copyOf(broker.topics(Set.copyOf(fixed)).keySet());
    }

    /** Lets the keys of a broker group's topics follow the route, and no consumer wait for it, because Apache RocketMQ takes no part in moves. */
    public void endSlotsAt(BrokerClient broker) {
        for (TopicSlots topic : withSlots(null)) {
            if (!broker.topics(Set.of(topic.name())).isEmpty()) {
                topic.unfix();
                topic.release(broker.name());
            }
        }
    }

    /** Goes on without a group that a fence has stopped while it is down. */
    void fenced(String broker, @Nullable String only) {
        if (down.contains(broker)) {
            afterChange(() -> abandon(withSlots(only), broker));
        }
    }

    private void afterChange(Runnable step) {
        try {
            step.run();
        } catch (AdminException failure) {
            client.warn("the change is made, but " + failure.getMessage());
        }
    }

    /** Runs the change that undoes one of {@link #stopping}, and then waits for the keys. */
    <T> T resuming(Set<String> brokers, @Nullable String only, Supplier<T> change) {
        List<TopicSlots> topics = List.of();
        try {
            SlotSurvey all = SlotSurvey.readIfPossible(client);
            warnOfApache(all, brokers, only);
            topics = fix(all, only, topic -> topic.needsMoveTo(brokers), Set.of());
            Limits opened = Limits.of(brokers, Limits.UNLIMITED);
            preview(all, topics, opened);
            // The masters must know before the route changes that a command does it.
            topics.forEach(topic -> topic.send(opened));
        } catch (AdminException failure) {
            client.warn(
                    "keys may move without order, so newer messages can overtake older ones: " + failure.getMessage());
        }
        T result = change.get();
        follow(topics, brokers);
        return result;
    }

    /** A broker group is lost, so no consumer waits for its messages any longer. */
    public void retire(String broker) {
        abandon(withSlots(null), broker);
    }

    private void abandon(List<TopicSlots> topics, String broker) {
        topics.forEach(topic -> topic.release(broker));
        await(
                topics.stream()
                        .filter(topic -> topic.slots().owners().contains(broker))
                        .toList(),
                Limits.withoutOrder(Set.of(broker)),
                Goal.LEFT);
    }

    /** The same after a drain, which has succeeded whatever this step does. */
    public void drained(String broker) {
        afterChange(() -> {
            List<TopicSlots> topics = withSlots(null);
            topics.forEach(topic -> topic.release(broker));
            follow(topics, Set.of());
        });
    }

    /** Runs a change that lets a broker group accept writes to its topics and to some new ones, and then waits for the keys. */
    public <T> T joining(BrokerClient broker, Collection<String> newTopics, Supplier<T> change) {
        return around(
                null,
                topic -> newTopics.contains(topic.name())
                        || !broker.topics(Set.of(topic.name())).isEmpty(),
                Limits.of(Set.of(broker.name()), Limits.UNLIMITED),
                change);
    }

    /** Runs a change that gives a topic these numbers of writable queues on some broker groups, and moves its keys with it. */
    public <T> T resizing(String topic, Map<String, Integer> queues, Supplier<T> change) {
        return queues.isEmpty()
                ? change.get()
                : around(topic, any -> true, new Limits(queues, List.of(), false), change);
    }

    /** The same for a change that creates a topic on further broker groups. */
    public <T> T extending(String topic, Set<String> brokers, Supplier<T> change) {
        return resizing(topic, Limits.of(brokers, Limits.UNLIMITED).queues(), change);
    }

    /** One broker group's part of the argument of {@link #resizing}. {@code before} is null if it lacks the topic. */
    public static Map<String, Integer> changedQueues(String broker, @Nullable TopicConfig before, TopicConfig after) {
        return writable(before) == writable(after) ? Map.of() : Map.of(broker, writable(after));
    }

    private static int writable(@Nullable TopicConfig topic) {
        return topic != null && Permissions.canWrite(topic.permission()) ? topic.writeQueues() : 0;
    }

    /** A broker refuses the sends to a closed queue at once, so no producer may be using that any longer. */
    private <T> T around(@Nullable String only, Predicate<TopicSlots> isAffected, Limits after, Supplier<T> change) {
        Set<String> brokers = after.queues().keySet();
        SlotSurvey all = SlotSurvey.read(client, null);
        List<TopicSlots> topics = fix(all, only, isAffected, brokers);
        preview(all, topics, after);
        await(topics, after, Goal.UNUSED);
        T result = change.get();
        follow(topics, brokers);
        return result;
    }

    /** Lets all producers of a new FIFO topic place keys alike. Where that is not possible, the doctor reports a topic that needs it. */
    public void created(TopicConfig topic) {
        if ("FIFO".equals(topic.attributes().get("message.type"))) {
            var unused = AdminClient.attempt(topic.name(), name -> {
                try {
                    topic(name).unifyNew();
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
        TopicSlots topic = topic(name);
        if (topic.routedQueues().isEmpty() || !topic.canKeepOrder(Set.of())) {
            throw AdminException.rejected(
                    "the keys of topic " + name
                            + " cannot move in order; it needs a writable queue, Pharos on all its brokers, and no entry in ORDER_TOPIC_CONFIG");
        }
        try {
            topic.fix(Set.of());
        } catch (TopicSlots.OrderUnavailable failure) {
            throw AdminException.rejected("the keys of topic " + name + " have not moved: " + failure.getMessage());
        }
        Limits unified = new Limits(
                Limits.of(topic.routedQueues().keySet(), Limits.UNLIMITED).queues(), List.of(), true);
        await(List.of(topic), unified, Goal.MOVED);
        finish(List.of(topic));
        topic.awaited(unified).ifPresent(groups -> {
            throw topic.blockedBy(groups);
        });
        return new Outcome(name, true, "its keys go to " + topic.slots().routeText());
    }

    /** Lets the groups of a topic read on without waiting for the earlier messages of moved keys, and moves the keys of missing broker groups. */
    public Outcome giveUpOrder(String name) {
        for (TopicSlots topic : withSlots(name)) {
            topic.release(ReleaseSlots.ALL);
            if (topic.hasOwnerWithoutSlots()) {
                topic.unfix();
            } else if (!topic.missingOwners().isEmpty()) {
                await(List.of(topic), Limits.withoutOrder(topic.missingOwners()), Goal.LEFT);
            }
        }
        return new Outcome(name, true, "no group waits for moved keys");
    }
}
