package io.pharos.interop.order;

import java.time.Duration;

/**
 * The shortened periods of a test.
 *
 * @param routeRefresh of a remoting producer; 30 s by default. The proxy's is two thirds of it, as by default.
 * @param routeGrace {@code permissionGraceSeconds}; 35 s by default
 * @param pause between two rounds of sends
 */
record Timing(Duration routeRefresh, Duration routeGrace, Duration pause) {
    /** The number of rounds that take at least the given time. */
    int roundsIn(Duration time) {
        return (int) time.dividedBy(pause) + 1;
    }
}
