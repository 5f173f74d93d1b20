package io.pharos.broker.consume.order;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.LostLocks;
import io.pharos.broker.client.session.QueueLocks;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.queue.HeldKeys;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.broker.core.queue.WaitingQueues;
import io.pharos.broker.core.role.Role;
import io.pharos.broker.state.group.Groups;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.TagFilter;
import io.pharos.store.queue.RecordFilter;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The queues as a group reads them that asks for order: they end at a closed barrier. Other reads pass unchanged. Thread-safe. */
public final class OrderedQueues extends WaitingQueues {
    private final CutTable table = new CutTable();
    private final Barriers barriers;
    private final Groups groups;
    private final QueueLocks locks;
    private final LostLocks lostLocks;
    private final Clients clients;
    private final Role role;

    /** The topics that a pop has asked for in order. */
    private final Set<String> poppedInOrder = ConcurrentHashMap.newKeySet();

    public OrderedQueues(
            QueueSource stored,
            FeatureContext context,
            Groups groups,
            QueueLocks locks,
            LostLocks lostLocks,
            Clients clients,
            Role role) {
        super(stored);
        this.groups = groups;
        this.locks = locks;
        this.lostLocks = lostLocks;
        this.clients = clients;
        this.role = role;
        barriers = new Barriers(table, context.config().get().get(BrokerKeys.BROKER_NAME), context.clock());
    }

    public CutTable table() {
        return table;
    }

    public Barriers barriers() {
        return barriers;
    }

    public Set<String> poppedInOrder() {
        return poppedInOrder;
    }

    /** Whether a group asks for order by its settings or its members. */
    boolean asksForOrder(GroupConfig group) {
        return group.consumeMessageOrderly() || hasOrderPerKey(group.name()) || locksQueues(group.name());
    }

    public boolean locksQueues(String group) {
        return locks.isAnyHeld(group);
    }

    /** Whether a read of a group stops at barriers, whatever its request. The offsets of a broadcast are not the group's. */
    private boolean waitsAtBarriers(String name) {
        GroupConfig config = groups.find(name);
        ConsumerGroup group = clients.group(name);
        boolean broadcasts = PopMode.of(config).broadcast()
                || (group != null
                        && group.members().stream()
                                .anyMatch(member -> member.membership().isBroadcasting()));
        return (config != null && !broadcasts && asksForOrder(config))
                || locksQueues(name)
                || lostLocks.mayBeTrusted(name)
                || mayLockAtMaster(name);
    }

    /** A slave does not know the master's locks. A group without any waits only until it has finished the old queue. */
    private boolean mayLockAtMaster(String name) {
        ConsumerGroup group = role.isMaster() ? null : clients.group(name);
        return group != null
                && group.members().stream()
                        .anyMatch(member -> member.membership().isPushed()
                                && !member.membership().isBroadcasting());
    }

    Clients clients() {
        return clients;
    }

    boolean hasOrderPerKey(String group) {
        return PopMode.of(groups.find(group)).maxInflight() == 1;
    }

    @Override
    public long orderedEnd(String group, String topic, int queueId, long offset) throws IOException {
        long end = maxOffset(topic, queueId);
        long limit = table.of(topic).isEmpty() || !hasOrderPerKey(group)
                ? end
                : barriers.limit(new GroupQueue(group, topic, queueId), offset, end);
        if (limit < end) {
            noteWait(group, topic, queueId, limit, end);
        }
        return limit;
    }

    @Override
    public boolean hasBarriers(String topic) {
        return !table.of(topic).isEmpty();
    }

    @Override
    public @Nullable HeldKeys heldKeys(String group, String topic) {
        return barriers.heldKeys(topic, group);
    }

    @Override
    public @Nullable ReadResult readNow(QueueRead read) throws IOException {
        ReadResult whole = stored.readNow(read);
        Before part = whole == null ? null : discardIfPastBarrier(read, whole);
        if (part == null) {
            return whole;
        }
        ReadResult result = stored.readNow(part.filtered());
        return result == null ? null : part.finish(result);
    }

    @Override
    public CompletableFuture<ReadResult> read(QueueRead read, Executor blocking) {
        return stored.read(read, blocking).thenCompose(whole -> {
            Before part = discardIfPastBarrier(read, whole);
            return part == null
                    ? CompletableFuture.completedFuture(whole)
                    : stored.read(part.filtered(), blocking).thenApply(part::finish);
        });
    }

    /** Runs after the read, because a cut may have been recorded during it. */
    private @Nullable Before discardIfPastBarrier(QueueRead read, ReadResult result) {
        String group = read.group();
        if (read.ordered()) {
            poppedInOrder.add(read.topic());
        }
        if (group == null
                || read.offset() < result.min()
                || !(hasBarrierAhead(read) || barriers.heldKeys(read.topic(), group) != null)
                || !(read.ordered() || waitsAtBarriers(group))) {
            return null;
        }
        GroupQueue queue = new GroupQueue(group, read.topic(), read.queueId());
        long limit = read.byKey()
                ? barriers.limit(queue, read.offset(), result.next())
                : barriers.limitInQueueOrder(queue, read.offset(), result.next());
        if (limit == result.next()) {
            return null;
        }
        result.release();
        return new Before(read, group, limit);
    }

    private boolean hasBarrierAhead(QueueRead read) {
        for (Cut cut : table.of(read.topic())) {
            if (cut.isAheadOf(read.queueId(), read.offset())) {
                return true;
            }
        }
        return false;
    }

    /** The part of a read before an offset. */
    private final class Before implements TagFilter, RecordFilter {
        private final QueueRead read;
        private final String group;
        private final long limit;
        private boolean hasArrived;

        Before(QueueRead read, String group, long limit) {
            this.read = read;
            this.group = group;
            this.limit = limit;
        }

        QueueRead filtered() {
            return read.withFilter(this);
        }

        @Override
        public boolean matches(long tagsCode) {
            return read.filter().matches(tagsCode);
        }

        @Override
        public boolean accepts(MessageRecord record) {
            hasArrived = record.queueOffset() >= limit;
            return !hasArrived && (!(read.filter() instanceof RecordFilter byRecord) || byRecord.accepts(record));
        }

        @Override
        public boolean isOutOfTime() {
            return hasArrived || (read.filter() instanceof RecordFilter byRecord && byRecord.isOutOfTime());
        }

        ReadResult finish(ReadResult result) {
            return result.next() < limit ? result : stopAt(limit, group, read, result);
        }
    }
}
