package io.pharos.broker.consume.pop;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.position.Starts;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps consumer offsets and the pop state in step. A group's offset is that of its oldest unacknowledged message, so
 * a drain waits for it, and a pull consumer or Apache RocketMQ can take over without loss. Thread-safe.
 */
final class PopOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(PopOffsets.class);

    private final PopState state;
    private final PopLog log;
    private final Offsets offsets;
    private final MessageStore store;
    private final PopRules rules;
    private final TableLimit limit;

    /** The queues whose records are not applied yet, by group. */
    private final OwnerCounts admitted = new OwnerCounts();

    private final MemoryAccount memory;
    private final LogLimiter logLimiter;
    private final Executor disk;

    /** For each queue, the number of clients' commits that its pop state has not followed yet. Guarded by this. */
    private final Map<GroupQueue, Integer> pendingCommits = new HashMap<>();

    PopOffsets(
            PopState state,
            PopLog log,
            Offsets offsets,
            MessageStore store,
            PopRules rules,
            int maxQueues,
            MemoryAccount memory,
            LogLimiter logLimiter,
            Executor disk) {
        this.disk = disk;
        this.memory = memory;
        this.state = state;
        this.log = log;
        this.offsets = offsets;
        this.store = store;
        this.rules = rules;
        limit = memory.report(new TableLimit(
                new TableLimit.Description(
                        "pop_queues",
                        "queues with pop state",
                        "use fewer queues or broadcast clients, delete unused groups, or raise PHAROS_HEAP"),
                () -> maxQueues,
                state::queueCount,
                "group",
                state.queuesByGroup()));
        this.logLimiter = logLimiter;
    }

    /**
     * Starts the queues that have no pop state, and follows offset resets and the progress of pull consumers.
     *
     * @param fromOldest whether a group that is new to the topic starts at the oldest message
     */
    CompletableFuture<Void> align(List<GroupQueue> queues, boolean fromOldest) throws IOException {
        GroupQueue unstarted = fromOldest
                ? null
                : queues.stream()
                        .filter(queue -> queue.instance() == GroupQueue.SHARED
                                && state.find(queue) == null
                                && committed(queue) < 0
                                && !queue.topic().startsWith(Names.RETRY))
                        .findFirst()
                        .orElse(null);
        if (unstarted == null) {
            return seek(queues, fromOldest);
        }
        Starts starts = offsets.positions().starts();
        starts.subscribed(unstarted.group(), unstarted.topic(), true);
        return starts.settle(unstarted.group(), unstarted.topic())
                .thenComposeAsync(
                        settled -> {
                            try {
                                return seek(queues, false);
                            } catch (IOException failure) {
                                throw PopService.unreadable(failure);
                            }
                        },
                        disk);
    }

    long firstLossSince(long millis) {
        return offsets.positions().firstLossSince(millis);
    }

    private CompletableFuture<Void> seek(List<GroupQueue> queues, boolean fromOldest) throws IOException {
        List<PopChange.Seek> seeks = new ArrayList<>();
        for (GroupQueue queue : queues) {
            long target = target(queue, fromOldest);
            if (target >= 0) {
                seeks.add(new PopChange.Seek(queue, target));
            }
        }
        long added =
                seeks.stream().filter(seek -> state.find(seek.queue()) == null).count();
        return added == 0 ? commit(seeks) : admit(queues.get(0).group(), added, () -> commit(seeks));
    }

    private CompletableFuture<Void> commit(List<PopChange.Seek> seeks) {
        CompletableFuture<?>[] applied = seeks.stream()
                .map(seek -> log.add(seek).thenRun(() -> followed(seek.queue(), seek.offset())))
                .toArray(CompletableFuture<?>[]::new);
        log.flush();
        return CompletableFuture.allOf(applied);
    }

    /** Commits a record that adds pop state, which counts from now on. Otherwise clients that start together would also take the reserve. */
    <T> CompletableFuture<T> admit(String group, long queues, Supplier<CompletableFuture<T>> commit) {
        if (queues == 0) {
            return commit.get();
        }
        synchronized (admitted) {
            requireRoomFor(group, queues);
            admitted.add(group, queues);
        }
        try {
            return commit.get().whenComplete((applied, failure) -> admitted.add(group, -queues));
        } catch (RuntimeException refused) {
            admitted.add(group, -queues);
            throw refused;
        }
    }

    /** Throws {@link RequestFailed} unless a group may get pop state for further queues. */
    void requireRoomFor(String group, long queues) {
        long added = queues + admitted.usedBy(group);
        limit.require(group, added, ResponseCode.SYSTEM_ERROR);
        memory.require(
                added,
                limit.usedBy(group),
                ResponseCode.SYSTEM_ERROR,
                "no pop state was created for group[" + group + "]");
    }

    /** Where a queue must be moved; -1 if it is in the right place. */
    private long target(GroupQueue queue, boolean fromOldest) throws IOException {
        long max = store.maxOffset(queue.topic(), queue.queueId());
        long committed = committed(queue);
        PopQueue known = state.find(queue);
        if (queue.instance() != GroupQueue.SHARED) {
            // A queue in which an instance has no cursor is newer than the instance.
            return known == null
                    ? store.minOffset(queue.topic(), queue.queueId())
                    : known.position().cursor() > max ? max : -1;
        }
        if (known != null && !isOutdated(queue, known)) {
            PopQueue.Position position = known.position();
            if (position.cursor() <= max) {
                if (committed < position.consumed()) {
                    state.changed().add(queue);
                }
                return -1;
            }
        }
        return committed >= 0 ? Math.min(committed, max) : initial(queue, fromOldest);
    }

    /** The group's start, but at least the last message. Source of the rest: Apache RocketMQ's {@code PopMessageProcessor.getInitOffset}. */
    private long initial(GroupQueue queue, boolean fromOldest) throws IOException {
        String topic = queue.topic();
        long min = store.minOffset(topic, queue.queueId());
        boolean young = rules.readsYoungQueuesWhole() && min == 0 && store.isInMemory(topic, queue.queueId(), 0);
        if (fromOldest || young || topic.startsWith(Names.RETRY)) {
            return min;
        }
        long last = store.maxOffset(topic, queue.queueId()) - 1;
        long start = offsets.positions()
                .starts()
                .offset(queue.group(), topic, queue.queueId())
                .orElse(last);
        return Math.max(min, Math.min(start, last));
    }

    /** Moves a queue to an offset that a client has committed. One after the cursor is left to {@link #align}, unless there are receipts to discard. */
    CompletableFuture<Void> followCommit(GroupQueue queue, long offset) {
        PopQueue known = state.find(queue);
        PopQueue.Position position = known == null ? null : known.position();
        if (position == null
                || offset == position.consumed()
                || (offset > position.cursor() && position.consumed() == position.cursor())) {
            return CompletableFuture.completedFuture(null);
        }
        return moveTo(queue, offset);
    }

    /** Discards a queue's receipts, and continues at an offset. */
    CompletableFuture<Void> moveTo(GroupQueue queue, long offset) {
        PopQueue known = state.find(queue);
        if (known != null) {
            known.markSuperseded();
        }
        suspendPublishing(queue, offset);
        return log.commit(new PopChange.Seek(queue, offset))
                .whenComplete((applied, failure) -> resumePublishing(queue))
                .thenRun(() -> publish(queue));
    }

    /** The old position would replace a rewound offset, and {@link #align} would then move the queue forward again. */
    private synchronized void suspendPublishing(GroupQueue queue, long offset) {
        if (committed(queue) > offset) {
            // The old position was published just after the client's commit.
            offsets.commit(queue.group(), queue.topic(), queue.queueId(), offset, true);
        }
        pendingCommits.merge(queue, 1, Integer::sum);
    }

    private synchronized void resumePublishing(GroupQueue queue) {
        pendingCommits.computeIfPresent(queue, (same, count) -> count == 1 ? null : count - 1);
    }

    /** Where the next pop would start in a queue without pop state. */
    long start(GroupQueue queue) throws IOException {
        return Math.max(committed(queue), store.minOffset(queue.topic(), queue.queueId()));
    }

    /** Whether a reset or a commit has moved the group away from its pop state, which the next pop replaces. */
    boolean isOutdated(GroupQueue queue, PopQueue known) {
        return queue.instance() == GroupQueue.SHARED
                && (isReset(queue) || committed(queue) > known.position().cursor());
    }

    /** Whether the pop state says what its group has finished: nothing has moved the group since. The queue must be open. */
    boolean isCurrent(GroupQueue queue, PopQueue known) {
        try {
            return !isOutdated(queue, known)
                    && !known.isSuperseded()
                    && !isMoving(queue)
                    && known.position().cursor() <= store.maxOffset(queue.topic(), queue.queueId());
        } catch (IOException unreadable) {
            return false;
        }
    }

    private synchronized boolean isMoving(GroupQueue queue) {
        return pendingCommits.containsKey(queue);
    }

    private boolean isReset(GroupQueue queue) {
        return reset(queue) >= 0;
    }

    /** Synchronized with {@link #publish(GroupQueue)}, which must not store a position from before the reset. */
    synchronized void followed(GroupQueue queue, long offset) {
        if (queue.instance() == GroupQueue.SHARED && reset(queue) == offset) {
            offsets.followReset(queue.group(), queue.topic(), queue.queueId());
        }
        publish(queue.withInstance(GroupQueue.SHARED));
    }

    /** A power failure can lose a message and keep the later record of its delivery. The next message gets the same offset. */
    void rewindLost(long logOffset) {
        List<PopChange.Seek> seeks = new ArrayList<>();
        state.forEach((queue, known) -> {
            PopQueue.Position position = known.position();
            try {
                if (position.cursor() > store.log().queueEndAtLeast(queue.topic(), queue.queueId())) {
                    long end = store.log().queueEndBefore(queue.topic(), queue.queueId(), logOffset);
                    if (position.cursor() > end) {
                        seeks.add(new PopChange.Seek(queue, Math.min(position.consumed(), end)));
                    }
                }
            } catch (IOException unreadable) {
                LOG.error("pop state not checked queue=[{}]", queue, unreadable);
            }
        });
        for (PopChange.Seek seek : seeks) {
            CompletableFuture<Void> unused = seek.queue().instance() == GroupQueue.SHARED
                    ? moveTo(seek.queue(), seek.offset())
                    : commit(List.of(seek));
        }
    }

    /** How far a group has received is not stored with its offset, so a new master takes that from the leases. */
    void republishLeased() {
        state.forEach((queue, known) -> {
            if (known.leaseCount() > 0 && !isOutdated(queue, known)) {
                state.changed().add(queue.withInstance(GroupQueue.SHARED));
            }
        });
    }

    /** Updates the consumer offsets of all queues that have changed. */
    void publish() {
        for (GroupQueue queue : state.changed()) {
            state.changed().remove(queue);
            try {
                publish(queue);
            } catch (RequestFailed | UncheckedIOException failure) {
                if (logLimiter.allows()) {
                    LOG.warn("consumer offset not updated queue=[{}] reason=[{}]", queue, failure.getMessage());
                }
            }
        }
    }

    /** A group that broadcasts is where its slowest instance is, and a new instance may start before that. */
    private synchronized void publish(GroupQueue queue) {
        long consumed = Long.MAX_VALUE;
        long delivered = Long.MAX_VALUE;
        boolean mayRewind = false;
        for (GroupQueue owner : state.ownersOf(queue)) {
            PopQueue known = state.find(owner);
            if (known == null) {
                return;
            }
            PopQueue.Position position = known.position();
            consumed = Math.min(consumed, position.consumed());
            // The lag counts what is unfinished before this offset as in flight.
            delivered = Math.min(delivered, position.cursor() - position.passedOver());
            mayRewind = owner.instance() != GroupQueue.SHARED;
        }
        if (consumed < Long.MAX_VALUE) {
            publish(queue, consumed, delivered, mayRewind);
        }
    }

    private void publish(GroupQueue queue, long consumed, long delivered, boolean mayRewind) {
        if (!isReset(queue) && !pendingCommits.containsKey(queue)) {
            offsets.pulled(queue.group(), queue.topic(), queue.queueId(), 0, delivered);
            offsets.commit(queue.group(), queue.topic(), queue.queueId(), consumed, mayRewind);
        }
    }

    /** Updates the offset of a group that broadcasts. Without an instance it is owed only resent dead letters. May wait for the disk. */
    void publishBroadcast(GroupQueue queue) throws IOException {
        long end = store.maxOffset(queue.topic(), queue.queueId());
        synchronized (this) {
            if (state.ownersOf(queue).isEmpty() && !queue.topic().startsWith(Names.RETRY)) {
                publish(queue, end, end, false);
            } else {
                publish(queue);
            }
        }
    }

    /** How many messages at or after a consumer offset are acknowledged or were skipped by the filter. */
    long acknowledgedAfter(GroupQueue queue, long committed) {
        return state.ownersOf(queue).stream()
                .mapToLong(owner -> finishedAfter(owner, committed))
                .min()
                .orElse(0);
    }

    private long finishedAfter(GroupQueue queue, long committed) {
        PopQueue known = state.find(queue);
        return known == null || isReset(queue) ? 0 : known.finishedFrom(committed);
    }

    /** Whether a consumer offset of the group lies after what it has popped. */
    boolean isOvertaken(GroupTopic key) {
        return state.of(key).entrySet().stream()
                .anyMatch(queue -> committed(key.queue(queue.getKey()))
                        > queue.getValue().position().cursor());
    }

    /** A pull has skipped finished messages. They count as delivered, because a reset ignores commits after a gap. */
    void skipped(GroupQueue queue, long from, long to) {
        offsets.pulled(queue.group(), queue.topic(), queue.queueId(), from, to);
    }

    /** What {@link #publish} would commit; -1 without pop state. */
    long consumed(GroupQueue queue) {
        PopQueue known = state.find(queue);
        return known == null ? -1 : known.position().consumed();
    }

    /** -1 for none. */
    long committed(GroupQueue queue) {
        return offsets.find(queue.group(), queue.topic(), queue.queueId()).orElse(-1);
    }

    /** The target of a reset that no consumer has followed yet; -1 for none. */
    long reset(GroupQueue queue) {
        return offsets.findReset(queue.group(), queue.topic(), queue.queueId()).orElse(-1);
    }
}
