package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Reads and writes maps with non-string keys in the dialect of Apache RocketMQ's JSON library. Object keys are
 * unquoted, as in {@code {{"brokerName":"b","queueId":1,"topic":"T"}:7}}, and so are numeric keys, as in
 * {@code {0:12}}. Neither form is valid JSON.
 *
 * <p>Apache RocketMQ reads object keys only in this form. Source: what Apache RocketMQ 5.5.0 writes for
 * {@code ConsumeStats}, {@code TopicStatsTable}, {@code ResetOffsetBody} and {@code ConsumerOffsetSerializeWrapper}.
 */
public final class JsonObjectKeys {
    private static final int NO_KEY = -1;

    /** Limits the nesting within a key, so that each byte of a hostile body is scanned only a few times. */
    private static final int MAX_KEY_DEPTH = 2;

    private JsonObjectKeys() {}

    /**
     * Writes a value.
     *
     * @param <T> the value type
     */
    @FunctionalInterface
    public interface Part<T> {
        void write(JsonGenerator json, T value) throws IOException;
    }

    /** Writes a map as a JSON value, in its iteration order. */
    public static <K, V> void write(JsonGenerator json, Map<K, V> map, Part<? super K> key, Part<? super V> value)
            throws IOException {
        json.writeRawValue(Json.fragments(text -> {
            String separator = "{";
            for (Map.Entry<K, V> entry : map.entrySet()) {
                text.writeRaw(separator);
                key.write(text, entry.getKey());
                text.writeRaw(':');
                value.write(text, entry.getValue());
                separator = ",";
            }
            text.writeRaw(map.isEmpty() ? "{}" : "}");
        }));
    }

    /**
     * Reads a body that may have maps with objects for keys.
     *
     * @param what names the body in error messages
     * @throws RequestFailed if the body is malformed
     */
    static <T> T read(String what, ByteBuffer body, Json.Reading<T> reading) {
        return Json.read(what, ByteBuffer.wrap(quoteObjectKeys(body)), reading);
    }

    /** Turns each object key into a string, which makes the body valid JSON. Other bytes are unchanged. */
    private static byte[] quoteObjectKeys(ByteBuffer body) {
        byte[] bytes = new byte[body.remaining()];
        body.get(body.position(), bytes);
        ByteArrayOutputStream json = new ByteArrayOutputStream(bytes.length + 64);
        int keyStart = NO_KEY;
        int depth = 0;
        byte previous = 0;
        int at = 0;
        while (at < bytes.length) {
            byte current = bytes[at];
            int end = current == '"' ? endOfString(bytes, at) : at + 1;
            if (keyStart == NO_KEY && current == '{' && (previous == '{' || (previous == ',' && isKeyAt(bytes, at)))) {
                keyStart = at;
                depth = 0;
            }
            if (keyStart == NO_KEY) {
                json.write(bytes, at, end - at);
            } else {
                depth += depthChange(current);
                if (depth == 0) {
                    writeString(json, bytes, keyStart, end);
                    keyStart = NO_KEY;
                }
            }
            previous = isBlank(current) ? previous : current;
            at = end;
        }
        return keyStart == NO_KEY ? json.toByteArray() : bytes;
    }

    private static void writeString(ByteArrayOutputStream json, byte[] bytes, int start, int end) {
        json.write('"');
        json.writeBytes(JsonStringEncoder.getInstance()
                .quoteAsUTF8(new String(bytes, start, end - start, StandardCharsets.UTF_8)));
        json.write('"');
    }

    /** Whether the object that starts here is followed by a colon, so that it is a key and not an element of a list. */
    private static boolean isKeyAt(byte[] bytes, int start) {
        int depth = 0;
        int at = start;
        do {
            byte current = bytes[at];
            depth += depthChange(current);
            at = current == '"' ? endOfString(bytes, at) : at + 1;
        } while (at < bytes.length && depth > 0 && depth <= MAX_KEY_DEPTH);
        while (at < bytes.length && isBlank(bytes[at])) {
            at++;
        }
        return depth == 0 && at < bytes.length && bytes[at] == ':';
    }

    private static int depthChange(byte value) {
        return value == '{' ? 1 : value == '}' ? -1 : 0;
    }

    private static boolean isBlank(byte value) {
        return value == ' ' || value == '\t' || value == '\n' || value == '\r';
    }

    /**
     * Returns the index after the string whose opening quote is at {@code start}, or the array length if it is not
     * closed.
     */
    private static int endOfString(byte[] bytes, int start) {
        int at = start + 1;
        while (at < bytes.length && bytes[at] != '"') {
            at += bytes[at] == '\\' ? 2 : 1;
        }
        return Math.min(at + 1, bytes.length);
    }
}
