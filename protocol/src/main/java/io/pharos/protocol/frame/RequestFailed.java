package io.pharos.protocol.frame;

/**
 * An expected rejection. Decoders and handlers throw it, and the dispatcher turns it into a response. It has no stack
 * trace, because the message says what was rejected, why, and what to do.
 */
public final class RequestFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int code;

    /**
     * Creates the exception.
     *
     * @param code the response code; see {@link ResponseCode}
     * @param remark names the input and the remedy
     */
    public RequestFailed(int code, String remark) {
        super(remark, null, false, false);
        this.code = code;
    }

    /** The response code. */
    public int code() {
        return code;
    }

    /** The response remark. */
    public String remark() {
        return String.valueOf(getMessage());
    }
}
