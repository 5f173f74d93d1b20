package io.pharos.client.error;

/** The producer's buffer had no capacity within the send timeout. The message was not sent. */
public final class BufferFullException extends PharosException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for a buffer of this size. */
    public BufferFullException(long capacityBytes) {
        super(
                "the send buffer of " + capacityBytes
                        + " bytes is full; check the brokers, send more slowly, or raise bufferBytes",
                null);
    }
}
