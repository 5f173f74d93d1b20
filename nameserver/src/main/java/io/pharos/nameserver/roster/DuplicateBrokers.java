package io.pharos.nameserver.roster;

import io.pharos.base.Clock;
import io.pharos.protocol.internal.roster.BrokerRoster.Duplicate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects two running brokers with one name and id. Each displaces the other, and comes back over the connection that it had. A
 * failover looks different, because the former master returns with another id or over a new connection. Thread-safe.
 */
public final class DuplicateBrokers {
    /** Brokers register every 30 s, and Apache RocketMQ's at least every 60 s. */
    private static final long MEMORY_NANOS = Duration.ofMinutes(2).toNanos();

    private static final int MAX_TRACKED = RosterState.MAX_GROUPS * 4;

    private final Clock clock;
    private final Map<String, Map<Long, Slot>> groups = new HashMap<>();

    /** A master that is elected again has a new epoch. */
    private record Holder(String address, long connectionId, long epoch) {}

    /** The broker with an id, the one that it has displaced, and whether that had displaced it before. */
    private record Slot(Holder holder, @Nullable Holder displaced, boolean isContested, long sinceNanos) {
        boolean names(String address) {
            return holder.address.equals(address) || (displaced != null && displaced.address.equals(address));
        }
    }

    public DuplicateBrokers(Clock clock) {
        this.clock = clock;
    }

    /** Records an accepted registration. */
    public synchronized void registered(String name, long id, String address, long connectionId, long epoch) {
        if (groups.size() >= MAX_TRACKED) {
            groups.clear();
        }
        Map<Long, Slot> slots = groups.computeIfAbsent(name, first -> new HashMap<>());
        slots.entrySet()
                .removeIf(other -> other.getKey() != id && other.getValue().names(address));
        Holder holder = new Holder(address, connectionId, epoch);
        Slot before = slots.get(id);
        long now = clock.monotonicNanos();
        if (before == null) {
            if (id >= 0 && slots.size() < RosterState.MAX_REPLICAS) {
                slots.put(id, new Slot(holder, null, false, now));
            }
        } else if (!before.holder.equals(holder)) {
            boolean isOther = !before.holder.address.equals(address);
            slots.put(id, new Slot(holder, isOther ? before.holder : null, holder.equals(before.displaced), now));
        }
    }

    /** The pairs that have displaced each other lately, each with its addresses in order. */
    public synchronized List<Duplicate> all() {
        long now = clock.monotonicNanos();
        return groups.entrySet().stream()
                .flatMap(group -> group.getValue().entrySet().stream()
                        .filter(slot -> slot.getValue().isContested && now - slot.getValue().sinceNanos < MEMORY_NANOS)
                        .map(slot -> duplicate(group.getKey(), slot.getKey(), slot.getValue())))
                .toList();
    }

    private static Duplicate duplicate(String name, long id, Slot slot) {
        String one = slot.holder.address;
        String other = slot.displaced == null ? one : slot.displaced.address;
        return one.compareTo(other) < 0 ? new Duplicate(name, id, one, other) : new Duplicate(name, id, other, one);
    }
}
