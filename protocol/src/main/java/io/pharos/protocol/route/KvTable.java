package io.pharos.protocol.route;

import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The response to GET_KVLIST_BY_NAMESPACE (219), also the body of a registration response. Deeply immutable.
 *
 * @param table values by key
 */
public record KvTable(SortedMap<String, String> table) {
    private static final String WHAT = "key-value table";

    public KvTable {
        table = Collections.unmodifiableSortedMap(new TreeMap<>((Map<String, String>) table));
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeObjectFieldStart("table");
            for (Map.Entry<String, String> entry : table.entrySet()) {
                json.writeStringField(entry.getKey(), entry.getValue());
            }
            json.writeEndObject();
            json.writeEndObject();
        });
    }

    public static KvTable decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            SortedMap<String, String> table = new TreeMap<>();
            Json.object(WHAT, json, (name, value) -> {
                if (name.equals("table")) {
                    Json.object(WHAT, value, (key, text) -> table.put(key, String.valueOf(Json.text(text))));
                } else {
                    value.skipChildren();
                }
            });
            return new KvTable(table);
        });
    }
}
