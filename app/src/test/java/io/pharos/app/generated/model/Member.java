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

    /** Where its client has yet to follow a reset, and so still has the earlier offset. */
    private final Set<QueueRef> reset = new HashSet<>();

    /** The queues that it has taken over while pops had left unfinished messages there. */
    private final Set<QueueRef> afterPops = new HashSet<>();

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
        reset.remove(queue);
        cursors.put(queue, new Cursor(offset, false));
    }

    /** The broker goes on checking the connections of a consumer that it has moved back. */
    public void seek(QueueRef queue, long offset) {
        afterPops.remove(queue);
        startAt(queue, offset);
    }

    /** The consumer takes a queue over at its group's offset. */
    public void takeOver(Queue queue, long offset) {
        startAt(queue.ref(), offset);
        Position position = group.position(queue);
        if (position != null && (position.hasLeases() || position.offset() > queue.retained(offset))) {
            afterPops.add(queue.ref());
        }
    }

    private boolean continuesPops(Queue queue) {
        return afterPops.contains(queue.ref()) && group.position(queue) != null;
    }

    private long nextOwed(Queue queue, long from) {
        return continuesPops(queue) ? group.position(queue).nextUnfinished(from) : from;
    }

    public void release(QueueRef queue) {
        afterPops.remove(queue);
        cursors.remove(queue);
        movedBack.remove(queue);
    }

    /** The consumer has a new connection. */
    public void reconnected() {
        // The broker would take its old offset for a seek.
        Set.copyOf(afterPops).forEach(this::release);
        movedBack.forEach(queue -> cursors.computeIfPresent(queue, (same, cursor) -> new Cursor(cursor.next(), true)));
    }

    /** After a break, a broker cannot tell which store the offsets of a new connection are from. */
    public void reconnectedAfterBreak() {
        cursors.replaceAll((queue, cursor) -> new Cursor(cursor.next(), true));
    }

    /** Checks a pull that the broker has served at an offset. */
    public void pulled(Queue queue, long from, List<Delivery> deliveries, int max, boolean mayWait) {
        if (isDoubted(queue.ref())) {
            checkNoSkip(Rule.PULL, queue, from);
            if (group.application().polling()) {
                movedBack.add(queue.ref());
            }
        } else {
            Rule.PULL.expect(
                    "the offset of the pull",
                    from,
                    queue.retained(nextOwed(queue, cursors.get(queue.ref()).next())));
        }
        Rule.PULL.check(deliveries.size() <= max, () -> "more than " + max + " messages: " + deliveries);
        Rule.PULL.check(
                !deliveries.isEmpty() || from == queue.end() || mayWait, () -> "nothing before the queue's end");
        long next = from;
        for (Delivery delivery : deliveries) {
            Rule.PULL.expect(
                    "a delivery", delivery, new Delivery(queue.at(next), queue.ref(), next, 0, delivery.handle()));
            next = nextOwed(queue, next + 1);
        }
        startAt(queue.ref(), next);
        group.pulled(queue, deliveries);
    }

    /** Checks the commit of a consumer's place. */
    public void committed(Queue queue, boolean taken, long now) {
        long offset = cursors.get(queue.ref()).next();
        if (continuesPops(queue) && (group.position(queue).hasLeases() || offset < queue.first())) {
            group.position(queue).finishBefore(offset);
        } else {
            group.committed(queue, offset, taken, now);
        }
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
        if (afterPops.contains(queue)) {
            release(queue);
        }
        cursors.computeIfPresent(
                queue,
                (same, cursor) -> cursor.next() > end || reset.contains(queue)
                        ? new Cursor(Math.min(cursor.next(), end), true)
                        : cursor);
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
        reset.add(queue);
        afterPops.remove(queue);
        cursors.computeIfPresent(queue, (same, cursor) -> new Cursor(offset, false));
    }
}
