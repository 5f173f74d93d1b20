package io.pharos.client.consumer;

import io.pharos.client.message.ReceivedMessage;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a listener call has failed, and what should happen to its messages.
 *
 * @param counts false if no message is known to be the cause. Each then gets another call, which is not a retry.
 */
record Failure(Throwable cause, ListenerErrorHandler.Action action, boolean counts) {
    private static final int MAX_NESTED_CAUSES = 16;

    /** The shortest timer. */
    private static final Duration MIN_DELAY = Duration.ofMillis(1);

    static Failure uncounted(Throwable cause) {
        return new Failure(cause, ListenerErrorHandler.Action.RETRY, false);
    }

    static Failure retry(Throwable cause) {
        return new Failure(cause, ListenerErrorHandler.Action.RETRY, true);
    }

    /** An exception and its causes, from the outside in. */
    static Stream<Throwable> chainOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_NESTED_CAUSES);
    }

    /** The delay that the listener has requested for this message. It replaces those of the consumer and the group. */
    Optional<Duration> requestedDelay() {
        return chainOf(cause)
                .filter(RetryAfterException.class::isInstance)
                .map(request -> ((RetryAfterException) request).delay())
                .map(delay -> delay.compareTo(MIN_DELAY) < 0 ? MIN_DELAY : delay)
                .findFirst();
    }

    boolean isSkipped() {
        return action == ListenerErrorHandler.Action.SKIP;
    }

    /** Whether the message gets no further retry. */
    boolean isFinal(ReceivedMessage message, long maxRetries) {
        return action == ListenerErrorHandler.Action.DEAD_LETTER || message.retries() >= maxRetries;
    }
}
