package io.pharos.protocol.internal.json;

import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/** A JSON body that consists of named lists of flat objects. Unknown lists and members are ignored. Not thread-safe. */
public final class Rows {
    private final Map<String, List<Map<String, ?>>> lists = new LinkedHashMap<>();

    /** One object of a list. A missing member is empty or false, and an error if it must be a number. */
    public record Row(Map<String, ?> members) {
        public String text(String name) {
            return Objects.toString(members.get(name), "");
        }

        public long number(String name) {
            return Json.parse(name, text(name));
        }

        public boolean flag(String name) {
            return Boolean.parseBoolean(text(name));
        }
    }

    /** {@code members} gives texts, whole numbers and booleans. */
    public <T> Rows add(String name, List<T> values, Function<T, Map<String, ?>> members) {
        lists.put(name, values.stream().map(members).toList());
        return this;
    }

    public <T> List<T> get(String name, Function<Row, T> value) {
        return lists.getOrDefault(name, List.of()).stream()
                .map(Row::new)
                .map(value)
                .toList();
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            for (Map.Entry<String, List<Map<String, ?>>> list : lists.entrySet()) {
                json.writeArrayFieldStart(list.getKey());
                for (Map<String, ?> row : list.getValue()) {
                    json.writeStartObject();
                    for (Map.Entry<String, ?> member : new TreeMap<>(row).entrySet()) {
                        json.writeObjectField(member.getKey(), member.getValue());
                    }
                    json.writeEndObject();
                }
                json.writeEndArray();
            }
            json.writeEndObject();
        });
    }

    /** {@code what} names the body in an error. */
    public static Rows decode(String what, ByteBuffer body) {
        Rows rows = new Rows();
        return Json.read(what, body, json -> {
            Json.object(what, json, (name, list) -> {
                List<Map<String, ?>> all = new ArrayList<>();
                Json.list(what, list, element -> {
                    Map<String, String> row = new HashMap<>();
                    Json.object(what, element, (member, value) -> {
                        row.put(member, value.getText());
                        value.skipChildren();
                    });
                    all.add(row);
                });
                rows.lists.put(name, all);
            });
            return rows;
        });
    }
}
