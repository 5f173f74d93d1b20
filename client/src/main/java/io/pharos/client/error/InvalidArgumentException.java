package io.pharos.client.error;

/** A name, message or setting is not valid. Nothing was sent, and a retry cannot succeed. */
public final class InvalidArgumentException extends PharosException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The message names the value and what is allowed. */
    public InvalidArgumentException(String message) {
        super(message, null);
    }

    /** The same with a cause. */
    public InvalidArgumentException(String message, Throwable cause) {
        super(message, cause);
    }
}
