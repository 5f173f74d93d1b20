package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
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
 * GET_ALL_PRODUCER_INFO (328): all producers by group.
 *
 * <p>Responses: 0 with {@link Answer} as the body. Source: Apache RocketMQ's {@code GetAllProducerInfoRequestHeader}.
 */
public record GetAllProducerInfo() implements Request {
    public static final RequestSpec<GetAllProducerInfo> SPEC =
            new RequestSpec<>(328, "GET_ALL_PRODUCER_INFO", command -> new GetAllProducerInfo());

    @Override
    public RequestSpec<GetAllProducerInfo> spec() {
        return SPEC;
    }

    /**
     * A producer. Source: Apache RocketMQ's {@code ProducerInfo}.
     *
     * @param clientId the id that the client reported
     * @param remote {@code /ip:port}
     * @param language name of one of {@link io.pharos.protocol.frame.Language}
     * @param version the ordinal of the client's release in Apache RocketMQ's version list
     * @param lastUpdateMillis when the producer was last seen, in epoch milliseconds
     */
    public record Producer(
            @Nullable String clientId,
            @Nullable String remote,
            @Nullable String language,
            int version,
            long lastUpdateMillis) {}

    /**
     * Body of the response. Source: Apache RocketMQ's {@code ProducerTableInfo}.
     *
     * @param producers by group
     */
    public record Answer(SortedMap<String, List<Producer>> producers) {
        private static final String WHAT = "producer table";

        public Answer {
            SortedMap<String, List<Producer>> copy = new TreeMap<>();
            producers.forEach((group, members) -> copy.put(group, List.copyOf(members)));
            producers = Collections.unmodifiableSortedMap(copy);
        }

        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                json.writeObjectFieldStart("data");
                for (Map.Entry<String, List<Producer>> group : producers.entrySet()) {
                    json.writeArrayFieldStart(group.getKey());
                    for (Producer producer : group.getValue()) {
                        json.writeStartObject();
                        Membership.optional(json, "clientId", producer.clientId);
                        Membership.optional(json, "language", producer.language);
                        json.writeNumberField("lastUpdateTimestamp", producer.lastUpdateMillis);
                        Membership.optional(json, "remoteIP", producer.remote);
                        json.writeNumberField("version", producer.version);
                        json.writeEndObject();
                    }
                    json.writeEndArray();
                }
                json.writeEndObject();
                json.writeEndObject();
            });
        }

        public static Answer decode(ByteBuffer body) {
            return Json.read(WHAT, body, json -> {
                SortedMap<String, List<Producer>> producers = new TreeMap<>();
                Json.object(WHAT, json, (name, value) -> {
                    if (name.equals("data")) {
                        Json.object(WHAT, value, (group, list) -> {
                            List<Producer> members = new ArrayList<>();
                            Json.list(WHAT, list, element -> members.add(read(element)));
                            producers.put(group, members);
                        });
                    } else {
                        value.skipChildren();
                    }
                });
                return new Answer(producers);
            });
        }

        private static Producer read(JsonParser json) throws IOException {
            String[] texts = new String[3];
            long[] numbers = new long[2];
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "clientId" -> texts[0] = Json.text(value);
                    case "remoteIP" -> texts[1] = Json.text(value);
                    case "language" -> texts[2] = Json.text(value);
                    case "version" -> numbers[0] = Json.integer(WHAT, value);
                    case "lastUpdateTimestamp" -> numbers[1] = Json.number(WHAT, value);
                    default -> value.skipChildren();
                }
            });
            return new Producer(texts[0], texts[1], texts[2], (int) numbers[0], numbers[1]);
        }
    }
}
