package io.pharos.protocol.internal.group;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * GET_GROUP_LAG (31250): what a group is owed, by queue. An extension.
 *
 * <p>Responses: 0 with a JSON array of {@link Queue}s, and a {@link #header}.
 *
 * @param topic the topic to report even if the group does not consume it; null for those that it consumes, and its retry topics
 */
public record GetGroupLag(String group, @Nullable String topic) implements Request {
    public static final RequestSpec<GetGroupLag> SPEC = new RequestSpec<>(31_250, "GET_GROUP_LAG", GetGroupLag::decode);

    private static final String WHAT = "group lag";
    private static final String POP_CONSUMERS = "hasPopConsumers";

    /** Whether the unconsumed messages of a queue are part of the group's lag. */
    public enum State {
        OWED,
        /** The group has online members, and none of them consumes the topic. */
        LEFT,
        /** The queue was removed from its topic, and the group does not read it. */
        REMOVED
    }

    /**
     * A group's position in a queue.
     *
     * @param offset the consumer offset; -1 if the group has none
     * @param unconsumed the retained messages that the group has not finished
     * @param inFlight those of them that were delivered
     */
    public record Queue(
            String topic, int queueId, State state, long min, long max, long offset, long unconsumed, long inFlight) {
        /** The offset of the oldest unconsumed message, or the end of the queue. */
        public long first() {
            return Math.min(max, Math.max(min, offset));
        }
    }

    /** The header of a response. It reports whether pop consumers that are not members are connected. */
    public static ExtFields header(boolean hasPopConsumers) {
        return ExtFields.builder().put(POP_CONSUMERS, hasPopConsumers).build();
    }

    /** Reads a {@link #header}; false for any other response. */
    public static boolean hasPopConsumers(ExtFields response) {
        return Boolean.parseBoolean(response.get(POP_CONSUMERS));
    }

    public static byte[] encode(List<Queue> queues) {
        return Json.write(json -> {
            json.writeStartArray();
            for (Queue queue : queues) {
                json.writeStartObject();
                json.writeStringField("topic", queue.topic);
                json.writeNumberField("queueId", queue.queueId);
                json.writeStringField("state", queue.state.name());
                json.writeNumberField("minOffset", queue.min);
                json.writeNumberField("maxOffset", queue.max);
                json.writeNumberField("offset", queue.offset);
                json.writeNumberField("unconsumed", queue.unconsumed);
                json.writeNumberField("inFlight", queue.inFlight);
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} or {@link IllegalArgumentException} if the body is malformed. */
    public static List<Queue> decodeQueues(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            List<Queue> queues = new ArrayList<>();
            Json.list(WHAT, json, element -> queues.add(readQueue(element)));
            return queues;
        });
    }

    private static Queue readQueue(JsonParser json) throws IOException {
        Map<String, String> values = new HashMap<>();
        Json.object(WHAT, json, (name, value) -> {
            values.put(name, value.getValueAsString(""));
            value.skipChildren();
        });
        ToLongFunction<String> number = name -> Json.parse(WHAT, values.getOrDefault(name, ""));
        return new Queue(
                values.getOrDefault("topic", ""),
                (int) number.applyAsLong("queueId"),
                State.valueOf(values.getOrDefault("state", "")),
                number.applyAsLong("minOffset"),
                number.applyAsLong("maxOffset"),
                number.applyAsLong("offset"),
                number.applyAsLong("unconsumed"),
                number.applyAsLong("inFlight"));
    }

    private static GetGroupLag decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new GetGroupLag(fields.text("consumerGroup"), fields.optionalText("topic"));
    }

    @Override
    public RequestSpec<GetGroupLag> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", group)
                .put("topic", topic)
                .build();
    }
}
