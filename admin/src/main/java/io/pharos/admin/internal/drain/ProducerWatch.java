package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.drain.Blocker.Kind;
import io.pharos.base.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when producers have left a broker that cannot reject them: its routes must have been read-only, and no
 * producer may have written, for a whole quiet period.
 */
final class ProducerWatch {
    private final Clock clock;
    private final Duration quietPeriod;
    private final Map<String, Long> lastWriteNanos = new TreeMap<>();
    private @Nullable Long quietSinceNanos;

    ProducerWatch(Clock clock, Duration quietPeriod) {
        this.clock = clock;
        this.quietPeriod = quietPeriod;
    }

    /** Restarts the quiet period after a gap in the observations. */
    void reset() {
        quietSinceNanos = null;
    }

    void observe(boolean routesClosed, Set<String> producers) {
        long now = clock.monotonicNanos();
        lastWriteNanos.values().removeIf(nanos -> now - nanos >= quietPeriod.toNanos());
        producers.forEach(producer -> lastWriteNanos.put(producer, now));
        if (!routesClosed) {
            reset();
        } else if (quietSinceNanos == null || !producers.isEmpty()) {
            quietSinceNanos = now;
        }
    }

    List<Blocker> lateProducers() {
        return lastWriteNanos.keySet().stream()
                .map(producer -> Blocker.of(
                        Kind.LATE_PRODUCER,
                        "producer " + producer,
                        0,
                        "wrote within the last " + quietPeriod.toSeconds() + "s"))
                .toList();
    }

    /** Empty once the quiet period is over. */
    Optional<Blocker> remainingQuiet() {
        Duration left = quietSinceNanos == null
                ? quietPeriod
                : quietPeriod.minusNanos(clock.monotonicNanos() - quietSinceNanos);
        return quietSinceNanos != null && left.compareTo(Duration.ZERO) <= 0
                ? Optional.empty()
                : Optional.of(new Blocker(
                        Kind.SETTLING,
                        "producers",
                        0,
                        left.toSeconds(),
                        "waiting for " + quietPeriod.toSeconds() + "s without a write"));
    }
}
