package io.pharos.broker.dedup.internal;

import io.pharos.broker.message.internal.TimerFormat;
import io.pharos.broker.topic.internal.parking.Parking;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.Appended;
import org.jspecify.annotations.Nullable;

/**
 * The stored message that a send repeats.
 *
 * @param appended where its record is, and whether the slaves have it
 * @param queueId in its real topic
 * @param uniqueKey null for a batched message without one
 * @param isWaiting whether it was stored as a delayed, timed or half message
 * @param dueMillis 0 unless it is a timed message
 */
public record Original(
        Appended appended, int queueId, @Nullable String uniqueKey, boolean isWaiting, long dueMillis) {

    static Original of(MessageRecord record, Appended appended) {
        String topic = record.topic();
        String properties = record.properties();
        boolean isWaiting = Parking.holdsWaitingMessages(topic);
        return new Original(
                appended,
                isWaiting
                        ? (int) Parking.number(MessageProperties.get(properties, MessageProperties.REAL_QUEUE), 0)
                        : record.queueId(),
                MessageProperties.get(properties, MessageProperties.UNIQUE_KEY),
                isWaiting,
                topic.equals(TimerFormat.TOPIC)
                        ? Parking.number(MessageProperties.get(properties, MessageProperties.TIMER_DUE), 0)
                        : 0);
    }
}
