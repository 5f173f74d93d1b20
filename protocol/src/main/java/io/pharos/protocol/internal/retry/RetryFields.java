package io.pharos.protocol.internal.retry;

import io.pharos.protocol.frame.ExtFields;
import org.jspecify.annotations.Nullable;

/** The header fields that Pharos adds to the requests with which a consumer fails a message. Other brokers ignore them. */
public final class RetryFields {
    /** In a send-back: its limit holds even if it is 16, and the response is to have {@link #DELAY}. */
    public static final String EXACT_LIMIT = "pharosExactLimit";

    /** In the response to a send-back: the milliseconds until the retry. It is absent for a dead letter. */
    public static final String DELAY = "pharosRetryDelay";

    /** In the send-back of a dead letter, and with {@link #FAILED}: the {@link FailureCause}. */
    public static final String CAUSE = "pharosCause";

    /** In a change of the invisible time: the message has failed. The value is its id. */
    public static final String FAILED = "pharosFailed";

    /** With {@link #FAILED}: the later messages of its queue wait for it. */
    public static final String BLOCKS_QUEUE = "pharosBlocksQueue";

    /** With {@link #FAILED}: the group's backoff replaces the requested time. */
    public static final String BY_POLICY = "pharosByPolicy";

    /**
     * With {@link #FAILED}: the sender makes the dead letter after the last attempt. If this was it, the message stays invisible
     * meanwhile, and the response has this field too.
     */
    public static final String GIVES_UP = "pharosGivesUp";

    private RetryFields() {}

    /** The fields that report the failure of a popped message. */
    public static ExtFields.Builder ofFailure(String messageId, @Nullable String cause, boolean blocksQueue) {
        return ExtFields.builder()
                .put(FAILED, messageId)
                .put(CAUSE, cause)
                .put(BLOCKS_QUEUE, blocksQueue ? "true" : null);
    }
}
