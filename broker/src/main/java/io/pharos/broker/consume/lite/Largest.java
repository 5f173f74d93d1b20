package io.pharos.broker.consume.lite;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Keeps the largest of the items that it is given. Not thread-safe. */
final class Largest<T> {
    private final int limit;
    private final Comparator<T> order;
    private final PriorityQueue<T> kept;

    Largest(int limit, Comparator<T> order) {
        this.limit = limit;
        this.order = order;
        kept = new PriorityQueue<>(order);
    }

    void add(T item) {
        if (kept.size() < limit) {
            kept.add(item);
        } else if (limit > 0 && order.compare(item, kept.element()) > 0) {
            kept.remove();
            kept.add(item);
        }
    }

    /** The largest comes first. */
    List<T> toList() {
        return kept.stream().sorted(order.reversed()).toList();
    }
}
