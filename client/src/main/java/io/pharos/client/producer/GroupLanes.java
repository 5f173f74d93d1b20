package io.pharos.client.producer;

import io.pharos.protocol.internal.roster.KeyLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * One lane for each broker group, for the unordered messages that deduplication ties to a group: those that the group may have
 * stored, and those with an idempotency key or a timer name. Keys are spread by rendezvous hashing, so a group that joins or leaves moves only
 * its own share. Not thread-safe.
 */
final class GroupLanes {
    private final Map<String, Lane> lanes = new HashMap<>();

    /** Holds messages while no group accepts any. */
    private final Lane unmapped = new Lane();

    private Set<String> groups = Set.of();

    /** Whether a message belongs here, unless it is ordered. */
    static boolean isTied(PendingSend send) {
        return send.uncertainAt != null || send.message.groupHash() != EncodedMessage.NO_HASH;
    }

    Lane laneOf(PendingSend send) {
        String group = send.uncertainAt != null
                ? send.uncertainAt.brokerName()
                : KeyLayout.groupOfIdempotencyKey((int) send.message.groupHash(), groups);
        return group == null ? unmapped : lanes.computeIfAbsent(group, name -> new Lane());
    }

    /** Sets the groups that keys map to, sorted by name. */
    void update(Set<String> updated) {
        if (!updated.equals(groups)) {
            groups = updated;
            removeAll().forEach(send -> laneOf(send).add(send));
        }
    }

    List<PendingSend> removeAll() {
        List<PendingSend> waiting = new ArrayList<>();
        all().forEach(lane -> lane.remove(send -> true, waiting));
        return waiting;
    }

    void forEach(BiConsumer<String, Lane> action) {
        lanes.forEach(action);
    }

    List<Lane> all() {
        List<Lane> all = new ArrayList<>(lanes.values());
        all.add(unmapped);
        return all;
    }
}
