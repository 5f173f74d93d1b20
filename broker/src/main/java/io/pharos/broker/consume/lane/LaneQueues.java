package io.pharos.broker.consume.lane;

import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.broker.core.queue.WaitingQueues;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.store.TagFilter;
import io.pharos.store.queue.RecordFilter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The queues as a base group or a lane reads them. The reads of other groups pass unchanged. Thread-safe. */
public final class LaneQueues extends WaitingQueues {
    private final StorageFeature storage;
    private final Groups groups;
    private final Predicate<String> locksQueues;
    private final LaneTable table = new LaneTable();
    private final LaneGates gates = new LaneGates();

    private volatile Consumer<QueueRead> onRead = read -> {};

    /** {@code locksQueues} tells whether a group has orderly consumers. */
    public LaneQueues(QueueSource stored, StorageFeature storage, Groups groups, Predicate<String> locksQueues) {
        super(stored);
        this.storage = storage;
        this.groups = groups;
        this.locksQueues = locksQueues;
    }

    public LaneTable table() {
        return table;
    }

    LaneGates gates() {
        return gates;
    }

    /** Sets the listener for the reads of lanes, and of base groups that share a topic with one. */
    void onRead(Consumer<QueueRead> listener) {
        onRead = listener;
    }

    /** The base group of a lane, or else the group itself. */
    String baseOf(String group) {
        GroupConfig config = groups.find(group);
        return config == null ? group : config.attributes().getOrDefault(LaneSettings.OF, group);
    }

    Ownership ownersFor(String group, String topic) {
        return table.of(baseOf(group), topic);
    }

    boolean exists(String group) {
        return groups.contains(group);
    }

    /** Whether a group is a lane that is open in no topic. */
    public boolean isClosedLane(String group) {
        return !baseOf(group).equals(group) && table.unsettled(group).stream().noneMatch(topic -> topic.isOpen(group));
    }

    /** Null if the reader gets every message. */
    private @Nullable Selection select(QueueRead read) {
        String group = read.group();
        if (group == null) {
            return null;
        }
        String base = baseOf(group);
        if (base.equals(group)
                && gates.undecidedFrom(base, read.topic()) == Long.MAX_VALUE
                && (table.isEmpty() || !table.of(base, read.topic()).isDivided())) {
            return null;
        }
        onRead.accept(read);
        return new Selection(read, group, base);
    }

    @Override
    public @Nullable ReadResult readNow(QueueRead read) throws IOException {
        Selection selection = select(read);
        if (selection != null) {
            ReadResult result = stored.readNow(selection.filtered());
            return result == null ? null : selection.finish(result);
        }
        ReadResult result = stored.readNow(read);
        return result != null && discardIfDivided(read, result) ? readNow(read) : result;
    }

    @Override
    public CompletableFuture<ReadResult> read(QueueRead read, Executor blocking) {
        Selection selection = select(read);
        return selection != null
                ? stored.read(selection.filtered(), blocking).thenApply(selection::finish)
                : stored.read(read, blocking)
                        .thenCompose(result -> discardIfDivided(read, result)
                                ? read(read, blocking)
                                : CompletableFuture.completedFuture(result));
    }

    /** A group's first lane may have opened during a read. */
    private boolean discardIfDivided(QueueRead read, ReadResult result) {
        boolean isDivided = (gates.hasChanges() || !table.isEmpty()) && select(read) != null;
        if (isDivided) {
            result.release();
        }
        return isDivided;
    }

    /** The filter of one read. It ends the read at the first message that the group may neither get nor skip yet. */
    private final class Selection implements TagFilter, RecordFilter {
        private final QueueRead read;
        private final String group;
        private final String base;
        private final boolean isRetryTopic;
        private Ownership owners;
        private long[] changes = {};
        private boolean isStopped;
        private boolean isClosed;
        private long waitsAt = -1;

        Selection(QueueRead read, String group, String base) {
            this.read = read;
            this.group = group;
            this.base = base;
            isRetryTopic = read.topic().startsWith(Names.RETRY);
            owners = table.of(base, read.topic());
            refresh();
        }

        private void refresh() {
            boolean isOrdered = read.ordered()
                    || owners.active().anyMatch(period -> period.lastRule().ordered())
                    || locksQueues.test(group);
            changes = isOrdered ? owners.changes() : new long[0];
            isClosed = !base.equals(group) && !owners.isOpen(group);
            isStopped = isRetryTopic
                    ? isClosedLane(group)
                    : base.equals(group)
                            && (gates.isPaused(new GroupQueue(group, read.topic(), read.queueId()))
                                    || owners.isRewinding(read.queueId()));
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
            if (waitsAt >= 0) {
                return false;
            }
            long undecidedFrom = storage.role().isMaster()
                    ? gates.undecidedFrom(base, read.topic())
                    : storage.state().appliedOffset();
            Ownership current = table.of(base, read.topic());
            if (!current.equals(owners)) {
                owners = current;
                refresh();
            }
            if (isStopped || record.physicalOffset() >= undecidedFrom || (isClosed && !hasBase())) {
                return waitAt(record);
            }
            if (isRetryTopic) {
                return isSubscribed(record);
            }
            LaneMessage message = LaneMessage.of(record);
            if (!isSubscribed(record) || !group.equals(owners.ownerOf(message))) {
                return false;
            }
            return (!isClosed && gates.isInOrder(owners, changes, group, message)) || waitAt(record);
        }

        /** A closed lane skips every message, which is right only while it has a base group that gets them. */
        private boolean hasBase() {
            return groups.contains(base) && baseOf(group).equals(base);
        }

        private boolean isSubscribed(MessageRecord record) {
            return !(read.filter() instanceof RecordFilter byRecord) || byRecord.accepts(record);
        }

        private boolean waitAt(MessageRecord record) {
            waitsAt = record.queueOffset();
            return false;
        }

        @Override
        public boolean isOutOfTime() {
            return waitsAt >= 0 || (read.filter() instanceof RecordFilter byRecord && byRecord.isOutOfTime());
        }

        ReadResult finish(ReadResult result) {
            return waitsAt < 0 ? result : stopAt(waitsAt, group, read, result);
        }
    }
}
