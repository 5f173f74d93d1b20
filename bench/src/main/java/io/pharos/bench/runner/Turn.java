package io.pharos.bench.runner;

import java.time.Duration;

/**
 * One run of a workload on one subject.
 *
 * @param index counts the subject's turns from 0, including those of the warm-up
 * @param seconds how long a timed workload runs
 */
public record Turn(int index, boolean isWarmUp, int seconds) {
    public Duration time() {
        return Duration.ofSeconds(seconds);
    }
}
