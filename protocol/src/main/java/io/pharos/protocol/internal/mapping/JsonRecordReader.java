package io.pharos.protocol.internal.mapping;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.mapping.RecordType.Component;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The reading half of {@link JsonMapper}. {@code what} names the body in an error. */
record JsonRecordReader(String what, boolean strict, Map<Object, JsonMapper.Codec<?>> codecs) {
    Object readRecord(JsonParser json, Class<?> type) throws IOException {
        Map<String, @Nullable Object> members = new HashMap<>();
        Json.object(what, json, (name, value) -> {
            Component component = find(type, name);
            if (component == null) {
                value.skipChildren();
            } else {
                members.put(name, readMember(value, component));
            }
        });
        return create(type, members);
    }

    private static @Nullable Component find(Class<?> type, String name) {
        for (Component component : RecordType.of(type).components()) {
            boolean inline = component.inline() && component.type().isRecord();
            Component found = inline ? find(component.type(), name) : component;
            if (found != null && found.name().equals(name)) {
                return found;
            }
        }
        return null;
    }

    private @Nullable Object readMember(JsonParser json, Component component) throws IOException {
        JsonMapper.Codec<?> codec = codecs.get(component.name());
        if (codec != null && codec.reader() != null) {
            return codec.reader().from(json);
        }
        Object value = json.currentToken() == JsonToken.VALUE_NULL ? null : read(json, component.genericType());
        int max = component.maxLength();
        if (value instanceof String text && text.length() > max) {
            throw Json.refused(
                    what, component.name() + " has " + text.length() + " characters; at most " + max + " are allowed");
        }
        return value;
    }

    private @Nullable Object read(JsonParser json, Type type) throws IOException {
        JsonMapper.Codec<?> codec = codecs.get(type);
        if (codec != null && codec.reader() != null) {
            return codec.reader().from(json);
        } else if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return arguments.length == 2 ? readMap(json, arguments[0], arguments[1]) : readCollection(json, generic);
        } else if (type == String.class) {
            return Json.text(json);
        } else if (type == long.class || type == Long.class) {
            return Json.number(what, json);
        } else if (type == int.class || type == Integer.class) {
            return Json.integer(what, json);
        } else if (type == boolean.class || type == Boolean.class) {
            return Json.flag(json);
        } else if (type == double.class) {
            return Json.decimal(what, json);
        }
        Class<?> other = (Class<?>) type;
        return other.isEnum() ? constant(other, String.valueOf(Json.text(json))) : readRecord(json, other);
    }

    private Object constant(Class<?> type, String name) {
        for (Object constant : type.getEnumConstants()) {
            if (((Enum<?>) constant).name().equals(name)) {
                return constant;
            }
        }
        String kind = type.getSimpleName().toLowerCase(Locale.ROOT);
        throw Json.refused(what, "the " + kind + " [" + Quoted.bounded(name) + "] is unknown");
    }

    private Collection<Object> readCollection(JsonParser json, ParameterizedType type) throws IOException {
        Collection<Object> all = type.getRawType() == List.class ? new ArrayList<>() : new TreeSet<>();
        Json.list(what, json, element -> {
            Object value = read(element, type.getActualTypeArguments()[0]);
            if (value != null) {
                all.add(value);
            }
        });
        return all;
    }

    private Map<Object, Object> readMap(JsonParser json, Type keys, Type values) throws IOException {
        Map<Object, Object> map = new TreeMap<>();
        Json.object(
                what,
                json,
                (name, value) -> map.put(key(name, keys), Objects.requireNonNullElse(read(value, values), "")));
        return map;
    }

    private Object key(String name, Type type) {
        if (type == String.class) {
            return name;
        } else if (type == Integer.class) {
            return Math.toIntExact(Json.parse(what, name));
        }
        return Json.read(what, StandardCharsets.UTF_8.encode(name), json -> Objects.requireNonNull(read(json, type)));
    }

    private Object create(Class<?> type, Map<String, @Nullable Object> members) {
        RecordType record = RecordType.of(type);
        List<@Nullable Object> values = new ArrayList<>();
        for (Component component : record.components()) {
            Object value = component.inline() ? create(component.type(), members) : members.get(component.name());
            values.add(value != null || component.nullable() ? value : absent(component));
        }
        return record.create(values);
    }

    private Object absent(Component component) {
        Class<?> type = component.type();
        if (type == String.class) {
            return "";
        } else if (type == boolean.class) {
            return false;
        } else if (type.isPrimitive() && !strict) {
            return 0;
        } else if (Collection.class.isAssignableFrom(type)) {
            return type == List.class ? List.of() : new TreeSet<>();
        } else if (Map.class.isAssignableFrom(type)) {
            return new TreeMap<>();
        } else if (type.isRecord() && !codecs.containsKey(type)) {
            return create(type, new HashMap<>());
        }
        throw Json.refused(what, "member " + component.name() + " is missing");
    }
}
