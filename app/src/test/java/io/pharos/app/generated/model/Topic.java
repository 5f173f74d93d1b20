package io.pharos.app.generated.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** A topic with its queues on each broker group. One that is deleted and created again is another object. */
public final class Topic {
    private final String name;
    private final List<Queue> queues = new ArrayList<>();
    private final SortedMap<String, DedupWindow> windows = new TreeMap<>();
    private Settings settings;

    /** Whether a command has moved its keys, which deduplication then follows to other broker groups. */
    private boolean hasMovedKeys;

    private long slotsSince = Long.MAX_VALUE;

    /**
     * What the operator has chosen.
     *
     * @param queues on each broker group
     * @param dedupMinutes 0 without deduplication
     * @param priority each queue is a priority
     * @param retentionHours 0 for the broker's retention, which outlasts a program
     */
    public record Settings(int queues, boolean batched, int dedupMinutes, boolean priority, int retentionHours) {
        public Settings(int queues, boolean batched, int dedupMinutes) {
            this(queues, batched, dedupMinutes, false, 0);
        }

        public Settings withQueues(int count) {
            return new Settings(count, batched, dedupMinutes, priority, retentionHours);
        }

        public Settings withDedupMinutes(int minutes) {
            return new Settings(queues, batched, minutes, priority, retentionHours);
        }

        public Settings withRetentionHours(int hours) {
            return new Settings(queues, batched, dedupMinutes, priority, hours);
        }

        @Override
        public String toString() {
            return queues
                    + (priority ? " priorities" : " queues")
                    + (batched ? ", batched" : "")
                    + (dedupMinutes == 0 ? "" : ", a window of " + dedupMinutes + " min")
                    + (retentionHours == 0 ? "" : ", a retention of " + retentionHours + " h");
        }
    }

    Topic(String name, Settings settings) {
        this.name = name;
        this.settings = settings;
    }

    public String name() {
        return name;
    }

    public Settings settings() {
        return settings;
    }

    /** The broker groups that have the topic. */
    public Set<String> brokers() {
        return windows.keySet();
    }

    /** All queues that the topic has had. Those that a smaller count has removed keep their messages, which are still owed. */
    public List<Queue> queues() {
        return queues;
    }

    public List<Queue> queuesOn(String broker) {
        return queues.stream()
                .filter(queue -> queue.ref().broker().equals(broker))
                .toList();
    }

    /** Whether the route has a queue. */
    public boolean isRouted(Queue queue) {
        return queue.ref().id() < settings.queues();
    }

    /** Whether a queue can be pulled. One that has left the route can, if it has messages. */
    public boolean isReadable(Queue queue) {
        return isRouted(queue) || queue.end() > 0;
    }

    /** Null if the topic never had that queue. */
    public Queue queue(QueueRef ref) {
        return queues.stream()
                .filter(queue -> queue.ref().equals(ref))
                .findFirst()
                .orElse(null);
    }

    /** A command has changed its queues or its broker groups. */
    void keysMoved(boolean isReadInOrder, long now) {
        hasMovedKeys = true;
        if (isReadInOrder) {
            slotsSince = Math.min(slotsSince, now);
        }
    }

    /** Such a topic can have slots without a reader that asks for order, as after a resize while a broker group was away. */
    public boolean hasMovedKeys() {
        return hasMovedKeys;
    }

    /** Whether its keys may follow slots, and no longer its route. A group with order per key then waits for moved keys. */
    public boolean hasSlots() {
        return slotsSince < Long.MAX_VALUE;
    }

    /** A queue may withhold the messages from this time on. */
    long slotsSince() {
        return slotsSince;
    }

    public void extendTo(String broker, long now) {
        windows.putIfAbsent(broker, new DedupWindow());
        for (int id = queuesOn(broker).size(); id < settings.queues(); id++) {
            queues.add(new Queue(new QueueRef(name, broker, id), now));
        }
    }

    void removeFrom(String broker) {
        windows.remove(broker);
        queues.removeIf(queue -> queue.ref().broker().equals(broker));
    }

    public void change(Settings next, long now) {
        if (next.dedupMinutes() < settings.dedupMinutes()) {
            windows.values().forEach(window -> window.shorten(next.dedupMinutes()));
        }
        settings = next;
        List.copyOf(brokers()).forEach(broker -> extendTo(broker, now));
    }

    /** Checks the response to a send, and returns whether the send counts, which a duplicate does not. */
    boolean admit(Send send, Send.Receipt receipt, long now, ToLongFunction<QueueRef> firstOffsets) {
        if (hasMovedKeys
                && windows.entrySet().stream()
                        .anyMatch(other -> !other.getKey().equals(send.queue().broker())
                                && other.getValue().hasOriginalOf(send, receipt, now))) {
            return false;
        }
        return windows.get(send.queue().broker()).admit(send, receipt, settings.dedupMinutes(), now, firstOffsets);
    }
}
