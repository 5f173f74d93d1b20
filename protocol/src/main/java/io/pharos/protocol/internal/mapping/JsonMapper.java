package io.pharos.protocol.internal.mapping;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.internal.mapping.RecordType.Component;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Maps records to JSON objects. A component is a string, a number, a boolean, an enum, a record, or a list, sorted set
 * or map of those. Unknown members are skipped. An absent member is null if its component is nullable, and otherwise
 * empty, false or 0. Immutable.
 */
public final class JsonMapper {
    /** Writes members in the order of their declaration. */
    public static final JsonMapper LENIENT = new JsonMapper(false, type -> false, null, Map.of());

    /** Like {@link #LENIENT}, but rejects an object that lacks a whole number. Make a later addition nullable. */
    public static final JsonMapper STRICT = new JsonMapper(true, LENIENT.sorted, null, Map.of());

    /** Like {@link #LENIENT}, but writes members in alphabetical order, as Apache RocketMQ does. */
    public static final JsonMapper SORTED = LENIENT.sorted(type -> true);

    private final boolean strict;
    private final Predicate<Class<?>> sorted;
    private final @Nullable Writer<Map<?, ?>> objectKeys;

    /** By class or by member name. */
    private final Map<Object, Codec<?>> codecs;

    /** Writes one value. */
    @FunctionalInterface
    public interface Writer<T> {
        void write(T value, JsonGenerator json) throws IOException;
    }

    record Codec<T>(Json.@Nullable Reading<T> reader, Writer<T> writer) {
        @SuppressWarnings("unchecked") // A codec is registered for the class or the member that has this value.
        void write(Object value, JsonGenerator json) throws IOException {
            writer.write((T) value, json);
        }
    }

    private JsonMapper(
            boolean strict,
            Predicate<Class<?>> sorted,
            @Nullable Writer<Map<?, ?>> objectKeys,
            Map<Object, Codec<?>> codecs) {
        this.strict = strict;
        this.sorted = sorted;
        this.objectKeys = objectKeys;
        this.codecs = codecs;
    }

    /** Returns a mapper that writes the members of these records in alphabetical order. */
    public JsonMapper sorted(Predicate<Class<?>> records) {
        return new JsonMapper(strict, records, objectKeys, codecs);
    }

    /** Returns a mapper that passes a map to the writer if its keys are not strings. */
    public JsonMapper withObjectKeys(Writer<Map<?, ?>> writer) {
        return new JsonMapper(strict, sorted, writer, codecs);
    }

    /** Returns a mapper with a hand-written codec for a class. */
    public <T> JsonMapper with(Class<T> type, Json.Reading<T> reader, Writer<T> writer) {
        return with(type, new Codec<>(reader, writer));
    }

    /** Returns a mapper with a hand-written codec for the members of this name. */
    public <T> JsonMapper with(String member, Json.Reading<T> reader, Writer<T> writer) {
        return with(member, new Codec<>(reader, writer));
    }

    /** Returns a mapper that reads the members of this name as usual, and passes them to the writer. */
    public JsonMapper writing(String member, Writer<Object> writer) {
        return with(member, new Codec<>(null, writer));
    }

    /** Returns a mapper that writes the members of this name as usual, and reads them with the reader. */
    public JsonMapper reading(String member, Json.Reading<?> reader) {
        return with(member, reader, this::write);
    }

    private JsonMapper with(Object key, Codec<?> codec) {
        Map<Object, Codec<?>> all = new HashMap<>(codecs);
        all.put(key, codec);
        return new JsonMapper(strict, sorted, objectKeys, all);
    }

    /** {@code what} names the body in an error. */
    public <T> T decode(String what, ByteBuffer body, Class<T> type) {
        return Json.read(what, body, json -> read(what, json, type));
    }

    /** Decodes a body that is an array of records. */
    public <T> List<T> decodeList(String what, ByteBuffer body, Class<T> type) {
        return Json.read(what, body, json -> {
            List<T> all = new ArrayList<>();
            Json.list(what, json, element -> all.add(read(what, element, type)));
            return all;
        });
    }

    /** Reads the record that begins at the current token. */
    public <T> T read(String what, JsonParser json, Class<T> type) throws IOException {
        return type.cast(new JsonRecordReader(what, strict, codecs).readRecord(json, type));
    }

    public byte[] encode(Object value) {
        return Json.write(json -> write(value, json));
    }

    public void write(Object value, JsonGenerator json) throws IOException {
        write(value, json, codecs.get(value.getClass()));
    }

    private void write(Object value, JsonGenerator json, @Nullable Codec<?> codec) throws IOException {
        if (codec != null) {
            codec.write(value, json);
        } else if (value instanceof Record) {
            json.writeStartObject();
            writeMembers(value, json);
            json.writeEndObject();
        } else if (value instanceof Collection<?> elements) {
            json.writeStartArray();
            for (Object element : elements) {
                write(element, json);
            }
            json.writeEndArray();
        } else if (value instanceof Map<?, ?> map) {
            writeMap(new TreeMap<>(map), json);
        } else {
            json.writeObject(value instanceof Enum<?> constant ? constant.name() : value);
        }
    }

    private void writeMembers(Object record, JsonGenerator json) throws IOException {
        List<Component> components =
                new ArrayList<>(RecordType.of(record.getClass()).components());
        if (sorted.test(record.getClass())) {
            components.sort(Comparator.comparing(component -> component.field().after() + component.name()));
        }
        for (Component component : components) {
            Object value = component.valueIn(record);
            if (value != null && component.inline()) {
                writeMembers(value, json);
            } else if (value != null) {
                json.writeFieldName(component.name());
                write(value, json, codecs.getOrDefault(component.name(), codecs.get(value.getClass())));
            }
        }
    }

    private void writeMap(Map<?, ?> map, JsonGenerator json) throws IOException {
        if (objectKeys != null && !map.isEmpty() && !(map.keySet().iterator().next() instanceof String)) {
            objectKeys.write(map, json);
            return;
        }
        json.writeStartObject();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            json.writeFieldName(entry.getKey().toString());
            write(entry.getValue(), json);
        }
        json.writeEndObject();
    }
}
