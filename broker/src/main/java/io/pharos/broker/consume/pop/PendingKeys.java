package io.pharos.broker.consume.pop;

import io.pharos.broker.consume.pop.keys.KeyTurns;
import io.pharos.broker.core.queue.HeldKeys;
import io.pharos.protocol.message.MessageRecord;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a group's unfinished messages in a topic, as far as they have been read. A master derives it from the queues
 * and the pop state, and builds a new one when the group's queues, cursors or attributes are replaced. Thread-safe.
 *
 * <p>The broker reads ahead until 2,048 keys can take a turn, within its bound on memory, and does so again after a
 * restart.
 */
final class PendingKeys {
    private static final int BYTES_PER_QUEUE = 200;

    final KeyRule rule;
    final KeyTurns turns;
    final List<KeyQueue> queues;
    private final long seed;

    /** Those that have held a message. A released key stays held until the index is rebuilt, so that no message overtakes. */
    private final List<HeldKeys> holding = new CopyOnWriteArrayList<>();

    private volatile Runnable wakeUp = () -> {};
    private volatile long usedNanos;
    private volatile boolean full;
    private volatile boolean outdated;
    private long countedBytes;
    private boolean closed;

    PendingKeys(KeyRule rule, List<GroupQueue> names, List<PopQueue> states, long seed) {
        this.rule = rule;
        this.seed = seed;
        turns = new KeyTurns(rule.limit());
        queues = IntStream.range(0, names.size())
                .mapToObj(i -> new KeyQueue(names.get(i), states.get(i), i, rule, seed))
                .toList();
        queues.forEach(queue -> queue.state.setAckListener(new PopQueue.AckListener() {
            @Override
            public KeyTurns.AckOrder acknowledging(long offset, boolean mayWait) {
                return turns.acknowledge(queue.message(offset), mayWait);
            }

            @Override
            public void acknowledged(long offset) {
                if (turns.finish(queue.message(offset)) || full) {
                    wakeUp();
                }
            }
        }));
    }

    /** A poller uses it, and wants to know when a message may have become available. */
    void usedBy(Runnable poller, long nowNanos) {
        wakeUp = poller;
        usedNanos = nowNanos;
    }

    long usedNanos() {
        return usedNanos;
    }

    void wakeUp() {
        wakeUp.run();
    }

    /** Whether it has exactly these queues. */
    boolean covers(List<GroupQueue> names) {
        return names.size() == queues.size()
                && IntStream.range(0, names.size())
                        .allMatch(i -> queues.get(i).name.equals(names.get(i)));
    }

    boolean isCurrent(PopState state) {
        for (KeyQueue queue : queues) {
            if (!queue.state.equals(state.find(queue.name))) {
                return false;
            }
        }
        return !outdated;
    }

    /** It has left out messages that the pop state still has. */
    void markOutdated() {
        outdated = true;
        wakeUp();
    }

    /** Whether further messages cannot be read for lack of memory. */
    boolean isFull() {
        return full;
    }

    void setFull(boolean value) {
        full = value;
    }

    /** Whether a message waits for an earlier one of its key in another queue. {@code held} is null if no key does now. */
    boolean isHeld(MessageRecord record, @Nullable HeldKeys held) {
        // A higher limit asks for no order, and would admit held messages past the limits of their own keys.
        String key = rule.limit() != 1 || (held == null && holding.isEmpty()) ? null : rule.textOf(record);
        if (key == null) {
            return false;
        }
        long hash = KeyRule.sharedHash(key);
        Predicate<HeldKeys> holds = keys -> keys.contains(hash, record.queueId(), record.queueOffset());
        return holding.stream().anyMatch(holds) || (held != null && holds.test(held) && holding.add(held));
    }

    long hash(String key) {
        return KeyRule.hash(key, seed);
    }

    /** The expired leases of a queue that have their key's turn. */
    PopQueue.Offer offerDue(KeyQueue queue, long nowMillis, int max) {
        return queue.state.offerDue(nowMillis, max, offset -> turns.hasTurn(queue.message(offset)));
    }

    /** Updates its part of a total, and returns that part. */
    synchronized long countBytes(AtomicLong total) {
        long bytes = closed
                ? 0
                : turns.bytes()
                        + queues.stream()
                                .mapToLong(queue -> BYTES_PER_QUEUE + queue.heapBytes())
                                .sum();
        total.addAndGet(bytes - countedBytes);
        countedBytes = bytes;
        return bytes;
    }

    /** It must be closed before another index watches its queues. */
    synchronized void close(AtomicLong total) {
        closed = true;
        countBytes(total);
        queues.forEach(queue -> queue.state.setAckListener(null));
    }
}
