package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223): an administrator collects the offsets of a group's members in a topic.
 * The broker sends {@link GetConsumerStatus} to the members.
 *
 * <p>Responses: 0 with {@link Answer} as the body; 1 if no member is online. Source: Apache RocketMQ's
 * {@code GetConsumerStatusRequestHeader}.
 *
 * @param topic not blank
 * @param group not blank
 * @param clientId the member to query; null or empty for all
 */
public record CollectConsumerStatus(
        String topic, String group, @Nullable String clientId) implements Request {
    public static final RequestSpec<CollectConsumerStatus> SPEC =
            new RequestSpec<>(223, "INVOKE_BROKER_TO_GET_CONSUMER_STATUS", CollectConsumerStatus::decode);

    private static CollectConsumerStatus decode(Command command) {
        FieldReader fields = new FieldReader("INVOKE_BROKER_TO_GET_CONSUMER_STATUS", command.ext());
        return new CollectConsumerStatus(fields.text("topic"), fields.text("group"), fields.optionalText("clientAddr"));
    }

    @Override
    public RequestSpec<CollectConsumerStatus> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("group", group)
                .put("clientAddr", clientId)
                .build();
    }

    /**
     * Body of the response. Immutable. Source: Apache RocketMQ's {@code GetConsumerStatusBody}.
     *
     * @param offsets by client id and queue
     */
    public record Answer(SortedMap<String, SortedMap<MessageQueue, Long>> offsets) {
        private static final String WHAT = "consumer status";

        public Answer {
            offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
        }

        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                json.writeObjectFieldStart("consumerTable");
                for (Map.Entry<String, SortedMap<MessageQueue, Long>> client : offsets.entrySet()) {
                    json.writeFieldName(client.getKey());
                    ObjectKeys.writeNumbers(json, client.getValue());
                }
                json.writeEndObject();
                json.writeObjectFieldStart("messageQueueTable");
                json.writeEndObject();
                json.writeEndObject();
            });
        }

        public static Answer decode(ByteBuffer body) {
            return ObjectKeys.read(WHAT, body, json -> {
                SortedMap<String, SortedMap<MessageQueue, Long>> clients = new TreeMap<>();
                Json.object(WHAT, json, (name, value) -> {
                    if (name.equals("consumerTable")) {
                        Json.object(
                                WHAT,
                                value,
                                (client, queues) -> clients.put(
                                        client,
                                        ObjectKeys.readQueues(WHAT, queues, number -> Json.number(WHAT, number))));
                    } else {
                        value.skipChildren();
                    }
                });
                return new Answer(clients);
            });
        }

        /**
         * Decodes one client's response to {@link GetConsumerStatus}.
         *
         * @throws io.pharos.protocol.frame.RequestFailed if the body is malformed
         */
        public static SortedMap<MessageQueue, Long> decodeClient(ByteBuffer body) {
            return ObjectKeys.read(WHAT, body, json -> {
                SortedMap<MessageQueue, Long> queues = new TreeMap<>();
                Json.object(WHAT, json, (name, value) -> {
                    if (name.equals("messageQueueTable")) {
                        queues.putAll(ObjectKeys.readQueues(WHAT, value, number -> Json.number(WHAT, number)));
                    } else {
                        value.skipChildren();
                    }
                });
                return queues;
            });
        }
    }
}
