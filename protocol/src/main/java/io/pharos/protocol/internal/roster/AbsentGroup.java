package io.pharos.protocol.internal.roster;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * The topics that a broker group had when its last replica left the routes, as name servers store and exchange them.
 *
 * @param writableQueues by topic; 0 for a topic that was read-only
 */
public record AbsentGroup(String cluster, String name, Map<String, Integer> writableQueues) {
    /** In a peer's poll, the names of the groups that it asks for, one in a line. In the response, one of these groups. */
    public static final String PEER_FIELD = "pharosAbsent";

    /** The field of the response to a route query for a topic that only absent groups have. */
    public static final String OUTAGE_FIELD = "pharosOnAbsentGroup";

    private static final String WHAT = "absent broker group";

    public void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField("cluster", cluster);
        json.writeStringField("broker", name);
        json.writeObjectFieldStart("topics");
        for (Map.Entry<String, Integer> topic : writableQueues.entrySet()) {
            json.writeNumberField(topic.getKey(), topic.getValue());
        }
        json.writeEndObject();
        json.writeEndObject();
    }

    /** Reads the current value of a parser, and ignores unknown fields. */
    public static AbsentGroup read(JsonParser json) throws IOException {
        Map<String, String> names = new HashMap<>();
        Map<String, Integer> topics = new HashMap<>();
        Json.object(WHAT, json, (field, value) -> {
            switch (field) {
                case "cluster", "broker" -> names.put(field, Json.text(value));
                case "topics" ->
                    Json.object(WHAT, value, (topic, count) -> topics.put(topic, Json.integer(WHAT, count)));
                default -> value.skipChildren();
            }
        });
        String cluster = names.get("cluster");
        String name = names.get("broker");
        if (cluster == null || name == null) {
            throw Json.refused(WHAT, "it lacks the cluster or the broker");
        }
        return new AbsentGroup(cluster, name, topics);
    }

    public String encode() {
        return new String(Json.write(this::write), StandardCharsets.UTF_8);
    }

    public static AbsentGroup decode(String text) {
        return Json.read(WHAT, StandardCharsets.UTF_8.encode(text), AbsentGroup::read);
    }
}
