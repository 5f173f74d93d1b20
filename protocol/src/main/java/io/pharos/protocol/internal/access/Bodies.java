package io.pharos.protocol.internal.access;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the JSON bodies of this package share. */
final class Bodies {
    private Bodies() {}

    /**
     * Decodes a body. The error never quotes the parser, whose message could show a secret.
     *
     * @throws RequestFailed 29
     */
    static <T> T read(String what, ByteBuffer body, Json.Reading<T> reading) {
        try {
            return Json.read(what, body, json -> {
                try {
                    return reading.from(json);
                } catch (IllegalArgumentException invalid) {
                    throw invalid(String.valueOf(invalid.getMessage()));
                }
            });
        } catch (RequestFailed refusal) {
            throw refusal.code() == ResponseCode.INVALID_PARAMETER
                    ? refusal
                    : invalid("the body is not the JSON of " + what);
        }
    }

    static RequestFailed invalid(String reason) {
        return new RequestFailed(ResponseCode.INVALID_PARAMETER, reason);
    }

    /** An absent body is an empty list. */
    static <T> List<T> readAll(String what, ByteBuffer body, Json.Reading<T> element) {
        return body.hasRemaining() ? read(what, body, json -> list(json, element)) : List.of();
    }

    static <T> List<T> list(JsonParser json, Json.Reading<T> element) throws IOException {
        List<T> all = new ArrayList<>();
        Json.list("a list", json, each -> all.add(element.from(each)));
        return all;
    }

    /** Without blank texts, which {@code mqadmin} sends for an empty option. */
    static List<String> texts(JsonParser json) throws IOException {
        return list(
                        json,
                        each -> Objects.requireNonNullElse(Json.text(each), "").strip())
                .stream()
                .filter(text -> !text.isEmpty())
                .toList();
    }

    /** The members of an object that have a text. Each other member is passed to {@code nested}. */
    static Map<String, String> members(JsonParser json, Json.Member nested) throws IOException {
        Map<String, String> members = new HashMap<>();
        Json.object("an object", json, (name, value) -> {
            if (value.currentToken().isStructStart()) {
                nested.read(name, value);
                value.skipChildren();
            } else if (Json.text(value) != null && !value.getText().isBlank()) {
                members.put(name, value.getText());
            }
        });
        return members;
    }

    static Map<String, String> members(JsonParser json) throws IOException {
        return members(json, (name, value) -> {});
    }

    static <T> byte[] writeAll(Collection<T> values, Function<T, Json.Writing> element) {
        return Json.write(json -> {
            json.writeStartArray();
            for (T value : values) {
                element.apply(value).to(json);
            }
            json.writeEndArray();
        });
    }

    static void writeTexts(JsonGenerator json, String name, Collection<?> values) throws IOException {
        json.writeArrayFieldStart(name);
        for (Object value : values) {
            json.writeString(value.toString());
        }
        json.writeEndArray();
    }

    static void writeIfPresent(JsonGenerator json, String name, @Nullable String value) throws IOException {
        if (value != null) {
            json.writeStringField(name, value);
        }
    }
}
