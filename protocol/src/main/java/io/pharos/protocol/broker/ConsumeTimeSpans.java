package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The time ranges of queues: the response to QUERY_CONSUME_TIME_SPAN (303). Immutable. Source: Apache RocketMQ's
 * {@code QueryConsumeTimeSpanBody}. Its spans also carry the times as strings, which readers derive themselves.
 *
 * @param spans one per queue
 */
public record ConsumeTimeSpans(List<Span> spans) {
    private static final String WHAT = "consume time spans";

    public ConsumeTimeSpans {
        spans = List.copyOf(spans);
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeArrayFieldStart("consumeTimeSpanSet");
            for (Span span : spans) {
                span.write(json);
            }
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static ConsumeTimeSpans decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            List<Span> spans = new ArrayList<>();
            Json.object(WHAT, json, (name, value) -> {
                if (name.equals("consumeTimeSpanSet")) {
                    Json.list(WHAT, value, span -> spans.add(Span.read(span)));
                } else {
                    value.skipChildren();
                }
            });
            return new ConsumeTimeSpans(spans);
        });
    }

    /**
     * The times of a queue in epoch milliseconds, or -1 if unknown. Source: Apache RocketMQ's {@code QueueTimeSpan}.
     *
     * @param minMillis the store time of the oldest message
     * @param maxMillis the store time of the newest message
     * @param consumeMillis the store time of the newest consumed message
     * @param delayMillis how long the group's next message has been waiting; 0 if there is none
     */
    public record Span(MessageQueue queue, long minMillis, long maxMillis, long consumeMillis, long delayMillis) {
        private void write(JsonGenerator json) throws IOException {
            json.writeStartObject();
            json.writeNumberField("consumeTimeStamp", consumeMillis);
            json.writeNumberField("delayTime", delayMillis);
            json.writeNumberField("maxTimeStamp", maxMillis);
            json.writeFieldName("messageQueue");
            queue.write(json);
            json.writeNumberField("minTimeStamp", minMillis);
            json.writeEndObject();
        }

        private static Span read(JsonParser json) throws IOException {
            MessageQueue[] queue = new MessageQueue[1];
            long[] numbers = new long[4];
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "messageQueue" -> queue[0] = MessageQueue.read(value);
                    case "minTimeStamp" -> numbers[0] = Json.number(WHAT, value);
                    case "maxTimeStamp" -> numbers[1] = Json.number(WHAT, value);
                    case "consumeTimeStamp" -> numbers[2] = Json.number(WHAT, value);
                    case "delayTime" -> numbers[3] = Json.number(WHAT, value);
                    default -> value.skipChildren();
                }
            });
            if (queue[0] == null) {
                throw Json.refused(WHAT, "a span must have its messageQueue");
            }
            return new Span(queue[0], numbers[0], numbers[1], numbers[2], numbers[3]);
        }
    }
}
