package io.pharos.broker.consume.pop;

import io.pharos.broker.consume.pop.keys.KeyTurns;
import io.pharos.broker.consume.pop.keys.OffsetSet;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The pop state of a group in one queue. Thread-safe.
 *
 * <p>The cursor, the leases and the offsets that were passed over are confirmed state. A master also reserves messages while their change is on its way
 * through the log. Reservations only avoid rejected changes; correctness does not depend on them.
 */
final class PopQueue {
    /** Bounds the memory that one change can take. No index of keys holds so many messages. */
    static final long MAX_PASSED_OVER = 1 << 26;

    /** No message from here on was delivered. */
    private long cursor;

    /** The undelivered offsets before the cursor, which have had to wait for their keys. */
    private final OffsetSet passedOver = new OffsetSet();

    private volatile @Nullable AckListener ackListener;

    private final Leases leases;
    private long attemptHash;

    private long reservedCursor;
    private final Set<Long> reservedLeases = new HashSet<>();
    private int pendingDeliveries;

    /** Of the last reserved delivery of new messages, until its release. An ordered queue has at most one. */
    private List<Long> reservedOffsets = List.of();

    private int pendingExtensions;

    /** Whether the last pop that a consumer has tried on this master was ordered. */
    private boolean poppedInOrder;

    private @Nullable Long usedNanos;

    /** Whether a client has moved the group. This state remains if the log refuses the move. Not stored. */
    private volatile boolean isSuperseded;

    /** Messages whose dead letter was refused, and which go to a consumer once more. Not stored. */
    private final Set<Long> refusedDeadLetters = new HashSet<>();

    /** Counts the times that {@link #reservedCursor} was given up. */
    private int generation;

    PopQueue(long cursor) {
        this(cursor, 0, new Leases());
    }

    private PopQueue(long cursor, long attemptHash, Leases leases) {
        this.cursor = cursor;
        this.attemptHash = attemptHash;
        this.leases = leases;
    }

    /**
     * What a pop may deliver.
     *
     * @param due leases whose messages come first
     * @param repeated whether those belong to the same attempt id, and need not have expired
     * @param next where new messages start; -1 if none may be delivered
     */
    record Offer(List<Lease> due, boolean repeated, long next, int generation) {
        static final Offer NONE = new Offer(List.of(), false, -1, 0);
    }

    /**
     * The group's progress in the queue.
     *
     * @param consumed all messages before this offset are acknowledged
     */
    record Position(long consumed, long cursor, long passedOver) {}

    enum Status {
        UNDELIVERED,
        LEASED,
        FINISHED
    }

    synchronized Status statusOf(long offset) {
        if (isUndelivered(offset)) {
            return Status.UNDELIVERED;
        }
        return leases.find(offset) == null ? Status.FINISHED : Status.LEASED;
    }

    synchronized boolean isUndelivered(long offset) {
        return offset >= cursor || passedOver.contains(offset);
    }

    synchronized long firstUndelivered() {
        return Math.min(cursor, passedOver.ceiling(0));
    }

    /** The lowest offset from one on whose message is not finished. */
    synchronized long nextUnfinished(long offset) {
        return isUndelivered(offset)
                ? offset
                : Math.min(cursor, Math.min(leases.ceiling(offset), passedOver.ceiling(offset)));
    }

    /** How many messages from an offset on are finished. Unfinished ones can lie before it, if they have expired. */
    synchronized long finishedFrom(long offset) {
        long leased = leases.size() == 0 || leases.lowestOffset() >= offset
                ? leases.size()
                : leases.stream().filter(lease -> lease.offset() >= offset).count();
        return Math.max(0, cursor - offset - leased - (passedOver.size() - passedOver.countBefore(offset)));
    }

    /** Follows the acknowledgements of a group with keys. */
    interface AckListener {
        /** See {@link KeyTurns#acknowledge}. */
        KeyTurns.AckOrder acknowledging(long offset, boolean mayWait);

        /** A lease was removed. It is called under the queue's lock. */
        void acknowledged(long offset);
    }

    synchronized void setAckListener(@Nullable AckListener listener) {
        ackListener = listener;
        leases.markUntracked(0, Long.MAX_VALUE);
    }

    /** A message has left its run. */
    synchronized void markUntracked(long offset) {
        leases.markUntracked(offset, offset + 1);
    }

