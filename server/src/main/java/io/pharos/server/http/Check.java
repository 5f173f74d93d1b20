package io.pharos.server.http;

/** A health or readiness check for probes. Thread-safe; it returns within a few seconds. */
@FunctionalInterface
public interface Check {
    /** Runs the check. */
    Verdict look();

    /**
     * The result of a check.
     *
     * @param good whether the check passed
     * @param sentence one word if it passed, otherwise the reason in a sentence; without a line end
     */
    record Verdict(boolean good, String sentence) {
        /** A passed check. */
        public static Verdict good(String word) {
            return new Verdict(true, word);
        }

        /** A failed check. */
        public static Verdict bad(String reason) {
            return new Verdict(false, reason);
        }
    }
}
