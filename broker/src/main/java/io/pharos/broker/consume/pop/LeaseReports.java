package io.pharos.broker.consume.pop;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.internal.pop.ListPopRetries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the leases of all groups for tools. Thread-safe; it reads every lease, so not for an event loop. */
public final class LeaseReports {
    /** An idle consumer pops every 20 s, and a front end renews the messages of a busy one every 30 s. */
    private static final long ACTIVE_NANOS = Duration.ofSeconds(45).toNanos();

    private final PopContext context;

    LeaseReports(PopContext context) {
        this.context = context;
    }

    /** How many messages each consumer holds. A new master knows the holders only of its own deliveries. */
    public List<GetPopConsumers.Held> held() {
        long nowMillis = context.setup().clock().wallMillis();
        Map<String, Map<Integer, Long>> byGroup = new TreeMap<>();
        forEachQueue((key, queue) ->
                queue.countByHolder(nowMillis, byGroup.computeIfAbsent(key.group(), group -> new HashMap<>())));
        List<GetPopConsumers.Held> all = new ArrayList<>();
        byGroup.forEach((group, counts) ->
                counts.forEach((holder, count) -> all.add(new GetPopConsumers.Held(group, holder, count))));
        return all;
    }

    /** Whether a consumer has a message of a topic that it has neither failed nor given back. */
    boolean isAnyHeldBy(GroupTopic key, int holder) {
        long nowMillis = context.setup().clock().wallMillis();
        return context.state().of(key).values().stream()
                .anyMatch(queue -> !queue.heldBy(holder, nowMillis).isEmpty());
    }

    /** Passes on the messages that a consumer has neither failed nor given back. */
    void forEachHeld(String group, int holder, BiConsumer<GroupQueue, Lease> action) {
        long nowMillis = context.setup().clock().wallMillis();
        forEachQueue((key, queue) -> {
            if (key.group().equals(group)) {
                queue.heldBy(holder, nowMillis).forEach(lease -> action.accept(key, lease));
            }
        });
    }

    /** The topics of each group whose pop consumers are running, wherever they are connected. */
    public Map<String, Set<String>> activeTopics() {
        long since = context.setup().clock().monotonicNanos() - ACTIVE_NANOS;
        Map<String, Set<String>> active = new HashMap<>();
        context.state().forEach((key, queue) -> {
            if (queue.wasUsedSince(since)) {
                active.computeIfAbsent(key.group(), group -> new HashSet<>()).add(key.topic());
            }
        });
        return active;
    }

    /** See {@link ListPopRetries}. */
    public List<ListPopRetries.Retry> retries() {
        long nowMillis = context.setup().clock().wallMillis();
        List<ListPopRetries.Retry> all = new ArrayList<>();
        for (boolean ordered : new boolean[] {false, true}) {
            forEachQueue((key, queue) -> {
                GroupConfig group = context.rules().settingsOf(key.group());
                PopMode mode = PopMode.of(group);
                // Another broker would give the retry of one instance to all of them.
                boolean staysHere = queue.isPoppedInOrder()
                        || (group != null && group.consumeMessageOrderly())
                        || mode.maxInflight() == 1
                        || mode.broadcast();
                if (ordered == staysHere) {
                    queue.retries(nowMillis, ListPopRetries.MAX_RETRIES - all.size())
                            .forEach(lease -> all.add(new ListPopRetries.Retry(
                                    key.group(),
                                    key.topic(),
                                    key.queueId(),
                                    lease.offset(),
                                    lease.popTime(),
                                    lease.visibleAt(),
                                    lease.attempts(),
                                    ordered)));
                }
            });
        }
        return all;
    }

    /** How often an unacknowledged message was delivered again; in a broadcast, to the instance that had it most often. */
    int retries(GroupQueue key, long offset) {
        return context.state().ownersOf(key).stream()
                .flatMap(owner -> Stream.ofNullable(context.state().find(owner)))
                .flatMap(queue -> Stream.ofNullable(queue.lease(offset)))
                .mapToInt(lease -> Math.max(0, lease.attempts() - 1))
                .max()
                .orElse(0);
    }

    /** In a broadcast, a message is finished once all instances have finished it. */
    @Nullable
    PopStatus statusOf(GroupQueue key, long offset) {
        PopStatus status = null;
        for (GroupQueue owner : context.state().ownersOf(key)) {
            PopQueue queue = context.state().find(owner);
            if (queue == null || context.offsets().isOutdated(owner, queue)) {
                return null;
            }
            // The cursor first, so that a delivery in between is not mistaken for an acknowledgement.
            boolean wasPassed = !queue.isUndelivered(offset) && (status == null || status.wasPassed());
            Lease lease = queue.lease(offset);
            if (lease != null) {
                return new PopStatus(true, lease.visibleAt(), lease.attempts());
            }
            status = new PopStatus(wasPassed, -1, 0);
        }
        return status;
    }

    /** Whether later messages of its queue were delivered while a message has waited for its key. */
    public boolean isPassedOver(GroupQueue key, long offset) {
        PopQueue queue = context.state().find(key);
        return queue != null
                && !context.offsets().isOutdated(key, queue)
                && offset < queue.position().cursor()
                && queue.isUndelivered(offset);
    }

    private void forEachQueue(BiConsumer<GroupQueue, PopQueue> action) {
        context.state().forEach((key, queue) -> {
            if (queue.leaseCount() > 0 && !context.offsets().isOutdated(key, queue)) {
                action.accept(key, queue);
            }
        });
    }
}