    /**
     * See {@link KeyTurns#acknowledge}.
     *
     * @param mayBeRuns whether the messages of a pop count as one run if their keys are unknown, as on a new master
     */
    synchronized KeyTurns.AckOrder acknowledging(long offset, boolean mayWait, boolean mayBeRuns) {
        AckListener listener = ackListener;
        if (mayBeRuns && (listener == null || leases.isUntracked(offset)) && !leases.acknowledgeInOrder(offset)) {
            return mayWait ? KeyTurns.AckOrder.EARLY : KeyTurns.AckOrder.REFUSED;
        }
        return listener == null ? KeyTurns.AckOrder.IN_ORDER : listener.acknowledging(offset, mayWait);
    }

    /** The expired leases that a condition permits, and no new messages. */
    synchronized Offer offerDue(long nowMillis, int max, LongPredicate isPermitted) {
        List<Lease> due = leases.expired(nowMillis, max, isPermitted.negate().or(reservedLeases::contains));
        return new Offer(due, false, -1, generation);
    }

    synchronized Offer offer(long nowMillis, int max, boolean ordered, long popAttemptHash) {
        long next = Math.max(cursor, reservedCursor);
        if (!ordered) {
            return new Offer(leases.expired(nowMillis, max, reservedLeases::contains), false, next, generation);
        }
        if (pendingDeliveries == 0 && leases.size() == 0) {
            return new Offer(List.of(), false, next, generation);
        }
        boolean allExpired = leases.stream().allMatch(lease -> lease.isExpired(nowMillis));
        boolean repeated = !allExpired && popAttemptHash != 0 && popAttemptHash == attemptHash;
        boolean open = pendingDeliveries == 0 && (allExpired || repeated);
        return new Offer(open ? leases.stream().limit(max).toList() : List.of(), repeated, -1, generation);
    }

    /** Keeps other pops away from the messages of a change until {@link #release}. */
    synchronized void reserve(PopChange.OfQueue change, Offer offer) {
        if (change instanceof PopChange.Deliver deliver) {
            pendingDeliveries += deliver.offsets().isEmpty() ? 0 : 1;
            reservedOffsets = deliver.offsets().isEmpty() ? reservedOffsets : deliver.offsets();
            if (offer.generation == generation) {
                reservedCursor = deliver.to();
            }
        } else if (change instanceof PopChange.Redeliver redeliver) {
            pendingDeliveries++;
            reservedLeases.addAll(redeliver.offsets());
        } else if (change instanceof PopChange.Take) {
            pendingDeliveries++;
        }
    }

    synchronized void release(PopChange.OfQueue change, Offer offer, boolean applied) {
        if (change instanceof PopChange.Deliver deliver) {
            pendingDeliveries -= deliver.offsets().isEmpty() ? 0 : 1;
            reservedOffsets = pendingDeliveries == 0 ? List.of() : reservedOffsets;
            if (!applied && offer.generation == generation) {
                reservedCursor = 0;
                generation++;
            }
        } else if (change instanceof PopChange.Redeliver redeliver) {
            pendingDeliveries--;
            redeliver.offsets().forEach(reservedLeases::remove);
        } else if (change instanceof PopChange.Take) {
            pendingDeliveries--;
        }
    }

    synchronized boolean apply(PopChange.Deliver change) {
        if (change.from() != cursor) {
            return false;
        }
        PopChange.Terms terms = change.terms();
        for (long offset : change.offsets()) {
            leases.add(new Lease(offset, terms.popTime(), terms.visibleAt(), 1));
            attemptHash = terms.attemptHash();
        }
        cursor = change.to();
        return true;
    }

    synchronized boolean apply(PopChange.Take change) {
        if (cursor < change.minCursor()) {
            return false;
        }
        for (long offset : change.offsets()) {
            if (!isUndelivered(offset) || offset - cursor > MAX_PASSED_OVER) {
                return false;
            }
        }
        change.offsets().forEach(offset -> markDelivered(offset, offset + 1));
        leases.insert(change.offsets(), change.terms().popTime(), change.terms().visibleAt());
        attemptHash = 0;
        return true;
    }

