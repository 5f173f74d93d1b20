package io.pharos.broker.core.memory;

import java.util.Collection;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** How much of a table each group or topic holds. Thread-safe. */
public interface Owners {
    /** Is called for each request that meets a full table. */
    long usedBy(String owner);

    /** Is called only for reports. */
    Collection<String> names();

    static Owners of(Supplier<Collection<String>> names, ToLongFunction<String> usage) {
        return new Owners() {
            @Override
            public long usedBy(String owner) {
                return usage.applyAsLong(owner);
            }

            @Override
            public Collection<String> names() {
                return names.get();
            }
        };
    }
}
