package io.pharos.testcluster;

import java.util.Optional;
import java.util.function.Supplier;

/** Waits on the calling thread. It counts its sleeps and reads no clock, so it follows virtual time too. */
final class Polling {
    private static final long INTERVAL_MILLIS = 10;
    private static final long TIMEOUT_MILLIS = 120_000;

    private Polling() {}

    /** Returns when there is no obstacle, and fails with the last one after the timeout. */
    static void until(Supplier<Optional<String>> obstacle) {
        for (long waited = 0; ; waited += INTERVAL_MILLIS) {
            Optional<String> current = obstacle.get();
            if (current.isEmpty()) {
                return;
            }
            if (waited >= TIMEOUT_MILLIS) {
                throw new AssertionError("after " + waited + " ms, " + current.get());
            }
            try {
                Thread.sleep(INTERVAL_MILLIS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while " + current.get(), interrupted);
            }
        }
    }
}
