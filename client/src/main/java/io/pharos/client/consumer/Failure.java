package io.pharos.client.consumer;

import io.pharos.client.message.ReceivedMessage;

/** Why a listener call has failed, and what should happen to its message. */
record Failure(Throwable cause, ListenerErrorHandler.Action action) {
    static Failure retry(Throwable cause) {
        return new Failure(cause, ListenerErrorHandler.Action.RETRY);
    }

    boolean isSkipped() {
        return action == ListenerErrorHandler.Action.SKIP;
    }

    /** Whether the message gets no further retry. */
    boolean isFinal(ReceivedMessage message, int maxRetries) {
        return action == ListenerErrorHandler.Action.DEAD_LETTER || message.retries() >= maxRetries;
    }
}
