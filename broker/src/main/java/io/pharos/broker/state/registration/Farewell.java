package io.pharos.broker.state.registration;

import java.util.List;
import java.util.Map;

/**
 * The result of unregistering from the name servers. Immutable.
 *
 * @param told the name servers that confirmed it
 * @param untold the others, with the reason; they detect the closed connection or a heartbeat timeout
 */
public record Farewell(List<String> told, Map<String, String> untold) {
    /** Copies both collections. */
    public Farewell {
        told = List.copyOf(told);
        untold = Map.copyOf(untold);
    }
}
