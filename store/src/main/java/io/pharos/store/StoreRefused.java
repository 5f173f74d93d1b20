package io.pharos.store;

/** Thrown when a message is not stored. The message gives the cause and the remedy, so there is no stack trace. */
public final class StoreRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /**
     * Creates the exception.
     *
     * @param message the cause and the remedy
     */
    public StoreRefused(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    /** The kind of rejection. */
    public Reason reason() {
        return reason;
    }

    /** The kinds of rejection. */
    public enum Reason {
        /** The message itself cannot be stored. */
        ILLEGAL,
        /** The disk is too slow; another broker may be faster. */
        BUSY,
        /** The disk is full, or writes to it fail. */
        UNAVAILABLE,
        /** The store is stopping or stopped. */
        CLOSED
    }
}
