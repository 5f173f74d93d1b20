package io.pharos.interop.peer;

import java.time.Duration;

/** Time limits on a busy machine. A {@code Stopwatch} leaves out pauses of the test's JVM, but not of other processes. */
public final class Stalls {
    /** What a limit is extended by. The long run checks the exact limits. */
    public static final Duration ALLOWANCE = Boolean.getBoolean("long.runs") ? Duration.ZERO : Duration.ofSeconds(5);

    private Stalls() {}
}
