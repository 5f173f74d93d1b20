package io.pharos.broker.core.feature;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.request.AccessGuard;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The dependencies that all features share.
 *
 * @param timer for short tasks: deadlines, long polls, probes
 * @param background for periodic work that may write small files
 * @param logLimiter limits the log lines that clients cause
 * @param guard checks rights that a request's descriptor cannot name
 */
public record FeatureContext(
        LiveConfig config,
        MemoryBudget memory,
        Scheduler timer,
        Scheduler background,
        LogLimiter logLimiter,
        Clock clock,
        AccessGuard guard) {
    /** Runs tasks on the background thread. */
    public Executor backgroundExecutor() {
        return task -> background.schedule(Duration.ZERO, task);
    }
}
