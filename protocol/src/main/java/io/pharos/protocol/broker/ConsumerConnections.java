package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The members of a consumer group: the response to GET_CONSUMER_CONNECTION_LIST (203). Immutable. Source: Apache
 * RocketMQ's {@code ConsumerConnection}; {@code findings} is an addition that Apache RocketMQ's readers skip.
 *
 * @param connections of the members
 * @param subscriptions of the group by topic; where members differ, the newest
 * @param consumeType see {@link Membership}; from the member that reported last
 * @param messageModel see {@link Membership}
 * @param consumeFromWhere see {@link Membership}
 * @param findings descriptions of problems in the group; omitted from the body if empty
 */
public record ConsumerConnections(
        List<ClientConnection> connections,
        SortedMap<String, Subscription> subscriptions,
        @Nullable String consumeType,
        @Nullable String messageModel,
        @Nullable String consumeFromWhere,
        List<String> findings) {
    private static final String WHAT = "consumer connections";

    public ConsumerConnections {
        connections = List.copyOf(connections);
        subscriptions = Collections.unmodifiableSortedMap(new TreeMap<>(subscriptions));
        findings = List.copyOf(findings);
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            ClientConnection.writeAll(json, connections);
            Membership.writeConsumeSettings(json, consumeType, messageModel, consumeFromWhere, null);
            Texts.writeFindings(json, findings);
            json.writeObjectFieldStart("subscriptionTable");
            for (Map.Entry<String, Subscription> entry : subscriptions.entrySet()) {
                json.writeFieldName(entry.getKey());
                entry.getValue().write(json);
            }
            json.writeEndObject();
            json.writeEndObject();
        });
    }

    public static ConsumerConnections decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            Parts parts = new Parts();
            Json.object(WHAT, json, parts::readField);
            return parts.build();
        });
    }

    private static final class Parts {
        private List<ClientConnection> connections = List.of();
        private final SortedMap<String, Subscription> subscriptions = new TreeMap<>();
        private @Nullable String consumeType;
        private @Nullable String messageModel;
        private @Nullable String consumeFromWhere;
        private final List<String> findings = new ArrayList<>();

        void readField(String name, JsonParser value) throws IOException {
            switch (name) {
                case "connectionSet" -> connections = ClientConnection.readAll(value);
                case "subscriptionTable" ->
                    Json.object(WHAT, value, (topic, entry) -> subscriptions.put(topic, Subscription.read(entry)));
                case "consumeType" -> consumeType = Json.text(value);
                case "messageModel" -> messageModel = Json.text(value);
                case "consumeFromWhere" -> consumeFromWhere = Json.text(value);
                default -> Texts.readFindings(WHAT, name, value, findings);
            }
        }

        ConsumerConnections build() {
            return new ConsumerConnections(
                    connections, subscriptions, consumeType, messageModel, consumeFromWhere, findings);
        }
    }
}
