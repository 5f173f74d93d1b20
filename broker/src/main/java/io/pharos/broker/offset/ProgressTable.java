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
 * Which groups have got how far in which topics, in memory, and for a day what they had of topics that were deleted.
 * Thread-safe, never waits for the disk.
 */
final class ProgressTable {
    /** Consumers of a deleted topic ask for it as long as they run, but few topics come back later than this. */
    private static final Duration MEMORY_OF_DELETED = Duration.ofDays(1);

    private final Clock clock;
    private final OffsetQuota quota;
    private final Map<GroupTopic, Progress> table = new ConcurrentHashMap<>();

    /** Changed while the table's entry is locked. */
    private final TopicsByGroup topics = new TopicsByGroup();

    /** Until their groups come to a new topic of the name. Added to while the table's entry is locked. */
    private final Map<GroupTopic, Deleted> deleted = new ConcurrentHashMap<>();

    /**
     * What a group had of a topic.
     *
     * @param consumed up to where, by queue
     * @param sinceNanos when the topic was deleted
     */
    private record Deleted(Map<Integer, Long> consumed, long sinceNanos) {}

    /**
     * Has nothing yet.
     *
     * @param quota counts each entry; callers count the offsets in it
     */
    ProgressTable(Clock clock, OffsetQuota quota) {
        this.clock = clock;
        this.quota = quota;
    }

    /** What is known of a group in a topic; null for nothing. */
    @Nullable
    Progress find(GroupTopic key) {
        return table.get(key);
    }

    /** The same; when a group had something of a deleted topic of the name, it gets an entry that says so. */
    @Nullable
    Progress recall(GroupTopic key) {
        return deleted.containsKey(key) ? enter(key) : table.get(key);
    }

    /** The same, in an entry that is made when there is none. */
    Progress enter(GroupTopic key) {
        Progress known = table.get(key);
        // Looked up before, because this locks a part of the table even when it is there.
        return known != null
                ? known
                : table.computeIfAbsent(key, first -> {
                    topics.add(first);
                    quota.addSubscription();
                    Deleted before = deleted.remove(first);
                    return before == null ? new Progress() : Progress.anew(before.consumed);
                });
    }

    void forEach(BiConsumer<GroupTopic, Progress> action) {
        table.forEach(action);
    }

    int size() {
        return table.size();
    }

    /** Counts anew how much room is taken. */
    void count() {
        quota.count(table.values());
    }

    /** The topics that a group has offsets of. */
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

    /** The groups that have offsets of a topic. */
    Set<String> groupsOf(String topic) {
        Set<String> names = new TreeSet<>();
        table.forEach((key, progress) -> {
            if (key.topic().equals(topic) && !progress.isEmpty()) {
                names.add(key.group());
            }
        });
        return names;
    }

    /** Takes a topic out, for all groups, and remembers what they had of it; false when there was nothing. */
    boolean removeTopic(String topic) {
        long now = clock.monotonicNanos();
        return remove(
                key -> key.topic().equals(topic),
                (key, progress) -> deleted.put(key, new Deleted(progress.consumed(), now)));
    }

    /** Takes a group out, in all topics; false when there was nothing. */
    boolean removeGroup(String group) {
        deleted.keySet().removeIf(key -> key.group().equals(group));
        return remove(key -> key.group().equals(group), (key, progress) -> {});
    }

    void clear() {
        remove(key -> true, (key, progress) -> {});
    }

    private boolean remove(Predicate<GroupTopic> doomed, BiConsumer<GroupTopic, Progress> beforeRemoval) {
        List<GroupTopic> gone = table.keySet().stream().filter(doomed).toList();
        for (GroupTopic key : gone) {
            table.computeIfPresent(key, (same, progress) -> {
                topics.remove(same);
                beforeRemoval.accept(same, progress);
                return null;
            });
        }
        return !gone.isEmpty();
    }

    /** Forgets topics that were deleted long ago. */
    void forgetOld() {
        long now = clock.monotonicNanos();
        deleted.values().removeIf(topic -> now - topic.sinceNanos > MEMORY_OF_DELETED.toNanos());
    }

    /** All of it as the file has it. */
    ConsumerOffsets collect(DataVersion as) {
        return collect(table.keySet(), as);
    }

    /** What there is of some entries, as the file has it. */
    ConsumerOffsets collect(Collection<GroupTopic> keys, DataVersion as) {
        SortedMap<String, SortedMap<Integer, Long>> offsets = new TreeMap<>();
        SortedMap<String, SortedMap<Integer, Long>> resets = new TreeMap<>();
        for (GroupTopic key : keys) {
            Progress progress = table.get(key);
            if (progress != null) {
                putUnlessEmpty(offsets, key, progress.offsets());
                putUnlessEmpty(resets, key, progress.resets());
            }
        }
        return new ConsumerOffsets(as, offsets, resets);
    }

    private static void putUnlessEmpty(
            SortedMap<String, SortedMap<Integer, Long>> map, GroupTopic key, SortedMap<Integer, Long> queues) {
        if (!queues.isEmpty()) {
            map.put(key.key(), queues);
        }
    }
}
