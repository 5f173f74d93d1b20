package io.pharos.broker.consume.pop;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one queue in arrays sorted by offset, 32 bytes each. Removed leases leave gaps until the arrays are
 * compacted. Not thread-safe.
 */
final class Leases {
    private static final int BLOCK = 64;
    private static final int MIN_CAPACITY = 8;
    private static final int REMOVED = -1;

    /** Bits beside the attempts, which are not stored. */
    private static final int SUSPENDED = 1 << 30;

    private static final int DEFERRED = 1 << 29;

    /** No index of keys knows whether the delivery was part of a run. */
    private static final int UNTRACKED = 1 << 28;

    /** Its acknowledgement is on its way through the log. Set only together with {@link #UNTRACKED}. */
    private static final int ACKNOWLEDGED = 1 << 27;

    private static final int MARKS = SUSPENDED | DEFERRED | UNTRACKED | ACKNOWLEDGED;
    private static final int NO_HOLDER = 0;

    private static final long NEVER = Long.MAX_VALUE;
    private static final long[] NONE = new long[0];

    private long[] offsets = NONE;
    private long[] popTimes = NONE;
    private long[] visibleAts = NONE;
    private int[] attempts = new int[0];

    /** Not stored. */
    private int[] holders = new int[0];

    /** For each block of slots, a lower bound of their expiry times. */
    private long[] blockExpiry = NONE;

    /** A lower bound of all expiry times. */
    private long earliestExpiry = NEVER;

    /** The slots in use are those from first to before end. The first is no gap. */
    private int first;

    private int end;
    private int size;

    int size() {
        return size;
    }

    /** There must be a lease. */
    long lowestOffset() {
        return offsets[first];
    }

    @Nullable
    Lease find(long offset) {
        int slot = slotOf(offset);
        return slot < 0 ? null : at(slot);
    }

    /** Adds a lease whose offset is higher than all others. */
    void add(Lease lease) {
        if (end == offsets.length) {
            compact(0);
        }
        size++;
        holders[end] = NO_HOLDER;
        set(end++, lease);
    }

    /** Adds first deliveries at ascending offsets that never had a lease. */
    void insert(List<Long> added, long popTime, long visibleAt) {
        if (end + added.size() > offsets.length) {
            compact(added.size());
        }
        int tail = end;
        end += added.size();
        size += added.size();
        for (int i = added.size() - 1; i >= 0; i--) {
            long offset = added.get(i);
            int slot = tail;
            if (tail > first && offsets[tail - 1] > offset) {
                slot = -Arrays.binarySearch(offsets, first, tail, offset) - 1;
                move(slot, slot + i + 1, tail - slot);
            }
            holders[slot + i] = NO_HOLDER;
            set(slot + i, new Lease(offset, popTime, visibleAt, 1));
            tail = slot;
        }
    }

    private void move(int from, int to, int count) {
        System.arraycopy(offsets, from, offsets, to, count);
        System.arraycopy(popTimes, from, popTimes, to, count);
        System.arraycopy(visibleAts, from, visibleAts, to, count);
        System.arraycopy(attempts, from, attempts, to, count);
        System.arraycopy(holders, from, holders, to, count);
        Arrays.fill(blockExpiry, to / BLOCK, (to + count - 1) / BLOCK + 1, earliestExpiry);
    }

    /** The lowest leased offset from one on; {@link Long#MAX_VALUE} for none. */
    long ceiling(long offset) {
        int found = Arrays.binarySearch(offsets, first, end, offset);
        for (int slot = found < 0 ? -found - 1 : found; slot < end; slot++) {
            if (attempts[slot] != REMOVED) {
                return offsets[slot];
            }
        }
        return Long.MAX_VALUE;
    }

    /** 0 if it is unknown. */
    int holderOf(long offset) {
        int slot = slotOf(offset);
        return slot < 0 ? NO_HOLDER : holders[slot];
    }

    /** Replaces the lease at the same offset. */
    void replace(Lease lease) {
        int slot = slotOf(lease.offset());
        boolean isSameDelivery = popTimes[slot] == lease.popTime();
        int mark = isSameDelivery ? attempts[slot] & MARKS : 0;
        holders[slot] = isSameDelivery ? holders[slot] : NO_HOLDER;
        set(slot, lease);
        attempts[slot] |= mark;
    }

