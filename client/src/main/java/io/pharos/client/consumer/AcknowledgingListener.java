package io.pharos.client.consumer;

import io.pharos.client.message.ReceivedMessage;
import java.util.List;

/** Processes messages whose work may end after the call, for example on another thread. */
@FunctionalInterface
public interface AcknowledgingListener {
    /**
     * Returning does not acknowledge the messages. Throwing fails them, even after an acknowledgment. A
     * {@code RejectedExecutionException} means that an executor is full: the call is repeated shortly, and uses no retry.
     *
     * @param messages unmodifiable, and never empty
     */
    void onMessages(List<ReceivedMessage> messages, Acknowledgment acknowledgment) throws Exception;
}
