package io.pharos.console.http;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javalin.http.Context;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.Quoted;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The fields of a request: the query of a GET, otherwise the JSON body. A bad value is reported with its field. */
public final class Input {
    private static final int MAX_SMALL_BODY_BYTES = 8 * 1024;
    private static final Instant LATEST_TIME = Instant.parse("9999-12-31T23:59:59Z");

    private final Context context;
    private final ObjectNode fields;

    private Input(Context context, ObjectNode fields) {
        this.context = context;
        this.fields = fields;
    }

    static Input ofQuery(Context context) {
        ObjectNode fields = RequestBodies.MAPPER.createObjectNode();
        context.queryParamMap().forEach((name, values) -> {
            if (values.size() != 1) {
                throw ApiException.invalid(name, "must be given once, in valid URL encoding");
            }
            fields.put(name, values.get(0));
        });
        return new Input(context, fields);
    }

    static Input ofBody(Context context) {
        return parse(context, context.bodyAsBytes());
    }

    /** For callers without a session. Reads only what the server has buffered, so it never waits for them. */
    static Input ofSmallBody(Context context) {
        byte[] body;
        try {
            body = context.bodyInputStream().readNBytes(MAX_SMALL_BODY_BYTES + 1);
        } catch (IOException unreadable) {
            throw new ApiException(400, null, "the request body is incomplete");
        }
        if (body.length > MAX_SMALL_BODY_BYTES) {
            throw new ApiException(413, null, "this request may have at most " + MAX_SMALL_BODY_BYTES + " bytes");
        }
        return parse(context, body);
    }

    private static Input parse(Context context, byte[] body) {
        if (!context.queryParamMap().isEmpty()) {
            throw new ApiException(400, null, "this request takes its fields in a JSON body, not in the query");
        }
        try {
            JsonNode parsed =
                    body.length == 0 ? RequestBodies.MAPPER.createObjectNode() : RequestBodies.MAPPER.readTree(body);
            if (parsed instanceof ObjectNode object) {
                return new Input(context, object);
            }
        } catch (StreamConstraintsException tooLarge) {
            throw new ApiException(
                    400,
                    null,
                    "the request body has more than " + RequestBodies.MAX_TOKENS
                            + " JSON tokens, or is nested too deeply");
        } catch (IOException malformed) {
            // The parser's message quotes the input, which may be a password.
            throw new ApiException(400, null, "the request body is not valid JSON, or repeats a field");
        }
        throw new ApiException(400, null, "the request body must be a JSON object");
    }

    /** Attributes an invalid or unknown name in {@code action} to a field. */
    public static <T> T at(String field, Supplier<T> action) {
        try {
            return action.get();
        } catch (AdminException failure) {
            throw ApiException.of(failure, field);
        }
    }

    /** Like {@link #at}, without a result. */
    public static void check(String field, Runnable check) {
        try {
            check.run();
        } catch (AdminException failure) {
            throw ApiException.of(failure, field);
        }
    }

    /** Rejects other fields, so that a misspelled one is not silently ignored. */
    public Input allow(String... known) {
        fields.fieldNames().forEachRemaining(name -> {
            if (!List.of(known).contains(name)) {
                throw ApiException.invalid(
                        Quoted.bounded(name),
                        "unknown field '" + Quoted.bounded(name) + "'; this request takes " + List.of(known));
            }
        });
        return this;
    }

    /** A parameter of the path. */
    public String path(String name) {
        return context.pathParam(name);
    }

    /** Null if the field is missing, null or empty. */
    public @Nullable String text(String name) {
        JsonNode value = fields.path(name);
        if (value.isContainerNode()) {
            throw ApiException.invalid(name, name + " must be a single value");
        }
        return value.isNull() || value.asText().isEmpty() ? null : value.asText();
    }

    public String required(String name) {
        String text = text(name);
        if (text == null) {
            throw ApiException.invalid(name, name + " is required");
        }
        return text;
    }

