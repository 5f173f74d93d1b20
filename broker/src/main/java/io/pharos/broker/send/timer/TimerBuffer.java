package io.pharos.broker.send.timer;

import io.pharos.protocol.extension.TimerKey;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The newest timers and tombstones, sorted in memory. Not thread-safe. */
final class TimerBuffer {
    /** Heap per entry in addition to its payload. */
    private static final int ENTRY_OVERHEAD = 96;

    private final NavigableMap<TimerKey, byte[]> entries = new TreeMap<>();
    private volatile long bytes;

    /** Adds a timer, or a tombstone if the payload is empty. */
    void put(TimerKey key, byte[] payload) {
        byte[] replaced = entries.put(key, payload);
        bytes = bytes() + cost(payload) - cost(replaced);
    }

    /** Returns whether there was an entry. */
    boolean remove(TimerKey key) {
        byte[] removed = entries.remove(key);
        bytes = bytes() - cost(removed);
        return removed != null;
    }

    private static long cost(byte @Nullable [] payload) {
        return payload == null ? 0 : payload.length + ENTRY_OVERHEAD;
    }

    /** The heap in use. Thread-safe. */
    long bytes() {
        return bytes;
    }

    void clear() {
        entries.clear();
        bytes = 0;
    }

    /** The first entry whose key is at least {@code key}. */
    @Nullable
    TimerEntry seek(TimerKey key) {
        return entry(entries.ceilingEntry(key));
    }

    private @Nullable TimerEntry entry(Map.@Nullable Entry<TimerKey, byte[]> found) {
        if (found == null) {
            return null;
        }
        return new TimerEntry() {
            @Override
            public TimerKey key() {
                return found.getKey();
            }

            @Override
            public boolean isTombstone() {
                return found.getValue().length == 0;
            }

            @Override
            public byte[] payload() {
                return found.getValue();
            }

            @Override
            public @Nullable TimerEntry next() {
                return entry(entries.higherEntry(found.getKey()));
            }
        };
    }
}
