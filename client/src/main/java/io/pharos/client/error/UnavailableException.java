package io.pharos.client.error;

import org.jspecify.annotations.Nullable;

/** A server could not be reached, or did not respond in time. A message may have been stored all the same. */
public final class UnavailableException extends PharosException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The message names the server and the remedy. */
    public UnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
