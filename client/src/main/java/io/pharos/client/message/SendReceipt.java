package io.pharos.client.message;

import io.pharos.protocol.broker.MessageQueue;
import org.jspecify.annotations.Nullable;

/**
 * A broker's acknowledgement of one message.
 *
 * @param messageId the unique key, which stays the same over retries and redeliveries
 * @param queue where the message is stored
 * @param queueOffset its offset there; -1 for a delayed or transactional message, which gets its offset later
 * @param recallHandle cancels a timed message, see {@code Producer.recall}; null for other messages
 */
public record SendReceipt(
        String messageId,
        MessageQueue queue,
        long queueOffset,
        @Nullable String recallHandle) {
    /** A receipt without a recall handle. */
    public SendReceipt(String messageId, MessageQueue queue, long queueOffset) {
        this(messageId, queue, queueOffset, null);
    }
}
