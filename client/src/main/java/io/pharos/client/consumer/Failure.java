package io.pharos.client.consumer;

import io.pharos.client.message.ReceivedMessage;

/**
 * Why a listener call has failed, and what should happen to its messages.
 *
 * @param counts false if no message is known to be the cause. Each then gets another call, which is not a retry.
 */
record Failure(Throwable cause, ListenerErrorHandler.Action action, boolean counts) {
    static Failure uncounted(Throwable cause) {
        return new Failure(cause, ListenerErrorHandler.Action.RETRY, false);
    }

    static Failure retry(Throwable cause) {
        return new Failure(cause, ListenerErrorHandler.Action.RETRY, true);
    }

    boolean isSkipped() {
        return action == ListenerErrorHandler.Action.SKIP;
    }

    /** Whether the message gets no further retry. */
    boolean isFinal(ReceivedMessage message, long maxRetries) {
        return action == ListenerErrorHandler.Action.DEAD_LETTER || message.retries() >= maxRetries;
    }
}
