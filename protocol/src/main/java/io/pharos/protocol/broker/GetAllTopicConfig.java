package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;

/**
 * GET_ALL_TOPIC_CONFIG (21): the settings of all topics, for slaves and administrators.
 *
 * <p>Responses: 0 with {@link Answer}. Source: Apache RocketMQ's {@code GetAllTopicConfigRequestHeader}.
 *
 * @param page the page of topics to return
 */
public record GetAllTopicConfig(TablePage page) implements Request {
    public static final RequestSpec<GetAllTopicConfig> SPEC =
            new RequestSpec<>(21, "GET_ALL_TOPIC_CONFIG", GetAllTopicConfig::decode);

    private static GetAllTopicConfig decode(Command command) {
        FieldReader fields = new FieldReader("GET_ALL_TOPIC_CONFIG", command.ext());
        return new GetAllTopicConfig(TablePage.read(fields, "topicSeq", "maxTopicNum"));
    }

    @Override
    public RequestSpec<GetAllTopicConfig> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return page.toExt("topicSeq", "maxTopicNum");
    }

    /**
     * The response. Source: Apache RocketMQ's {@code GetAllTopicConfigResponseHeader} and
     * {@code TopicConfigAndMappingSerializeWrapper}.
     *
     * @param total number of topics of the broker
     * @param table the requested topics
     */
    public record Answer(int total, TopicTable table) {

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.of("totalTopicNum", Integer.toString(total));
        }

        /** Encodes the body. It has no static topics, which an Apache RocketMQ slave compares by version. */
        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                table.writeMembers(json);
                json.writeFieldName("mappingDataVersion");
                DataVersionCodec.write(json, DataVersion.NONE);
                json.writeObjectFieldStart("topicQueueMappingDetailMap");
                json.writeEndObject();
                json.writeObjectFieldStart("topicQueueMappingInfoMap");
                json.writeEndObject();
                json.writeEndObject();
            });
        }
    }
}
