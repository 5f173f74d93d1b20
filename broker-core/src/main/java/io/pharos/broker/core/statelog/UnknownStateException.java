package io.pharos.broker.core.statelog;

/** A state record was written by a newer build. Neither it nor a later record may be applied. */
public final class UnknownStateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnknownStateException(String message) {
        super(message, null, false, false);
    }

    /** For a record whose kind its component does not know. */
    public static UnknownStateException ofKind(String subject, Object kind) {
        return new UnknownStateException(
                "the commit log has a " + subject + " record of the unknown kind " + kind + "; upgrade this broker");
    }
}
