package io.pharos.broker.core.feature;

import java.util.List;
import java.util.stream.Stream;

/**
 * Lets later features add to an earlier one, which cannot get them through its constructor. The earlier feature defines
 * the interface and opens the point with {@link Contributions#extensionPoint}. Thread-safe.
 */
public final class ExtensionPoint<T> {
    private final Class<T> type;
    private volatile List<T> extensions = List.of();

    public ExtensionPoint(Class<T> type) {
        this.type = type;
    }

    public Class<T> type() {
        return type;
    }

    /** Adds an extension, which must be of the point's type. Features call {@link Contributions#extend} instead. */
    public synchronized void add(Object extension) {
        extensions = Stream.concat(extensions.stream(), Stream.of(type.cast(extension)))
                .toList();
    }

    /** The extensions, in the order of their features. */
    public List<T> all() {
        return extensions;
    }

    /** The last extension, for a point that takes one. */
    public T orElse(T absent) {
        List<T> all = extensions;
        return all.isEmpty() ? absent : all.getLast();
    }
}