    /**
     * Marks whether a consumer has suspended a delivery, and returns whether that is a change. The mark is not stored, so a new
     * master may grant one retry more.
     */
    boolean markSuspended(long offset, long popTime, boolean isSuspended) {
        int slot = slotOf(offset);
        if (slot < 0 || popTimes[slot] != popTime || ((attempts[slot] & SUSPENDED) != 0) == isSuspended) {
            return false;
        }
        attempts[slot] ^= SUSPENDED;
        return true;
    }

    /** Marks the deliveries from one offset to before another as untracked. */
    void markUntracked(long from, long to) {
        int found = Arrays.binarySearch(offsets, first, end, from);
        for (int slot = found < 0 ? -found - 1 : found; slot < end && offsets[slot] < to; slot++) {
            attempts[slot] |= UNTRACKED;
        }
    }

    boolean isUntracked(long offset) {
        int slot = slotOf(offset);
        return slot >= 0 && (attempts[slot] & UNTRACKED) != 0;
    }

    /** Notes an acknowledgement, and returns true, unless an earlier message of the same pop has none. */
    boolean acknowledgeInOrder(long offset) {
        int slot = slotOf(offset);
        for (int earlier = first; earlier < slot; earlier++) {
            if (popTimes[earlier] == popTimes[slot] && (attempts[earlier] & ACKNOWLEDGED) == 0) {
                return false;
            }
        }
        if (slot >= 0) {
            attempts[slot] |= UNTRACKED | ACKNOWLEDGED;
        }
        return true;
    }

    /** Notes who has received a delivery. */
    void setHolder(long offset, long popTime, int holder) {
        int slot = slotOf(offset);
        if (slot >= 0 && popTimes[slot] == popTime) {
            holders[slot] = holder;
        }
    }

    /** Adds the leases that have not expired to the counts of their holders. */
    void countByHolder(long nowMillis, Map<Integer, Long> counts) {
        for (int slot = first; slot < end; slot++) {
            if (attempts[slot] != REMOVED && holders[slot] != NO_HOLDER && visibleAts[slot] > nowMillis) {
                counts.merge(holders[slot], 1L, Long::sum);
            }
        }
    }

    /** Whether a consumer has a message that it has neither failed nor given back. */
    boolean isAnyHeldBy(int holder, long nowMillis) {
        return slotsHeldBy(holder, nowMillis).findAny().isPresent();
    }

    /** Those messages. */
    List<Lease> heldBy(int holder, long nowMillis) {
        return slotsHeldBy(holder, nowMillis)
                .mapToObj(slot -> new Lease(offsets[slot], popTimes[slot], visibleAts[slot], attempts[slot]))
                .toList();
    }

    private IntStream slotsHeldBy(int holder, long nowMillis) {
        return IntStream.range(first, end)
                .filter(slot -> holders[slot] == holder
                        && attempts[slot] != REMOVED
                        && (attempts[slot] & (SUSPENDED | DEFERRED)) == 0
                        && visibleAts[slot] > nowMillis);
    }

    /** Notes that a consumer has set the invisible time of a delivery, which is how it asks for a retry. */
    void markDeferred(long offset, long popTime) {
        int slot = slotOf(offset);
        if (slot >= 0 && popTimes[slot] == popTime) {
            attempts[slot] |= DEFERRED;
        }
    }

    /** The leases that have not expired, and that are deferred or have been delivered before. */
    List<Lease> retries(long nowMillis, int max) {
        return IntStream.range(first, end)
                .filter(slot -> attempts[slot] != REMOVED && visibleAts[slot] > nowMillis)
                .filter(slot -> (attempts[slot] & DEFERRED) != 0 || (attempts[slot] & ~MARKS) > 1)
                .limit(max)
                .mapToObj(this::at)
                .toList();
    }

    /** There must be a lease at the offset. */
    void remove(long offset) {
        int slot = slotOf(offset);
        attempts[slot] = REMOVED;
        visibleAts[slot] = NEVER;
        size--;
        while (first < end && attempts[first] == REMOVED) {
            first++;
        }
        if (size == 0) {
            first = 0;
            end = 0;
            earliestExpiry = NEVER;
        }
        if (offsets.length > BLOCK && size < offsets.length / 4) {
            compact(0);
        }
    }