    /** Whether the field is present, even if it is empty. */
    public boolean has(String name) {
        return fields.hasNonNull(name);
    }

    public @Nullable Integer integer(String name, int min, int max) {
        String text = text(name);
        if (text == null) {
            return null;
        }
        long value = text.strip().matches("\\d{1,18}") ? Long.parseLong(text.strip()) : -1;
        if (value < min || value > max) {
            throw ApiException.invalid(name, name + " must be a whole number from " + min + " to " + max);
        }
        return (int) value;
    }

    public int integer(String name, int min, int max, int fallback) {
        Integer value = integer(name, min, max);
        return value == null ? fallback : value;
    }

    /** An offset in a queue; null if the field is missing. */
    public @Nullable Long offset(String name) {
        String text = text(name);
        if (text != null && !text.strip().matches("\\d{1,18}")) {
            throw ApiException.invalid(name, name + " must be a whole number from 0");
        }
        return text == null ? null : Long.valueOf(text.strip());
    }

    /** A constant by its name in lower case; null if the field is missing. */
    public <E extends Enum<E>> @Nullable E choice(String name, Class<E> type) {
        String text = text(name);
        List<String> words = Stream.of(type.getEnumConstants())
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .toList();
        if (text != null && !words.contains(text)) {
            throw ApiException.invalid(name, name + " must be one of " + words);
        }
        return text == null ? null : type.getEnumConstants()[words.indexOf(text)];
    }

    /** False if the field is missing. */
    public boolean flag(String name) {
        String text = text(name);
        if (text != null && !text.equals("true") && !text.equals("false")) {
            throw ApiException.invalid(name, name + " must be true or false");
        }
        return "true".equals(text);
    }

    /** ISO 8601 with an offset, or epoch milliseconds. */
    public @Nullable Instant time(String name) {
        String text = text(name);
        if (text == null) {
            return null;
        }
        try {
            Instant time = text.matches("\\d{13}")
                    ? Instant.ofEpochMilli(Long.parseLong(text))
                    : OffsetDateTime.parse(text).toInstant();
            if (time.isBefore(Instant.EPOCH) || time.isAfter(LATEST_TIME)) {
                throw ApiException.invalid(name, name + " must be in the years 1970 to 9999");
            }
            return time;
        } catch (DateTimeParseException malformed) {
            throw ApiException.invalid(
                    name, "'" + Quoted.bounded(text) + "' is not a time such as 2026-01-31T08:00:00Z");
        }
    }

    /** An array of strings, or one string with entries separated by commas or spaces. */
    public List<String> list(String name) {
        JsonNode value = fields.path(name);
        List<String> entries = new ArrayList<>();
        if (value.isArray()) {
            for (JsonNode entry : value) {
                if (!entry.isTextual()) {
                    throw ApiException.invalid(name, name + " must be a list of strings");
                }
                entries.add(entry.asText());
            }
        } else {
            String text = text(name);
            entries.addAll(text == null ? List.of() : List.of(text.split("[,\\s]+", -1)));
            entries.removeIf(String::isEmpty);
        }
        return entries;
    }

    /** An object whose values are arrays of offsets. */
    public Map<String, List<Long>> offsets(String name) {
        ApiException malformed = ApiException.invalid(name, name + " must be the value of an earlier response");
        if (has(name) && !fields.path(name).isObject()) {
            throw malformed;
        }
        Map<String, List<Long>> offsets = new HashMap<>();
        for (Map.Entry<String, JsonNode> entry : fields.path(name).properties()) {
            if (!entry.getValue().isArray() || !entry.getValue().valueStream().allMatch(JsonNode::canConvertToLong)) {
                throw malformed;
            }
            offsets.put(
                    entry.getKey(),
                    entry.getValue().valueStream().map(JsonNode::asLong).toList());
        }
        return offsets;
    }

    Context context() {
        return context;
    }

    ObjectNode fields() {
        return fields;
    }
}
