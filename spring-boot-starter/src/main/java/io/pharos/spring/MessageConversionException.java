package io.pharos.spring;

import org.jspecify.annotations.Nullable;

/** A payload cannot be written, or a message cannot be read as its listener's parameters, or fails their validation. */
public final class MessageConversionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message also appears in the dead letter. */
    public MessageConversionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
