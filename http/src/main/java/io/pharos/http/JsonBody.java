package io.pharos.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.pharos.base.internal.NearestName;
import io.pharos.protocol.frame.Quoted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the JSON of a request strictly. Whatever is malformed, unknown or too large becomes a {@link Problem}. */
final class JsonBody {
    /** The most entries of a list. */
    static final int MAX_ENTRIES = 1_000;

    /** Enough for a full batch with all its properties. A parsed token takes far more heap than its text. */
    private static final int MAX_TOKENS = 300_000;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxTokenCount(MAX_TOKENS).build())
            .build();

    private final JsonParser json;

    /** Reads the current value. */
    @FunctionalInterface
    interface Value<T> {
        T read(JsonBody json) throws IOException;
    }

    /** Reads the value of one field. */
    @FunctionalInterface
    interface Field {
        void read(String name) throws IOException;
    }

    private JsonBody(JsonParser json) {
        this.json = json;
    }

    /** No bytes count as an empty object. {@code what} names the document in errors. */
    static <T> T read(String what, ByteBuffer bytes, Value<T> document) {
        try (JsonParser json = bytes.hasRemaining()
                ? FACTORY.createParser(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining())
                : FACTORY.createParser("{}")) {
            json.nextToken();
            T value = document.read(new JsonBody(json));
            if (json.nextToken() != null) {
                throw ProblemCode.INVALID_REQUEST.because(what + " has more than one JSON value");
            }
            return value;
        } catch (StreamConstraintsException tooLarge) {
            throw ProblemCode.TOO_LARGE.because(what + " has too many values, or too long a name or number");
        } catch (IOException malformed) {
            String cause = malformed instanceof JsonProcessingException syntax
                    ? syntax.getOriginalMessage()
                    : malformed.getMessage();
            throw ProblemCode.INVALID_REQUEST.because(
                    what + " is not valid JSON: " + Quoted.bounded(String.valueOf(cause)));
        }
    }

    /** Reads an object with known fields. A field that is null counts as absent. */
    void object(List<String> known, Field field) throws IOException {
        members(name -> {
            if (!known.contains(name)) {
                throw invalid(NearestName.of(name, known)
                        .map(meant -> "is unknown; did you mean " + meant + "?")
                        .orElseGet(() -> "is unknown; the fields are " + String.join(", ", known)));
            }
            if (json.currentToken() != JsonToken.VALUE_NULL) {
                field.read(name);
            }
        });
    }

    /** Reads an object whose values are strings. */
    Map<String, String> strings() throws IOException {
        Map<String, String> all = new LinkedHashMap<>();
        members(name -> all.put(wellFormed(name), string()));
        return all;
    }

    private void members(Field field) throws IOException {
        // PHP writes an empty array for an empty object.
        if (json.currentToken() == JsonToken.START_ARRAY) {
            String path = path();
            if (json.nextToken() != JsonToken.END_ARRAY) {
                throw ProblemCode.INVALID_REQUEST.because(path + " must be an object");
            }
            return;
        }
        require(JsonToken.START_OBJECT, "an object");
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            field.read(name);
        }
    }

    /** Reads an array of up to {@link #MAX_ENTRIES} values. */
    <T> List<T> list(Value<T> element) throws IOException {
        require(JsonToken.START_ARRAY, "an array");
        String path = path();
        List<T> all = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (all.size() == MAX_ENTRIES) {
                throw ProblemCode.TOO_LARGE.because(path + " has more than " + MAX_ENTRIES + " entries");
            }
            all.add(element.read(this));
        }
        return all;
    }

    String string() throws IOException {
        require(JsonToken.VALUE_STRING, "a string");
        return wellFormed(json.getText());
    }

    /** UTF-8 has no form for half of a surrogate pair, so it would be stored as a question mark. */
    private String wellFormed(String text) {
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            if (Character.isSurrogate(unit)
                    && (++i == text.length() || !Character.isSurrogatePair(unit, text.charAt(i)))) {
                throw invalid("has half of a surrogate pair");
            }
        }
        return text;
    }

    boolean flag() {
        if (!json.currentToken().isBoolean()) {
            throw invalid("must be true or false, without quotes");
        }
        return json.currentToken() == JsonToken.VALUE_TRUE;
    }

    int number(int min, int max) throws IOException {
        if (json.currentToken() != JsonToken.VALUE_NUMBER_INT
                || json.getNumberType() != JsonParser.NumberType.INT
                || json.getIntValue() < min
                || json.getIntValue() > max) {
            throw invalid("must be a whole number from " + min + " to " + max + ", without quotes");
        }
        return json.getIntValue();
    }

    private void require(JsonToken token, String kind) {
        if (json.currentToken() != token) {
            throw invalid("must be " + kind);
        }
    }

    /** Refuses the current value. */
    Problem invalid(String why) {
        return ProblemCode.INVALID_REQUEST.because(path() + " " + why);
    }

    static Problem missing(String field) {
        return ProblemCode.INVALID_REQUEST.because("the field " + field + " is missing");
    }

    /** Such as {@code messages[2].tag}. */
    private String path() {
        StringBuilder path = new StringBuilder();
        for (JsonStreamContext at = json.getParsingContext(); at != null; at = at.getParent()) {
            if (at.hasPathSegment()) {
                path.insert(0, at.inArray() ? "[" + at.getCurrentIndex() + "]" : "." + at.getCurrentName());
            }
        }
        return path.isEmpty()
                ? "the JSON value"
                : "the field " + Quoted.bounded(path.substring(path.charAt(0) == '.' ? 1 : 0));
    }
}
