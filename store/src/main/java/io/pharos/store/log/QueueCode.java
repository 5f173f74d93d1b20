package io.pharos.store.log;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageProperties;

/**
 * The last field of a consume queue entry: the hash of the message's tags, or its due time.
 *
 * @param waitingMillis the delay from the store time to the due time; negative for a message without a delay
 */
public record QueueCode(long tagsCode, long waitingMillis) {
    public static QueueCode of(String topic, String properties, DelayLevels delays) {
        return new QueueCode(
                MessageProperties.tagsCode(MessageProperties.get(properties, MessageProperties.TAGS)),
                delays.waitingMillis(topic, properties));
    }

    /** Returns the code for a message with the given store time, in milliseconds since 1970. */
    public long at(long storeMillis) {
        return waitingMillis < 0 ? tagsCode : storeMillis + waitingMillis;
    }
}
