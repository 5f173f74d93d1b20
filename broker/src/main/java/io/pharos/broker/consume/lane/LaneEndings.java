package io.pharos.broker.consume.lane;

import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.RequestModes;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.lane.LaneSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Separates lanes from their base groups without a loss. Each way closes the lane first. Thread-safe; blocks.
 *
 * <pre>
 * the lane is deleted           the base group gets its retries and dead letters
 * it becomes an ordinary group  the same, and it gets all that the base group and the other lanes are owed
 * it gets another base group    refused while it has retries or dead letters
 * the base group is deleted     refused while the lane runs, or any of the groups is owed a message;
 *                               otherwise the lane keeps the settings that it has inherited
 * </pre>
 */
final class LaneEndings {
    /** Together, these are shorter than the timeout of the tools. */
    private static final int MAX_STEPS = 75;

    private static final Duration STEP_PAUSE = Duration.ofMillis(20);

    private final LaneController controller;
    private final LaneLog log;
    private final LaneDirectory directory;
    private final LaneConsumers consumers;
    private final LaneBacklog backlog;
    private final LaneCopies copies;
    private final RequestModes modes;
    private final OwedMessages owed;

    /** The changes that {@link #detach} has prepared, and is storing now. */
    private volatile List<GroupConfig> prepared = List.of();

    /** Ends a valid change of groups, which must be repeated through {@link #detach}. */
    static final class NeedsDetaching extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient List<GroupConfig> changes;

