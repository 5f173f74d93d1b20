package io.pharos.broker.send.dedup;

import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.Appended;
import org.jspecify.annotations.Nullable;

/**
 * The stored message that a send repeats.
 *
 * @param appended whether the slaves have it; null if another broker group has stored it
 * @param queueId in its real topic
 * @param uniqueKey null for a batched message without one
 * @param isWaiting whether it was stored as a delayed, timed or half message
 * @param dueMillis 0 unless it is a timed message
 */
record Original(
        MessageRecord record,
        @Nullable Appended appended,
        int queueId,
        @Nullable String uniqueKey,
        boolean isWaiting,
        long dueMillis) {
    /** The code of a send response. */
    int code() {
        return appended == null ? ResponseCode.SUCCESS : StoreResponses.codeOf(appended);
    }

    String messageId(Send send) {
        return appended == null
                ? MessageId.text(record.storeHost(), record.physicalOffset())
                : send.messageId(record.physicalOffset());
    }

    static Original of(MessageRecord record, @Nullable Appended appended) {
        String topic = record.topic();
        String properties = record.properties();
        boolean isWaiting = Parking.holdsWaitingMessages(topic);
        return new Original(
                record,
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
