package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * QUERY_ASSIGNMENT (400): asks which queues of the cluster a consumer should read, and whether by pull or pop.
 *
 * <p>Responses: 0 with {@link #answer}. Source: Apache RocketMQ's {@code QueryAssignmentRequestBody}.
 *
 * @param strategy AVG or AVG_BY_CIRCLE
 */
public record QueryAssignment(String topic, String group, String clientId, String strategy, boolean broadcasting)
        implements Request {
    public static final RequestSpec<QueryAssignment> SPEC =
            new RequestSpec<>(400, "QUERY_ASSIGNMENT", QueryAssignment::decode);

    private static QueryAssignment decode(Command command) {
        JsonFields fields = Json.read(SPEC.name(), command.body(), json -> JsonFields.read(SPEC.name(), json));
        return new QueryAssignment(
                fields.name("topic"),
                fields.name("consumerGroup"),
                fields.name("clientId"),
                fields.text("strategyName"),
                fields.text("messageModel").equals("BROADCASTING"));
    }

    private record Assignment(MessageQueue messageQueue, String mode) {}

    /**
     * Body of the response.
     *
     * @param queues null if they are unknown, on which a client keeps its assignment
     */
    public static byte[] answer(@Nullable Collection<MessageQueue> queues, boolean pop) {
        if (queues == null) {
            return ApacheJson.MAPPER.encode(Map.of());
        }
        List<Assignment> assignments = queues.stream()
                .map(queue -> new Assignment(queue, pop ? "POP" : "PULL"))
                .toList();
        return ApacheJson.MAPPER.encode(Map.of("messageQueueAssignments", assignments));
    }

    @Override
    public RequestSpec<QueryAssignment> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Json.write(json -> {
            json.writeStartObject();
            json.writeStringField("clientId", clientId);
            json.writeStringField("consumerGroup", group);
            json.writeStringField("messageModel", broadcasting ? "BROADCASTING" : "CLUSTERING");
            json.writeStringField("strategyName", strategy);
            json.writeStringField("topic", topic);
            json.writeEndObject();
        }));
    }
}
