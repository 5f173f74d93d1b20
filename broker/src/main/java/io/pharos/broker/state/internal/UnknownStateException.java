package io.pharos.broker.state.internal;

/** A state record was written by a newer build. Neither it nor a later record may be applied. */
public final class UnknownStateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnknownStateException(String message) {
        super(message, null, false, false);
    }
}
