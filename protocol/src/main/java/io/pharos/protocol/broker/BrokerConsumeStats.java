package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.RequestFailed;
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
 * The consumer progress of all groups: the response to GET_BROKER_CONSUME_STATS (317). Immutable. Source: Apache
 * RocketMQ's {@code ConsumeStatsList}.
 *
 * @param groups the progress by group, with one element per topic
 * @param brokerAddr of the responding broker; null if absent
 * @param totalLag messages not yet consumed
 * @param totalInFlight messages pulled but not yet consumed
 */
public record BrokerConsumeStats(
        SortedMap<String, List<ConsumeStats>> groups,
        @Nullable String brokerAddr,
        long totalLag,
        long totalInFlight) {
    private static final String WHAT = "broker consume stats";

    public BrokerConsumeStats {
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            if (brokerAddr != null) {
                json.writeStringField("brokerAddr", brokerAddr);
            }
            json.writeArrayFieldStart("consumeStatsList");
            for (Map.Entry<String, List<ConsumeStats>> group : groups.entrySet()) {
                json.writeStartObject();
                json.writeArrayFieldStart(group.getKey());
                for (ConsumeStats stats : group.getValue()) {
                    stats.write(json);
                }
                json.writeEndArray();
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberField("totalDiff", totalLag);
            json.writeNumberField("totalInflightDiff", totalInFlight);
            json.writeEndObject();
        });
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static BrokerConsumeStats decode(ByteBuffer body) {
        return ObjectKeys.read(WHAT, body, json -> {
            SortedMap<String, List<ConsumeStats>> groups = new TreeMap<>();
            String[] address = new String[1];
            long[] totals = new long[2];
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "brokerAddr" -> address[0] = Json.text(value);
                    case "consumeStatsList" -> Json.list(WHAT, value, group -> readGroup(group, groups));
                    case "totalDiff" -> totals[0] = Json.number(WHAT, value);
                    case "totalInflightDiff" -> totals[1] = Json.number(WHAT, value);
                    default -> value.skipChildren();
                }
            });
            return new BrokerConsumeStats(groups, address[0], totals[0], totals[1]);
        });
    }

    private static void readGroup(JsonParser json, SortedMap<String, List<ConsumeStats>> groups) throws IOException {
        Json.object(WHAT, json, (group, value) -> {
            List<ConsumeStats> topics = new ArrayList<>();
            Json.list(WHAT, value, topic -> topics.add(ConsumeStats.read(topic)));
            groups.put(group, topics);
        });
    }
}
