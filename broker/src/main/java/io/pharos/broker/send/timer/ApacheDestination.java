package io.pharos.broker.send.timer;

import io.pharos.protocol.message.MessageRecord;

/** Where a timed message must be delivered, so that its consumers get it from Apache RocketMQ. */
@FunctionalInterface
public interface ApacheDestination {
    /** Returns the topic, which exists. {@code topic} is the one that the record waits for. May block. */
    String of(String topic, MessageRecord record);
}
