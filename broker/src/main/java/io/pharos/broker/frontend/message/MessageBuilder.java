package io.pharos.broker.frontend.message;

import io.pharos.broker.frontend.message.InvalidInput.Part;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the parts of a producer's message, and collects its properties. The limits are those of Apache RocketMQ's proxy.
 * Each method throws {@link InvalidInput} for a part that is invalid.
 */
public final class MessageBuilder {
    private static final int MAX_USER_PROPERTIES = 128;
    private static final int MAX_PROPERTY_BYTES = 16 * 1024;

    private final StringBuilder text = new StringBuilder(256);
    private final String topic;
    private final ByteBuffer body;
    private @Nullable String orderingKey;
    private @Nullable String idempotencyKey;
    private @Nullable String timerName;

    /** The message shares the body's bytes. */
    public MessageBuilder(String topic, ByteBuffer body, long maxBodyBytes) {
        if (!body.hasRemaining()) {
            throw new InvalidInput(Part.EMPTY_BODY, "the message body is empty");
        }
        checkBodySize(body.remaining(), maxBodyBytes);
        this.topic = topic;
        this.body = body;
    }

    /** Refuses a body by its size alone, which may be known before it has arrived. */
    public static void checkBodySize(long bytes, long maxBodyBytes) {
        if (bytes > maxBodyBytes) {
            throw new InvalidInput(
                    Part.BODY_SIZE,
                    "the body has " + bytes + " bytes, and the broker's maxMessageSize is " + maxBodyBytes);
        }
    }

    /** Adds what filters and lookups see. An empty tag is none. */
    public void addSearchable(Map<String, String> userProperties, String tag, List<String> keys) {
        if (userProperties.size() > MAX_USER_PROPERTIES) {
            throw new InvalidInput(
                    Part.PROPERTIES_SIZE, "a message may have " + MAX_USER_PROPERTIES + " user properties");
        }
        int bytes = utf8Length(tag);
        for (Map.Entry<String, String> property : userProperties.entrySet()) {
            String name = word(property.getKey(), Part.PROPERTY, "a property name");
            if (ReservedProperties.isReserved(name)) {
                throw new InvalidInput(Part.PROPERTY, "the property name " + name + " is reserved; use another");
            }
            add(name, propertyValue(name, property.getValue()));
            bytes += utf8Length(name) + utf8Length(property.getValue());
        }
        idempotencyKey = userProperties.get(Deduplication.IDEMPOTENCY_KEY);
        timerName = userProperties.get(TimerNames.PROPERTY);
        if (tag.contains("|")) {
            throw new InvalidInput(Part.TAG, "the tag must not contain '|'");
        }
        if (!tag.isEmpty()) {
            add(MessageProperties.TAGS, word(tag, Part.TAG, "the tag"));
        }
        for (String key : keys) {
            bytes += utf8Length(word(key, Part.LOOKUP_KEY, "a key"));
        }
        add(MessageProperties.KEYS, String.join(" ", keys));
        if (bytes > MAX_PROPERTY_BYTES) {
            throw new InvalidInput(
                    Part.PROPERTIES_SIZE,
                    "user properties, tag and keys have " + bytes + " bytes, and may have " + MAX_PROPERTY_BYTES);
        }
    }

    /** {@code what} is the front end's word for the key. */
    public void orderBy(String key, int maxBytes, String what) {
        if (utf8Length(key) > maxBytes) {
            throw new InvalidInput(Part.ORDERING_KEY, what + " may have " + maxBytes + " bytes");
        }
        orderingKey = word(key, Part.ORDERING_KEY, what);
        add(ReservedProperties.MESSAGE_GROUP, key);
    }

    /** The caller has checked the name. */
    public void inLiteTopic(String name) {
        orderingKey = name;
        add(LiteTopics.PROPERTY, name);
    }

    /** A time in the past means now. */
    public void deliverAt(long epochMillis) {
        add(MessageProperties.TIMER_DELIVER_MILLIS, Long.toString(Math.max(0, epochMillis)));
    }

    /** Only a priority topic accepts such a message. */
    public void prioritize(int priority) {
        if (priority < 0) {
            throw new InvalidInput(Part.OTHER, "the priority must not be negative");
        }
        add(Priorities.PROPERTY, Integer.toString(priority));
    }

    /** Adds a property that the broker interprets, unless it is empty. {@code what} names it in an error. */
    public void addSystemProperty(String name, String value, String what) {
        add(name, plain(value, Part.OTHER, what));
    }

    /** To be called once. */
    public PreparedMessage build(String id, MessageKind kind, int sysFlag, long bornMillis) {
        if (timerName != null) {
            String problem = kind == MessageKind.DELAY
                    ? TimerNames.problem(timerName)
                    : "a message with a timer name needs a delay or a delivery time";
            if (problem != null) {
                throw new InvalidInput(Part.PROPERTY, problem);
            }
        }
        add(MessageProperties.UNIQUE_KEY, word(id, Part.ID, "the message id"));
        return new PreparedMessage(
                topic, id, kind, orderingKey, idempotencyKey, text.toString(), sysFlag, bornMillis, body);
    }

    private void add(String name, String value) {
        if (!value.isEmpty()) {
            MessageProperties.append(text, name, value);
        }
    }

    private static String word(String text, Part part, String what) {
        if (text.isBlank()) {
            throw new InvalidInput(part, what + " must not be blank");
        }
        return plain(text, part, what);
    }

    /** The Java clients store such values, and a worker may send on what it has received. */
    private static String propertyValue(String name, String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isControl(text.charAt(i)) && "\t\n\r".indexOf(text.charAt(i)) < 0) {
                throw new InvalidInput(
                        Part.PROPERTY,
                        "the value of the property " + Quoted.bounded(name)
                                + " must not contain control characters other than tabs and line breaks");
            }
        }
        return text;
    }

    private static boolean isControl(char character) {
        return character < ' ' || character == 0x7F;
    }

    private static String plain(String text, Part part, String what) {
        for (int i = 0; i < text.length(); i++) {
            if (isControl(text.charAt(i))) {
                throw new InvalidInput(part, what + " must not contain control characters");
            }
        }
        return text;
    }

    private static int utf8Length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
