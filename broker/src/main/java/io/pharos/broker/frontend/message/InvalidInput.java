package io.pharos.broker.frontend.message;

/** Refuses a part of a client's call, for which each front end has its own error code. It has no stack trace. */
public final class InvalidInput extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Part part;

    /** What is invalid. */
    public enum Part {
        EMPTY_BODY,
        BODY_SIZE,
        PROPERTIES_SIZE,
        PROPERTY,
        TAG,
        LOOKUP_KEY,
        ORDERING_KEY,
        ID,
        KIND,
        TOPIC,
        RECEIPT,
        TRANSACTION_ID,
        OTHER
    }

    /** {@code message} has the cause and the remedy. */
    public InvalidInput(Part part, String message) {
        super(message, null, false, false);
        this.part = part;
    }

    public Part part() {
        return part;
    }
}
