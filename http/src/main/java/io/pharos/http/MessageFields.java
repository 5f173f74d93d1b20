package io.pharos.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpHeaders;
import io.pharos.base.internal.DurationText;
import io.pharos.broker.frontend.message.InvalidInput;
import io.pharos.broker.frontend.message.MessageBuilder;
import io.pharos.broker.frontend.message.MessageKind;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.broker.frontend.message.ReservedProperties;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageProperties;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A message as a client has given it, in headers or in JSON. Both forms pass the same checks in {@link #prepare}. */
final class MessageFields {
    static final List<String> FIELDS = List.of(
            "text",
            "base64",
            "key",
            "tag",
            "properties",
            "priority",
            "delay",
            "deliverAt",
            "timerName",
            "ttl",
            "idempotencyKey",
            "lookupKeys");

    static final List<String> HEADERS = List.of(
            "Pharos-Key",
            "Pharos-Tag",
            "Pharos-Properties",
            "Pharos-Priority",
            "Pharos-Delay",
            "Pharos-Deliver-At",
            "Pharos-Timer-Name",
            "Pharos-TTL",
            "Idempotency-Key",
            "Pharos-Lookup-Keys");

    /** The headers that become properties of the same name. */
    static final List<String> PROPERTY_HEADERS = List.of("Content-Type", "traceparent", "tracestate", "baggage");

    private static final String OWN_PREFIX = "Pharos-";

    /** The attributes of a CloudEvent in binary mode. They become properties too. */
    private static final String CLOUD_EVENT_PREFIX = "ce-";

    private static final int MAX_KEY_BYTES = 1_024;
    private static final int ALMOST_A_MILLI = 999_999;

    /** Also accepts the offsets +08 and +0800, as databases and strftime write them. */
    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .parseLenient()
            .appendOffset("+HH", "Z")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    private @Nullable ByteBuffer body;
    private @Nullable String key;
    private @Nullable String tag;
    private Map<String, String> properties = new LinkedHashMap<>();
    private @Nullable Integer priority;
    private @Nullable String delay;
    private @Nullable String deliverAt;
    private @Nullable String timerName;
    private @Nullable String ttl;
    private @Nullable String idempotencyKey;
    private List<String> lookupKeys = List.of();

    private MessageFields() {}

    /** Reads one entry of a batch. */
    static MessageFields read(JsonBody json) throws IOException {
        MessageFields message = new MessageFields();
        json.object(FIELDS, name -> {
            switch (name) {
                case "key" -> message.key = json.string();
                case "tag" -> message.tag = json.string();
                case "properties" -> message.properties = json.strings();
                case "priority" -> message.priority = json.number(0, Integer.MAX_VALUE);
                case "delay" -> message.delay = json.string();
                case "deliverAt" -> message.deliverAt = json.string();
                case "ttl" -> message.ttl = json.string();
                case "timerName" -> message.timerName = json.string();
                case "idempotencyKey" -> message.idempotencyKey = json.string();
                case "lookupKeys" -> message.lookupKeys = json.list(JsonBody::string);
                default -> message.readBody(name, json);
            }
        });
        return message;
    }

    private void readBody(String field, JsonBody json) throws IOException {
        if (body != null) {
            throw json.invalid("is a second body; give either text or base64");
        }
        String value = json.string();
        try {
            body = ByteBuffer.wrap(
                    field.equals("text")
                            ? value.getBytes(UTF_8)
                            : Base64.getDecoder().decode(value));
        } catch (IllegalArgumentException malformed) {
            throw json.invalid("is not Base64 with + and /, and without line breaks");
        }
    }

    /** The message of a single send. */
    static MessageFields of(HttpHeaders headers, ByteBuffer body) {
        MessageFields message = new MessageFields();
        message.body = body;
        message.key = header(headers, "Pharos-Key");
        message.tag = header(headers, "Pharos-Tag");
        message.delay = header(headers, "Pharos-Delay");
        message.deliverAt = header(headers, "Pharos-Deliver-At");
        message.ttl = header(headers, "Pharos-TTL");
        message.timerName = header(headers, "Pharos-Timer-Name");
        message.idempotencyKey = header(headers, "Idempotency-Key");
        String lookupKeys = header(headers, "Pharos-Lookup-Keys");
        if (lookupKeys != null) {
            message.lookupKeys = List.of(lookupKeys.strip().split(" +", -1));
        }
        String priority = header(headers, "Pharos-Priority");
        if (priority != null) {
            if (!priority.matches("\\d{1,9}")) {
                throw ProblemCode.INVALID_REQUEST.because("the header Pharos-Priority must be a whole number from 0");
            }
            message.priority = Integer.valueOf(priority);
        }
        String properties = header(headers, "Pharos-Properties");
        if (properties != null) {
            message.properties = readProperties(properties);
        }
        List<String> names = new ArrayList<>(PROPERTY_HEADERS);
        for (Map.Entry<String, String> header : headers) {
            if (hasPrefix(header.getKey(), CLOUD_EVENT_PREFIX)) {
                names.add(header.getKey().toLowerCase(Locale.ROOT));
            }
        }
        for (String name : names) {
            // A client may divide a list such as tracestate among several headers.
            String value = String.join(",", headers.getAll(name));
            if (!value.isEmpty()) {
                message.properties.putIfAbsent(name, decode(name, value));
            }
        }
        return message;
    }

    private static Map<String, String> readProperties(String header) {
        try {
            return JsonBody.read("it", ByteBuffer.wrap(header.getBytes(UTF_8)), JsonBody::strings);
        } catch (Problem invalid) {
            throw invalid.in("the header Pharos-Properties");
        }
    }

    /** Refuses a header that is meant for Pharos, and would have no effect on the operation. */
    static void checkHeaders(HttpHeaders headers, Operation operation) {
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey();
            boolean isKnown = HEADERS.stream().anyMatch(name::equalsIgnoreCase);
            if (hasPrefix(name, "X-" + OWN_PREFIX) && HEADERS.stream().anyMatch(name.substring(2)::equalsIgnoreCase)) {
                throw ProblemCode.INVALID_REQUEST.because("the header " + name + " has no effect; write it without X-");
            }
            if ((isKnown || hasPrefix(name, CLOUD_EVENT_PREFIX)) && operation == Operation.BATCH) {
                throw ProblemCode.INVALID_REQUEST.because("the header " + Quoted.bounded(name)
                        + " has no effect on a batch; set the field in each message");
            }
            if (hasPrefix(name, OWN_PREFIX) && (!isKnown || operation != Operation.SEND)) {
                throw ProblemCode.INVALID_REQUEST.because("the header " + Quoted.bounded(name)
                        + " is unknown here; a single send has " + String.join(", ", HEADERS));
            }
        }
    }

    private static boolean hasPrefix(String name, String prefix) {
        return name.regionMatches(true, 0, prefix, 0, prefix.length());
    }

    private static @Nullable String header(HttpHeaders headers, String name) {
        List<String> values = headers.getAll(name);
        if (values.size() > 1) {
            throw ProblemCode.INVALID_REQUEST.because("the header " + name + " occurs twice");
        }
        return values.isEmpty() ? null : decode(name, values.get(0));
    }

    /** Netty gives each byte of a header as one character. */
    private static String decode(String name, String value) {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(value.getBytes(ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException malformed) {
            throw ProblemCode.INVALID_REQUEST.because(
                    "the header " + name + " is not UTF-8; encode it so, or send a batch");
        }
    }

    /** Throws a {@link Problem} or {@link InvalidInput} if the message is invalid. */
    PreparedMessage prepare(String topic, String id, long maxBodyBytes, long nowMillis) {
        if (body == null) {
            throw ProblemCode.INVALID_MESSAGE.because("a message needs text or base64");
        }
        MessageBuilder builder = new MessageBuilder(topic, body, maxBodyBytes);
        if (key != null) {
            builder.orderBy(key, MAX_KEY_BYTES, "the key");
        }
        if (tag != null && tag.isEmpty()) {
            throw ProblemCode.INVALID_MESSAGE.because("the tag must not be blank");
        }
        builder.addSearchable(storedProperties(), Objects.requireNonNullElse(tag, ""), allLookupKeys());
        if (ttl != null) {
            builder.addSystemProperty(TimeToLive.REQUESTED, Long.toString(parseDuration("the ttl", ttl)), "the ttl");
        }
        boolean isTimed = delay != null || deliverAt != null;
        if (priority != null && (isTimed || key != null)) {
            throw ProblemCode.INVALID_MESSAGE.because(
                    "a message with a key, a delay or a delivery time cannot have a priority");
        }
        MessageKind kind = key == null ? MessageKind.NORMAL : MessageKind.FIFO;
        if (priority != null) {
            kind = MessageKind.PRIORITY;
            builder.prioritize(priority);
        } else if (isTimed) {
            kind = MessageKind.DELAY;
            addTimer(builder);
        }
        return builder.build(id, kind, 0, nowMillis);
    }

    /** The ordering key is one of them. */
    private List<String> allLookupKeys() {
        for (String lookupKey : lookupKeys) {
            if (lookupKey.contains(" ")) {
                throw ProblemCode.INVALID_MESSAGE.because("the lookup key [" + Quoted.bounded(lookupKey)
                        + "] has a space, which separates keys; replace it, or give several keys");
            }
        }
        return Stream.concat(Stream.ofNullable(key), lookupKeys.stream())
                .distinct()
                .toList();
    }

    private Map<String, String> storedProperties() {
        properties.forEach((name, value) -> {
            if (ReservedProperties.isHidden(name)
                    || name.equals(Deduplication.IDEMPOTENCY_KEY)
                    || name.equals(TimeToLive.REQUESTED)) {
                throw ProblemCode.INVALID_MESSAGE.because("the property name " + name + " is reserved; use another");
            }
            if (value.isEmpty()) {
                throw ProblemCode.INVALID_MESSAGE.because(
                        "the property " + Quoted.bounded(name) + " is empty, which cannot be stored; leave it out");
            }
        });
        if (idempotencyKey == null && timerName == null) {
            return properties;
        }
        if (idempotencyKey != null && (idempotencyKey.isBlank() || Deduplication.isTooLong(idempotencyKey))) {
            throw ProblemCode.INVALID_MESSAGE.because(
                    "an idempotency key must have 1 to " + Deduplication.MAX_ID_BYTES + " bytes, and not be blank");
        }
        Map<String, String> all = new LinkedHashMap<>(properties);
        if (idempotencyKey != null) {
            all.put(Deduplication.IDEMPOTENCY_KEY, idempotencyKey);
        }
        if (timerName != null) {
            all.put(TimerNames.PROPERTY, timerName);
        }
        return all;
    }

    private void addTimer(MessageBuilder builder) {
        if (delay != null && deliverAt != null) {
            throw ProblemCode.INVALID_MESSAGE.because("give either a delay or a delivery time");
        }
        if (delay != null) {
            builder.addSystemProperty(
                    MessageProperties.TIMER_DELAY_MILLIS, Long.toString(parseDelay(delay)), "the delay");
        } else if (deliverAt != null) {
            builder.deliverAt(parseTime(deliverAt));
        }
    }

    /** A broker checks this limit only when it stores a message, which is too late for the others of a batch. */
    void checkDelay(long maxSeconds, long nowMillis) {
        long millis = delay != null ? parseDelay(delay) : deliverAt != null ? parseTime(deliverAt) - nowMillis : 0;
        if (millis > TimeUnit.SECONDS.toMillis(maxSeconds)) {
            throw ProblemCode.INVALID_MESSAGE.because("it is due in " + millis + " ms, and timerMaxDelaySec is "
                    + maxSeconds + "; choose an earlier time, or raise that key on the brokers");
        }
    }

    private static long parseDelay(String text) {
        return parseDuration("the delay", text);
    }

    private static long parseDuration(String what, String text) {
        Duration duration = DurationText.parse(text);
        if (duration == null) {
            throw ProblemCode.INVALID_MESSAGE.because(
                    what + " [" + Quoted.bounded(text) + "] is not a duration such as " + DurationText.EXAMPLES);
        }
        return duration.toMillis();
    }

    /** Rounded up, so that the message is never early. */
    static long parseTime(String text) {
        try {
            return OffsetDateTime.parse(text.replace(' ', 'T'), TIME)
                    .toInstant()
                    .plusNanos(ALMOST_A_MILLI)
                    .toEpochMilli();
        } catch (DateTimeException | ArithmeticException malformed) {
            throw ProblemCode.INVALID_MESSAGE.because("the delivery time [" + Quoted.bounded(text)
                    + "] is not a time with an offset, such as 2026-01-31T08:00:00Z");
        }
    }
}
