package io.pharos.client.error;

import java.time.Duration;

/** A request got no reply in time. A consumer may still process it. */
public final class ReplyTimeoutException extends PharosException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for a request to this topic. */
    public ReplyTimeoutException(String topic, Duration timeout) {
        super(
                "a request to topic [" + topic + "] got no reply within " + timeout.toMillis()
                        + " ms; check that a consumer replies, or raise the timeout",
                null);
    }
}
