package io.pharos.broker.consume.pop;

import io.pharos.base.Clock;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.PopMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The indexes of keys on a master, and their share of its memory. Thread-safe. */
final class KeyIndexes {
    private static final long IDLE_NANOS = Duration.ofMinutes(10).toNanos();

    /** So that other groups cannot stop this one. */
    private static final int GUARANTEED_MESSAGES = 256;

    private static final long GUARANTEED_BYTES = 512 << 10;

    private final PopState state;
    private final PopRules rules;
    private final Clock clock;
    private final long heapBytes;
    private final MemoryAccount memory;
    private final AtomicLong bytes = new AtomicLong();
    private final Map<GroupTopic, PendingKeys> indexes = new ConcurrentHashMap<>();

    KeyIndexes(PopState state, PopRules rules, Clock clock, MemoryBudget budget) {
        this.state = state;
        this.rules = rules;
        this.clock = clock;
        heapBytes = budget.heapBytes();
        memory = budget.open("pop_keys", MemoryBudget.Kind.TRANSIENT, 1)
                .countBy(() -> bytes.get() + state.passedOverBytes());
    }

    /**
     * The rule for a group's pops; null if they simply follow the cursors. A group that no longer has keys still needs one
     * for the messages that it has passed over.
     *
     * @throws RequestFailed if the group's keys would break the order that the pop or its topic asks for
     */
    @Nullable
    KeyRule ruleOf(GroupTopic key, List<GroupQueue> queues, boolean isOrderedPop) {
        GroupConfig group = rules.settingsOf(key.group());
        PopMode mode = PopMode.of(group);
        if (group == null || !mode.hasKeys()) {
            return state.passedOverBytes() > 0 && queues.stream().anyMatch(this::hasPassedOver)
                    ? new KeyRule(1, null, isOrderedPop)
                    : null;
        }
        if (isOrderedPop && !mode.keepsOrder()) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "group[" + key.group() + "] cannot serve an ordered consumer; give it " + PopMode.MAX_INFLIGHT
                            + "=1 and no " + PopMode.KEY_PROPERTY + ", or consume without order");
        }
        rules.checkKeysApply(group, key.topic());
        // Apache RocketMQ's remoting producers choose a queue by their key, and do not send the key.
        boolean ordersQueues = group.consumeMessageOrderly() || (mode.keepsOrder() && rules.isOrdered(key.topic()));
        return new KeyRule(mode.maxInflight(), mode.keyProperty(), ordersQueues);
    }

    private boolean hasPassedOver(GroupQueue name) {
        PopQueue queue = state.find(name);
        return queue != null && queue.passedOverBytes() > 0;
    }

    /** Null if the group has no current index. */
    @Nullable
    PendingKeys find(GroupTopic key) {
        PendingKeys index = indexes.get(key);
        return index != null && index.isCurrent(state) ? index : null;
    }

    /** The index for a poller; null if a queue has no pop state yet. */
    @Nullable
    PendingKeys open(GroupTopic key, List<GroupQueue> queues, KeyRule rule, Runnable wakeUp) {
        PendingKeys index = find(key);
        if (index == null || !index.rule.equals(rule) || !index.covers(queues)) {
            index = replace(key, queues, rule);
        }
        if (index != null) {
            index.usedBy(wakeUp, clock.monotonicNanos());
        }
        return index;
    }

    private @Nullable PendingKeys replace(GroupTopic key, List<GroupQueue> queues, KeyRule rule) {
        rules.requireLevel();
        List<PopQueue> states = queues.stream()
                .flatMap(queue -> Stream.ofNullable(state.find(queue)))
                .toList();
        return indexes.compute(key, (same, old) -> {
            if (old != null) {
                old.close(bytes);
            }
            if (states.size() < queues.size()) {
                return null;
            }
            long nowNanos = clock.monotonicNanos();
            PendingKeys index = new PendingKeys(rule, queues, states, new SplittableRandom(nowNanos).nextLong());
            index.usedBy(() -> {}, nowNanos);
            return index;
        });
    }

    /**
     * Whether an index may read further. One that has nothing to deliver may use twice what it leaves of three eighths of the
     * heap. One that only looks for further keys has half of that.
     */
    boolean hasRoom(PendingKeys index) {
        long own = index.countBytes(bytes);
        long waiting = index.turns.waiting();
        boolean isBlocked = index.turns.available() == 0;
        if (isBlocked && waiting < GUARANTEED_MESSAGES && own < GUARANTEED_BYTES) {
            return true;
        }
        long free = heapBytes / (isBlocked ? 8 : 16) * 3 - bytes.get();
        // A table grows by up to half at once.
        return own / 2 < free && waiting < PopQueue.MAX_PASSED_OVER / 2 && memory.hasRoomFor(own / 2);
    }

    /** The messages that are known to wait for their key. */
    long waiting() {
        return indexes.values().stream()
                .mapToLong(index -> index.turns.waiting())
                .sum();
    }

    long fullIndexes() {
        return indexes.values().stream().filter(PendingKeys::isFull).count();
    }

    /** Frees the indexes that are no longer used. */
    void sweep() {
        long nowNanos = clock.monotonicNanos();
        removeIf(index -> nowNanos - index.usedNanos() > IDLE_NANOS || !index.isCurrent(state));
        indexes.values().forEach(index -> index.countBytes(bytes));
    }

    /** Frees the index of a group that pops without one. */
    void discard(GroupTopic key) {
        PendingKeys index = indexes.get(key);
        if (index != null) {
            removeIf(index::equals);
        }
    }

    void clear() {
        removeIf(index -> true);
    }

    private void removeIf(Predicate<PendingKeys> which) {
        for (GroupTopic key : indexes.keySet()) {
            indexes.computeIfPresent(key, (same, index) -> {
                if (!which.test(index)) {
                    return index;
                }
                index.close(bytes);
                return null;
            });
        }
    }
}
