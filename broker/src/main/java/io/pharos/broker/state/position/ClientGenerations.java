package io.pharos.broker.state.position;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * For Apache RocketMQ's clients, the generation in which each has last read a queue. It is replicated, so a client that has been
 * checked after a break is not doubted again when it reconnects. A missing entry only causes redeliveries. Thread-safe.
 */
final class ClientGenerations {
    static final int CAPACITY = 50_000;

    /** Oldest first. */
    private final Map<Long, Entry> entries = new LinkedHashMap<>();

    /**
     * {@code key} is a hash of client id, group and queue. A broadcasting consumer that was moved back has a second entry,
     * whose {@code generation} is the offset in its file.
     */
    record Entry(long key, String generation, long millis) {}

    synchronized @Nullable String find(long key) {
        Entry entry = entries.get(key);
        return entry == null ? null : entry.generation;
    }

    synchronized void put(Entry entry) {
        entries.remove(entry.key);
        entries.put(entry.key, entry);
        if (entries.size() > CAPACITY) {
            entries.remove(entries.keySet().iterator().next());
        }
    }

    /** Removes the entries that have outlived the doubt about every break before them. */
    synchronized void expire(long nowMillis) {
        entries.values().removeIf(entry -> nowMillis - entry.millis >= Break.DOUBT.toMillis());
    }

    synchronized List<Entry> entries() {
        return List.copyOf(entries.values());
    }

    synchronized void clear() {
        entries.clear();
    }
}
