package io.pharos.broker.state.offset;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Indexes the offset table by group, so that a query about one group does not scan the others. Thread-safe, but callers
 * must not add and remove the same pair concurrently.
 */
final class TopicsByGroup {
    private final Map<String, Set<String>> groups = new ConcurrentHashMap<>();

    void add(GroupTopic pair) {
        groups.compute(pair.group(), (group, known) -> {
            Set<String> topics = known == null ? ConcurrentHashMap.newKeySet(2) : known;
            topics.add(pair.topic());
            return topics;
        });
    }

    void remove(GroupTopic pair) {
        groups.computeIfPresent(pair.group(), (group, topics) -> {
            topics.remove(pair.topic());
            return topics.isEmpty() ? null : topics;
        });
    }

    Set<String> groups() {
        return groups.keySet();
    }

    /** Returns a live view; empty if the group has no entries. */
    Set<String> of(String group) {
        return groups.getOrDefault(group, Set.of());
    }
}
