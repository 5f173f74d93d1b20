package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The offset ranges of a topic's queues: the response to GET_TOPIC_STATS_INFO (202). Immutable. Source: Apache
 * RocketMQ's {@code TopicStatsTable}.
 *
 * @param queues by queue
 * @param putTps messages stored per second
 */
public record TopicStats(SortedMap<MessageQueue, Ends> queues, double putTps) {
    private static final String WHAT = "topic stats";

    public TopicStats {
        queues = Collections.unmodifiableSortedMap(new TreeMap<>(queues));
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeFieldName("offsetTable");
            ObjectKeys.write(json, queues, (text, queue) -> queue.write(text), Ends::write);
            json.writeNumberField("topicPutTps", putTps);
            json.writeEndObject();
        });
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static TopicStats decode(ByteBuffer body) {
        return ObjectKeys.read(WHAT, body, json -> {
            SortedMap<MessageQueue, Ends> queues = new TreeMap<>();
            double[] putTps = new double[1];
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "offsetTable" -> queues.putAll(ObjectKeys.readQueues(WHAT, value, Ends::read));
                    case "topicPutTps" -> putTps[0] = Json.decimal(WHAT, value);
                    default -> value.skipChildren();
                }
            });
            return new TopicStats(queues, putTps[0]);
        });
    }

    /**
     * The offset range of a queue. Source: Apache RocketMQ's {@code TopicOffset}.
     *
     * @param min offset of the oldest message
     * @param max offset of the next message to be stored
     * @param lastUpdateMillis when the newest message was stored; 0 when there never was one, -1 if unknown
     */
    public record Ends(long min, long max, long lastUpdateMillis) {
        private static void write(JsonGenerator json, Ends ends) throws IOException {
            json.writeStartObject();
            json.writeNumberField("lastUpdateTimestamp", ends.lastUpdateMillis);
            json.writeNumberField("maxOffset", ends.max);
            json.writeNumberField("minOffset", ends.min);
            json.writeEndObject();
        }

        private static Ends read(JsonParser json) throws IOException {
            long[] numbers = new long[3];
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "minOffset" -> numbers[0] = Json.number(WHAT, value);
                    case "maxOffset" -> numbers[1] = Json.number(WHAT, value);
                    case "lastUpdateTimestamp" -> numbers[2] = Json.number(WHAT, value);
                    default -> value.skipChildren();
                }
            });
            return new Ends(numbers[0], numbers[1], numbers[2]);
        }
    }
}
