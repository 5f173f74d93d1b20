package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * SET_MESSAGE_REQUEST_MODE (401): sets whether a group consumes a topic by pull or pop.
 *
 * <p>Responses: 0; 16 for a retry topic; 17; 26. Source: Apache RocketMQ's {@code SetMessageRequestModeRequestBody}.
 *
 * @param sharedConsumers how many other consumers' queues each one pops from too; 0 or less for all
 */
public record SetRequestMode(String topic, String group, boolean pop, int sharedConsumers) implements Request {
    public static final RequestSpec<SetRequestMode> SPEC =
            new RequestSpec<>(401, "SET_MESSAGE_REQUEST_MODE", command -> decode(command.body()));

    private static final String WHAT = "request mode";

    public static SetRequestMode decode(ByteBuffer body) {
        return Json.read(WHAT, body, SetRequestMode::read);
    }

    static SetRequestMode read(JsonParser json) throws IOException {
        JsonFields fields = JsonFields.read(WHAT, json);
        String mode = fields.text("mode");
        if (!List.of("", "PULL", "POP").contains(mode)) {
            throw Json.refused(WHAT, "mode is [" + Quoted.bounded(mode) + "]; it must be PULL or POP");
        }
        return new SetRequestMode(
                fields.name("topic"),
                fields.name("consumerGroup"),
                mode.equals("POP"),
                Math.toIntExact(fields.number("popShareQueueNum")));
    }

    void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField("consumerGroup", group);
        json.writeStringField("mode", pop ? "POP" : "PULL");
        json.writeNumberField("popShareQueueNum", sharedConsumers);
        json.writeStringField("topic", topic);
        json.writeEndObject();
    }

    @Override
    public RequestSpec<SetRequestMode> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Json.write(this::write));
    }
}
