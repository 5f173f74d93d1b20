package io.pharos.controller.internal;

import io.pharos.protocol.internal.controller.GroupState;
import io.pharos.protocol.internal.replication.Wire;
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
    private final Map<String, GroupState> groups = new ConcurrentHashMap<>();

    public @Nullable GroupState find(String name) {
        return groups.get(name);
    }

    public Collection<GroupState> all() {
        return groups.values();
    }

    public void apply(GroupState next) {
        GroupState current = groups.get(next.name());
        boolean follows = current == null
                ? next.version() == 1
                : next.version() == current.version() + 1 && next.created() == current.created();
        if (follows && next.members().isEmpty()) {
            groups.remove(next.name());
        } else if (follows) {
            groups.put(next.name(), next);
        }
    }

    /** The feature levels follow the list of groups, where a build without them ignores them. */
    byte[] encode() {
        return Wire.encode(List.copyOf(all()), (all, out) -> {
            Wire.writeList(all, out, GroupState::write);
            for (GroupState group : all) {
                group.writeLevels(out);
            }
        });
    }

    void restore(ByteBuffer snapshot) {
        List<GroupState> all = Wire.decode("controller snapshot", snapshot, in -> {
            List<GroupState> read = new ArrayList<>();
            for (GroupState group : Wire.readList(in, GroupState::read)) {
                read.add(group.readLevels(in));
            }
            return read;
        });
        groups.clear();
        all.forEach(group -> groups.put(group.name(), group));
    }
}
