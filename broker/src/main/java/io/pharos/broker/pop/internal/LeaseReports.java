package io.pharos.broker.pop.internal;

import io.pharos.protocol.broker.GroupConfig;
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
                if (ordered == (queue.isPoppedInOrder() || (group != null && group.consumeMessageOrderly()))) {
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

    private void forEachQueue(BiConsumer<GroupQueue, PopQueue> action) {
        context.state().forEach((key, queue) -> {
            if (queue.leaseCount() > 0 && !context.offsets().isOutdated(key, queue)) {
                action.accept(key, queue);
            }
        });
    }
}
