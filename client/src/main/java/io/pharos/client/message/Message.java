package io.pharos.client.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.internal.Arguments;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** A message to send. Immutable: each {@code with} method returns a copy. Invalid values throw {@link InvalidArgumentException}. */
public final class Message {
    private static final Duration MAX_DELAY = Duration.ofDays(3_653);
    private static final Duration MAX_TIME_TO_LIVE = Duration.ofMillis(TimeToLive.MAX_MILLIS);
    private static final Instant MAX_TIME = Instant.parse("+10000-01-01T00:00:00Z");

    private final String topic;
    private final byte[] body;
    private final @Nullable String tag;
    private final List<String> keys;
    private final Map<String, String> properties;
    private final Origin origin;
    private final Timing timing;

    /** The ordering key, and the received message that this one continues. {@code inheritedKey} is the key of that source. */
    private record Origin(
            @Nullable String ownKey,
            @Nullable String inheritedKey,
            @Nullable String sourceId) {
        static final Origin NONE = new Origin(null, null, null);
    }

    /** At most one member is set. */
    private record Timing(
            int level, @Nullable Duration delay, @Nullable Instant time) {
        static final Timing NOW = new Timing(0, null, null);
    }

    private Message(
            String topic,
            byte[] body,
            @Nullable String tag,
            List<String> keys,
            Map<String, String> properties,
            Origin origin,
            Timing timing) {
        this.topic = topic;
        this.body = body;
        this.tag = tag;
        this.keys = keys;
        this.properties = properties;
        this.origin = origin;
        this.timing = timing;
    }

    /** A message with a copy of the bytes as its body. */
    public static Message of(String topic, byte[] body) {
        return owning(topic, body.clone());
    }

    /** A message with a UTF-8 body. */
    public static Message of(String topic, String body) {
        return owning(topic, body.getBytes(UTF_8));
    }

    private static Message owning(String topic, byte[] body) {
        Arguments.require(body.length > 0, "the body is empty, which brokers reject; send at least one byte");
        return new Message(Arguments.topic(topic), body, null, List.of(), Map.of(), Origin.NONE, Timing.NOW);
    }

    /** Sets the tag that consumers filter by. */
    public Message withTag(String value) {
        checkText("tag", value);
        Arguments.require(
                !value.contains("||") && value.equals(value.trim()),
                "no subscription can match a tag with '||' or surrounding spaces; remove them");
        return new Message(topic, body, value, keys, properties, origin, timing);
    }

    /** Sets the keys that the message can be looked up by. They do not affect order. */
    public Message withKeys(String... values) {
        for (String key : values) {
            checkText("key", key);
            Arguments.require(
                    key.indexOf(' ') < 0,
                    "a key cannot contain a space, which separates keys; pass several keys instead");
        }
        return new Message(topic, body, tag, List.of(values), properties, origin, timing);
    }

    /** Adds or replaces an application property. */
    public Message withProperty(String name, String value) {
        checkText("property name", name);
        checkText("property value", value);
        if (SystemProperties.NAMES.contains(name)) {
            throw new InvalidArgumentException("property [" + name + "] is reserved by RocketMQ; choose another name");
        }
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.put(name, value);
        return new Message(topic, body, tag, keys, Collections.unmodifiableMap(all), origin, timing);
    }

    /**
     * Adds the application properties and the ordering key of a received message, and keeps those that this message has.
     * It leaves out the idempotency key, which would make this message a duplicate, and also the priority and the failure
     * cause. A priority or a lite topic of this message replaces that ordering key. It also sets {@link #withSourceId}.
     */
    public Message withPropertiesOf(ReceivedMessage source) {
        Message copy = this;
        for (Map.Entry<String, String> property : source.properties().entrySet()) {
            String name = property.getKey();
            if (!SystemProperties.NOT_INHERITED.contains(name) && !properties.containsKey(name)) {
                copy = copy.withProperty(name, property.getValue());
            }
        }
        String key = source.orderingKey().orElse(origin.inheritedKey);
        return new Message(
                topic, body, tag, keys, copy.properties, new Origin(origin.ownKey, key, source.messageId()), timing);
    }

