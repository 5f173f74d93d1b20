package io.pharos.client.consumer;

import io.pharos.client.message.ReceivedMessage;

/** Decides what happens to a message after its listener has failed. It must be thread-safe. */
@FunctionalInterface
public interface ListenerErrorHandler {
    /** What happens to a failed message. */
    enum Action {
        /** Applies the consumer's rules: a retry, unless {@code maxRetries} or {@code deadLetterOn} makes it a dead letter. */
        RETRY,
        /** Makes it a dead letter now. A broadcast consumer has none, and skips it. */
        DEAD_LETTER,
        /** Acknowledges it. */
        SKIP
    }

    /**
     * Called after each failure of a single message. A failed batch is first delivered again one by one, and a timeout is
     * retried without this call. An exception counts as {@link Action#RETRY}.
     */
    Action handle(ReceivedMessage message, Throwable failure);
}
