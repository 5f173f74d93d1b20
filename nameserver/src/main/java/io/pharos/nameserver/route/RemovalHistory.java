package io.pharos.nameserver.route;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The recently removed topics, kept to explain missing routes. Written by the route writer, read by any thread.
 *
 * <p>The last thousand topics removed with their broker are kept separately from the last thousand removed
 * individually. Otherwise the many topics of one broker would evict the records of operators' deletions.
 */
final class RemovalHistory {
    static final int MAX_ENTRIES = 1_000;

    /** The maximum number of brokers recorded for one topic. */
    static final int MAX_PER_TOPIC = 16;

    /** Tools find dead groups through this topic's removals, so other topics never evict them. */
    private static final String ON_EVERY_BROKER = "SELF_TEST_TOPIC";

    private final ConcurrentHashMap<String, List<TopicRemoval>> byTopic = new ConcurrentHashMap<>();
    private final Deque<TopicRemoval> withBrokers = new ArrayDeque<>();
    private final Deque<TopicRemoval> alone = new ArrayDeque<>();
    private volatile TopicRemoval.@Nullable Group lastGroup;

    /** Returns the recorded removals of a topic, the latest first. */
    List<TopicRemoval> of(String topic) {
        return byTopic.getOrDefault(topic, List.of());
    }

    /** Returns the most recently removed broker group, or null if there is none. */
    TopicRemoval.@Nullable Group lastGroup() {
        return lastGroup;
    }

    /** Writer only. */
    void left(TopicRemoval removal) {
        List<TopicRemoval> known = new ArrayList<>();
        known.add(removal);
        for (TopicRemoval earlier : of(removal.topic())) {
            if (known.size() < MAX_PER_TOPIC && !earlier.brokerName().equals(removal.brokerName())) {
                known.add(earlier);
            }
        }
        byTopic.put(removal.topic(), List.copyOf(known));
        if (removal.topic().equals(ON_EVERY_BROKER)) {
            return;
        }
        Deque<TopicRemoval> order = removal.why().ofBroker() ? withBrokers : alone;
        order.add(removal);
        if (order.size() > MAX_ENTRIES) {
            TopicRemoval oldest = order.remove();
            forget(oldest.topic(), oldest);
        }
    }

    /** Writer only: a broker has a topic again. */
    void returned(String topic, String brokerName) {
        for (TopicRemoval removal : of(topic)) {
            if (removal.brokerName().equals(brokerName)) {
                forget(topic, removal);
            }
        }
    }

    /** Writer only. */
    void left(TopicRemoval.Group group) {
        lastGroup = group;
    }

    private void forget(String topic, TopicRemoval removal) {
        List<TopicRemoval> rest = new ArrayList<>(of(topic));
        if (rest.remove(removal)) {
            if (rest.isEmpty()) {
                byTopic.remove(topic);
            } else {
                byTopic.put(topic, List.copyOf(rest));
            }
        }
    }
}
