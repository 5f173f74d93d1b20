package io.pharos.protocol.internal.storage;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The texts, numbers and flags of a JSON object. A missing one is empty, 0 or false. */
record Scalars(Map<String, String> values) {
    /** Reads an object. Arrays and objects in it go to their reader in {@code nested}, or are skipped. */
    static Scalars read(String what, JsonParser json, Map<String, Json.Element> nested) throws IOException {
        Map<String, String> values = new HashMap<>();
        Json.object(what, json, (name, value) -> {
            if (!value.currentToken().isStructStart()) {
                values.put(name, value.getText());
            } else if (nested.containsKey(name)) {
                nested.get(name).read(value);
            } else {
                value.skipChildren();
            }
        });
        return new Scalars(values);
    }

    String text(String name) {
        return values.getOrDefault(name, "");
    }

    long number(String name) {
        return Json.parse(name, values.getOrDefault(name, "0"));
    }

    boolean flag(String name) {
        return text(name).equals("true");
    }
}
