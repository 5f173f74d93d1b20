package io.pharos.controller;

import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.ControllerList;
import io.pharos.protocol.internal.replication.Wire;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The state machine: a compare-and-set of one group. All decisions are made before they enter the Raft log, so a later
 * release with other rules replays the same log to the same state. One thread applies; any thread reads.
 */
public final class ControllerState {
    /**
     * An entry with a roster starts with this state, which no build applies. An older build ignores the bytes after it.
     */
    private static final BrokerGroupState NO_GROUP = new BrokerGroupState("", "", 0, 0, 0, 0, 0, 0, List.of());

    private final Map<String, BrokerGroupState> groups = new ConcurrentHashMap<>();
    private volatile ControllerList roster = ControllerList.NONE;

    /** A log entry. */
    record Entry(BrokerGroupState group, ControllerList roster) {
        Entry(BrokerGroupState group) {
            this(group, ControllerList.NONE);
        }

        Entry(ControllerList roster) {
            this(NO_GROUP, roster);
        }

        void write(DataOutput out) throws IOException {
            group.writeWithLevels(out);
            if (roster.version() > 0) {
                roster.write(out);
            }
        }

        static Entry read(DataInputStream in) throws IOException {
            return new Entry(BrokerGroupState.readWithLevels(in), ControllerList.read(in));
        }
    }

    ControllerList roster() {
        return roster;
    }

    /** Of two rosters with the same version, the first one wins. */
    void apply(Entry entry) {
        apply(entry.group());
        if (entry.roster().version() > roster.version()) {
            roster = entry.roster();
        }
    }

    public @Nullable BrokerGroupState find(String name) {
        return groups.get(name);
    }

    public Collection<BrokerGroupState> all() {
        return groups.values();
    }

    public void apply(BrokerGroupState next) {
        BrokerGroupState current = groups.get(next.name());
        boolean follows = current == null
                ? next.version() == 1
                : next.version() == current.version() + 1 && next.created() == current.created();
        if (follows && next.members().isEmpty()) {
            groups.remove(next.name());
        } else if (follows) {
            groups.put(next.name(), next);
        }
    }

    /** The feature levels and the roster follow the list of groups, where a build without them ignores them. */
    byte[] encode() {
        return Wire.encode(List.copyOf(all()), (all, out) -> {
            Wire.writeList(all, out, BrokerGroupState::write);
            for (BrokerGroupState group : all) {
                group.writeLevels(out);
            }
            if (roster.version() > 0) {
                roster.write(out);
            }
        });
    }

    void clear() {
        groups.clear();
        roster = ControllerList.NONE;
    }

    void restore(ByteBuffer snapshot) {
        List<BrokerGroupState> all = Wire.decode("controller snapshot", snapshot, in -> {
            List<BrokerGroupState> read = new ArrayList<>();
            for (BrokerGroupState group : Wire.readList(in, BrokerGroupState::read)) {
                read.add(group.readLevels(in));
            }
            roster = ControllerList.read(in);
            return read;
        });
        groups.clear();
        all.forEach(group -> groups.put(group.name(), group));
    }
}
