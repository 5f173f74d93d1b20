package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A JSON body that holds one list of configurations.
 *
 * @param member the field name of the list; other fields are skipped
 * @param elementName what the list contains, for error messages
 */
record ConfigList(String member, String elementName) {
    private static final int MAX_ELEMENTS = 100_000;

    /** Writes one element. */
    interface Writer<T> {
        void write(JsonGenerator json, T element) throws IOException;
    }

    /**
     * Reads the list, which may have at most 100,000 elements.
     *
     * @param what the request name, for error messages
     */
    <T> List<T> read(String what, ByteBuffer body, Json.Reading<T> element) {
        return Json.read(what, body, json -> {
            List<T> all = new ArrayList<>();
            Json.object(what, json, (name, value) -> {
                if (!name.equals(member)) {
                    value.skipChildren();
                    return;
                }
                Json.list(what, value, current -> {
                    all.add(element.from(current));
                    if (all.size() > MAX_ELEMENTS) {
                        throw Json.refused(
                                what,
                                "it names more than " + MAX_ELEMENTS + " " + elementName + "; send several lists");
                    }
                });
            });
            return all;
        });
    }

    <T> ByteBuffer write(List<T> all, Writer<T> writer) {
        return ByteBuffer.wrap(Json.write(json -> {
            json.writeStartObject();
            json.writeArrayFieldStart(member);
            for (T element : all) {
                writer.write(json, element);
            }
            json.writeEndArray();
            json.writeEndObject();
        }));
    }
}
