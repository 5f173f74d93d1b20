package io.pharos.client.consumer;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.Subscription;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the queues that the consumer works on in line with those it should have. A revoked queue is released in order:
 * running listeners finish, the offset is committed, the queue is unlocked. Call it under the consumer's lock.
 */
final class Assignment {
    private static final Logger LOG = LoggerFactory.getLogger(Assignment.class);

    private final ConsumerContext context;
    private final Offsets offsets;
    private final Fetcher fetcher;
    private final Inbox inbox;
    private final QueueLocks locks;
    private final Map<String, Set<MessageQueue>> targets = new HashMap<>();

    Assignment(ConsumerContext context, Offsets offsets, Fetcher fetcher, Inbox inbox) {
        this.context = context;
        this.offsets = offsets;
        this.fetcher = fetcher;
        this.inbox = inbox;
        locks = new QueueLocks(context, this::advance);
    }

    /** Sets the queues of one topic. */
    void assign(String topic, Collection<MessageQueue> queues) {
        Set<MessageQueue> target = Set.copyOf(queues);
        if (inbox.isClosed() || target.equals(targets.put(topic, target))) {
            return;
        }
        LOG.info("queues assigned group=[{}] topic=[{}] queues=[{}]", context.settings.group(), topic, target.size());
        target.forEach(this::add);
        for (AssignedQueue queue : context.queues.values()) {
            if (queue.id.topic().equals(topic)) {
                // A queue that comes back before its release has begun simply continues.
                queue.revoked = queue.releasing || !target.contains(queue.id);
                advance(queue);
            }
        }
        locks.update(false);
    }

    boolean hasTarget(String topic) {
        return targets.containsKey(topic);
    }

    /** The assigned queues, as the application names them. */
    List<MessageQueue> current() {
        return targets.values().stream()
                .flatMap(Set::stream)
                .map(context.client.namespace()::unwrap)
                .sorted()
                .toList();
    }

    /** Whether no queue is still waiting for its first offset lookup, or for its release. */
    boolean isSettled() {
        return context.queues.values().stream()
                .allMatch(queue -> !queue.revoked && (queue.delayed || queue.pullOffset() != AssignedQueue.UNKNOWN));
    }

    void revokeAll() {
        targets.clear();
        for (AssignedQueue queue : context.queues.values()) {
            queue.revoked = true;
            advance(queue);
        }
    }

    void renewLocks() {
        locks.update(true);
    }

    void tick() {
        locks.update(false);
        for (AssignedQueue queue : context.queues.values()) {
            advance(queue);
            fetcher.probeIfStalled(queue);
            offsets.commitIfDue(queue);
        }
    }

    /** Takes the queue's next step after its state has changed. */
    void advance(AssignedQueue queue) {
        if (!queue.revoked) {
            inbox.offer(queue);
            fetcher.fetch(queue);
        } else if (!queue.releasing && !queue.locking && queue.running == 0) {
            release(queue);
        }
    }

    private AssignedQueue add(MessageQueue id) {
        return context.queues.computeIfAbsent(
                id,
                _ -> new AssignedQueue(
                        id,
                        context.settings
                                .subscriptions()
                                .getOrDefault(id.topic(), Subscription.toTags(id.topic(), "*", 0))));
    }

    private void release(AssignedQueue queue) {
        queue.releasing = true;
        long offset = context.settings.autoCommit() ? queue.consumedOffset() : AssignedQueue.UNKNOWN;
        // Before the seek, which forgets the offset's generation.
        CompletableFuture<?> commit = offsets.commit(queue, offset);
        queue.seek(AssignedQueue.UNKNOWN);
        then("final offset commit", commit, () -> then("queue unlock", locks.unlock(queue), () -> released(queue.id)));
    }

    private void released(MessageQueue id) {
        context.queues.remove(id);
        if (targets.getOrDefault(id.topic(), Set.of()).contains(id)) {
            advance(add(id));
            locks.update(false);
        }
    }

    private void then(String name, CompletableFuture<?> request, Runnable next) {
        context.guard.when(request, done -> next.run(), failure -> {
            context.failed(name, failure);
            next.run();
        });
    }
}
