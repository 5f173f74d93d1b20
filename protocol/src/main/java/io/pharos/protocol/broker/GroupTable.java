package io.pharos.protocol.broker;

import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * All groups of a broker: the file {@code subscriptionGroup.json} and the response to GET_ALL_SUBSCRIPTIONGROUP_CONFIG.
 *
 * @param dataVersion grows with each change
 * @param groups by name
 * @param forbidden by group and topic, the revoked permission bits
 */
public record GroupTable(
        DataVersion dataVersion, Map<String, GroupConfig> groups, Map<String, Map<String, Integer>> forbidden) {
    private static final String WHAT = "table of subscription groups";

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeFieldName("dataVersion");
            DataVersionCodec.write(json, dataVersion);
            json.writeObjectFieldStart("forbiddenTable");
            for (Map.Entry<String, Map<String, Integer>> group : new TreeMap<>(forbidden).entrySet()) {
                json.writeObjectFieldStart(group.getKey());
                for (Map.Entry<String, Integer> topic : new TreeMap<>(group.getValue()).entrySet()) {
                    json.writeNumberField(topic.getKey(), topic.getValue());
                }
                json.writeEndObject();
            }
            json.writeEndObject();
            json.writeObjectFieldStart("subscriptionGroupTable");
            for (Map.Entry<String, GroupConfig> group : new TreeMap<>(groups).entrySet()) {
                json.writeFieldName(group.getKey());
                group.getValue().write(json);
            }
            json.writeEndObject();
            json.writeEndObject();
        });
    }

    /**
     * Decodes the JSON document.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if it is invalid
     */
    public static GroupTable decode(ByteBuffer document) {
        return Json.read(WHAT, document, json -> {
            DataVersion[] version = {DataVersion.NONE};
            Map<String, GroupConfig> groups = new TreeMap<>();
            Map<String, Map<String, Integer>> forbidden = new TreeMap<>();
            Json.object(WHAT, json, (member, value) -> {
                switch (member) {
                    case "dataVersion" -> version[0] = DataVersionCodec.read(value);
                    case "subscriptionGroupTable" ->
                        Json.object(WHAT, value, (name, group) -> groups.put(name, GroupConfig.read(group)));
                    case "forbiddenTable" ->
                        Json.object(WHAT, value, (name, topics) -> {
                            Map<String, Integer> bits = new TreeMap<>();
                            Json.object(WHAT, topics, (topic, bit) -> bits.put(topic, Json.integer(WHAT, bit)));
                            forbidden.put(name, bits);
                        });
                    default -> value.skipChildren();
                }
            });
            return new GroupTable(version[0], groups, forbidden);
        });
    }
}
