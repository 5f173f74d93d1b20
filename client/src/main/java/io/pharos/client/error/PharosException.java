package io.pharos.client.error;

import org.jspecify.annotations.Nullable;

/** Base of the client's exceptions. The message names the cause and the remedy. */
public abstract class PharosException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    PharosException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
