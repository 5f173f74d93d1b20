package io.pharos.broker.send.transaction;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.message.MessageProperties;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * What the broker keeps in memory of a half message.
 *
 * @param position where it is stored
 * @param immunityMillis the message's own time before the first check; negative if it has none
 */
record Half(String id, String group, String topic, Position position, long storeMillis, long immunityMillis) {
    private static final long MAX_IMMUNITY_SECONDS = Integer.MAX_VALUE;

    /**
     * The offsets of a half message.
     *
     * @param firstQueueOffset differs from {@code queueOffset} if Apache RocketMQ has appended the message again
     * @param opOffset the end of the op topic when the message was stored
     */
    record Position(long physicalOffset, long queueOffset, long firstQueueOffset, long opOffset) {}

    /** Transactions share their group and topic names, which can be larger than all their other fields. */
    Half {
        group = group.intern();
        topic = topic.intern();
    }

    static Half of(String properties, Position position, long storeMillis) {
        long immunity = Parking.number(MessageProperties.get(properties, MessageProperties.CHECK_IMMUNITY_SECONDS), -1);
        return new Half(
                Objects.requireNonNullElseGet(
                        MessageProperties.get(properties, MessageProperties.UNIQUE_KEY),
                        () -> Long.toString(position.physicalOffset)),
                Objects.requireNonNullElse(MessageProperties.get(properties, MessageProperties.PRODUCER_GROUP), ""),
                Objects.requireNonNullElse(MessageProperties.get(properties, MessageProperties.REAL_TOPIC), ""),
                position,
                storeMillis,
                immunity < 0 ? -1 : TimeUnit.SECONDS.toMillis(Math.min(immunity, MAX_IMMUNITY_SECONDS)));
    }

    long physicalOffset() {
        return position.physicalOffset;
    }

    long queueOffset() {
        return position.queueOffset;
    }

    boolean isReappended() {
        return position.firstQueueOffset != position.queueOffset;
    }

    void write(Encoder out) {
        out.utf(id);
        out.utf(group);
        out.utf(topic);
        out.int64(position.physicalOffset);
        out.int64(position.queueOffset);
        out.int64(position.firstQueueOffset);
        out.int64(position.opOffset);
        out.int64(storeMillis);
        out.int64(immunityMillis);
    }

    static Half read(Decoder in) {
        return new Half(
                in.utf(),
                in.utf(),
                in.utf(),
                new Position(in.int64(), in.int64(), in.int64(), in.int64()),
                in.int64(),
                in.int64());
    }
}
