package io.pharos.protocol.internal.retry;

/** The header fields that Pharos adds to the requests with which a consumer fails a message. Other brokers ignore them. */
public final class RetryFields {
    /** In a send-back: its limit holds even if it is 16, and the response is to have {@link #DELAY}. */
    public static final String EXACT_LIMIT = "pharosExactLimit";

    /** In the response to a send-back: the milliseconds until the retry. It is absent for a dead letter. */
    public static final String DELAY = "pharosRetryDelay";

    /** In a send-back: the cause that a dead letter is to name. */
    public static final String CAUSE = "pharosCause";

    private RetryFields() {}
}
