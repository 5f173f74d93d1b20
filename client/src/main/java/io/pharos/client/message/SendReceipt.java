package io.pharos.client.message;

import io.pharos.protocol.broker.MessageQueue;

/**
 * A broker's acknowledgement of one message.
 *
 * @param messageId the unique key, which stays the same over retries and redeliveries
 * @param queue where the message is stored
 * @param queueOffset its offset there; -1 for a delayed message, which gets its offset when it is due
 */
public record SendReceipt(String messageId, MessageQueue queue, long queueOffset) {}
