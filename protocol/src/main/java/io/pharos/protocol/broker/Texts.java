package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.Collection;

/** Reads and writes lists of strings in JSON bodies. */
final class Texts {
    private static final String FINDINGS = "findings";

    private Texts() {}

    static byte[] write(String name, Collection<String> texts) {
        return Json.write(json -> {
            json.writeStartObject();
            write(json, name, texts);
            json.writeEndObject();
        });
    }

    private static void write(JsonGenerator json, String name, Collection<String> texts) throws IOException {
        json.writeArrayFieldStart(name);
        for (String text : texts) {
            json.writeString(text);
        }
        json.writeEndArray();
    }

    /** Writes the problems of a group, a Pharos extension. Writes nothing if there are none. */
    static void writeFindings(JsonGenerator json, Collection<String> findings) throws IOException {
        if (!findings.isEmpty()) {
            write(json, FINDINGS, findings);
        }
    }

    /**
     * Adds the current value to {@code into} if it is the field that {@link #writeFindings} writes. Otherwise skips it.
     */
    static void readFindings(String what, String name, JsonParser json, Collection<String> into) throws IOException {
        read(what, name.equals(FINDINGS), json, into);
    }

    /** Adds the strings of the current list to {@code into} if {@code wanted} is true. Otherwise skips the value. */
    static void read(String what, boolean wanted, JsonParser json, Collection<String> into) throws IOException {
        if (!wanted) {
            json.skipChildren();
            return;
        }
        Json.list(what, json, element -> {
            String text = Json.text(element);
            if (text != null) {
                into.add(text);
            }
        });
    }
}
