package io.pharos.bench.load;

import java.util.List;

/** Repeats the elements of a list. Not thread-safe. */
public final class Rotation<T> {
    private final List<T> elements;
    private int index = -1;

    public Rotation(List<T> elements) {
        this.elements = elements;
    }

    /** The list must not be empty. */
    public T next() {
        index = index + 1 == elements.size() ? 0 : index + 1;
        return elements.get(index);
    }
}
