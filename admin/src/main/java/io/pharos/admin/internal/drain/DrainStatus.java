package io.pharos.admin.internal.drain;

import java.util.List;
import java.util.stream.Stream;

/**
 * The result of one check of a draining broker.
 *
 * @param handedOver delayed messages that this run has moved
 * @param maxLateSeconds the most that any of them was postponed
 */
public record DrainStatus(
        String broker,
        boolean safeToStop,
        List<Blocker> blockers,
        List<String> warnings,
        long handedOver,
        long maxLateSeconds) {
    public DrainStatus withWarnings(List<String> more) {
        return new DrainStatus(
                broker,
                safeToStop,
                blockers,
                Stream.concat(warnings.stream(), more.stream()).distinct().toList(),
                handedOver,
                maxLateSeconds);
    }
}
