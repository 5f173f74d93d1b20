package io.pharos.broker.position.internal;

import java.util.HashMap;
import java.util.Map;

/**
 * The groups that have asked for an offset in a topic in which they had none, and the queues that the topic has had ever since.
 * Such a group commits in its busy queues first, and must still start where it wants in the others. A forgotten group reads
 * those queues whole, which loses nothing. Thread-safe.
 */
public final class StartingGroups {
    private static final int MAX_ENTRIES = 10_000;

    /** The number of queues, by topic and group. */
    private final Map<String, Map<String, Integer>> topics = new HashMap<>();

    private int entries;

    /** A group begins in a topic with this many queues. */
    public synchronized void begin(String group, String topic, int queues) {
        if (entries == MAX_ENTRIES) {
            topics.clear();
            entries = 0;
        }
        entries += topics.computeIfAbsent(topic, name -> new HashMap<>()).put(group, queues) == null ? 1 : 0;
    }

    /** Whether a queue has existed without interruption since the group began. */
    public synchronized boolean beganWith(String group, String topic, int queueId) {
        return queueId < topics.getOrDefault(topic, Map.of()).getOrDefault(group, 0);
    }

    /** A topic now has this many queues; 0 if it was deleted. */
    public synchronized void topicChanged(String topic, int queues) {
        Map<String, Integer> groups = topics.get(topic);
        if (groups != null) {
            groups.replaceAll((group, before) -> Math.min(before, queues));
        }
    }
}
