package io.pharos.protocol.frame;

import java.nio.ByteBuffer;

/** A typed request: the client's side of a {@link RequestSpec}. */
public interface Request {

    /** Its code, name and decoder. */
    RequestSpec<?> spec();

    /** The header fields to send; empty by default. */
    default ExtFields toExt() {
        return ExtFields.EMPTY;
    }

    /** The body to send; empty by default. */
    default ByteBuffer body() {
        return Command.NO_BODY;
    }
}
