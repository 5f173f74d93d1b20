package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The scalar members of a small JSON object. Each lookup takes the spellings of one member. */
final class JsonFields {
    private static final int MAX_MEMBERS = 64;
    private static final int MAX_NAME_CHARS = 512;

    private final String what;
    private final Map<String, String> values = new HashMap<>();

    private JsonFields(String what) {
        this.what = what;
    }

    static JsonFields read(String what, JsonParser json) throws IOException {
        JsonFields fields = new JsonFields(what);
        Json.object(what, json, (name, value) -> {
            String text = Json.text(value);
            if (text != null) {
                fields.values.put(name, text);
            }
            if (fields.values.size() > MAX_MEMBERS) {
                throw Json.refused(what, "an object has more than " + MAX_MEMBERS + " members");
            }
        });
        return fields;
    }

    /** Empty if the member is absent. */
    String text(String... spellings) {
        for (String spelling : spellings) {
            String text = values.get(spelling);
            if (text != null) {
                return text;
            }
        }
        return "";
    }

    /** A mandatory, short text. */
    String name(String... spellings) {
        String text = text(spellings);
        if (text.isBlank() || text.length() > MAX_NAME_CHARS) {
            throw Json.refused(
                    what, spellings[spellings.length - 1] + " must have 1 to " + MAX_NAME_CHARS + " characters");
        }
        return text;
    }

    /** 0 if the member is absent. */
    long number(String... spellings) {
        String text = text(spellings);
        return text.isEmpty() ? 0 : Json.parse(what, text);
    }
}
