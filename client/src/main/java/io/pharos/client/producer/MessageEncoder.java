package io.pharos.client.producer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.base.Clock;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.internal.ClientProperties;
import io.pharos.client.message.Message;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.util.Optional;

/** Validates, compresses and encodes messages on the sender's thread. Thread-safe. */
final class MessageEncoder {
    /** Leaves space for the properties that brokers add when they store or retry a message. */
    private static final int MAX_PROPERTY_BYTES = MessageProperties.MAX_BYTES - 1024;

    private static final int ALMOST_A_MILLI = 999_999;

    private static final byte[] NO_PROPERTIES = {};

    private final ProducerSettings settings;
    private final Clock clock;
    private final MessageIds ids = new MessageIds(ZoneId.systemDefault());
    private final int compressionFlag;

    MessageEncoder(ProducerSettings settings, Clock clock) {
        this.settings = settings;
        this.clock = clock;
        compressionFlag = settings.bodyCompression();
    }

    EncodedMessage encode(Message message, boolean half) {
        ByteBuffer body = message.bodyBuffer();
        if (body.remaining() > settings.maxMessageBytes()) {
            throw new InvalidArgumentException(
                    "the body has " + body.remaining() + " bytes, the limit is " + settings.maxMessageBytes()
                            + "; split it, or raise maxMessageBytes and the broker's maxMessageSize");
        }
        boolean prioritized = message.priority().isPresent();
        if (prioritized && (half || isDelayed(message) || message.orderingKey().isPresent())) {
            throw new InvalidArgumentException("brokers ignore the priority of an ordered, delayed or transactional"
                    + " message; leave out one of the two");
        }
        boolean lite = message.liteTopic().isPresent();
        if (lite
                && (half
                        || prioritized
                        || isDelayed(message)
                        || message.orderingKey().isPresent())) {
            throw new InvalidArgumentException(
                    "a message of a lite topic cannot have an ordering key, a priority, a delay or a transaction; leave out one of the two");
        }
        if (message.timerName().isPresent()
                && message.delay().isEmpty()
                && message.deliveryTime().isEmpty()) {
            throw new InvalidArgumentException("a message with a timer name needs withDelay or withDeliveryTime");
        }
        int sysFlag = 0;
        if (compressionFlag != 0 && body.remaining() >= settings.compressFromBytes()) {
            byte[] compressed = BodyCodec.compress(compressionFlag, message.body());
            if (compressed.length < body.remaining()) {
                body = ByteBuffer.wrap(compressed);
                sysFlag = compressionFlag;
            }
        }
        long now = clock.wallMillis();
        int bodyBytes = body.remaining();
        MessageIds.Id id = ids.next(now);
        return new EncodedMessage(
                id,
                EncodedMessage.entryOf(body, id, properties(message, half)),
                bodyBytes,
                half ? sysFlag | SysFlag.PREPARED : sysFlag,
                now,
                half || isDelayed(message),
                prioritized,
                lite,
                message.timerName().isPresent(),
                message.properties().containsKey(TimeToLive.REQUESTED),
                hashOf(lite ? message.liteTopic() : message.orderingKey()),
                hashOf(message.timerName().or(message::idempotencyKey)));
    }

    private static long hashOf(Optional<String> key) {
        return key.isPresent() ? key.get().hashCode() : EncodedMessage.NO_HASH;
    }

    static boolean isDelayed(Message message) {
        return message.delayLevel() > 0
                || message.delay().isPresent()
                || message.deliveryTime().isPresent();
    }

    private static boolean isPlain(Message message) {
        return message.tag().isEmpty()
                && message.orderingKey().isEmpty()
                && message.keys().isEmpty()
                && message.properties().isEmpty()
                && !isDelayed(message);
    }

    private byte[] properties(Message message, boolean half) {
        if (!half && isPlain(message)) {
            return NO_PROPERTIES;
        }
        StringBuilder text = new StringBuilder(32);
        message.tag().ifPresent(tag -> MessageProperties.append(text, MessageProperties.TAGS, tag));
        message.orderingKey().ifPresent(key -> MessageProperties.append(text, ClientProperties.ORDERING_KEY, key));
        if (!message.keys().isEmpty()) {
            MessageProperties.append(text, MessageProperties.KEYS, String.join(" ", message.keys()));
        }
        if (message.delayLevel() > 0) {
            MessageProperties.append(text, MessageProperties.DELAY, Integer.toString(message.delayLevel()));
        }
        // Rounded up, so that the message is never early.
        message.delay()
                .ifPresent(delay -> MessageProperties.append(
                        text,
                        MessageProperties.TIMER_DELAY_MILLIS,
                        Long.toString(delay.plusNanos(ALMOST_A_MILLI).toMillis())));
        message.deliveryTime()
                .ifPresent(time -> MessageProperties.append(
                        text,
                        MessageProperties.TIMER_DELIVER_MILLIS,
                        Long.toString(time.plusNanos(ALMOST_A_MILLI).toEpochMilli())));
        if (half) {
            MessageProperties.append(text, MessageProperties.HALF, "true");
            MessageProperties.append(text, MessageProperties.PRODUCER_GROUP, settings.group());
        }
        message.properties().forEach((name, value) -> MessageProperties.append(text, name, value));
        byte[] bytes = text.toString().getBytes(UTF_8);
        int size = EncodedMessage.ID_PROPERTY_BYTES + bytes.length;
        if (size > MAX_PROPERTY_BYTES) {
            throw new InvalidArgumentException("tag, keys and properties have " + size + " bytes, the limit is "
                    + MAX_PROPERTY_BYTES + "; move data into the body");
        }
        return bytes;
    }
}