    /**
     * Names the received message that this one continues. Sent from a listener, it inherits the trace and the
     * {@code inheritProperties} of that message if it is in the current call, and never those of another. The id is not sent.
     */
    public Message withSourceId(String messageId) {
        return new Message(
                topic, body, tag, keys, properties, new Origin(origin.ownKey, origin.inheritedKey, messageId), timing);
    }

    /**
     * Messages of one producer with the same ordering key go to one queue, in the order of the send calls. A transactional
     * message counts as sent at its commit, and a delayed one when it is due.
     */
    public Message withOrderingKey(String value) {
        checkText("ordering key", value);
        return new Message(topic, body, tag, keys, properties, new Origin(value, null, origin.sourceId), timing);
    }

    /**
     * Identifies the message for a topic with a deduplication window, which stores it once however often the application sends
     * it. All producers send one key to the same broker group; an ordering key takes precedence.
     *
     * @param value at most 256 bytes in UTF-8
     */
    public Message withIdempotencyKey(String value) {
        checkText("idempotency key", value);
        Arguments.require(
                !Deduplication.isTooLong(value),
                "an idempotency key has at most " + Deduplication.MAX_ID_BYTES + " bytes; use a digest of it");
        return withProperty(Deduplication.IDEMPOTENCY_KEY, value);
    }

    /**
     * On a topic with {@code message.type=PRIORITY}, pop consumers receive a higher priority first. A value beyond the topic's
     * queues counts as the highest. The message cannot also be ordered, delayed or transactional.
     */
    public Message withPriority(int priority) {
        Arguments.inRange("priority", priority, 0, Integer.MAX_VALUE);
        return withProperty(Priorities.PROPERTY, Integer.toString(priority));
    }

    /**
     * Adds it to a lite topic of a topic with {@code message.type=LITE}. The name has 1 to 64 letters, digits, {@code -} and
     * {@code _}. Messages of one producer and name keep the order of the send calls.
     */
    public Message withLiteTopic(String name) {
        return withProperty(LiteTopics.PROPERTY, Arguments.liteTopic(name));
    }

    /**
     * No consumer receives the message once it has been visible for this long. The topic needs a {@code message.ttl} that is at least as
     * long, or else the send fails. The time is rounded up to milliseconds.
     */
    public Message withTimeToLive(Duration time) {
        Arguments.require(
                !time.isNegative() && !time.isZero() && time.compareTo(MAX_TIME_TO_LIVE) <= 0,
                "the time to live must be positive, and at most 365 days");
        return withProperty(
                TimeToLive.REQUESTED,
                Long.toString(time.plusMillis(1).minusNanos(1).toMillis()));
    }

    /** Delays delivery by one of the broker's levels: by default 1 (1 s) to 18 (2 h). 0 means no delay. */
    public Message withDelayLevel(int level) {
        Arguments.inRange("delay level", level, 0, Integer.MAX_VALUE);
        return new Message(topic, body, tag, keys, properties, origin, new Timing(level, null, null));
    }

    /** Delays delivery by any time up to the broker's {@code timerMaxDelaySec}. Replaces a delay level or a delivery time. */
    public Message withDelay(Duration delay) {
        Arguments.require(
                !delay.isNegative() && delay.compareTo(MAX_DELAY) <= 0, "the delay must be between 0 and 10 years");
        return new Message(topic, body, tag, keys, properties, origin, new Timing(0, delay, null));
    }

    /** Delivers at a time on the broker's clock; at once if it has passed. Replaces a delay level or a delay. */
    public Message withDeliveryTime(Instant time) {
        Arguments.require(
                !time.isBefore(Instant.EPOCH) && time.isBefore(MAX_TIME),
                "the delivery time must be in the years 1970 to 9999");
        return new Message(topic, body, tag, keys, properties, origin, new Timing(0, null, time));
    }

