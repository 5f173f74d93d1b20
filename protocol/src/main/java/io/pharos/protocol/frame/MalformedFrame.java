package io.pharos.protocol.frame;

/** Thrown for bytes that are not a valid frame. The connection is closed without a response, as in Apache RocketMQ. */
public final class MalformedFrame extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a reason for the log. */
    public MalformedFrame(String reason) {
        super(reason, null, false, false);
    }
}
