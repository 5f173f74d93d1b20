package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.ResourceNames;
import java.time.Duration;
import java.util.Set;

/**
 * How to drain a broker.
 *
 * @param handover whether to move pending delayed messages to other brokers
 * @param force whether to start although the check found problems; it never changes the verdict
 * @param quietPeriod for a broker that cannot reject producers: how long its routes must be read-only and no producer
 *     may have written. It must exceed the clients' route refresh interval
 * @param ignoredEndpoints gRPC endpoints whose clients the drain does not wait for
 */
public record DrainOptions(
        boolean handover,
        boolean force,
        Set<String> ignoredGroups,
        Set<String> ignoredTopics,
        Duration quietPeriod,
        Set<String> ignoredEndpoints) {
    /** Clients refresh routes every 30 seconds by default. */
    public static final Duration DEFAULT_QUIET_PERIOD = Duration.ofSeconds(35);

    public DrainOptions {
        ignoredGroups = Set.copyOf(ignoredGroups);
        ignoredTopics = Set.copyOf(ignoredTopics);
        ignoredEndpoints = Set.copyOf(ignoredEndpoints);
        ignoredGroups.forEach(ResourceNames::checkGroup);
    }

    /** Options that ignore no gRPC endpoint. */
    public DrainOptions(
            boolean handover,
            boolean force,
            Set<String> ignoredGroups,
            Set<String> ignoredTopics,
            Duration quietPeriod) {
        this(handover, force, ignoredGroups, ignoredTopics, quietPeriod, Set.of());
    }
}
