package io.pharos.broker.consume.lite;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The lite topics of one parent, in about 55 bytes each plus the name. Each has a small id for use in memory only: ids are
 * reused, and differ between replicas. Not thread-safe.
 */
final class NameTable {
    static final int NONE = -1;

    private static final int ARRAY_HEADER_BYTES = 16;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final long LOW_HALF = 0xFFFF_FFFFL;

    /** Random, so that a producer cannot choose names that collide. */
    private final long seed = ThreadLocalRandom.current().nextLong();

    private byte[][] names = new byte[8][];

    /** Open addressing with linear probing. A slot holds an id plus one. */
    private int[] slots = new int[16];

    private PagedLongs tails = new PagedLongs();
    private PagedLongs ends = new PagedLongs();

    /** The generation in the high half, and the second of the last message in the low half. */
    private PagedLongs stamps = new PagedLongs();

    private int size;
    private int idLimit;
    private int lowestFreeId;
    private long nameBytes;

    int find(String name) {
        return slots[slotOf(name.getBytes(StandardCharsets.UTF_8))] - 1;
    }

    /**
     * Adds a name that the table does not have, and returns its id.
     *
     * @param generation distinguishes it from an expired lite topic of the same name
     */
    int add(byte[] name, int generation) {
        if (size >= slots.length / 4 * 3) {
            rehash(2 * slots.length);
        }
        while (lowestFreeId < idLimit && names[lowestFreeId] != null) {
            lowestFreeId++;
        }
        int id = lowestFreeId;
        if (id == names.length) {
            names = Arrays.copyOf(names, id + id / 2);
        }
        idLimit = Math.max(idLimit, id + 1);
        slots[freeSlotFor(name)] = id + 1;
        names[id] = name;
        stamps.set(id, (long) generation << Integer.SIZE);
        ends.set(id, 0);
        size++;
        nameBytes += retainedBy(name);
        return id;
    }

    void update(int id, long tail, long end, long lastMillis) {
        tails.set(id, tail);
        ends.set(id, end);
        stamps.set(id, (stamps.get(id) & ~LOW_HALF) | (lastMillis / 1_000 & LOW_HALF));
    }

    void remove(int id) {
        int mask = slots.length - 1;
        int hole = slotOf(names[id]);
        for (int next = (hole + 1) & mask; slots[next] != 0; next = (next + 1) & mask) {
            // An entry moves back unless its home is after the hole.
            if (((next - home(names[slots[next] - 1])) & mask) >= ((next - hole) & mask)) {
                slots[hole] = slots[next];
                hole = next;
            }
        }
        slots[hole] = 0;
        nameBytes -= retainedBy(names[id]);
        names[id] = null;
        lowestFreeId = Math.min(lowestFreeId, id);
        size--;
    }

    private int home(byte[] name) {
        long hash = seed;
        for (byte next : name) {
            hash = (hash ^ next) * MULTIPLIER;
            hash ^= hash >>> 29;
        }
        return (int) ((hash * MULTIPLIER) >>> Integer.SIZE) & (slots.length - 1);
    }

    /** The slot that has a name, or the empty one that it would get. */
    private int slotOf(byte[] name) {
        int slot = home(name);
        while (slots[slot] != 0 && !Arrays.equals(names[slots[slot] - 1], name)) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    /** For a name that the table does not have. It reads no other name, each of which would be a cache miss. */
    private int freeSlotFor(byte[] name) {
        int slot = home(name);
        while (slots[slot] != 0) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    /** Makes capacity for a number of names at once. */
    void reserve(int count) {
        int capacity = slots.length;
        while (count > capacity / 4 * 3) {
            capacity *= 2;
        }
        rehash(capacity);
    }

    private void rehash(int capacity) {
        slots = new int[capacity];
        for (int id = 0; id < idLimit; id++) {
            if (names[id] != null) {
                slots[freeSlotFor(names[id])] = id + 1;
            }
        }
    }

    private static int retainedBy(byte[] name) {
        return ARRAY_HEADER_BYTES + (name.length + Long.BYTES - 1) / Long.BYTES * Long.BYTES;
    }

    /** A copy that can be read by id, but not searched or changed. */
    NameTable frozen() {
        NameTable copy = new NameTable();
        copy.names = Arrays.copyOf(names, idLimit);
        copy.tails = tails.copy();
        copy.ends = ends.copy();
        copy.stamps = stamps.copy();
        copy.size = size;
        copy.idLimit = idLimit;
        return copy;
    }

    boolean has(int id) {
        return id >= 0 && id < idLimit && names[id] != null;
    }

    String name(int id) {
        return new String(names[id], StandardCharsets.UTF_8);
    }

    /** The {@link LiteIndex} entry of its last message. */
    long tail(int id) {
        return tails.get(id);
    }

    /** The offset after its last message. */
    long end(int id) {
        return ends.get(id);
    }

    int generation(int id) {
        return (int) (stamps.get(id) >> Integer.SIZE);
    }

    /** The store time of its last message, rounded down to a second. */
    long lastMillis(int id) {
        return (stamps.get(id) & LOW_HALF) * 1_000;
    }

    int size() {
        return size;
    }

    /** All ids are below it. */
    int idLimit() {
        return idLimit;
    }

    long bytes() {
        return nameBytes
                + ((long) names.length + slots.length) * Integer.BYTES
                + tails.bytes()
                + ends.bytes()
                + stamps.bytes();
    }
}
