package io.pharos.protocol.route;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** A topic's settings as a value within a document. Source: Apache RocketMQ's {@code TopicConfig}. */
public final class TopicConfigCodec {
    private TopicConfigCodec() {}

    /**
     * Reads a topic. Missing fields get Apache RocketMQ's defaults.
     *
     * @param what names the document in error messages
     * @param others receives the fields that {@link TopicConfig} lacks
     * @throws io.pharos.protocol.frame.RequestFailed if the value has no topic name or is not a topic configuration
     */
    public static TopicConfig read(String what, JsonParser json, Json.Member others) throws IOException {
        return TopicConfigReader.read(what, null, json, others);
    }

    /**
     * Writes a topic.
     *
     * @param others extra fields to write after the known ones, by name, as raw JSON
     */
    public static void write(JsonGenerator json, TopicConfig topic, Map<String, String> others) throws IOException {
        json.writeStartObject();
        json.writeObjectFieldStart("attributes");
        for (Map.Entry<String, String> attribute : new TreeMap<>(topic.attributes()).entrySet()) {
            json.writeStringField(attribute.getKey(), attribute.getValue());
        }
        json.writeEndObject();
        json.writeBooleanField("order", topic.order());
        json.writeNumberField("perm", topic.permission());
        json.writeNumberField("readQueueNums", topic.readQueues());
        json.writeStringField("topicFilterType", topic.filterType());
        json.writeStringField("topicName", topic.name());
        json.writeNumberField("topicSysFlag", topic.sysFlag());
        json.writeNumberField("writeQueueNums", topic.writeQueues());
        for (Map.Entry<String, String> other : others.entrySet()) {
            json.writeFieldName(other.getKey());
            json.writeRawValue(other.getValue());
        }
        json.writeEndObject();
    }
}
