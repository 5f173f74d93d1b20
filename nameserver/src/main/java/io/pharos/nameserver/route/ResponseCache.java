package io.pharos.nameserver.route;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cache bounded in bytes. When it is full, it admits only a sample of new keys: clients poll all their topics in turn,
 * and evicting on every miss would cost more than encoding the response. Thread-safe.
 */
final class ResponseCache<K, V> {
    private static final int ADMIT_ONE_IN = 256;

    private final Map<K, V> entries = new ConcurrentHashMap<>();
    private final Queue<K> insertionOrder = new ArrayDeque<>();
    private final ToIntFunction<V> weigher;
    private final long maxBytes;
    private volatile long bytes;

    ResponseCache(long maxBytes, ToIntFunction<V> weigher) {
        this.maxBytes = maxBytes;
        this.weigher = weigher;
    }

    @Nullable
    V get(K key) {
        return entries.get(key);
    }

    long bytes() {
        return bytes;
    }

    /** Replaces the value of a cached key. A new key may be declined. */
    void offer(K key, V value) {
        int weight = weigher.applyAsInt(value);
        if (weight <= maxBytes
                && (bytes + weight <= maxBytes
                        || entries.containsKey(key)
                        || ThreadLocalRandom.current().nextInt(ADMIT_ONE_IN) == 0)) {
            put(key, value);
        }
    }

    private synchronized void put(K key, V value) {
        long total = bytes + weigher.applyAsInt(value);
        V replaced = entries.put(key, value);
        if (replaced == null) {
            insertionOrder.add(key);
        } else {
            total -= weigher.applyAsInt(replaced);
        }
        while (total > maxBytes) {
            total -= weigher.applyAsInt(Objects.requireNonNull(entries.remove(insertionOrder.remove())));
        }
        bytes = total;
    }
}
