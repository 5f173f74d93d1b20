package io.pharos.app.generated.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** When a group has first subscribed to its topics. Not every step shows what the brokers know, so each start has two bounds. */
final class Starts {
    /** No consumer has named the topic before this time. */
    private final Map<Topic, Long> earliest = new HashMap<>();

    /** A consumer that commits had subscribed at the queue's broker by this time. */
    private final Map<Queue, Long> latest = new HashMap<>();

    /** A consumer names a topic. {@code fixed} are the queues in which that certainly fixes the start. */
    void subscribed(Topic topic, List<Queue> fixed, long now) {
        earliest.putIfAbsent(topic, now);
        fixed.forEach(queue -> latest.putIfAbsent(queue, now));
    }

    void forget(Topic topic) {
        earliest.remove(topic);
        topic.queues().forEach(latest::remove);
    }

    /** The lowest offset of a message that may be newer than the start. */
    long from(Topic topic, Queue queue, long now) {
        return queue.offsetAt(earliest.getOrDefault(topic, now));
    }

    /** The offset from which on every message is newer than the start. */
    long to(Queue queue) {
        return latest.containsKey(queue) ? queue.offsetAt(latest.get(queue) + 1) : queue.end();
    }
}
