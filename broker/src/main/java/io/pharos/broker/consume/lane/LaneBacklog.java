package io.pharos.broker.consume.lane;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.state.offset.LagFacts;
import io.pharos.broker.storage.store.RecordScan;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Finds and counts the unfinished messages that a base group or a lane owns. Thread-safe; blocks on disk I/O. */
final class LaneBacklog implements LagFacts.Shares {
    /** The records of a queue that one count examines. The rest of a longer backlog is extrapolated. */
    private static final int MAX_COUNTED = 5_000;

    /** The records of a queue that one search passes. The next search continues after them. */
    private static final int MAX_SKIPPED = 100_000;

    private static final int MAX_GAPS = 10_000;

    private final MessageStore store;
    private final OwedMessages owed;
    private final LaneQueues queues;
    private final LaneConsumers consumers;
    private final OwnerIndex index;

    private final Cache<GroupQueue, Gap> gaps =
            Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_GAPS).build();

    /** What the index has found. It serves only reports; a hand-back trusts nothing but the log. */
    private final Cache<GroupQueue, Gap> countedGaps =
            Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_GAPS).build();

    /** A range in which a group owns nothing. Consumers commit over such a range late, or never. */
    private record Gap(Ownership owners, long from, long to) {}

    LaneBacklog(MessageStore store, OwedMessages owed, LaneQueues queues, LaneConsumers consumers) {
        this.store = store;
        this.owed = owed;
        this.queues = queues;
        this.consumers = consumers;
        index = new OwnerIndex(store);
    }

    /** An offset, at most {@code to}, before which a group has finished all that it owns. Repeated calls reach the highest one. */
    long finishedTo(Ownership owners, GroupQueue queue, long to) throws IOException {
        return finishedTo(owners, queue, owed.offsetOf(queue), to, properties -> true);
    }

    /** The same for the messages that its consumers want. They need never commit those before their start, or outside their filter. */
    private long wantedFinishedTo(Ownership owners, GroupQueue queue, long to) throws IOException {
        return finishedTo(owners, queue, startOf(queue), to, consumers.filterOf(queue.group(), queue.topic()));
    }

    /** A group whose lanes take all new messages of a queue may never get an offset there. */
    private long startOf(GroupQueue queue) throws IOException {
        return Math.max(owed.offsetOf(queue), consumers.resumptionOf(queue).orElse(0));
    }

    private long finishedTo(Ownership owners, GroupQueue queue, long offset, long to, Predicate<String> wanted)
            throws IOException {
        long from = afterGap(gaps, owners, queue, offset);
        if (from >= to) {
            return to;
        }
        long limit = Math.min(to, from + MAX_SKIPPED);
        long owned = RecordScan.run(store, queue.name(), from, limit, record -> !owns(owners, queue, record));
        gaps.put(queue, new Gap(owners, offset, owned));
        return RecordScan.run(
                store,
                queue.name(),
                owned,
                limit,
                record -> !isOwed(owners, queue, record) || !wanted.test(record.properties()));
    }

    private static long afterGap(Cache<GroupQueue, Gap> known, Ownership owners, GroupQueue queue, long offset) {
        Gap gap = known.getIfPresent(queue);
        return gap != null && gap.from <= offset && gap.owners.equals(owners) ? Math.max(offset, gap.to) : offset;
    }

    /** The log offset before which a group has finished all that it owns in a queue. */
    long finishedInLog(Ownership owners, GroupQueue queue) throws IOException {
        long[] logOffset = {store.readableTo()};
        long end = owed.endOf(queue);
        RecordScan.run(store, queue.name(), wantedFinishedTo(owners, queue, end), end, record -> {
            logOffset[0] = record.physicalOffset();
            return false;
        });
        return logOffset[0];
    }

    /** The offset of the first message that a group has received and not finished, for each queue that has one. */
    Map<GroupQueue, Long> firstHeld(Ownership owners, Collection<GroupQueue> all) throws IOException {
        Map<GroupQueue, Long> held = new HashMap<>();
        for (GroupQueue queue : all) {
            long pulled = Math.min(owed.pulledOf(queue), owed.endOf(queue));
            long first = queue.topic().equals(owners.topic())
                    ? wantedFinishedTo(owners, queue, pulled)
                    : owed.offsetOf(queue);
            if (first < pulled) {
                held.put(queue, first);
            }
        }
        return held;
    }

    /** The offset of the first message that a group owns and has not finished, or the end of the queue. */
    long firstOwed(GroupQueue queue) throws IOException {
        Ownership owners = queues.ownersFor(queue.group(), queue.topic());
        return RecordScan.run(
                store, queue.name(), startOf(queue), owed.endOf(queue), record -> !isOwed(owners, queue, record));
    }

    /** The offset after the last message of a period in a queue. */
    long endOf(Period period, GroupQueue queue) throws IOException {
        return store.log().queueEndBefore(queue.topic(), queue.queueId(), period.end());
    }

    private static boolean owns(Ownership owners, GroupQueue queue, MessageRecord record) {
        return queue.group().equals(owners.ownerOf(LaneMessage.of(record)));
    }

    boolean isOwed(Ownership owners, GroupQueue queue, MessageRecord record) {
        return !owed.isAcknowledged(queue, record.queueOffset()) && owns(owners, queue, record);
    }

    @Override
    public GetGroupLag.Queue shareOf(String group, GetGroupLag.Queue whole) {
        if (whole.unconsumed() == 0 || whole.topic().startsWith(Names.RETRY)) {
            return whole;
        }
        Ownership owners = queues.ownersFor(group, whole.topic());
        boolean isBase = owners.base().equals(group);
        if (isBase ? !owners.isDivided() : owners.unsettled(group) == null) {
            // A closed lane without a base group waits at its offset for its promotion.
            return isBase || (whole.offset() >= 0 && !queues.exists(owners.base()))
                    ? whole
                    : with(whole, whole.offset(), 0, 0);
        }
        try {
            return count(owners, new GroupQueue(group, whole.topic(), whole.queueId()), whole);
        } catch (IOException unreadable) {
            if (RemoteWaits.isPending(unreadable)) {
                return whole;
            }
            throw new UncheckedIOException(unreadable);
        }
    }

    private GetGroupLag.Queue count(Ownership owners, GroupQueue queue, GetGroupLag.Queue whole) throws IOException {
        long first = firstCounted(owners, queue, whole.max());
        long limit = Math.min(whole.max(), first + MAX_COUNTED);
        BitSet acknowledged = new BitSet();
        // Only a group that pops has any, and they lie close to its offset.
        long missing = whole.max() - whole.first() - whole.unconsumed();
        for (long offset = first; offset < limit && missing > 0; offset++) {
            if (owed.isAcknowledged(queue, offset)) {
                acknowledged.set((int) (offset - first));
                missing--;
            }
        }
        BitSet owned = new BitSet();
        index.scan(owners, queue, first, limit, offset -> {
            owned.set((int) (offset - first));
            return true;
        });
        double share = Math.max(1, owned.cardinality()) / (double) MAX_COUNTED;
        owned.andNot(acknowledged);
        long open = limit - first - acknowledged.cardinality();
        long uncounted = Math.max(0, Math.min(whole.max() - limit, whole.unconsumed() - open));
        int pulled = (int) Math.max(0, Math.min(limit, owed.pulledOf(queue)) - first);
        // The age of the lag is that of the message at the reported offset.
        return with(
                whole,
                whole.offset() < 0 || first == whole.first() ? whole.offset() : first,
                owned.cardinality() + (long) Math.ceil(uncounted * share),
                owned.get(0, pulled).cardinality());
    }

    /** As {@link #finishedTo}, from the index. */
    private long firstCounted(Ownership owners, GroupQueue queue, long to) throws IOException {
        long start = startOf(queue);
        long from = afterGap(countedGaps, owners, queue, start);
        if (from >= to) {
            return to;
        }
        long limit = Math.min(to, from + MAX_SKIPPED);
        long owned = index.scan(owners, queue, from, limit, offset -> false);
        countedGaps.put(queue, new Gap(owners, start, owned));
        return index.scan(owners, queue, owned, limit, offset -> owed.isAcknowledged(queue, offset));
    }

    private static GetGroupLag.Queue with(GetGroupLag.Queue whole, long offset, long unconsumed, long inFlight) {
        return new GetGroupLag.Queue(
                whole.topic(), whole.queueId(), whole.state(), whole.min(), whole.max(), offset, unconsumed, inFlight);
    }
}
