package io.pharos.spring.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.spring.MessageConversionException;
import io.pharos.spring.PharosHeaders;
import java.net.URI;
import java.time.Duration;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.springframework.messaging.MessageHeaders;
import org.springframework.util.Assert;
import org.springframework.util.MimeType;

/** Maps between the headers of Spring's messages and the properties of Pharos's. */
public final class HeaderMapping {
    private static final Map<String, Function<ReceivedMessage, Optional<?>>> RECEIVED = Map.ofEntries(
            Map.entry(PharosHeaders.TAG, ReceivedMessage::tag),
            Map.entry(PharosHeaders.KEYS, message -> Optional.of(message.keys())),
            Map.entry(PharosHeaders.ORDERING_KEY, ReceivedMessage::orderingKey),
            Map.entry(PharosHeaders.RECEIVED_TOPIC, message -> Optional.of(message.topic())),
            Map.entry(PharosHeaders.RECEIVED_MESSAGE_ID, message -> Optional.of(message.messageId())),
            Map.entry(PharosHeaders.RECEIVED_IDEMPOTENCY_KEY, ReceivedMessage::idempotencyKey),
            Map.entry(PharosHeaders.RECEIVED_QUEUE, message -> Optional.of(message.queue())),
            Map.entry(PharosHeaders.RECEIVED_OFFSET, message -> Optional.of(message.queueOffset())),
            Map.entry(PharosHeaders.RECEIVED_RETRIES, message -> Optional.of(message.retries())),
            Map.entry(PharosHeaders.RECEIVED_BORN_TIME, message -> Optional.of(message.bornTime())),
            Map.entry(PharosHeaders.RECEIVED_TIMER_NAME, ReceivedMessage::timerName));

    /** As properties, a forwarding listener would act on them. */
    private static final Set<String> SENDER_ONLY = Set.of(
            PharosHeaders.IDEMPOTENCY_KEY, PharosHeaders.DELAY, PharosHeaders.TIMER_NAME, PharosHeaders.TIME_TO_LIVE);

    private static final Set<String> NOT_SENT = Set.of(
            MessageHeaders.ID,
            MessageHeaders.TIMESTAMP,
            MessageHeaders.REPLY_CHANNEL,
            MessageHeaders.ERROR_CHANNEL,
            ReceivedMessage.FAILURE_CAUSE);

    private HeaderMapping() {}

    /** Reads one header. */
    public static Function<ReceivedMessage, Optional<?>> reader(String name) {
        Assert.isTrue(!SENDER_ONLY.contains(name), "only senders have the header [" + name + "]; see PharosHeaders");
        if (name.equals(MessageHeaders.ID) || name.equals(MessageHeaders.TIMESTAMP)) {
            // Spring gives every message these two.
            return message -> Optional.ofNullable(of(message).get(name));
        }
        return RECEIVED.getOrDefault(name, message -> message.property(name));
    }

    public static MessageHeaders of(ReceivedMessage message) {
        Map<String, Object> headers = new HashMap<>(message.properties());
        // A property cannot pose as one of our headers.
        headers.keySet().removeAll(RECEIVED.keySet());
        headers.keySet().removeAll(SENDER_ONLY);
        RECEIVED.forEach((name, reader) -> reader.apply(message).ifPresent(value -> headers.put(name, value)));
        return new MessageHeaders(headers);
    }

    /** Returns the message with these headers. */
    public static Message addTo(Message message, MessageHeaders headers) {
        Message result = message;
        for (Map.Entry<String, Object> header : headers.entrySet()) {
            if (header.getValue() != null) {
                result = add(result, header.getKey(), header.getValue());
            }
        }
        return result;
    }

    private static Message add(Message message, String name, Object value) {
        return switch (name) {
            case PharosHeaders.TAG -> message.withTag(text(name, value));
            case PharosHeaders.KEYS ->
                message.withKeys((value instanceof Collection<?> keys ? keys : List.of(value))
                        .stream().map(key -> text(name, key)).toArray(String[]::new));
            case PharosHeaders.ORDERING_KEY -> message.withOrderingKey(text(name, value));
            case PharosHeaders.IDEMPOTENCY_KEY -> message.withIdempotencyKey(text(name, value));
            case PharosHeaders.TIMER_NAME -> message.withTimerName(text(name, value));
            case PharosHeaders.RECEIVED_MESSAGE_ID -> message.withSourceId(value.toString());
            case PharosHeaders.DELAY -> message.withDelay(duration(name, value));
            case PharosHeaders.TIME_TO_LIVE -> message.withTimeToLive(duration(name, value));
            default ->
                RECEIVED.containsKey(name) || NOT_SENT.contains(name)
                        ? message
                        : message.withProperty(name, text(name, value));
        };
    }

    private static Duration duration(String name, Object value) {
        if (value instanceof Duration duration) {
            return duration;
        }
        throw unwritable(name, value, "a Duration");
    }

    private static String text(String name, Object value) {
        if (value instanceof Enum<?> constant) {
            return constant.name();
        }
        if (value instanceof byte[] bytes) {
            return utf8(name, bytes);
        }
        if (value instanceof CharSequence
                || value instanceof Character
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof UUID
                || value instanceof TemporalAccessor
                || value instanceof TemporalAmount
                || value instanceof URI
                || value instanceof MimeType) {
            return value.toString();
        }
        throw unwritable(name, value, "text, a number, a boolean, an enum, a UUID, a URI or a java.time value");
    }

    /** A property is text, in which the wire format reserves three characters. */
    private static String utf8(String name, byte[] bytes) {
        String text = new String(bytes, UTF_8);
        if (!Arrays.equals(text.getBytes(UTF_8), bytes) || text.chars().anyMatch(c -> c <= MessageProperties.END)) {
            throw unwritable(name, bytes, "the bytes of UTF-8 text, or encode binary data as Base64");
        }
        return text;
    }

    private static MessageConversionException unwritable(String name, Object value, String allowed) {
        return new MessageConversionException(
                "the header [" + name + "] is a " + value.getClass().getTypeName() + "; use " + allowed, null);
    }
}
