package io.pharos.broker.core.statelog;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.message.MessageRecord;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands records to the components whose snapshots do not cover them. Callers hold its {@link #lock}. */
final class Components {
    private static final Logger LOG = LoggerFactory.getLogger(Components.class);

    private final List<Slot> slots = new CopyOnWriteArrayList<>();

    final ReentrantLock lock = new ReentrantLock();

    static final class Slot {
        final StateComponent component;

        /** The restored state covers the records before this offset. */
        long from;

        /** Whether the state differs from its snapshot. */
        volatile boolean dirty;

        Slot(StateComponent component) {
            this.component = component;
        }
    }

    /** Called when the state may differ from that of the other replicas. */
    volatile Runnable onStale = () -> {};

    /** Called when a restart should not have to replay the latest records. */
    volatile Runnable onSnapshotDue = () -> {};

    /** Whether the record at an offset was copied from an Apache RocketMQ master. */
    volatile LongPredicate isFromApache = offset -> false;

    final GroupLevel level = new GroupLevel(this::levelChanged);

    Components() {
        // First, so that no other component reads a snapshot of a newer build.
        slots.add(new Slot(level));
    }

    void add(StateComponent component) {
        if (component.featureLevel() > Build.MAX_LEVEL) {
            throw new IllegalArgumentException(component.name() + " needs a feature level above Build.MAX_LEVEL");
        }
        slots.add(new Slot(component));
    }

    private void levelChanged(int next) {
        for (Slot slot : slots) {
            slot.component.groupLevelChanged(next);
            slot.dirty = true;
        }
        onSnapshotDue.run();
    }

    private boolean isKnown(String name) {
        for (Slot slot : slots) {
            if (slot.component.name().equals(name)) {
                return true;
            }
        }
        return name.equals(StateRecord.EPOCH) || name.equals(StateRecord.RESYNC);
    }

    private boolean isNew(long offset) {
        for (Slot slot : slots) {
            if (offset >= slot.from) {
                return true;
            }
        }
        return false;
    }

    List<Slot> all() {
        return slots;
    }

    /**
     * A record that a component rejects is logged and skipped, so that it blocks no later one.
     *
     * @throws UnknownStateException for a record of a newer build
     */
    void dispatch(MessageRecord record) {
        long offset = record.physicalOffset();
        String topic = record.topic();
        if (StateRecord.is(record, topic)) {
            apply(record, offset);
            return;
        }
        for (Slot slot : slots) {
            try {
                if (offset >= slot.from && slot.component.observe(record, topic)) {
                    slot.dirty = true;
                }
            } catch (RuntimeException failure) {
                LOG.error("record skipped component=[{}] offset=[{}]", slot.component.name(), offset, failure);
            }
        }
    }

    private void apply(MessageRecord record, long offset) {
        boolean isNew = isNew(offset);
        if (isNew && !record.bodyIsIntact()) {
            onStale.run();
        }
        try {
            StateRecord state = StateRecord.decode(record);
            if (isNew && !isKnown(state.component())) {
                throw new UnknownStateException("the commit log has a record of the unknown state component "
                        + Quoted.bounded(state.component()) + " at offset " + offset + "; upgrade this broker");
            }
            state = state.unwrapped();
            if (isNew && state.component().equals(StateRecord.RESYNC)) {
                onStale.run();
            }
            for (Slot slot : slots) {
                if (!slot.component.name().equals(state.component())) {
                    continue;
                }
                if (offset >= slot.from) {
                    slot.dirty = true;
                    if (!(isFromApache.test(offset) && slot.component.wayBack().fate() == WayBack.Fate.ENDS)) {
                        slot.component.apply(state.change(), offset);
                    }
                } else if (isNew) {
                    slot.component.deletedTopics(state.change()).forEach(topic -> topicDeleted(topic, offset));
                }
            }
        } catch (RuntimeException failure) {
            // A corrupt byte can look like an unknown kind.
            if (failure instanceof UnknownStateException && record.bodyIsIntact()) {
                throw failure;
            }
            LOG.error("state record skipped offset=[{}]", offset, failure);
        }
    }

    void topicDeleted(String topic, long offset) {
        for (Slot slot : slots) {
            if (offset >= slot.from && slot.component.topicDeleted(topic, offset)) {
                slot.dirty = true;
            }
        }
    }

    /** Moves components that start after an offset back to it; false if there is none. */
    boolean rewind(long offset) {
        boolean moved = false;
        for (Slot slot : slots) {
            if (slot.from > offset) {
                slot.from = offset;
                slot.dirty = true;
                moved = true;
            }
        }
        return moved;
    }
}
