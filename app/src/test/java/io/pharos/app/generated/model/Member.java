package io.pharos.app.generated.model;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A running consumer that pulls. It keeps its own place in each queue, which is ahead of its group's until it commits. */
public final class Member {
    private final Group group;
    private final Map<QueueRef, Cursor> cursors = new HashMap<>();

    /** Where a polling consumer was moved back. It may still commit its old offset, so each connection is checked. */
    private final Set<QueueRef> movedBack = new HashSet<>();

    /**
     * The next message for this consumer.
     *
     * @param doubted its client has an offset from a deleted topic or from lost messages. The broker may then repeat
     *     messages, but must not skip any
     */
    private record Cursor(long next, boolean doubted) {}

    Member(Group group) {
        this.group = group;
    }

    public boolean reads(QueueRef queue) {
        return cursors.containsKey(queue);
    }

    public boolean isDoubted(QueueRef queue) {
        return reads(queue) && cursors.get(queue).doubted();
    }

    /** The consumer takes a queue over, or seeks in it. */
    public void startAt(QueueRef queue, long offset) {
        cursors.put(queue, new Cursor(offset, false));
    }

    public void release(QueueRef queue) {
        cursors.remove(queue);
        movedBack.remove(queue);
    }

    /** The consumer has a new connection. */
    public void reconnected() {
        movedBack.forEach(queue -> cursors.computeIfPresent(queue, (same, cursor) -> new Cursor(cursor.next(), true)));
    }

    /** Checks a pull that the broker has served at an offset. */
    public void pulled(Queue queue, long from, List<Delivery> deliveries, int max) {
        if (isDoubted(queue.ref())) {
            checkNoSkip(Rule.PULL, queue, from);
            if (group.application().polling()) {
                movedBack.add(queue.ref());
            }
        } else {
            Rule.PULL.expect(
                    "the offset of the pull",
                    from,
                    queue.retained(cursors.get(queue.ref()).next()));
        }
        Rule.PULL.check(deliveries.size() <= max, () -> "more than " + max + " messages: " + deliveries);
        Rule.PULL.check(!deliveries.isEmpty() || from == queue.end(), () -> "nothing before the queue's end");
        long next = from;
        for (Delivery delivery : deliveries) {
            Rule.PULL.expect(
                    "a delivery", delivery, new Delivery(queue.at(next), queue.ref(), next, 0, delivery.handle()));
            next++;
        }
        startAt(queue.ref(), next);
        group.pulled(queue, deliveries);
    }

    /** Checks the commit of a consumer's place. */
    public void committed(Queue queue, boolean taken, long now) {
        group.committed(queue, cursors.get(queue.ref()).next(), taken, now);
    }

    /** Checks and adopts the group's offset after the commit of a doubted place; -1 if it has none. */
    public void committedInDoubt(Queue queue, long groupOffset, long now) {
        if (groupOffset >= 0) {
            checkNoSkip(Rule.COMMIT, queue, groupOffset);
            group.committed(queue, groupOffset, true, now);
        }
    }

    private void checkNoSkip(Rule rule, Queue queue, long offset) {
        long limit = Math.max(cursors.get(queue.ref()).next(), group.offset(queue));
        rule.check(offset <= limit, () -> "offset " + offset + " skips the messages from offset " + limit);
    }

    /** The messages from an offset on are gone, and others will get their offsets. */
    void lost(QueueRef queue, long end) {
        cursors.computeIfPresent(queue, (same, cursor) -> cursor.next() > end ? new Cursor(end, true) : cursor);
    }

    /** The consumer keeps its offsets, although a later group of that name has other messages. */
    void brokerRemoved(String broker) {
        cursors.keySet().stream()
                .filter(queue -> queue.broker().equals(broker))
                .toList()
                .forEach(queue -> lost(queue, 0));
    }

    /** Running consumers follow a reset. */
    void reset(QueueRef queue, long offset) {
        cursors.computeIfPresent(queue, (same, cursor) -> new Cursor(offset, false));
    }
}
