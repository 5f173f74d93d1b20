package io.pharos.nameserver.handler;

/** Receives the outcome of each registration. Runs on event loops and workers; must be thread-safe and not block. */
@FunctionalInterface
public interface RegistrationObserver {
    /**
     * Records one registration.
     *
     * @param bodyBytes the size of the body as received
     */
    void registered(Outcome outcome, int bodyBytes);

    /** The outcome of a registration. */
    enum Outcome {
        /** It equals the broker's previous registration; only the deadline was extended. */
        UNCHANGED,
        /** It was decoded and applied. */
        CHANGED,
        /** It was rejected; nothing was applied. */
        REFUSED
    }
}
