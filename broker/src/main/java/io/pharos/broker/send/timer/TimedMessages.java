package io.pharos.broker.send.timer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The records of timed messages. Source of the properties: Apache RocketMQ's {@code HookUtils}. */
final class TimedMessages {
    /** Clients recognize the refusal of a timer by this start of its remark. */
    static final String ILLEGAL = "the timer message is illegal: ";

    /** Set in the ids of Apache RocketMQ's timers, and in no commit log offset. */
    static final long APACHE_ID = 1L << 55;

    /** Apache RocketMQ rounds due times down by at most this, its largest {@code timerPrecisionMs}. */
    private static final long APACHE_ROUNDING_MILLIS = 1_000;

    private static final long FNV_PRIME = 0x100000001B3L;

    /** Leaves low bits free for messages that share topic, unique key and second. */
    private static final long HASH_MASK = (APACHE_ID - 1) & ~0xFL;

    private TimedMessages() {}

    /**
     * The time that properties request; 0 if they request none.
     *
     * @throws RequestFailed if a property is not a number
     */
    static long requestedMillis(String properties, long nowMillis) {
        // A consumed message that is sent again still has its relative delay, which has already passed.
        if (MessageProperties.get(properties, MessageProperties.TIMER_DUE) == null) {
            Long seconds = number(properties, MessageProperties.TIMER_DELAY_SECONDS);
            Long millis = seconds == null
                    ? number(properties, MessageProperties.TIMER_DELAY_MILLIS)
                    : (Long) TimeUnit.SECONDS.toMillis(seconds);
            if (millis != null) {
                return nowMillis + Math.max(0, Math.min(millis, Long.MAX_VALUE - nowMillis));
            }
        }
        return Objects.requireNonNullElse(number(properties, MessageProperties.TIMER_DELIVER_MILLIS), 0L);
    }

    private static @Nullable Long number(String properties, String name) {
        String text = MessageProperties.get(properties, name);
        try {
            return text == null ? null : Long.valueOf(text);
        } catch (NumberFormatException malformed) {
            throw illegal(name + " is " + Quoted.bounded(String.valueOf(text)) + "; use a whole number");
        }
    }

    static RequestFailed illegal(String reason) {
        return new RequestFailed(ResponseCode.MESSAGE_ILLEGAL, ILLEGAL + reason);
    }

    /** The record in which a message waits. */
    static Message park(Message message, long dueMillis) {
        Map<String, String> properties = MessageProperties.parse(message.properties());
        TimerName.retire(properties);
        return park(message, properties, dueMillis);
    }

    /** The record in which a message waits under its name. */
    static Message parkNamed(Message message, long dueMillis) {
        Map<String, String> properties = MessageProperties.parse(message.properties());
        properties.put(
                TimerNames.ARRIVAL, properties.containsKey(TimerNames.ARRIVAL) ? TimerName.COPIED : TimerName.SENT);
        return park(message, properties, dueMillis);
    }

    private static Message park(Message message, Map<String, String> properties, long dueMillis) {
        properties.put(MessageProperties.TIMER_DUE, Long.toString(dueMillis));
        return Parking.park(message, TimerFormat.TOPIC, properties);
    }

    /** The key of a timer that Apache RocketMQ has stored. Its recall and its delivered copy give the same key. */
    static TimerKey apacheKey(long storedDueMillis, String topic, String uniqueKey) {
        long hash = 0;
        for (byte value : (topic + "+" + uniqueKey).getBytes(UTF_8)) {
            hash = (hash ^ (value & 0xFF)) * FNV_PRIME;
        }
        return new TimerKey(storedDueMillis + APACHE_ROUNDING_MILLIS, APACHE_ID | ((hash << 4) & HASH_MASK));
    }

    /** The record in a payload; null if it is corrupt. */
    static @Nullable MessageRecord decode(byte @Nullable [] payload) {
        MessageRecord record = payload == null ? null : MessageRecord.at(ByteBuffer.wrap(payload), 0, payload.length);
        // The copy has its own checksum, but the commit log may have been corrupt when it was made.
        return record != null && record.bodyIsIntact() ? record : null;
    }

    /** A property of a record; empty if it is absent. */
    static String property(MessageRecord record, String name) {
        return Objects.requireNonNullElse(MessageProperties.get(record.properties(), name), "");
    }
}
