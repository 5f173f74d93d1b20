package io.pharos.admin.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the results of the command line and of the console's API as JSON. A record becomes an object of its components,
 * an enum constant its name in lower case, and any other value its text, so a time is ISO 8601. It uses Jackson's streaming
 * API, which starts much faster than data binding.
 */
public final class ResultJson {
    private ResultJson() {}

    /** The document, in UTF-8. */
    public static byte[] encode(Object value) {
        return Json.write(json -> write(json, value));
    }

    private static void write(JsonGenerator json, @Nullable Object value) throws IOException {
        switch (value) {
            case null -> json.writeNull();
            case Number _, Boolean _ -> json.writeObject(value);
            case Map<?, ?> map -> {
                json.writeStartObject();
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    json.writeFieldName(String.valueOf(entry.getKey()));
                    write(json, entry.getValue());
                }
                json.writeEndObject();
            }
            case Collection<?> items -> {
                json.writeStartArray();
                for (Object item : items) {
                    write(json, item);
                }
                json.writeEndArray();
            }
            case Record record -> write(json, components(record));
            case Enum<?> constant -> json.writeString(constant.name().toLowerCase(Locale.ROOT));
            default -> json.writeString(value.toString());
        }
    }

    /** A record's components by name and in order, in a new map to which more can be added. */
    public static Map<String, Object> components(Record value) {
        Map<String, Object> components = new LinkedHashMap<>();
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            if (component.isAnnotationPresent(NotInJson.class)) {
                continue;
            }
            try {
                component.getAccessor().setAccessible(true);
                components.put(component.getName(), component.getAccessor().invoke(value));
            } catch (ReflectiveOperationException failure) {
                throw new IllegalStateException("cannot read " + component, failure);
            }
        }
        return components;
    }
}
