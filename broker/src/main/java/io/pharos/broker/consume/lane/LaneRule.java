package io.pharos.broker.consume.lane;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.message.MessageProperties;
import java.util.zip.CRC32;

/**
 * Selects a lane's messages from a log offset on. The hash is part of the stored format, because it assigns stored messages.
 *
 * @param property empty if the lane takes a percentage
 * @param firstBucket the first of the lane's {@code percent} hash buckets, of 100
 * @param ordered whether the consumers need the order of each ordering key, and of each queue for messages without one
 */
record LaneRule(long since, String property, String value, int firstBucket, int percent, boolean ordered) {
    private static final int BUCKETS = 100;

    /** Spreads any number of consecutive queues evenly over the buckets. */
    private static final long QUEUE_STRIDE = 61;

    static LaneRule of(LaneSettings settings, int firstBucket, boolean ordered) {
        int equals = settings.match().indexOf('=');
        return equals < 0
                ? new LaneRule(Period.THIS_RECORD, "", "", firstBucket, settings.percent(), ordered)
                : new LaneRule(
                        Period.THIS_RECORD,
                        settings.match().substring(0, equals),
                        settings.match().substring(equals + 1),
                        0,
                        0,
                        ordered);
    }

    LaneRule from(long logOffset) {
        return new LaneRule(logOffset, property, value, firstBucket, percent, ordered);
    }

    boolean isByProperty() {
        return !property.isEmpty();
    }

    boolean selects(LaneMessage message) {
        if (isByProperty()) {
            return value.equals(message.property(property));
        }
        long bucket = hash(message) % BUCKETS;
        return bucket >= firstBucket && bucket < firstBucket + percent;
    }

    private long hash(LaneMessage message) {
        String key = message.property(PopMode.ORDERING_KEY);
        if (key.isEmpty() && ordered) {
            return message.queueId() * QUEUE_STRIDE;
        }
        key = key.isEmpty() ? message.property(MessageProperties.KEYS) : key;
        key = key.isEmpty() ? message.property(MessageProperties.UNIQUE_KEY) : key;
        CRC32 crc = new CRC32();
        crc.update((key.isEmpty() ? Long.toString(message.logOffset()) : key).getBytes(UTF_8));
        return crc.getValue();
    }

    /** Why it selects a message. */
    String reason() {
        return isByProperty() ? "it has " + property + "=" + value : "its hash is in the lane's " + percent + "%";
    }

    void write(Encoder out) {
        out.number(since)
                .text(property)
                .text(value)
                .int8(firstBucket)
                .int8(percent)
                .bool(ordered);
    }

    static LaneRule read(Decoder in) {
        return new LaneRule(in.number(), in.text(), in.text(), in.int8(), in.int8(), in.bool());
    }
}
