package io.pharos.admin;

/** An operation of {@link PharosAdmin} failed. The message names the cause, and may contain text from a server. */
public final class AdminFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why an operation failed. */
    public enum Reason {
        /** An argument is invalid. Nothing was changed. */
        INVALID_ARGUMENT,
        /** The topic, group or cluster does not exist. */
        NOT_FOUND,
        /** A server or a safety check refused the operation. */
        REJECTED,
        /**
         * At least one server is down, or failed or refused its part of the operation. The other servers may have applied a
         * change. Repeat the operation when the cause is fixed.
         */
        INCOMPLETE
    }

    private final Reason reason;

    AdminFailure(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Why the operation failed. */
    public Reason reason() {
        return reason;
    }
}
