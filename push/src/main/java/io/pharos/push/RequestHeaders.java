package io.pharos.push;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pharos.base.Clock;
import io.pharos.client.internal.tracing.TraceProperties;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.Names;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The headers of a message's request. A producer chooses no name, and every value is one line of ASCII. Thread-safe. */
final class RequestHeaders {
    private static final String CONTENT_TYPE = "Content-Type";
    private static final String DEFAULT_EVENT_TYPE = "io.pharos.message";
    private static final int LAST_PRINTABLE = '~';
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern RESERVED = Pattern.compile(
            "(?i)(webhook|pharos|ce|content)-.*|traceparent|tracestate|host|connection|transfer-encoding|expect|upgrade");

    private final Target target;
    private final Clock clock;

    @SuppressWarnings("ThreadLocalUsage") // The listener threads end with their target.
    private final ThreadLocal<Signer> signers;

    RequestHeaders(Target target, Clock clock) {
        this.target = target;
        this.clock = clock;
        signers = ThreadLocal.withInitial(() -> new Signer(target.secrets()));
    }

    /** Whether a target may not set this header. */
    static boolean isReserved(String name) {
        return RESERVED.matcher(name).matches();
    }

    static boolean isPrintable(String value) {
        for (int i = 0; i < value.length(); i++) {
            if (value.charAt(i) < ' ' || value.charAt(i) > LAST_PRINTABLE) {
                return false;
            }
        }
        return true;
    }

    /** The same in each attempt, and in each instance. A message that dies again after a resend is a new dead letter. */
    String webhookId(ReceivedMessage message, byte[] body) {
        String id = isDeadLetter(message) ? message.messageId() + "@" + message.storeTime() : message.messageId();
        return signers.get().webhookId(target.group(), message.topic(), id, body);
    }

    private static boolean isDeadLetter(ReceivedMessage message) {
        return message.topic().startsWith(Names.DEAD_LETTERS);
    }

    void write(ReceivedMessage message, byte[] body, String webhookId, BiConsumer<String, String> out) {
        String timestamp = Long.toString(clock.wallMillis() / 1_000);
        out.accept("webhook-id", webhookId);
        out.accept("webhook-timestamp", timestamp);
        if (!target.secrets().isEmpty()) {
            out.accept("webhook-signature", signers.get().sign(webhookId, timestamp, body));
        }
        out.accept(
                CONTENT_TYPE,
                message.property(CONTENT_TYPE)
                        .filter(RequestHeaders::isPrintable)
                        .orElse(target.contentType()));
        writeFields(message, webhookId, out);
        for (String name : new String[] {"traceparent", "tracestate"}) {
            String value = TraceProperties.read(message, name);
            if (value != null && isPrintable(value)) {
                out.accept(name, value);
            }
        }
        target.headers().forEach(out);
    }

    private void writeFields(ReceivedMessage message, String webhookId, BiConsumer<String, String> out) {
        String topic = encode(message.topic());
        String key = message.orderingKey().map(RequestHeaders::encode).orElse(null);
        String tag = message.tag().map(RequestHeaders::encode).orElse(null);
        out.accept("Pharos-Id", encode(message.messageId()));
        out.accept("Pharos-Topic", topic);
        out.accept("Pharos-Attempt", Integer.toString(message.retries() + 1));
        writeIfPresent("Pharos-Key", key, out);
        writeIfPresent("Pharos-Tag", tag, out);
        message.timerName().ifPresent(name -> out.accept("Pharos-Timer-Name", encode(name)));
        if (isDeadLetter(message)) {
            message.property(MessageProperties.RETRY_TOPIC)
                    .ifPresent(origin -> out.accept("Pharos-Original-Topic", encode(origin)));
        }
        if (!message.keys().isEmpty()) {
            out.accept("Pharos-Lookup-Keys", encode(String.join(" ", message.keys())));
        }
        Map<String, String> properties = message.properties();
        if (!properties.isEmpty()) {
            out.accept("Pharos-Properties", asJson(properties));
        }
        out.accept("ce-specversion", "1.0");
        writeEventAttribute(message, "ce-id", webhookId, out);
        // The source is a URI reference, in which a topic's % and | are encoded before the header is.
        writeEventAttribute(message, "ce-source", "/topics/" + encode(topic.replace("|", "%7C")), out);
        writeEventAttribute(message, "ce-type", tag == null ? DEFAULT_EVENT_TYPE : tag, out);
        writeEventAttribute(message, "ce-time", message.bornTime().toString(), out);
        writeEventAttribute(message, "ce-subject", null, out);
        writeIfPresent("ce-partitionkey", key, out);
    }

    /** A CloudEvent that was sent over HTTP has its attributes in properties, already encoded. */
    private static void writeEventAttribute(
            ReceivedMessage message, String name, @Nullable String fallback, BiConsumer<String, String> out) {
        writeIfPresent(
                name, message.property(name).filter(RequestHeaders::isPrintable).orElse(fallback), out);
    }

    private static void writeIfPresent(String name, @Nullable String value, BiConsumer<String, String> out) {
        if (value != null) {
            out.accept(name, value);
        }
    }

    private static String asJson(Map<String, String> properties) {
        byte[] json = Json.write(generator -> {
            JsonGenerator ascii = generator.setHighestNonEscapedChar(LAST_PRINTABLE + 1);
            ascii.writeStartObject();
            for (Map.Entry<String, String> property : properties.entrySet()) {
                ascii.writeStringField(property.getKey(), property.getValue());
            }
            ascii.writeEndObject();
        });
        // JSON allows DEL in a string, and HTTP does not.
        return new String(json, US_ASCII).replace("\u007f", "\\u007F");
    }

    /** Percent-encodes as in section 3.1.3.2 of CloudEvents' HTTP binding. A plus is included, for decoders of forms. */
    private static String encode(String text) {
        int plain = 0;
        while (plain < text.length() && isPlain(text.charAt(plain))) {
            plain++;
        }
        if (plain == text.length()) {
            return text;
        }
        StringBuilder encoded = new StringBuilder();
        for (byte next : text.getBytes(UTF_8)) {
            if (isPlain(next)) {
                encoded.append((char) next);
            } else {
                encoded.append('%').append(HEX.toHexDigits(next));
            }
        }
        return encoded.toString();
    }

    private static boolean isPlain(int character) {
        return character > ' '
                && character <= LAST_PRINTABLE
                && character != '"'
                && character != '%'
                && character != '+';
    }
}
