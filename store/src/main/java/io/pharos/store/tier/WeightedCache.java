package io.pharos.store.tier;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Evicts the least recently used values beyond a total weight, but never the newest one. Thread-safe.
 *
 * <p>The tier relies on that order: a retry must find its download, and a reader the blocks that were prefetched for it.
 * Caffeine does not fit, because a full one rejects new values in favor of those that were read more often.
 */
public final class WeightedCache<K, V> {
    private final long capacity;
    private final Map<K, Weighted<V>> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long weight;

    private record Weighted<V>(V value, long weight) {}

    public WeightedCache(long capacity) {
        this.capacity = capacity;
    }

    public synchronized @Nullable V get(K key) {
        Weighted<V> entry = entries.get(key);
        return entry == null ? null : entry.value;
    }

    public synchronized void put(K key, V value, long valueWeight) {
        remove(key);
        entries.put(key, new Weighted<>(value, valueWeight));
        weight += valueWeight;
        Iterator<Weighted<V>> oldest = entries.values().iterator();
        while (weight > capacity && entries.size() > 1) {
            weight -= oldest.next().weight;
            oldest.remove();
        }
    }

    public synchronized long weight() {
        return weight;
    }

    public synchronized void remove(K key) {
        Weighted<V> entry = entries.remove(key);
        weight -= entry == null ? 0 : entry.weight;
    }
}
