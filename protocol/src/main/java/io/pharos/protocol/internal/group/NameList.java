package io.pharos.protocol.internal.group;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The JSON array of the topics or groups that one request deletes. */
final class NameList {
    private static final int MAX_NAMES = 100_000;

    private NameList() {}

    /** Returns the mapper of a body in which this member is a list of names. */
    static JsonMapper mapper(String what, String member) {
        return JsonMapper.SORTED.reading(member, json -> read(what, json));
    }

    private static List<String> read(String what, JsonParser json) throws IOException {
        List<String> names = new ArrayList<>();
        Json.list(what, json, element -> {
            String name = Json.text(element);
            if (name == null || name.isBlank()) {
                throw Json.refused(what, "a name in the list is blank");
            } else if (names.size() == MAX_NAMES) {
                throw Json.refused(what, "it has more than " + MAX_NAMES + " names; send several lists");
            }
            names.add(name);
        });
        return names;
    }

    static void requireAny(String what, List<String> names) {
        if (names.isEmpty()) {
            throw Json.refused(what, "the list of names is empty");
        }
    }
}
