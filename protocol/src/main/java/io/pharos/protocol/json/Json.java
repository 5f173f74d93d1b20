package io.pharos.protocol.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes JSON bodies with Jackson. Reading is lenient: it accepts unquoted integer keys and numbers as
 * strings, and skips unknown fields. Any error in a body becomes a {@link RequestFailed} that describes it.
 */
public final class Json {
    private static final int MAX_TEXT = 16 * 1024 * 1024;
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .enable(JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            // Topic names are field names, so thousands of distinct names are not an attack.
            .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(64)
                    .maxStringLength(MAX_TEXT)
                    .maxNameLength(MAX_TEXT)
                    .build())
            .build();

    private static final JsonFactory FRAGMENTS =
            new JsonFactoryBuilder().rootValueSeparator((String) null).build();

    private Json() {}

    /** Writes a document. */
    @FunctionalInterface
    public interface Writing {
        void to(JsonGenerator json) throws IOException;
    }

    /** Reads a document whose first token is current. */
    @FunctionalInterface
    public interface Reading<T> {
        T from(JsonParser json) throws IOException;
    }

    /** Reads one field of an object. Its value is the current token. */
    @FunctionalInterface
    public interface Member {
        void read(String name, JsonParser json) throws IOException;
    }

    /** Reads one element of a list, which is the current token. */
    @FunctionalInterface
    public interface Element {
        void read(JsonParser json) throws IOException;
    }

    /** Writes a document to memory. */
    public static byte[] write(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
            writing.to(json);
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to memory", impossible);
        }
        return bytes.toByteArray();
    }

    /** Writes values to a string without separators. Used for non-standard JSON, such as maps with object keys. */
    public static String fragments(Writing writing) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FRAGMENTS.createGenerator(text)) {
            writing.to(json);
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to memory", impossible);
        }
        return text.toString();
    }

    /**
     * Decodes a body.
     *
     * @param what names the body in error messages
     */
    public static <T> T read(String what, byte[] bytes, int offset, int length, Reading<T> reading) {
        return parse(what, bytes, offset, length, json -> {
            T value = reading.from(json);
            if (json.nextToken() != null) {
                throw refused(what, "unexpected content after its end");
            }
            return value;
        });
    }

    /** Reads the first value in the bytes, and ignores the rest. */
    public static <T> T readStart(String what, byte[] bytes, Reading<T> reading) {
        return parse(what, bytes, 0, bytes.length, reading);
    }

    private static <T> T parse(String what, byte[] bytes, int offset, int length, Reading<T> reading) {
        try (JsonParser json = FACTORY.createParser(bytes, offset, length)) {
            json.nextToken();
            return reading.from(json);
        } catch (RequestFailed refused) {
            throw refused;
        } catch (IOException | RuntimeException unreadable) {
            throw refused(what, "it cannot be read: " + Quoted.bounded(String.valueOf(unreadable.getMessage())));
        }
    }

    /**
     * Reads a body from position to limit.
     *
     * @param what names the body in error messages
     */
    public static <T> T read(String what, ByteBuffer body, Reading<T> reading) {
        byte[] bytes = bytes(body);
        return read(what, bytes, 0, bytes.length, reading);
    }

    public static byte[] bytes(ByteBuffer body) {
        byte[] bytes = new byte[body.remaining()];
        body.get(body.position(), bytes);
        return bytes;
    }

    /** Returns the current value as compact JSON. Used to preserve unknown fields. */
    public static String raw(JsonParser json) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator copy = FRAGMENTS.createGenerator(text)) {
            copy.copyCurrentStructure(json);
        }
        return text.toString();
    }

    /** Creates the exception that rejects a body. */
    public static RequestFailed refused(String what, String why) {
        return new RequestFailed(ResponseCode.SYSTEM_ERROR, what + " refused: " + why);
    }

    /** Passes each field of the current object to the reader. Null counts as an empty object. */
    public static void object(String what, JsonParser json, Member member) throws IOException {
        JsonToken token = json.currentToken();
        if (token == JsonToken.VALUE_NULL) {
            return;
        }
        if (token != JsonToken.START_OBJECT) {
            throw refused(what, "an object is expected, found " + (token == null ? "nothing" : token.name()));
        }
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            member.read(name, json);
        }
        if (json.currentToken() != JsonToken.END_OBJECT) {
            throw refused(what, "an object is not closed");
        }
    }

    /** Reads an int from a number or a string; 0 for null. */
    public static int integer(String what, JsonParser json) throws IOException {
        long value = number(what, json);
        if (value != (int) value) {
            throw refused(what, value + " does not fit into 32 bits");
        }
        return (int) value;
    }

    /** Reads a long from a number or a string; 0 for null. */
    public static long number(String what, JsonParser json) throws IOException {
        return switch (json.currentToken()) {
            case VALUE_NUMBER_INT -> json.getLongValue();
            case VALUE_STRING -> parse(what, json.getText());
            case VALUE_NULL -> 0;
            default -> throw refused(what, "a whole number is expected, found " + json.currentToken());
        };
    }

    /** Parses a long. */
    public static long parse(String what, String text) {
        try {
            return Long.parseLong(text.trim());
        } catch (NumberFormatException notANumber) {
            throw refused(what, "[" + Quoted.bounded(text) + "] is no whole number");
        }
    }

    /** Reads a double from a number or a string; 0 for null. */
    public static double decimal(String what, JsonParser json) throws IOException {
        String text = text(json);
        if (text == null) {
            return 0;
        }
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException notANumber) {
            throw refused(what, "[" + Quoted.bounded(text) + "] is no number");
        }
    }

    /** Passes each element of the current list to the reader. Null counts as an empty list. */
    public static void list(String what, JsonParser json, Element element) throws IOException {
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            return;
        }
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw refused(what, "a list is expected, found " + json.currentToken());
        }
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (json.currentToken() == null) {
                throw refused(what, "a list is not closed");
            }
            element.read(json);
        }
    }

    /** Whether the current value is a scalar with the text {@code true}. An object or array is skipped. */
    public static boolean flag(JsonParser json) throws IOException {
        return "true".equalsIgnoreCase(text(json));
    }

    /** Returns the text of a scalar. Returns null for null, and for an object or array, which is skipped. */
    public static @Nullable String text(JsonParser json) throws IOException {
        if (json.currentToken().isStructStart()) {
            json.skipChildren();
            return null;
        }
        return json.currentToken() == JsonToken.VALUE_NULL ? null : json.getText();
    }
}