    /** False if no lease has expired. */
    boolean mayHaveExpired(long nowMillis) {
        return earliestExpiry <= nowMillis;
    }

    /** Expired leases with the lowest offsets. */
    List<Lease> expired(long nowMillis, int max, LongPredicate skipped) {
        if (!mayHaveExpired(nowMillis)) {
            return List.of();
        }
        List<Lease> found = new ArrayList<>();
        long earliest = NEVER;
        for (int block = first / BLOCK; block * BLOCK < end; block++) {
            if (found.size() == max) {
                return found;
            }
            if (blockExpiry[block] <= nowMillis) {
                long exact = NEVER;
                for (int slot = block * BLOCK; slot < Math.min(end, (block + 1) * BLOCK); slot++) {
                    exact = Math.min(exact, visibleAts[slot]);
                    if (visibleAts[slot] <= nowMillis && found.size() < max && !skipped.test(offsets[slot])) {
                        found.add(at(slot));
                    }
                }
                blockExpiry[block] = exact;
            }
            earliest = Math.min(earliest, blockExpiry[block]);
        }
        earliestExpiry = earliest;
        return found;
    }

    /** All leases in order of offset; valid until the next change. */
    Stream<Lease> stream() {
        return IntStream.range(first, end)
                .filter(slot -> attempts[slot] != REMOVED)
                .mapToObj(this::at);
    }

    void write(Encoder out) {
        out.number(size);
        long offset = 0;
        long popTime = 0;
        long visibleAt = 0;
        for (int slot = first; slot < end; slot++) {
            if (attempts[slot] != REMOVED) {
                out.number(offsets[slot] - offset)
                        .number(popTimes[slot] - popTime)
                        .number(visibleAts[slot] - visibleAt)
                        .number(attempts[slot] & ~MARKS);
                offset = offsets[slot];
                popTime = popTimes[slot];
                visibleAt = visibleAts[slot];
            }
        }
    }

    static Leases read(Decoder in) {
        Leases leases = new Leases();
        Lease last = new Lease(0, 0, 0, 0);
        for (int left = in.count(); left > 0; left--) {
            last = new Lease(
                    last.offset() + in.number(), last.popTime() + in.number(), last.visibleAt() + in.number(), (int)
                            in.number());
            leases.add(last);
        }
        return leases;
    }

    private int slotOf(long offset) {
        int slot = Arrays.binarySearch(offsets, first, end, offset);
        return slot >= 0 && attempts[slot] != REMOVED ? slot : -1;
    }

    private Lease at(int slot) {
        return new Lease(offsets[slot], popTimes[slot], visibleAts[slot], attempts[slot] & ~MARKS);
    }

    private void set(int slot, Lease lease) {
        offsets[slot] = lease.offset();
        popTimes[slot] = lease.popTime();
        visibleAts[slot] = lease.visibleAt();
        attempts[slot] = lease.attempts();
        blockExpiry[slot / BLOCK] = Math.min(blockExpiry[slot / BLOCK], lease.visibleAt());
        earliestExpiry = Math.min(earliestExpiry, lease.visibleAt());
    }

    /** Closes the gaps and leaves room for half as many leases again, and for some more. */
    private void compact(int more) {
        int kept = 0;
        for (int slot = first; slot < end; slot++) {
            if (attempts[slot] != REMOVED) {
                offsets[kept] = offsets[slot];
                popTimes[kept] = popTimes[slot];
                visibleAts[kept] = visibleAts[slot];
                holders[kept] = holders[slot];
                attempts[kept++] = attempts[slot];
            }
        }
        first = 0;
        end = kept;
        int capacity = kept + kept / 2 + more + MIN_CAPACITY;
        offsets = Arrays.copyOf(offsets, capacity);
        popTimes = Arrays.copyOf(popTimes, capacity);
        visibleAts = Arrays.copyOf(visibleAts, capacity);
        attempts = Arrays.copyOf(attempts, capacity);
        holders = Arrays.copyOf(holders, capacity);
        blockExpiry = new long[capacity / BLOCK + 1];
        Arrays.fill(blockExpiry, NEVER);
        for (int slot = 0; slot < end; slot++) {
            blockExpiry[slot / BLOCK] = Math.min(blockExpiry[slot / BLOCK], visibleAts[slot]);
        }
    }
}
