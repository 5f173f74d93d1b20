package io.pharos.client.consumer;

import io.pharos.client.internal.Arguments;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Fails a listener's message, and sets the delay of its next retry. Throw it or pass it to {@link Acknowledgment#nack}, also as
 * the cause of another exception.
 *
 * <p>It replaces only the delay. The retry counts toward the limit, and the error handler and
 * {@link ConsumerBuilder#deadLetterOn} still apply. A failed batch is first delivered again one by one, without a delay. A retry
 * through the broker is a timed message, as with {@link ConsumerBuilder#retryDelay(Duration, Duration)}.
 */
public final class RetryAfterException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The time until the next attempt. */
    private final Duration delay;

    /** The same as {@link #RetryAfterException(Duration, Throwable)} without a cause. */
    public RetryAfterException(Duration delay) {
        this(delay, null);
    }

    /**
     * Requests a retry after a delay.
     *
     * @param delay from 0 to 30 days
     * @param cause why the message has failed
     * @throws io.pharos.client.error.InvalidArgumentException if the delay is outside that range
     */
    public RetryAfterException(Duration delay, @Nullable Throwable cause) {
        super("retry after " + delay, cause);
        Arguments.require(
                !delay.isNegative() && delay.compareTo(ConsumerBuilder.MAX_POP_DELAY) <= 0,
                "the delay of a retry must be from 0 to 30 days, not " + delay);
        this.delay = delay;
    }

    /** The time until the next attempt. */
    public Duration delay() {
        return delay;
    }
}
