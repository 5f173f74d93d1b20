package io.pharos.nameserver.route;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.roster.AbsentGroup;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides the {@linkplain TopicRoute#reservedQueues reserved queues} of routes, and remembers the topics of the roster's absent
 * groups for that. It does nothing until it has a roster. The route writer changes it; any thread may call {@link #of},
 * {@link #closedAmong}, {@link #find}, {@link #isOnAbsentGroup} and {@link #all}.
 */
final class QueueReservations {
    /** The limit of the topics of all absent groups together. Each group counts as at least {@link #MIN_WEIGHT}. */
    private static final int MAX_TOPICS = 200_000;

    private static final int MIN_WEIGHT = 200;

    /** How long routes report a release. It exceeds the time for which producers remember the groups of an idle topic. */
    static final Duration RELEASE_NOTICE = Duration.ofMinutes(15);

    private static final Logger LOG = LoggerFactory.getLogger(QueueReservations.class);
    private static final Set<WriteStop> OUTAGES = Set.of(WriteStop.SUSPECT, WriteStop.NO_MASTER);

    private final RouteView view;
    private final Map<String, Absence> absences = new ConcurrentHashMap<>();
    private volatile @Nullable Predicate<String> isMember;
    private volatile Fences fences = Fences.NONE;

    private static final class Absence {
        final Group group;
        final Map<String, Integer> queues = new ConcurrentHashMap<>();
        volatile boolean isReleased;

        /** What the routes need for each of its topics when it returns, on average. */
        volatile double bytesPerTopic;

        /** A master has registered since, so the remaining topics are no longer on the group. */
        boolean hasReturned;

        long changedNanos;

        Absence(String cluster, String name) {
            group = new Group(cluster, name, List.of(), false, false);
        }

        boolean isFenced(Fences fences, String topic) {
            return fences.holds(group.cluster(), group.name())
                    || fences.topics().getOrDefault(topic, TopicFence.NONE).holds(group);
        }

        AbsentGroup published() {
            return new AbsentGroup(group.cluster(), group.name(), queues);
        }
    }

    QueueReservations(RouteView view) {
        this.view = view;
    }

    /** The reserved queues of a route. A route for one zone has none, because it omits groups on purpose. */
    Map<String, Integer> of(RouteDecision decision) {
        if (isMember == null || decision.nearby()) {
            return Map.of();
        }
        Map<String, Integer> reserved = new HashMap<>();
        for (RouteDecision.Part part : decision.parts()) {
            if (part.group().suspect() || !part.group().hasMaster()) {
                reserved.put(
                        part.group().name(),
                        OUTAGES.containsAll(part.stops()) ? KeyLayout.writable(part.registered()) : 0);
            }
        }
        Topic topic = decision.topic();
        absences.forEach((name, absence) -> {
            Integer count = absence.queues.get(topic.name());
            if (count != null && !topic.isOn(name)) {
                reserved.put(name, absence.isReleased || absence.isFenced(fences, topic.name()) ? 0 : count);
            }
        });
        for (TopicRemoval removal : view.departures().of(topic.name())) {
            // Running producers would take a group from which the topic was deleted for one that restarts.
            if (!removal.why().ofBroker() && !topic.isOn(removal.brokerName())) {
                reserved.putIfAbsent(removal.brokerName(), 0);
            }
        }
        return reserved;
    }

    /** The absent members that reserve no queue of a topic, because they are fenced or were read-only. */
    Set<String> closedAmong(Map<String, Integer> reserved, Topic topic) {
        if (!reserved.containsValue(0)) {
            return Set.of();
        }
        Set<String> closed = new HashSet<>();
        absences.forEach((name, absence) -> {
            if (reserved.getOrDefault(name, 1) == 0
                    && !absence.isReleased
                    && absence.queues.containsKey(topic.name())) {
                closed.add(name);
            }
        });
        return closed;
    }

    /** Null unless the group is an absent member whose topics are known. */
    @Nullable
    AbsentGroup find(String name) {
        Absence absence = absences.get(name);
        return absence == null || absence.isReleased ? null : absence.published();
    }

    boolean isOnAbsentGroup(String topic) {
        return absences.values().stream().anyMatch(absence -> !absence.isReleased && absence.queues.containsKey(topic));
    }

    List<AbsentGroup> all() {
        return absences.values().stream()
                .filter(absence -> !absence.isReleased)
                .map(Absence::published)
                .toList();
    }

    void useRoster(Predicate<String> roster) {
        isMember = roster;
    }

    /** Records a group whose last replica leaves. Call it before its topics are removed, so that no route lacks both. */
    void left(Group group, RegisteredTopics topics, long nowNanos) {
        Map<String, Integer> queues = new HashMap<>();
        Absence earlier = absences.get(group.name());
        if (earlier != null && !earlier.hasReturned) {
            // A slave that was back alone has registered no topics.
            queues.putAll(earlier.queues);
        }
        topics.queues().forEach((topic, data) -> queues.put(topic, KeyLayout.writable(data)));
        record(new AbsentGroup(group.cluster(), group.name(), queues), nowNanos);
    }

    /** Adopts a group of the route snapshot or of a peer, unless this name server knows better. */
    void adopt(AbsentGroup absent, long nowNanos) {
        Group present = view.group(absent.name());
        if (!absences.containsKey(absent.name()) && (present == null || !present.hasMaster())) {
            record(absent, nowNanos);
            view.republish(absent.writableQueues().keySet());
        }
    }

    private void record(AbsentGroup absent, long nowNanos) {
        Predicate<String> roster = isMember;
        if (roster == null) {
            return;
        }
        Absence absence = new Absence(absent.cluster(), absent.name());
        absence.queues.putAll(absent.writableQueues());
        absence.bytesPerTopic = absent.writableQueues().keySet().stream()
                .mapToLong(topic ->
                        Topic.ENTRY_BYTES + (isOnAnotherGroup(topic, absent.name()) ? 0 : Topic.ownBytes(topic)))
                .average()
                .orElse(0);
        absence.isReleased = !roster.test(absent.name());
        absence.changedNanos = nowNanos;
        Absence replaced = absences.put(absent.name(), absence);
        if (replaced != null) {
            view.republish(replaced.queues.keySet());
        }
        while (weight() > MAX_TOPICS) {
            Absence oldest = absences.values().stream()
                    .min(Comparator.comparing((Absence other) -> !other.isReleased)
                            .thenComparingLong(other -> other.changedNanos - nowNanos))
                    .orElseThrow();
            if (!oldest.isReleased) {
                LOG.warn(
                        "too many topics of absent groups, the keys of one will move broker=[{}] limit=[{}]",
                        Quoted.bounded(oldest.group.name()),
                        MAX_TOPICS);
            }
            forget(oldest);
        }
    }

    private boolean isOnAnotherGroup(String name, String group) {
        Topic topic = view.topic(name);
        return topic != null && topic.size() > (topic.isOn(group) ? 1 : 0);
    }

    /** The memory that the absent members need when they return. Thread-safe. */
    long absentBytes() {
        return absences.values().stream()
                .filter(absence -> !absence.isReleased)
                .mapToLong(absence -> (long) (absence.bytesPerTopic * absence.queues.size()))
                .sum();
    }

    private int weight() {
        return absences.values().stream()
                .mapToInt(absence -> Math.max(MIN_WEIGHT, absence.queues.size()))
                .sum();
    }

    /** A master's registration ends an absence. Call it after its topics are published. */
    void registered(BrokerIdentity broker, Registration registration, RegisteredTopics topics, long nowNanos) {
        Absence absence = absences.get(broker.brokerName());
        if (absence == null || broker.brokerId() != RouteState.MASTER) {
            return;
        }
        absence.queues.keySet().removeIf(topics::has);
        boolean isComplete = RemovalRule.isComplete(registration.topics().keySet(), broker);
        if (absence.queues.isEmpty() || !(isComplete || absence.hasReturned)) {
            forget(absence);
        } else if (!absence.hasReturned) {
            absence.hasReturned = true;
            setReleased(absence, true, nowNanos);
        }
    }

    /** Applies changes of the roster, and ends the notices about queues that were released long ago. */
    void followRoster(long nowNanos) {
        Predicate<String> roster = isMember;
        for (Absence absence : absences.values()) {
            boolean isReleased = absence.hasReturned || roster == null || !roster.test(absence.group.name());
            if (isReleased != absence.isReleased) {
                setReleased(absence, isReleased, nowNanos);
            } else if (isReleased && nowNanos - absence.changedNanos >= RELEASE_NOTICE.toNanos()) {
                forget(absence);
            }
        }
    }

    /** A fence moves the keys of an absent group, as it does those of a running one. */
    void fence(Fences next) {
        Fences before = fences;
        fences = next;
        for (Absence absence : absences.values()) {
            view.republish(absence.queues.keySet().stream()
                    .filter(topic -> absence.isFenced(before, topic) != absence.isFenced(next, topic))
                    .toList());
        }
    }

    /** A null or empty cluster stands for all. */
    void topicDeleted(String topic, @Nullable String cluster, long nowNanos) {
        for (Absence absence : absences.values()) {
            if ((cluster == null || cluster.isEmpty() || cluster.equals(absence.group.cluster()))
                    && absence.queues.remove(topic) != null) {
                view.departures()
                        .left(new TopicRemoval(
                                topic, absence.group.cluster(), absence.group.name(), RemovalReason.DELETED, nowNanos));
                view.republish(List.of(topic));
            }
        }
    }

    private void setReleased(Absence absence, boolean isReleased, long nowNanos) {
        absence.isReleased = isReleased;
        absence.changedNanos = nowNanos;
        view.republish(absence.queues.keySet());
    }

    private void forget(Absence absence) {
        absences.remove(absence.group.name());
        view.republish(absence.queues.keySet());
    }
}
