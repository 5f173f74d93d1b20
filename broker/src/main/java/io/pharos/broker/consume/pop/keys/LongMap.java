package io.pharos.broker.consume.pop.keys;

/** A hash table of longs with linear probing, in a quarter of the memory of a {@code HashMap}. No key or value is 0. Not thread-safe. */
final class LongMap {
    private static final int MIN_SLOTS = 16;

    /** A smaller table does not shrink, because each bulk pop would grow it again. */
    private static final int SHRINK_FROM_SLOTS = 8_192;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private long[] keys = new long[MIN_SLOTS];
    private long[] values = new long[MIN_SLOTS];
    private int size;

    long bytes() {
        return 2L * Long.BYTES * keys.length;
    }

    /** 0 if the key is absent. */
    long get(long key) {
        return values[slotOf(key)];
    }

    /** A value of 0 removes the key. Returns the previous value. */
    long put(long key, long value) {
        int slot = slotOf(key);
        long previous = values[slot];
        if (value != 0) {
            keys[slot] = key;
            values[slot] = value;
            if (previous == 0 && ++size > keys.length / 4 * 3) {
                resize(keys.length + keys.length / 4);
            }
        } else if (previous != 0) {
            removeAt(slot);
            if (--size < keys.length / 8 && keys.length > SHRINK_FROM_SLOTS) {
                resize(keys.length / 2);
            }
        }
        return previous;
    }

    private int home(long key) {
        return (int) ((((key * GOLDEN_RATIO) >>> Integer.SIZE) * keys.length) >>> Integer.SIZE);
    }

    private int after(int slot) {
        return slot + 1 == keys.length ? 0 : slot + 1;
    }

    private int slotOf(long key) {
        int slot = home(key);
        while (keys[slot] != 0 && keys[slot] != key) {
            slot = after(slot);
        }
        return slot;
    }

    /** Moves up the entries that a search would no longer reach. */
    private void removeAt(int removed) {
        int gap = removed;
        for (int slot = after(gap); keys[slot] != 0; slot = after(slot)) {
            int home = home(keys[slot]);
            if (gap < slot ? home <= gap || home > slot : home <= gap && home > slot) {
                keys[gap] = keys[slot];
                values[gap] = values[slot];
                gap = slot;
            }
        }
        keys[gap] = 0;
        values[gap] = 0;
    }

    private void resize(int slots) {
        long[] oldKeys = keys;
        long[] oldValues = values;
        keys = new long[slots];
        values = new long[slots];
        for (int old = 0; old < oldKeys.length; old++) {
            if (oldKeys[old] != 0) {
                int slot = slotOf(oldKeys[old]);
                keys[slot] = oldKeys[old];
                values[slot] = oldValues[old];
            }
        }
    }
}
