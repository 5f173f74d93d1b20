package io.pharos.broker.consume.lane;

import static java.util.Objects.requireNonNullElse;

import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;

/** What decides the lane of a stored message. */
record LaneMessage(long logOffset, int queueId, long queueOffset, String properties) {
    static LaneMessage of(MessageRecord record) {
        return new LaneMessage(record.physicalOffset(), record.queueId(), record.queueOffset(), record.properties());
    }

    /** Empty if the message lacks it. */
    String property(String name) {
        return requireNonNullElse(MessageProperties.get(properties, name), "");
    }
}
