package io.pharos.broker.state.registration;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff. Jitter shortens each pause by up to half, so that brokers do not retry in step. Not thread-safe.
 */
final class Backoff {
    private final RegistrarSettings.Pauses pauses;
    private final RandomGenerator random;
    private long nextNanos;

    Backoff(RegistrarSettings.Pauses pauses, RandomGenerator random) {
        this.pauses = pauses;
        this.random = random;
        this.nextNanos = pauses.first().toNanos();
    }

    Duration next() {
        long full = nextNanos;
        nextNanos = Math.min(full * 2, pauses.longest().toNanos());
        return Duration.ofNanos(full - (long) (full / 2.0 * random.nextDouble()));
    }

    void reset() {
        nextNanos = pauses.first().toNanos();
    }
}
