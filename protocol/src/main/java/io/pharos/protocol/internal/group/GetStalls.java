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

/**
 * GET_STALLS (31280): the queues in which a group's running consumers make no progress. An extension.
 *
 * <p>Responses: 0 with a JSON array of {@link Stall}s.
 */
public record GetStalls(String group) implements Request {
    public static final RequestSpec<GetStalls> SPEC = new RequestSpec<>(31_280, "GET_STALLS", GetStalls::decode);

    private static final String WHAT = "stalls";

    /**
     * A queue without progress.
     *
     * @param problem continues the words "the queue was"
     */
    public record Stall(String topic, int queueId, String problem, String remedy) {}

    public static byte[] encode(List<Stall> stalls) {
        return Json.write(json -> {
            json.writeStartArray();
            for (Stall stall : stalls) {
                json.writeStartObject();
                json.writeStringField("topic", stall.topic);
                json.writeNumberField("queueId", stall.queueId);
                json.writeStringField("problem", stall.problem);
                json.writeStringField("remedy", stall.remedy);
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} if the body is malformed. */
    public static List<Stall> decodeStalls(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            List<Stall> stalls = new ArrayList<>();
            Json.list(WHAT, json, element -> stalls.add(readStall(element)));
            return stalls;
        });
    }

    private static Stall readStall(JsonParser json) throws IOException {
        Map<String, String> values = new HashMap<>();
        Json.object(WHAT, json, (name, value) -> {
            values.put(name, value.getValueAsString(""));
            value.skipChildren();
        });
        return new Stall(
                values.getOrDefault("topic", ""),
                (int) Json.parse(WHAT, values.getOrDefault("queueId", "")),
                values.getOrDefault("problem", ""),
                values.getOrDefault("remedy", ""));
    }

    private static GetStalls decode(Command command) {
        return new GetStalls(new FieldReader(SPEC.name(), command.ext()).text("consumerGroup"));
    }

    @Override
    public RequestSpec<GetStalls> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("consumerGroup", group);
    }
}
