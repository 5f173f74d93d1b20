package io.pharos.protocol.internal.roster;

import io.pharos.protocol.internal.order.KeyedSend;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The queues over which the ordering keys, idempotency keys and lite topics of one topic are spread, for the Java client and the
 * gRPC front end. A key that moves loses its order and its deduplication, so a broker group that is down keeps its keys while
 * the route {@linkplain TopicRoute#reservedQueues reserves its queues}. If the route says nothing about such a group, as with
 * a name server without a roster, the group keeps them long enough to restart. Thread-safe.
 */
public final class KeyLayout {
    private static final long RESTART_NANOS = Duration.ofMinutes(2).toNanos();

    private static final long ASK_NANOS = Duration.ofSeconds(1).toNanos();

    /** The last known number of writable queues, by broker name. */
    private final SortedMap<String, Integer> known = new TreeMap<>();

    private final Map<String, Long> missingSinceNanos = new HashMap<>();

    /** Groups that have only been seen excluded. They had no keys, so they get none when they stop. */
    private final Set<String> unusable = new HashSet<>();

    private volatile Slots slots = Slots.NONE;
    private Set<String> lastGroups = Set.of();
    private long askedPeriod = Long.MIN_VALUE;

    /** The slots that a broker has named last. If they are fixed, they replace the queues of the route. */
    public Slots slots() {
        return slots;
    }

    /** Adopts the slots in the remark of {@link KeyedSend#KEY_MOVED}. They are older if the topic was recreated. */
    public void follow(String remark) {
        slots = Slots.parse(remark);
    }

    /** Whether a running group has slots, and accepts no writes. Unless its disk is full, the slots are about to move. */
    public static boolean hasClosedOwner(Slots slots, TopicRoute route) {
        return route.queues().stream()
                .anyMatch(queues -> writable(queues) == 0
                        && slots.queuesUsedOn(queues.brokerName()) > 0
                        && hasMaster(route, queues.brokerName()));
    }

    /** Forgets such slots once a second. A producer does not send to their closed group, so only another one can name newer slots. */
    public synchronized void forgetClosedSlots(TopicRoute route, long nowNanos) {
        if (nowNanos / ASK_NANOS != askedPeriod && hasClosedOwner(slots, route)) {
            askedPeriod = nowNanos / ASK_NANOS;
            slots = Slots.NONE;
        }
    }

    /** The number of queues that accept sends. */
    public static int writable(QueueData queues) {
        return (queues.permission() & Permission.WRITE) == 0 ? 0 : Math.max(0, queues.writeQueues());
    }

    /** Chooses among groups that are sorted by name; null if there is none. Producers of all versions must agree on this formula. */
    public static @Nullable String groupOfIdempotencyKey(int keyHash, Collection<String> groups) {
        String best = null;
        long bestScore = Long.MIN_VALUE;
        for (String group : groups) {
            long score = ((long) group.hashCode() << Integer.SIZE) | Integer.toUnsignedLong(keyHash);
            // The finalizer of SplitMix64.
            score = (score ^ (score >>> 30)) * 0xBF58476D1CE4E5B9L;
            score = (score ^ (score >>> 27)) * 0x94D049BB133111EBL;
            score ^= score >>> 31;
            if (best == null || score > bestScore) {
                best = group;
                bestScore = score;
            }
        }
        return best;
    }

    /** The remedy for sends that fail because their group is down. */
    public static String remedy(String brokerName) {
        return "broker group " + brokerName + " is down and keeps its keys; start it, or run 'pharos broker remove "
                + brokerName + "' to move them";
    }

    /** Returns the positive number of queues of each group that has keys, by broker name. */
    public SortedMap<String, Integer> update(TopicRoute route, long nowNanos) {
        return update(route, Set.of(), false, nowNanos);
    }

    /**
     * As {@link #update(TopicRoute, long)}.
     *
     * @param excluded groups that the caller cannot use; one that is starting may not have opened its port yet
     * @param waitsForMasters whether a group without a master keeps its keys while the route lists it, even without a roster
     */
    public synchronized SortedMap<String, Integer> update(
            TopicRoute route, Set<String> excluded, boolean waitsForMasters, long nowNanos) {
        known.keySet().forEach(name -> missingSinceNanos.putIfAbsent(name, nowNanos));
        for (QueueData queues : route.queues()) {
            String name = queues.brokerName();
            if (!hasMaster(route, name)) {
                if (!unusable.contains(name)) {
                    // Apache RocketMQ's name server removes the write permission together with the master.
                    known.putIfAbsent(name, queues.writeQueues());
                    missingSinceNanos.merge(name, nowNanos, (since, now) -> waitsForMasters ? now : since);
                }
            } else if (!excluded.contains(name)) {
                unusable.remove(name);
                confirm(name, writable(queues));
            } else if (!known.containsKey(name) && !route.reservedQueues().containsKey(name)) {
                unusable.add(name);
            }
        }
        route.reservedQueues().forEach((name, count) -> confirm(name, unusable.contains(name) ? 0 : count));
        SortedMap<String, Integer> layout = new TreeMap<>(known);
        layout.entrySet()
                .removeIf(group -> group.getValue() <= 0
                        || nowNanos - missingSinceNanos.getOrDefault(group.getKey(), nowNanos) >= RESTART_NANOS);
        if (!layout.keySet().equals(lastGroups)) {
            lastGroups = Set.copyOf(layout.keySet());
            // A group that has left cannot say where its keys are now. Any other one does, in response to the next
            // send. Without another one, the slots are the best guess: their owner may only have just started.
            slots = lastGroups.isEmpty() || lastGroups.containsAll(slots.owners()) ? slots : Slots.NONE;
        }
        return layout;
    }

    private void confirm(String name, int queues) {
        known.put(name, queues);
        missingSinceNanos.remove(name);
    }

    private static boolean hasMaster(TopicRoute route, String brokerName) {
        for (BrokerData broker : route.brokers()) {
            if (broker.brokerName().equals(brokerName)) {
                return broker.addresses().containsKey(0L);
            }
        }
        return false;
    }
}
