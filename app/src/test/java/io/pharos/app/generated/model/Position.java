package io.pharos.app.generated.model;

import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A group's progress in a queue, whether it pulls or pops. */
public final class Position {
    private final Queue queue;
    private final long createdAt;

    /** The unacknowledged messages before {@link #next}, by offset. */
    private final SortedMap<Long, Lease> leases = new TreeMap<>();

    /** The undelivered messages before {@link #next}, which have waited for their keys. */
    private final NavigableSet<Long> passedOver = new TreeSet<>();

    private long next;

    /** No consumer has followed the last reset yet. */
    private boolean resetPending;

    /** A late commit must not skip the messages before this offset, which a reset delivers again. */
    private long redeliverTo;

    Position(Queue queue, long offset, long now) {
        this.queue = queue;
        next = queue.retained(offset);
        createdAt = now;
    }

    Queue queue() {
        return queue;
    }

    long createdAt() {
        return createdAt;
    }

    /** The consumer offset: that of the first message that the group has not finished. */
    public long offset() {
        return Math.min(leases.isEmpty() ? next : leases.firstKey(), passedOver.isEmpty() ? next : passedOver.first());
    }

    /** The undelivered and the unacknowledged messages. */
    public long lag() {
        return queue.end() - next + leases.size() + passedOver.size();
    }

    public boolean isResetPending() {
        return resetPending;
    }

    /** Discards the receipts, and continues at an offset. */
    void moveTo(long offset) {
        leases.values().forEach(Lease::end);
        leases.clear();
        passedOver.clear();
        next = queue.retained(offset);
        resetPending = false;
    }

    void reset(long offset) {
        moveTo(offset);
        resetPending = true;
        redeliverTo = queue.end();
    }

    /** The lowest offset that a lease keeps from expiring, because its invisible time ends after a time. */
    long keptFrom(long time) {
        return leases.values().stream()
                .filter(lease -> !lease.isExpired(time))
                .mapToLong(lease -> lease.delivery().offset())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Whether the group has finished or skipped a message. */
    public boolean hasPassed(long offset) {
        return offset < next && !leases.containsKey(offset) && !passedOver.contains(offset);
    }

    /** Whether pops have left it with unfinished messages before finished ones, or with receipts. */
    public boolean hasLeases() {
        return next > offset();
    }

    /** Where a consumer that pulls continues: it skips what pops have finished after the group's offset. */
    long nextUnfinished(long from) {
        long offset = from;
        while (offset < next && hasPassed(offset)) {
            offset++;
        }
        return offset;
    }

    /** A consumer that has taken over from pops commits. What they have finished after that offset stays finished. */
    void finishBefore(long offset) {
        leases.headMap(offset).values().forEach(Lease::end);
        leases.headMap(offset).clear();
        passedOver.headSet(offset).clear();
        next = Math.max(next, offset);
    }

    Stream<Lease> leases() {
        return leases.values().stream();
    }

    boolean hasPassedOver() {
        return !passedOver.isEmpty();
    }

    LongStream unfinished() {
        return LongStream.range(offset(), queue.end()).filter(offset -> !hasPassed(offset));
    }

    boolean isInvisible(long offset, long now) {
        return leases.containsKey(offset) && !leases.get(offset).isExpired(now);
    }

    /** A pop may leave the undelivered messages before an offset for later. */
    void passOver(long offset) {
        while (next < offset) {
            passedOver.add(next++);
        }
    }

    /** Finishes the oldest message if it was passed over. */
    boolean skipPassedOver() {
        return passedOver.remove(offset());
    }

    void followReset() {
        resetPending = false;
    }

    /** Checks the response to a commit. A commit of the current offset changes nothing. */
    void committed(long offset, boolean taken) {
        if (resetPending || offset == offset()) {
            return;
        }
        Rule.COMMIT.check(taken || offset() < redeliverTo, () -> "the commit of " + offset + " was not taken");
        if (taken) {
            moveTo(offset);
        }
    }

    /** The messages that pops must deliver now, the retries first. */
    List<Message> visible(int maxRetries, long now) {
        return Stream.concat(
                        expired(now)
                                .filter(lease -> lease.nextRetries() <= maxRetries)
                                .map(lease -> lease.delivery().message()),
                        queue.messages().stream().skip(next - queue.first()))
                .toList();
    }

    /** The messages that the next pop moves to the dead letters. */
    List<Lease> exhausted(int maxRetries, long now) {
        return expired(now).filter(lease -> lease.nextRetries() > maxRetries).toList();
    }

    private Stream<Lease> expired(long now) {
        return leases.values().stream().filter(lease -> lease.isExpired(now));
    }

    /** Checks a popped message: it is the next new one, or its invisible time has ended and it has a retry left. */
    Lease popped(Delivery delivery, List<Lease> run, int maxRetries, long visibleAt, long now) {
        Lease before = leases.get(delivery.offset());
        Rule.POP.expect("the message at offset " + delivery.offset(), delivery.message(), queue.at(delivery.offset()));
        if (before == null) {
            if (!passedOver.remove(delivery.offset())) {
                Rule.POP.expect("the offset of the next new message", delivery.offset(), next);
                next++;
            }
        } else {
            Rule.POP.check(before.mayReturn(now), () -> delivery + " is still invisible");
            Rule.POP.check(
                    before.nextRetries() <= maxRetries || before.mayBeSpared(maxRetries),
                    () -> delivery + " has no retry left");
            before.end();
            leases.values().forEach(later -> later.withdrawAfter(before, now));
        }
        boolean isFirst = before == null || (before.mayBeUncounted() && delivery.retries() == 0);
        Rule.POP.expect(
                "the retries of " + delivery,
                delivery.retries(),
                isFirst ? 0 : Math.min(maxRetries, before.nextRetries()));
        Lease lease = new Lease(this, delivery, run, visibleAt, now);
        leases.put(delivery.offset(), lease);
        return lease;
    }

    /** Whether a pop consumer has a message whose invisible time has not ended. */
    public boolean isHeld(long now) {
        return leases.values().stream().anyMatch(lease -> !lease.isExpired(now));
    }

    /** The lease of the first message that the group has not finished; null if that was not popped. */
    Lease oldestLease() {
        return leases.get(offset());
    }

    /** The queue's oldest messages are gone, and so are their receipts. */
    void purged() {
        leases.headMap(queue.first()).values().forEach(Lease::end);
        leases.headMap(queue.first()).clear();
        passedOver.headSet(queue.first()).clear();
        next = queue.retained(next);
    }

    void finish(Lease lease) {
        leases.remove(lease.delivery().offset());
    }
}
