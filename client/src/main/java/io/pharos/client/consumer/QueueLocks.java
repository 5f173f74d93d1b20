package io.pharos.client.consumer;

import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Acquires and renews the broker's queue locks, which give an ordered queue one consumer at a time. Call it under the consumer's lock. */
final class QueueLocks {
    private static final long RENEW_NANOS = Duration.ofSeconds(5).toNanos();
    /** Brokers keep a lock for at least 30 s. The rest is time for the last listener call. */
    private static final long TRUST_NANOS = Duration.ofSeconds(20).toNanos();

    private final ConsumerContext context;
    private final Consumer<AssignedQueue> onResponse;

    QueueLocks(ConsumerContext context, Consumer<AssignedQueue> onResponse) {
        this.context = context;
        this.onResponse = onResponse;
    }

    static boolean mayConsume(ConsumerContext context, AssignedQueue queue) {
        return !context.settings.locksQueues()
                || (queue.locked && context.nowNanos() - queue.lockedNanos < TRUST_NANOS);
    }

    /** Requests the locks that are missing or due; with {@code renewAll} the others too, as a restarted broker has lost them. */
    void update(boolean renewAll) {
        if (!context.settings.locksQueues()) {
            return;
        }
        long now = context.nowNanos();
        Map<String, List<AssignedQueue>> byBroker = new HashMap<>();
        for (AssignedQueue queue : context.queues.values()) {
            boolean due = queue.locked ? renewAll || now - queue.lockedNanos >= RENEW_NANOS : !queue.revoked;
            // A slave has a lock table of its own.
            if (due && !queue.locking && !queue.releasing && context.hasMaster(queue.id)) {
                queue.locking = true;
                byBroker.computeIfAbsent(queue.id.brokerName(), name -> new ArrayList<>())
                        .add(queue);
            }
        }
        byBroker.values().forEach(queues -> lock(queues, now));
    }

    CompletableFuture<?> unlock(AssignedQueue queue) {
        return context.settings.locksQueues() ? request(true, List.of(queue)) : CompletableFuture.completedFuture(null);
    }

    private void lock(List<AssignedQueue> queues, long sentNanos) {
        context.guard.when(
                request(false, queues)
                        .thenApply(response ->
                                LockQueues.Answer.decode(response.body()).locked()),
                granted -> {
                    for (AssignedQueue queue : queues) {
                        if (!granted.contains(queue.id) || !mayConsume(context, queue)) {
                            // Another member may have consumed the queue since the last renewal.
                            queue.seek(AssignedQueue.UNKNOWN);
                        }
                        queue.locked = granted.contains(queue.id);
                        queue.lockedNanos = sentNanos;
                        queue.lockFailure = null;
                    }
                    queues.forEach(this::ended);
                },
                failure -> {
                    context.failed("queue lock", failure);
                    queues.forEach(queue -> queue.lockFailure = failure);
                    queues.forEach(this::ended);
                });
    }

    private void ended(AssignedQueue queue) {
        queue.locking = false;
        queue.delayed |= !queue.locked;
        onResponse.accept(queue);
    }

    private CompletableFuture<Command> request(boolean unlock, List<AssignedQueue> queues) {
        SortedSet<MessageQueue> ids = new TreeSet<>();
        queues.forEach(queue -> ids.add(queue.id));
        return context.call(
                ids.first(), new LockQueues(unlock, context.settings.group(), context.clientId, ids, false));
    }
}
