package io.pharos.protocol.route;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The bodies of REGISTER_BROKER (103): the bare object of peers before 3.0.11, the JSON object since, and its deflated
 * form ({@link DeflatedRegistration}). Source: Apache RocketMQ's {@code RegisterBrokerBody} and
 * {@code DefaultRequestProcessor}.
 */
public final class RegistrationCodec {
    /** Peers below this version send a bare topic table. */
    public static final int FIRST_FULL_VERSION = 37;

    private static final byte ZLIB = 0x78;
    private static final int MAX_FILTER_SERVERS = 1_000;
    private static final RegistrationDecoder FULL_DECODER = new RegistrationDecoder(UnaryOperator.identity());

    private RegistrationCodec() {}

    /**
     * Decodes a body.
     *
     * @param version of the sender, from the frame
     * @param compressed from the header. A deflated body is also detected by its first byte, because Apache RocketMQ
     *     brokers send false for it
     * @param body from position to limit, which are not moved
     * @throws io.pharos.protocol.frame.RequestFailed if the body is invalid
     */
    public static Registration decode(int version, boolean compressed, ByteBuffer body) {
        return FULL_DECODER.decode(version, compressed, body, null).registration();
    }

    static boolean isLegacy(int version) {
        return version < FIRST_FULL_VERSION;
    }

    static boolean isDeflated(boolean compressed, ByteBuffer body) {
        return compressed || body.get(body.position()) == ZLIB;
    }

    /**
     * Writes the JSON form as Apache RocketMQ 5.x brokers do.
     *
     * @param mappingMillis the time that they stamp into {@code mappingDataVersion}
     */
    public static byte[] encodePlain(Registration registration, long mappingMillis) {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeArrayFieldStart("filterServerList");
            for (String server : filterServers(registration)) {
                json.writeString(server);
            }
            json.writeEndArray();
            json.writeObjectFieldStart("topicConfigSerializeWrapper");
            json.writeFieldName("dataVersion");
            DataVersionCodec.write(json, registration.dataVersion());
            json.writeFieldName("mappingDataVersion");
            DataVersionCodec.write(json, new DataVersion(0, mappingMillis, 0));
            writeTopics(json, registration.topics());
            json.writeObjectFieldStart("topicQueueMappingDetailMap");
            json.writeEndObject();
            json.writeObjectFieldStart("topicQueueMappingInfoMap");
            for (Map.Entry<String, QueueMapping> mapping :
                    registration.mappings().entrySet()) {
                json.writeFieldName(mapping.getKey());
                QueueMappingCodec.write(json, mapping.getValue(), JsonDialect.UNQUOTED_KEYS);
            }
            json.writeEndObject();
            json.writeEndObject();
            json.writeEndObject();
        });
    }

    /**
     * Writes the deflated form.
     *
     * @param withMappings whether the section of static mappings follows, as peers from 5.0 write it
     */
    public static byte[] encodeDeflated(Registration registration, boolean withMappings) {
        return DeflatedRegistration.encode(registration, withMappings);
    }

    static List<String> filterServers(Registration registration) {
        List<String> servers = registration.filterServers();
        return servers == null ? List.of() : servers;
    }

    /**
     * Reads a list of filter servers. Several lists in one body are merged.
     *
     * @param what names the body in error messages
     */
    static void readFilterServers(String what, JsonParser json, List<String> into) throws IOException {
        Json.list(what, json, server -> {
            if (into.size() >= MAX_FILTER_SERVERS) {
                throw Json.refused(what, "a broker has more than " + MAX_FILTER_SERVERS + " filter servers");
            }
            into.add(String.valueOf(Json.text(server)));
        });
    }

    private static void writeTopics(JsonGenerator json, Map<String, TopicConfig> topics) throws IOException {
        json.writeObjectFieldStart("topicConfigTable");
        for (TopicConfig topic : topics.values()) {
            json.writeFieldName(topic.name());
            TopicConfigCodec.write(json, topic, Map.of());
        }
        json.writeEndObject();
    }
}
