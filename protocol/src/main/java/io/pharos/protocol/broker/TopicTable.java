package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicConfigCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All topics of a broker: the file {@code topics.json}, and the main part of the response to GET_ALL_TOPIC_CONFIG.
 * Immutable. Source: Apache RocketMQ's {@code TopicConfigSerializeWrapper}.
 *
 * @param dataVersion changes with each update
 * @param topics by name
 * @param others by topic and field name, the raw JSON of fields that {@link TopicConfig} lacks. They are preserved for
 *     the newer broker that wrote them
 */
public record TopicTable(
        DataVersion dataVersion,
        SortedMap<String, TopicConfig> topics,
        SortedMap<String, SortedMap<String, String>> others) {
    private static final String WHAT = "topic table";

    /** Wraps the maps in unmodifiable views. The caller must not change them. */
    public TopicTable {
        topics = Collections.unmodifiableSortedMap(topics);
        others = Collections.unmodifiableSortedMap(others);
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            writeMembers(json);
            json.writeEndObject();
        });
    }

    void writeMembers(JsonGenerator json) throws IOException {
        json.writeFieldName("dataVersion");
        DataVersionCodec.write(json, dataVersion);
        json.writeObjectFieldStart("topicConfigTable");
        for (Map.Entry<String, TopicConfig> topic : topics.entrySet()) {
            json.writeFieldName(topic.getKey());
            TopicConfigCodec.write(json, topic.getValue(), others.getOrDefault(topic.getKey(), new TreeMap<>()));
        }
        json.writeEndObject();
    }

    /**
     * Decodes the JSON document.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if it is invalid
     */
    public static TopicTable decode(ByteBuffer document) {
        return Json.read(WHAT, document, json -> {
            DataVersion[] version = {DataVersion.NONE};
            SortedMap<String, TopicConfig> topics = new TreeMap<>();
            SortedMap<String, SortedMap<String, String>> others = new TreeMap<>();
            Json.object(WHAT, json, (member, value) -> {
                switch (member) {
                    case "dataVersion" -> version[0] = DataVersionCodec.read(value);
                    case "topicConfigTable" ->
                        Json.object(WHAT, value, (name, topic) -> {
                            SortedMap<String, String> unknown = new TreeMap<>();
                            TopicConfig config = TopicConfigCodec.read(
                                    WHAT, topic, (other, content) -> unknown.put(other, Json.raw(content)));
                            if (!config.name().equals(name)) {
                                throw Json.refused(
                                        WHAT,
                                        "topic[" + Quoted.bounded(name) + "] has topicName["
                                                + Quoted.bounded(config.name()) + "]; they must agree");
                            }
                            topics.put(name, config);
                            if (!unknown.isEmpty()) {
                                others.put(name, unknown);
                            }
                        });
                    default -> value.skipChildren();
                }
            });
            return new TopicTable(version[0], topics, others);
        });
    }
}
