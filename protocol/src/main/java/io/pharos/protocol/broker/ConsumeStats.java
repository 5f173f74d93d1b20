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
 * The consumer progress of a group: the response to GET_CONSUME_STATS (208), and part of the response to 317.
 * Immutable. Source: Apache RocketMQ's {@code ConsumeStats}.
 *
 * @param queues by queue
 * @param consumeTps messages delivered to the group per second
 */
public record ConsumeStats(SortedMap<MessageQueue, Progress> queues, double consumeTps) {
    private static final String WHAT = "consume stats";

    public ConsumeStats {
        queues = Collections.unmodifiableSortedMap(new TreeMap<>(queues));
    }

    /** Messages that the group has not consumed, over all queues. */
    public long lag() {
        return queues.values().stream()
                .mapToLong(progress -> progress.brokerOffset - progress.consumerOffset)
                .sum();
    }

    /** Messages that the group has pulled but not yet consumed, over all queues. */
    public long inFlight() {
        return queues.values().stream()
                .mapToLong(progress -> progress.pullOffset - progress.consumerOffset)
                .sum();
    }

    public byte[] encode() {
        return Json.write(this::write);
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static ConsumeStats decode(ByteBuffer body) {
        return ObjectKeys.read(WHAT, body, ConsumeStats::read);
    }

    void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeNumberField("consumeTps", consumeTps);
        json.writeFieldName("offsetTable");
        ObjectKeys.write(json, queues, (text, queue) -> queue.write(text), Progress::write);
        json.writeEndObject();
    }

    static ConsumeStats read(JsonParser json) throws IOException {
        SortedMap<MessageQueue, Progress> queues = new TreeMap<>();
        double[] tps = new double[1];
        Json.object(WHAT, json, (name, value) -> {
            switch (name) {
                case "offsetTable" -> queues.putAll(ObjectKeys.readQueues(WHAT, value, Progress::read));
                case "consumeTps" -> tps[0] = Json.decimal(WHAT, value);
                default -> value.skipChildren();
            }
        });
        return new ConsumeStats(queues, tps[0]);
    }

    /**
     * The progress of the group in one queue. Source: Apache RocketMQ's {@code OffsetWrapper}.
     *
     * @param brokerOffset of the next message to be stored
     * @param consumerOffset of the next message to consume
     * @param pullOffset of the next message to pull
     * @param lastMillis the store time of the newest consumed message; 0 if unknown
     */
    public record Progress(long brokerOffset, long consumerOffset, long pullOffset, long lastMillis) {
        private static void write(JsonGenerator json, Progress progress) throws IOException {
            json.writeStartObject();
            json.writeNumberField("brokerOffset", progress.brokerOffset);
            json.writeNumberField("consumerOffset", progress.consumerOffset);
            json.writeNumberField("lastTimestamp", progress.lastMillis);
            json.writeNumberField("pullOffset", progress.pullOffset);
            json.writeEndObject();
        }

        private static Progress read(JsonParser json) throws IOException {
            long[] numbers = new long[4];
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "brokerOffset" -> numbers[0] = Json.number(WHAT, value);
                    case "consumerOffset" -> numbers[1] = Json.number(WHAT, value);
                    case "pullOffset" -> numbers[2] = Json.number(WHAT, value);
                    case "lastTimestamp" -> numbers[3] = Json.number(WHAT, value);
                    default -> value.skipChildren();
                }
            });
            return new Progress(numbers[0], numbers[1], numbers[2], numbers[3]);
        }
    }
}
