package io.pharos.broker.state.offset;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.Owners;
import io.pharos.broker.core.memory.TableLimit;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the offset table by two independent limits: offsets, and subscriptions (pairs of group and topic). Thread-safe;
 * concurrent additions may exceed a limit slightly.
 */
final class OffsetQuota {
    /** A subscription needs about as much heap as this many offsets. */
    private static final int OFFSETS_PER_SUBSCRIPTION = 5;

    /** A group's start needs as much as this many. */
    private static final int OFFSETS_PER_START = 2;

    private final long maxOffsets;
    private final long maxSubscriptions;
    private final AtomicLong offsets = new AtomicLong();
    private final AtomicLong subscriptions = new AtomicLong();

    private final AtomicLong starts = new AtomicLong();
    private final MemoryAccount memory;
    private final TableLimit offsetLimit;
    private final TableLimit subscriptionLimit;
    private final TopicsByGroup topics = new TopicsByGroup();
    private volatile OwnerCounts offsetsByGroup = new OwnerCounts();

    /** The account's unit is one offset. */
    OffsetQuota(long maxOffsets, MemoryAccount account) {
        memory = account.countBy(() -> Math.max(offsets.get(), subscriptions.get() * OFFSETS_PER_SUBSCRIPTION)
                + starts.get() * OFFSETS_PER_START);
        this.maxOffsets = maxOffsets;
        maxSubscriptions = Math.max(1, maxOffsets / OFFSETS_PER_SUBSCRIPTION);
        String remedy = "delete unused groups and topics, or raise PHAROS_HEAP";
        offsetLimit = account.report(new TableLimit(
                new TableLimit.Description("offsets", "consumer offsets", remedy),
                () -> maxOffsets,
                offsets::get,
                "group",
                Owners.of(topics::groups, group -> offsetsByGroup.usedBy(group))));
        subscriptionLimit = account.report(new TableLimit(
                new TableLimit.Description("subscriptions", "pairs of group and topic", remedy),
                () -> maxSubscriptions,
                subscriptions::get,
                "group",
                Owners.of(topics::groups, group -> topics.of(group).size())));
    }

    /** The index of the table, which also counts each group's subscriptions. */
    TopicsByGroup topics() {
        return topics;
    }

    /**
     * Counts the offset of a queue, unless it is counted already.
     *
     * @param subscription null when the group has no offset in the topic yet
     * @return false when that would exceed a limit
     */
    boolean tryAdd(String group, @Nullable TopicProgress subscription, int queueId) {
        if (subscription != null && subscription.contains(queueId)) {
            return true;
        }
        if (!offsetLimit.hasRoomFor(group, 1) || (subscription == null && !subscriptionLimit.hasRoomFor(group, 1))) {
            return false;
        }
        if (!memory.hasRoomFor(OFFSETS_PER_SUBSCRIPTION, offsetLimit.usedBy(group))) {
            return false;
        }
        offsets.incrementAndGet();
        offsetsByGroup.add(group, 1);
        return true;
    }

    /** Counts the offsets that a reset or a copy adds. Returns false when they would exceed a limit. */
    boolean tryAddAll(String group, long more, long newSubscriptions) {
        boolean fits = more == 0
                || (offsetLimit.hasRoomFor(group, more)
                        && subscriptionLimit.hasRoomFor(group, newSubscriptions)
                        && memory.hasRoomFor(
                                Math.max(more, newSubscriptions * OFFSETS_PER_SUBSCRIPTION),
                                offsetLimit.usedBy(group)));
        if (fits) {
            offsets.addAndGet(more);
            offsetsByGroup.add(group, more);
        }
        return fits;
    }

    /** Whether one more start fits beside this many. */
    boolean hasRoomForStart(int recorded) {
        return recorded < maxSubscriptions && memory.hasRoomFor(OFFSETS_PER_START);
    }

    void countStarts(int recorded) {
        starts.set(recorded);
    }

    void addSubscription() {
        subscriptions.incrementAndGet();
    }

    /** Recounts, so that deleted entries free their capacity. */
    void count(Map<GroupTopic, TopicProgress> table) {
        OwnerCounts counted = new OwnerCounts();
        table.forEach((key, progress) -> counted.add(key.group(), progress.size()));
        offsetsByGroup = counted;
        subscriptions.set(table.size());
        offsets.set(table.values().stream().mapToLong(TopicProgress::size).sum());
    }

    String usage(String group) {
        return offsets + " of at most " + maxOffsets + " offsets, for " + subscriptions + " of at most "
                + maxSubscriptions + " pairs of group and topic"
                + (memory.hasRoomFor(OFFSETS_PER_SUBSCRIPTION) ? "" : ", and its memory budget is used up")
                + "; the group has used its share, with " + offsetLimit.usedBy(group) + " offsets in "
                + subscriptionLimit.usedBy(group) + " topics";
    }
}
