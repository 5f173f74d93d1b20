package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.drain.Blocker.Kind;
import io.pharos.base.Clock;
import io.pharos.protocol.internal.replication.LateSends;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when producers have left a broker. If it cannot reject them, its routes must have been read-only, and no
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

    /** For a broker that rejects producers. One has left once it has paused twice as long as ever before, or for the quiet period. */
    Optional<Blocker> stillSending(LateSends.Topic sends) {
        long leftMillis = Math.min(quietPeriod.toMillis(), 2 * sends.maxGapMillis()) - sends.idleMillis();
        String subject = "producers of " + sends.name();
        if (leftMillis <= 0) {
            return Optional.empty();
        }
        return Optional.of(
                sends.refused() == 0
                        ? new Blocker(
                                Kind.SETTLING,
                                subject,
                                0,
                                Duration.ofMillis(leftMillis).toSeconds(),
                                "confirming that they have left")
                        : Blocker.of(
                                Kind.LATE_PRODUCER,
                                subject,
                                sends.refused(),
                                "keep an old route, and their sends are refused; restart them, or run 'pharos undrain' and raise"
                                        + " permissionGraceSeconds above their refresh interval; or use --ignore-topic "
                                        + sends.name()));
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
