package io.pharos.broker.consume.pop;

import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives a key one holder in a group that pops its queues in order. A retry topic brings a key's messages into a second queue: resent
 * dead letters, and retries from pull consumers or from a drained broker. A message therefore gets its first delivery only while no
 * such other queue has an unacknowledged message of its key. The keys are read from the queues, so nothing is stored, and a group with
 * idle retry topics reads nothing more. Serves one {@link PopPlan}.
 */
final class RetryTurns {
    private final PopContext context;
    private final PopPlan plan;
    private final Poll poll;
    private final List<GroupQueue> queues;
    private boolean hasWithheld;
    private @Nullable GroupQueue waitingRetries;

    /** {@code queues} are those of the topic and of its retry topics. */
    RetryTurns(PopContext context, PopPlan plan, Poll poll, List<GroupQueue> queues) {
        this.context = context;
        this.plan = plan;
        this.poll = poll;
        this.queues = poll.request().ordered() ? queues : List.of();
    }

    /** Whether a queue has had to wait for a key. */
    boolean hasWithheld() {
        return hasWithheld;
    }

    /** The retry queue that has had to wait; null for none. The next pop starts there, or a busy key would never be free. */
    @Nullable
    GroupQueue waitingRetries() {
        return waitingRetries;
    }

    /** The queues in turn from a position, except that a waiting one comes first. */
    static List<GroupQueue> startingWith(GroupQueue waiting, List<GroupQueue> queues, int first) {
        List<GroupQueue> order = new ArrayList<>(queues);
        Collections.rotate(order, -first);
        if (order.remove(waiting)) {
            order.add(0, waiting);
        }
        return order;
    }

    /** Selects the messages of a queue whose key is held. Null if its next message is one, or cannot be read on this thread. */
    @Nullable
    Predicate<MessageRecord> blockedIn(GroupQueue queue, long next) throws IOException {
        if (queues.isEmpty()) {
            return record -> false;
        }
        Set<String> held = new HashSet<>();
        for (GroupQueue other : queues) {
            PopQueue state = (isRetry(queue) || isRetry(other)) && !other.equals(queue)
                    ? context.state().find(other)
                    : null;
            if (state != null) {
                NavigableSet<Long> offsets = state.heldOffsets();
                offsets.addAll(plan.offsetsIn(other));
                if (!addKeys(other, offsets, held)) {
                    return null;
                }
            }
        }
        if (held.isEmpty()) {
            return record -> false;
        }
        // A read of the plan would count toward the group's quota each time that the queue is tried.
        Set<String> first = new HashSet<>();
        if (!addKeys(queue, new TreeSet<>(Set.of(next)), first)) {
            return null;
        }
        if (first.stream().anyMatch(held::contains)) {
            withheld(queue);
            return null;
        }
        return record -> held.contains(keyOf(record)) && withheld(queue);
    }

    private boolean withheld(GroupQueue queue) {
        hasWithheld = true;
        waitingRetries = isRetry(queue) ? queue : waitingRetries;
        return true;
    }

    private boolean isRetry(GroupQueue queue) {
        return !queue.topic().equals(poll.request().topic());
    }

    /** Returns false if the messages cannot be read on this thread. */
    private boolean addKeys(GroupQueue queue, NavigableSet<Long> offsets, Set<String> keys) throws IOException {
        for (Long from = offsets.ceiling(0L); from != null; ) {
            int count = offsets.subSet(from, from + PopMessage.MAX_MESSAGES).size();
            ReadResult found = plan.read(
                    new QueueRead(queue.topic(), queue.queueId(), from, count, PopPlan.MAX_BYTES, TagFilter.ALL));
            if (found == null) {
                return false;
            }
            for (ByteBuffer buffer : found.buffers()) {
                for (MessageRecord record : Records.of(buffer)) {
                    String key = keyOf(record);
                    if (key != null && offsets.contains(record.queueOffset())) {
                        keys.add(key);
                    }
                }
            }
            found.release();
            from = offsets.ceiling(Math.max(from + 1, found.next()));
        }
        return true;
    }

    private static @Nullable String keyOf(MessageRecord record) {
        return MessageProperties.get(record.properties(), PopMode.ORDERING_KEY);
    }
}
