package io.pharos.client.consumer;

import io.pharos.client.message.ReceivedMessage;

/** Processes messages on the consumer's threads. */
@FunctionalInterface
public interface MessageListener {
    /** Returning acknowledges the message; throwing has it retried. A {@link RetryAfterException} sets the delay. */
    void onMessage(ReceivedMessage message) throws Exception;
}
