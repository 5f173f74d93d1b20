package io.pharos.broker.offset;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.route.DataVersion;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory table of consumer offsets by group and topic. It also remembers, for a day, how far groups had consumed
 * deleted topics. Thread-safe; does no disk I/O.
 */
final class ProgressTable {
    /** Consumers keep pulling a deleted topic as long as they run, but few topics are recreated later than this. */
    private static final Duration DELETED_RETENTION = Duration.ofDays(1);

    private final Clock clock;
    private final OffsetQuota quota;
    private final Map<GroupTopic, Progress> table = new ConcurrentHashMap<>();

    /** Changed while the table's entry is locked. */
    private final TopicsByGroup topics = new TopicsByGroup();

    /** An entry stays until its group uses a new topic of the same name. Added while the table's entry is locked. */
    private final Map<GroupTopic, Deleted> deleted = new ConcurrentHashMap<>();

    /**
     * A group's progress in a deleted topic.
     *
     * @param consumed how far the group had consumed, by queue
     * @param sinceNanos when the topic was deleted
     */
    private record Deleted(Map<Integer, Long> consumed, long sinceNanos) {}

    /**
     * Creates an empty table.
     *
     * @param quota counts each entry; callers count the offsets in it
     */
    ProgressTable(Clock clock, OffsetQuota quota) {
        this.clock = clock;
        this.quota = quota;
    }

    /** Returns a group's progress in a topic, or null. */
    @Nullable
    Progress find(GroupTopic key) {
        return table.get(key);
    }

    /** As {@link #find}, but creates an entry if the group consumed a deleted topic of the same name. */
    @Nullable
    Progress recall(GroupTopic key) {
        return deleted.containsKey(key) ? getOrCreate(key) : table.get(key);
    }

    /** As {@link #find}, but creates the entry if it is missing. */
    Progress getOrCreate(GroupTopic key) {
        Progress known = table.get(key);
        // The lookup comes first because computeIfAbsent locks part of the table even if the entry exists.
        return known != null
                ? known
                : table.computeIfAbsent(key, first -> {
                    topics.add(first);
                    quota.addSubscription();
                    Deleted before = deleted.remove(first);
                    return before == null ? new Progress() : Progress.forRecreatedTopic(before.consumed);
                });
    }

    void forEach(BiConsumer<GroupTopic, Progress> action) {
        table.forEach(action);
    }

    int size() {
        return table.size();
    }

    /** Recounts the use of the quota. */
    void count() {
        quota.count(table.values());
    }

    /** The topics in which a group has offsets. */
    Set<String> topicsOf(String group) {
        Set<String> names = new TreeSet<>();
        for (String topic : topics.of(group)) {
            Progress progress = table.get(new GroupTopic(group, topic));
            if (progress != null && !progress.isEmpty()) {
                names.add(topic);
            }
        }
        return names;
    }

    /** The groups that have offsets in a topic. */
    Set<String> groupsOf(String topic) {
        Set<String> names = new TreeSet<>();
        table.forEach((key, progress) -> {
            if (key.topic().equals(topic) && !progress.isEmpty()) {
                names.add(key.group());
            }
        });
        return names;
    }

    /** Removes a topic for all groups and remembers their progress. Returns false if it had no entries. */
    boolean removeTopic(String topic) {
        long now = clock.monotonicNanos();
        return remove(
                key -> key.topic().equals(topic),
                (key, progress) -> deleted.put(key, new Deleted(progress.consumed(), now)));
    }

    /** Removes a group from all topics. Returns false if it had no entries. */
    boolean removeGroup(String group) {
        deleted.keySet().removeIf(key -> key.group().equals(group));
        return remove(key -> key.group().equals(group), (key, progress) -> {});
    }

    void clear() {
        remove(key -> true, (key, progress) -> {});
    }

    private boolean remove(Predicate<GroupTopic> condition, BiConsumer<GroupTopic, Progress> beforeRemoval) {
        List<GroupTopic> removed = table.keySet().stream().filter(condition).toList();
        for (GroupTopic key : removed) {
            table.computeIfPresent(key, (same, progress) -> {
                topics.remove(same);
                beforeRemoval.accept(same, progress);
                return null;
            });
        }
        return !removed.isEmpty();
    }

    /** Forgets topics that were deleted long ago. */
    void forgetOld() {
        long now = clock.monotonicNanos();
        deleted.values().removeIf(topic -> now - topic.sinceNanos > DELETED_RETENTION.toNanos());
    }

    /** Returns all entries in the file's format. */
    ConsumerOffsets collect(DataVersion version) {
        return collect(table.keySet(), version);
    }

    /** Returns the given entries in the file's format. */
    ConsumerOffsets collect(Collection<GroupTopic> keys, DataVersion version) {
        SortedMap<String, SortedMap<Integer, Long>> offsets = new TreeMap<>();
        SortedMap<String, SortedMap<Integer, Long>> resets = new TreeMap<>();
        for (GroupTopic key : keys) {
            Progress progress = table.get(key);
            if (progress != null) {
                putUnlessEmpty(offsets, key, progress.offsets());
                putUnlessEmpty(resets, key, progress.resets());
            }
        }
        return new ConsumerOffsets(version, offsets, resets);
    }

    private static void putUnlessEmpty(
            SortedMap<String, SortedMap<Integer, Long>> map, GroupTopic key, SortedMap<Integer, Long> queues) {
        if (!queues.isEmpty()) {
            map.put(key.key(), queues);
        }
    }
}
