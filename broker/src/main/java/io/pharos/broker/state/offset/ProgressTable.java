package io.pharos.broker.state.offset;

import io.pharos.broker.state.position.Position;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.route.DataVersion;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The in-memory table of positions by group and topic. Thread-safe; does no disk I/O. */
final class ProgressTable {
    private final OffsetQuota quota;
    private final Map<GroupTopic, TopicProgress> table = new ConcurrentHashMap<>();

    /** Changed while the table's entry is locked. */
    private final TopicsByGroup topics;

    /**
     * Creates an empty table.
     *
     * @param quota counts each entry; callers count the offsets in it
     */
    ProgressTable(OffsetQuota quota) {
        this.quota = quota;
        topics = quota.topics();
    }

    /** Returns a group's progress in a topic, or null. */
    @Nullable
    TopicProgress find(GroupTopic key) {
        return table.get(key);
    }

    /** {@link Position#NONE} if the group has not used the queue. */
    Position position(GroupTopic key, int queueId) {
        TopicProgress progress = table.get(key);
        return progress == null ? Position.NONE : progress.get(queueId);
    }

    /** As {@link #find}, but creates the entry if it is missing. */
    TopicProgress getOrCreate(GroupTopic key) {
        TopicProgress known = table.get(key);
        // The lookup comes first because computeIfAbsent locks part of the table even if the entry exists.
        return known != null
                ? known
                : table.computeIfAbsent(key, first -> {
                    topics.add(first);
                    quota.addSubscription();
                    return new TopicProgress();
                });
    }

    void forEach(BiConsumer<GroupTopic, TopicProgress> action) {
        table.forEach(action);
    }

    int size() {
        return table.size();
    }

    /** Recounts the use of the quota. */
    void count() {
        quota.count(table);
    }

    /** The topics in which a group has offsets. */
    Set<String> topicsOf(String group) {
        Set<String> names = new TreeSet<>();
        for (String topic : topics.of(group)) {
            TopicProgress progress = table.get(new GroupTopic(group, topic));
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

    /** Removes a topic for all groups. Returns false if it had no entries. */
    boolean removeTopic(String topic) {
        return removeIf(key -> key.topic().equals(topic));
    }

    /** Removes a group from all topics. Returns false if it had no entries. */
    boolean removeGroup(String group) {
        return removeIf(key -> key.group().equals(group));
    }

    boolean removeIf(Predicate<GroupTopic> condition) {
        List<GroupTopic> removed = table.keySet().stream().filter(condition).toList();
        for (GroupTopic key : removed) {
            table.computeIfPresent(key, (same, progress) -> {
                topics.remove(same);
                return null;
            });
        }
        return !removed.isEmpty();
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
            TopicProgress progress = table.get(key);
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

    Set<String> groupsWithOffsets() {
        return topics.groups().stream()
                .filter(group -> !topicsOf(group).isEmpty())
                .collect(Collectors.toSet());
    }
}