    /**
     * Names the timer of a message with a delay or a delivery time. The message replaces the pending timer that has this name in
     * its topic and broker group, and {@code Producer.cancelTimer} cancels it. All producers send one name to the same
     * broker group; an ordering key takes precedence. It cannot be transactional.
     *
     * @param name at most 256 bytes in UTF-8, without control characters
     */
    public Message withTimerName(String name) {
        String problem = TimerNames.problem(name);
        Arguments.require(problem == null, String.valueOf(problem));
        return withProperty(TimerNames.PROPERTY, name);
    }

    /** The topic, without a namespace. */
    public String topic() {
        return topic;
    }

    /** A copy of the body. */
    public byte[] body() {
        return body.clone();
    }

    /** A read-only view of the body. */
    public ByteBuffer bodyBuffer() {
        return ByteBuffer.wrap(body).asReadOnlyBuffer();
    }

    /** The tag, by which consumers can filter. */
    public Optional<String> tag() {
        return Optional.ofNullable(tag);
    }

    /** The search keys, as an unmodifiable list. */
    public List<String> keys() {
        return keys;
    }

    /** The properties, as an unmodifiable map. It includes those that carry the idempotency key, priority, lite topic and timer name. */
    public Map<String, String> properties() {
        return properties;
    }

    /** The key that selects the queue, so that messages with the same key stay in order. */
    public Optional<String> orderingKey() {
        boolean inherits = origin.ownKey == null
                && origin.inheritedKey != null
                && priority().isEmpty()
                && liteTopic().isEmpty();
        return Optional.ofNullable(inherits ? origin.inheritedKey : origin.ownKey);
    }

    /** The id of the received message that this one continues. */
    public Optional<String> sourceId() {
        return Optional.ofNullable(origin.sourceId);
    }

    /** The key by which a deduplicated topic detects a repeat. */
    public Optional<String> idempotencyKey() {
        return Optional.ofNullable(properties.get(Deduplication.IDEMPOTENCY_KEY));
    }

    /** The priority for a priority topic. */
    public OptionalInt priority() {
        int priority = Priorities.parse(properties.get(Priorities.PROPERTY));
        return priority == Priorities.NONE ? OptionalInt.empty() : OptionalInt.of(priority);
    }

    /** The lite topic within {@link #topic()}. */
    public Optional<String> liteTopic() {
        return Optional.ofNullable(properties.get(LiteTopics.PROPERTY));
    }

    /** The message's own time to live. Without one, that of its topic applies. */
    public Optional<Duration> timeToLive() {
        long millis = TimeToLive.number(properties.get(TimeToLive.REQUESTED));
        return millis > 0 ? Optional.of(Duration.ofMillis(millis)) : Optional.empty();
    }

    /** The broker's delay level, or 0 if none is set. */
    public int delayLevel() {
        return timing.level;
    }

    /** The delay before delivery, if it was set as a duration. */
    public Optional<Duration> delay() {
        return Optional.ofNullable(timing.delay);
    }

    /** The time of delivery, if it was set as an instant. */
    public Optional<Instant> deliveryTime() {
        return Optional.ofNullable(timing.time);
    }

    /** The name by which its timer can be replaced and cancelled. */
    public Optional<String> timerName() {
        return Optional.ofNullable(properties.get(TimerNames.PROPERTY));
    }

    @Override
    public String toString() {
        return "Message[topic=" + topic + ", bodyBytes=" + body.length + "]";
    }

    private static void checkText(String what, String text) {
        if (text.isEmpty()) {
            throw new InvalidArgumentException("an empty " + what + " cannot be stored; leave it out");
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) <= MessageProperties.END) {
                throw new InvalidArgumentException(what + " [" + Quoted.bounded(text)
                        + "] contains U+0000, U+0001 or U+0002, which the wire format reserves; encode it first");
            }
        }
    }
}