        NeedsDetaching(List<GroupConfig> changes) {
            super("a lane must close before it leaves its base group; send the request again");
            this.changes = changes;
        }
    }

    LaneEndings(
            LaneController controller,
            LaneLog log,
            LaneDirectory directory,
            LaneConsumers consumers,
            LaneBacklog backlog,
            LaneCopies copies,
            RequestModes modes) {
        this.controller = controller;
        this.log = log;
        this.directory = directory;
        this.consumers = consumers;
        this.backlog = backlog;
        this.copies = copies;
        this.modes = modes;
        owed = copies.owed();
    }

    /** Throws {@link NeedsDetaching} if a lane would leave its base group unprepared. */
    void requirePrepared(Collection<GroupConfig> changes) {
        List<GroupConfig> leaving = changes.stream()
                .filter(change -> LaneSettings.leavesBase(directory.groups().find(change.name()), change))
                .toList();
        if (!prepared.containsAll(leaving)) {
            throw new NeedsDetaching(leaving);
        }
    }

    /** Prepares a change by which lanes leave their base groups, and then stores it. */
    <T> T detach(NeedsDetaching request, Supplier<T> store) throws IOException {
        Map<String, String> bases = new TreeMap<>();
        request.changes.forEach(change -> bases.put(change.name(), log.queues().baseOf(change.name())));
        List<Ownership> topics = bases.values().stream()
                .flatMap(base -> topicsOfFamily(base).stream()
                        .map(topic -> log.queues().table().of(base, topic)))
                .toList();
        // A consumer that followed its new offset while its group is still a lane would skip to the end again.
        return whenClosed(
                bases.keySet(),
                () -> log.queues().gates().whileUndecided(topics, 0, () -> {
                    for (GroupConfig change : request.changes) {
                        prepare(change);
                    }
                    prepared = request.changes;
                    try {
                        return store.get();
                    } finally {
                        prepared = List.of();
                    }
                }));
    }

    private void prepare(GroupConfig after) throws IOException {
        String name = after.name();
        LaneSettings lane = directory.find(name);
        if (lane == null || !directory.groups().contains(lane.base())) {
            return;
        }
        log.awaitApplied();
        if (LaneSettings.of(after) == null) {
            inherit(name, lane.base());
        } else if (owed.countFailed(name) > 0) {
            throw refusal("group [" + name + "] has retries or dead letters that belong to " + lane.base()
                    + "; delete the lane, which hands them back, and create it again");
        }
    }

    private void inherit(String lane, String base) throws IOException {
        List<String> others =
                familyOf(base).filter(group -> !group.equals(lane)).toList();
        owed.refresh();
        for (String topic : topicsOfFamily(base)) {
            Map<Integer, Long> targets = new TreeMap<>();
            for (String other : others) {
                if (other.equals(base) || log.queues().table().of(base, topic).unsettled(other) != null) {
                    for (GroupQueue queue : owed.queuesOf(other, topic)) {
                        targets.merge(queue.queueId(), backlog.firstOwed(queue), Math::min);
                    }
                }
            }
            copies.offsets().reset(lane, topic, targets);
        }
        copies.exchangeFailed(lane, base, others);
        LaneLog.join(modes.copy(base, lane));
    }

    /** Throws {@link RequestFailed} if these groups cannot be deleted now. */
    void checkDeletion(List<String> names) throws IOException {
        for (String name : names) {
            if (directory.find(name) != null && consumers.isConnected(name)) {
                throw refusal(
                        "lane [" + name
                                + "] not deleted: its consumers are running, and would receive every message as an ordinary group; stop them first");
            }
            List<String> left = lanesLeftBy(name, names);
            if (!left.isEmpty() && (left.stream().anyMatch(consumers::isConnected) || isFamilyOwed(name))) {
                throw refusal("group [" + name + "] not deleted: its lane " + left.get(0)
                        + " would miss messages; run 'pharos group promote " + left.get(0)
                        + "' to keep that lane, or delete it first");
            }
        }
    }

    /** Runs the deletion of some groups, once the groups that remain have what they need. */
    <T> T delete(List<String> names, Supplier<T> deletion) throws IOException {
        Set<String> lanes = new TreeSet<>(names);
        lanes.removeIf(name -> directory.find(name) == null);
        names.forEach(name -> lanes.addAll(lanesLeftBy(name, names)));
        if (lanes.isEmpty()) {
            return deletion.get();
        }
        checkDeletion(names);
        return whenClosed(lanes, () -> {
            for (String name : names) {
                // Those lanes wait here from now on. The next check finds the messages that they have skipped.
                for (String lane : lanesLeftBy(name, names)) {
                    for (String topic : topicsOfFamily(name)) {
                        copies.offsets().skipAll(lane, topic);
                    }
                }
            }
            checkDeletion(names);
            for (String lane : lanes) {
                String base = log.queues().baseOf(lane);
                if (!base.equals(lane)
                        && !names.contains(base)
                        && directory.groups().contains(base)) {
                    copies.copyFailed(lane, base);
                }
            }
            for (String name : names) {
                for (String lane : lanesLeftBy(name, names)) {
                    keepInherited(lane, name);
                }
            }
            return deletion.get();
        });
    }

    /** A later promotion cannot read the deleted group's settings. */
    private void keepInherited(String lane, String base) throws IOException {
        GroupConfig own = directory.groups().find(lane);
        if (own == null) {
            return;
        }
        GroupConfig kept = LaneInheritance.keptBy(own, directory.groups()::find);
        Map<String, String> changes = new TreeMap<>(kept.attributes());
        own.attributes().keySet().stream()
                .filter(name -> !kept.attributes().containsKey(name))
                .forEach(name -> changes.put("-" + name, ""));
        directory.groups().put(kept.withAttributes(changes));
        LaneLog.join(modes.copy(base, lane));
    }

    private List<String> lanesLeftBy(String base, List<String> deleted) {
        return directory.of(base).keySet().stream()
                .filter(lane -> directory.groups().contains(base) && !deleted.contains(lane))
                .toList();
    }

    private Stream<String> familyOf(String base) {
        return Stream.concat(Stream.of(base), directory.of(base).keySet().stream());
    }

    /** A base group may have no offset in a topic, although its lanes have left messages to it there. */
    private List<String> topicsOfFamily(String base) {
        return familyOf(base)
                .flatMap(group -> owed.topicsOf(group).stream())
                .distinct()
                .toList();
    }

    private boolean isFamilyOwed(String base) throws IOException {
        log.awaitApplied();
        owed.refresh();
        List<String> topics = topicsOfFamily(base);
        for (String group : familyOf(base).toList()) {
            if (topics.stream().anyMatch(topic -> owed.lagOf(group, topic) > 0) || owed.countFailed(group) > 0) {
                return true;
            }
        }
        return false;
    }

    private <T> T whenClosed(Set<String> lanes, LaneLog.Work<T> work) throws IOException {
        for (int step = 0; step < MAX_STEPS; step++) {
            Optional<T> result = controller.closeAndRun(lanes, work);
            if (result.isPresent()) {
                return result.get();
            }
            LockSupport.parkNanos(STEP_PAUSE.toNanos());
        }
        throw new RequestFailed(
                ResponseCode.SYSTEM_BUSY,
                "lane " + lanes + " is still handing its messages back; run 'pharos group close "
                        + lanes.iterator().next() + "', which waits for that, and try again");
    }

    private static RequestFailed refusal(String reason) {
        return new RequestFailed(ResponseCode.INVALID_PARAMETER, reason);
    }
}
