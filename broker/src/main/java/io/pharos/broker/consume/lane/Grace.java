package io.pharos.broker.consume.lane;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.Map;

/** The time that a group's consumers get to finish what they hold, once their deliveries have stopped. Not thread-safe. */
final class Grace {
    /** Consumers that finish nothing for this long have failed. One that works through its buffer gets as long as it needs. */
    private static final Duration STALL = Duration.ofSeconds(30);

    /** A read that began before the deliveries stopped reports its messages within this time. */
    private static final Duration LAST_READ = Duration.ofMillis(500);

    private final Clock clock;
    private final long startNanos;
    private long progressNanos;
    private Map<?, Long> held = Map.of();

    Grace(Clock clock) {
        this.clock = clock;
        startNanos = clock.monotonicNanos();
        progressNanos = startNanos;
    }

    /** Whether to wait longer, given the first held offset of each queue that has one. */
    boolean continues(Map<?, Long> heldNow) {
        long now = clock.monotonicNanos();
        if (!heldNow.equals(held)) {
            held = heldNow;
            progressNanos = now;
        }
        return held.isEmpty() ? now - startNanos < LAST_READ.toNanos() : now - progressNanos < STALL.toNanos();
    }
}