    synchronized boolean apply(PopChange.Skip change) {
        List<Long> ranges = change.ranges();
        for (int i = 0; i + 1 < ranges.size(); i += 2) {
            if (cursor < change.minCursor() || ranges.get(i) - cursor > MAX_PASSED_OVER) {
                return false;
            }
            markDelivered(ranges.get(i), ranges.get(i + 1));
        }
        return true;
    }

    private void markDelivered(long from, long to) {
        if (from < cursor) {
            passedOver.remove(from, to);
        } else {
            passedOver.append(cursor, from);
        }
        cursor = Math.max(cursor, to);
    }

    synchronized boolean apply(PopChange.Redeliver change) {
        PopChange.Terms terms = change.terms();
        List<Lease> renewed = new ArrayList<>();
        for (long offset : change.offsets()) {
            Lease old = leases.find(offset);
            if (old == null
                    || old.popTime() >= terms.popTime()
                    || !(change.repeated() ? terms.attemptHash() == attemptHash : old.isExpired(change.nowMillis()))) {
                return false;
            }
            int attempts = old.attempts() + (change.repeated() ? 0 : 1);
            renewed.add(new Lease(offset, terms.popTime(), terms.visibleAt(), attempts));
        }
        renewed.forEach(leases::replace);
        attemptHash = terms.attemptHash();
        return true;
    }

    /** Returns false if a message was delivered again meanwhile. The others are acknowledged anyway. */
    synchronized boolean apply(PopChange.Ack change) {
        AckListener listener = ackListener;
        boolean all = true;
        for (long offset : change.offsets()) {
            Lease lease = leases.find(offset);
            if (lease != null && lease.popTime() == change.popTime()) {
                leases.remove(offset);
                if (listener != null) {
                    listener.acknowledged(offset);
                }
            } else if (lease != null) {
                all = false;
            }
        }
        return all;
    }

    synchronized boolean apply(PopChange.Extend change) {
        Lease old = leases.find(change.offset());
        if (old == null || old.popTime() != change.popTime()) {
            return false;
        }
        int attempts = change.suspend() ? Math.max(0, old.attempts() - 1) : old.attempts();
        leases.replace(new Lease(old.offset(), old.popTime(), change.visibleAt(), attempts));
        return true;
    }

    /** A consumer's change of an invisible time is about to be queued. {@link #endExtension} must follow. */
    synchronized void beginExtension() {
        pendingExtensions++;
    }

    synchronized void endExtension() {
        pendingExtensions--;
    }

    /**
     * Queues a change for each lease after the first whose last delivery counts toward its retry limit. Such a change
     * repeats the lease's expiry time, so it would undo a consumer's extension that is ahead of it in the log. The lock
     * keeps new ones after it.
     *
     * @return false, without any change, while an extension is pending
     */
    synchronized boolean changeBlockedLeases(Consumer<Lease> queueChange) {
        List<Lease> blocked =
                leases.stream().skip(1).filter(lease -> lease.attempts() > 0).toList();
        if (pendingExtensions > 0 && !blocked.isEmpty()) {
            return false;
        }
        blocked.forEach(queueChange);
        return true;
    }

    /** See {@link Leases#markSuspended}. */
    synchronized boolean markSuspended(long offset, long popTime, boolean isSuspended) {
        return leases.markSuspended(offset, popTime, isSuspended);
    }

    /** Notes who has received the messages of a pop. */
    synchronized void delivered(List<Popped.Delivery> messages, long popTime, int holder) {
        messages.forEach(message -> leases.setHolder(message.record().queueOffset(), popTime, holder));
    }

    void markSuperseded() {
        isSuperseded = true;
    }

    boolean isSuperseded() {
        return isSuperseded;
    }

    synchronized void setPoppedInOrder(boolean ordered) {
        poppedInOrder = ordered;
    }

    /** A consumer has popped, or has changed an invisible time. */
    synchronized void used(long nowNanos) {
        usedNanos = nowNanos;
    }

    synchronized boolean wasUsedSince(long nanos) {
        return usedNanos != null && usedNanos - nanos >= 0;
    }

    synchronized boolean isPoppedInOrder() {
        return poppedInOrder;
    }

    synchronized void countByHolder(long nowMillis, Map<Integer, Long> counts) {
        leases.countByHolder(nowMillis, counts);
    }

