package io.pharos.bench.queue;

import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/** Gives the numbered messages of a backlog their keys, and verifies that each key's messages arrive once and in order. Thread-safe. */
final class KeyOrder {
    private final int[] cycle;
    private final AtomicIntegerArray next;

    /** With {@code hasHotKey}, every second message has the first key. */
    KeyOrder(int keys, boolean hasHotKey) {
        cycle = (hasHotKey ? IntStream.range(1, keys).flatMap(key -> IntStream.of(0, key)) : IntStream.range(0, keys))
                .toArray();
        next = new AtomicIntegerArray(keys);
    }

    /** To be taken in turn. */
    List<String> keys() {
        return IntStream.of(cycle).mapToObj(key -> "key-" + key).toList();
    }

    void received(int number) {
        int key = cycle[number % cycle.length];
        if (next.getAndSet(key, number + 1) > number) {
            throw new IllegalStateException(
                    "message " + number + " of key-" + key + " arrived twice, or after a later one");
        }
    }
}
