package io.pharos.console.api;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An expensive read that is reused for a short time, so that more browsers do not mean more load. Thread-safe. */
final class Snapshot<T> {
    private final Clock clock;
    private final Duration maxAge;
    private final Supplier<T> loader;
    private final AtomicLong generation = new AtomicLong();
    private @Nullable Loaded<T> loaded;

    private record Loaded<T>(T value, long generation, long nanos) {}

    Snapshot(Clock clock, Duration maxAge, Supplier<T> loader) {
        this.clock = clock;
        this.maxAge = maxAge;
        this.loader = loader;
    }

    /** Concurrent callers share one load. */
    synchronized T get() {
        long current = generation.get();
        if (loaded == null
                || loaded.generation() != current
                || clock.monotonicNanos() - loaded.nanos() >= maxAge.toNanos()) {
            loaded = new Loaded<>(loader.get(), current, clock.monotonicNanos());
        }
        return loaded.value();
    }

    /** Also discards the result of a load that is running. Does not block. */
    void invalidate() {
        generation.incrementAndGet();
    }
}
