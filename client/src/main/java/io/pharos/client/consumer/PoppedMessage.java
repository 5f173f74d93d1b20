package io.pharos.client.consumer;

import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.PopReceipt;

/** A message that a {@link PopConsumer} holds until it is acknowledged, or its invisible time ends. Thread-safe. */
public final class PoppedMessage {
    private final PulledMessage message;
    private final String wireTopic;
    private final boolean allowsBatchAck;
    private final boolean isLastAttempt;
    private volatile PopReceipt receipt;

    PoppedMessage(
            PulledMessage message,
            String wireTopic,
            PopReceipt receipt,
            boolean allowsBatchAck,
            boolean isLastAttempt) {
        this.isLastAttempt = isLastAttempt;
        this.allowsBatchAck = allowsBatchAck;
        this.message = message;
        this.wireTopic = wireTopic;
        this.receipt = receipt;
    }

    /** The content of the message. */
    public ReceivedMessage message() {
        return message;
    }

    PulledMessage pulled() {
        return message;
    }

    String wireTopic() {
        return wireTopic;
    }

    /** Whether its broker reports an invalid receipt in a batch of acknowledgments. */
    boolean allowsBatchAck() {
        return allowsBatchAck;
    }

    /** Whether its broker has said that the group does not retry it again. */
    boolean isLastAttempt() {
        return isLastAttempt;
    }

    PopReceipt receipt() {
        return receipt;
    }

    void renew(PopReceipt next) {
        receipt = next;
    }

    @Override
    public String toString() {
        return message.toString();
    }
}