    synchronized boolean isAnyHeldBy(int holder, long nowMillis) {
        return leases.isAnyHeldBy(holder, nowMillis);
    }

    synchronized List<Lease> heldBy(int holder, long nowMillis) {
        return leases.heldBy(holder, nowMillis);
    }

    synchronized void markDeferred(long offset, long popTime) {
        leases.markDeferred(offset, popTime);
    }

    synchronized List<Lease> retries(long nowMillis, int max) {
        return leases.retries(nowMillis, max);
    }

    synchronized void deadLetterRefused(long offset) {
        refusedDeadLetters.add(offset);
    }

    /** Whether the dead letter of a message was refused since the last call. */
    synchronized boolean pollRefusedDeadLetter(long offset) {
        return refusedDeadLetters.remove(offset);
    }

    synchronized boolean hasRefusedDeadLetter(long offset) {
        return refusedDeadLetters.contains(offset);
    }

    synchronized @Nullable Lease lease(long offset) {
        return leases.find(offset);
    }

    /** The lowest leased offset whose invisible time ends after a time. */
    synchronized OptionalLong lowestLease(long visibleAfterMillis) {
        return leases.stream()
                .filter(lease -> lease.visibleAt() > visibleAfterMillis)
                .mapToLong(Lease::offset)
                .findFirst();
    }

    /** Whether no message is invisible, or about to become so. */
    synchronized boolean isIdle(long nowMillis) {
        return pendingDeliveries == 0
                && pendingExtensions == 0
                && lowestLease(nowMillis).isEmpty();
    }

    /** The holders of the invisible messages, including those that wait for a retry. */
    synchronized Set<Integer> holders(long nowMillis) {
        return leases.stream()
                .filter(lease -> !lease.isExpired(nowMillis))
                .map(lease -> leases.holderOf(lease.offset()))
                .collect(Collectors.toSet());
    }

    /** The leased offsets from one to before another. */
    synchronized Map<Long, List<Long>> leasedByPopTime(long from, long to) {
        return leases.stream()
                .filter(lease -> lease.offset() >= from && lease.offset() < to)
                .collect(Collectors.groupingBy(Lease::popTime, Collectors.mapping(Lease::offset, Collectors.toList())));
    }

    /** The changes that end the leased and the passed over messages from one offset to before another. */
    synchronized List<PopChange> changesToFinish(GroupQueue key, long from, long to) {
        List<PopChange> changes = new ArrayList<>();
        leasedByPopTime(from, to).forEach((popTime, offsets) -> changes.add(new PopChange.Ack(key, offsets, popTime)));
        if (passedOver.ceiling(from) < to) {
            changes.add(new PopChange.Skip(key, cursor, List.of(from, Math.min(to, cursor))));
        }
        return changes;
    }

    /** A copy of the offsets that ordered pops have leased, or are leasing. */
    synchronized NavigableSet<Long> heldOffsets() {
        NavigableSet<Long> offsets = new TreeSet<>(reservedOffsets);
        leases.stream().forEach(lease -> offsets.add(lease.offset()));
        return offsets;
    }

    synchronized int leaseCount() {
        return leases.size();
    }

    synchronized Position position() {
        long undelivered = firstUndelivered();
        return new Position(
                leases.size() == 0 ? undelivered : Math.min(undelivered, leases.lowestOffset()),
                cursor,
                passedOver.size());
    }

    /** The lowest leased offset from one on; {@link Long#MAX_VALUE} for none. */
    synchronized long nextLeased(long offset) {
        return leases.ceiling(offset);
    }

    synchronized int holderOf(long offset) {
        return leases.holderOf(offset);
    }

    /** 0 if no offset is passed over. */
    synchronized long passedOverBytes() {
        return passedOver.size() == 0 ? 0 : passedOver.bytes();
    }

    synchronized void writePassedOver(Encoder out) {
        passedOver.write(out);
    }

    synchronized void loadPassedOver(Decoder in) {
        passedOver.load(in);
    }

    synchronized boolean mayHaveExpired(long nowMillis) {
        return leases.mayHaveExpired(nowMillis);
    }

    synchronized void write(Encoder out) {
        leases.write(out.number(cursor).number(attemptHash));
    }

    static PopQueue read(Decoder in) {
        return new PopQueue(in.number(), in.number(), Leases.read(in));
    }
}
