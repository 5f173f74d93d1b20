package io.pharos.broker.send.timer;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The names for which this master is appending a replacement or a cancellation that is not applied yet. Their timers are
 * neither delivered nor handed over meanwhile, so the order of the log decides between a change and a delivery. Thread-safe.
 */
final class NameChanges {
    private final Map<TimerName, Open> open = new ConcurrentHashMap<>();

    /** Held from the check of a delivery until its append. */
    private final Object deliveries = new Object();

    /**
     * The changes of one name.
     *
     * @param hits the log offsets of those that have removed a pending timer
     */
    private record Open(int count, Set<Long> hits) {}

    /** Call it before the append. A delivery is then either in the log already, or waits for {@link #end}. */
    void begin(TimerName name) {
        synchronized (deliveries) {
            open.compute(
                    name,
                    (key, known) -> known == null
                            ? new Open(1, ConcurrentHashMap.newKeySet(1))
                            : new Open(known.count + 1, known.hits));
        }
    }

    /** The record at an offset has removed the pending timer of a name. */
    void hit(TimerName name, long offset) {
        Open known = open.get(name);
        if (known != null) {
            known.hits.add(offset);
        }
    }

    /** Whether the applied record at an offset has removed a pending timer. Call it once, before {@link #end}. */
    boolean takeHit(TimerName name, long offset) {
        Open known = open.get(name);
        return known != null && known.hits.remove(offset);
    }

    /** The change is applied, or was not appended, or the mastership has ended. */
    void end(TimerName name) {
        open.computeIfPresent(name, (key, known) -> known.count == 1 ? null : new Open(known.count - 1, known.hits));
    }

    boolean isChanging(TimerName name) {
        return open.containsKey(name);
    }

    /** Runs the check and the append of a delivery, while no change begins. */
    void exclusively(Runnable delivery) {
        synchronized (deliveries) {
            delivery.run();
        }
    }
}
