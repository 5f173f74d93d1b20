package io.pharos.client.error;

import org.jspecify.annotations.Nullable;

/** The body of a received message cannot be decoded. */
public final class CorruptMessageException extends PharosException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The cause is the decoder's failure, if there is one. */
    public CorruptMessageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
