package io.pharos.store.internal.log;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageProperties;

/**
 * What a queue holds of a message beside its place: the hash of its tags, or when it is due.
 *
 * @param waitingMillis from when it is stored until it is due; negative for a message that does not wait
 */
public record QueueCode(long tagsCode, long waitingMillis) {
    public static QueueCode of(String topic, String properties, DelayLevels delays) {
        return new QueueCode(
                MessageProperties.tagsCode(MessageProperties.get(properties, MessageProperties.TAGS)),
                delays.waitingMillis(topic, properties));
    }

    /** For a message that is stored at a time, milliseconds since 1970. */
    public long at(long storeMillis) {
        return waitingMillis < 0 ? tagsCode : storeMillis + waitingMillis;
    }
}
