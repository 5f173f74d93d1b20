package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The offsets of all groups: the response to GET_ALL_CONSUMER_OFFSET (43) and, with the resets, the content of
 * {@code consumerOffset.json}. Immutable except for the inner maps, which the receiver does not change.
 *
 * <p>{@code {"dataVersion":{...},"offsetTable":{"T@G":{0:12}}}}. Source: Apache RocketMQ's
 * {@code ConsumerOffsetSerializeWrapper} and {@code ConsumerOffsetManager}. The resets are a Pharos extension. An
 * Apache RocketMQ broker can skip that field because its numeric keys are quoted.
 *
 * @param dataVersion changes with the offsets; {@link DataVersion#NONE} if absent
 * @param offsets by {@code topic@group} and queue
 * @param resets offset resets that are pending for a consumer, in the same form
 */
public record ConsumerOffsets(
        DataVersion dataVersion,
        SortedMap<String, SortedMap<Integer, Long>> offsets,
        SortedMap<String, SortedMap<Integer, Long>> resets) {
    private static final String WHAT = "consumer offsets";
    private static final String RESETS = "resetOffsetTable";

    /** Makes the outer maps unmodifiable. */
    public ConsumerOffsets {
        offsets = Collections.unmodifiableSortedMap(offsets);
        resets = Collections.unmodifiableSortedMap(resets);
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeFieldName("dataVersion");
            DataVersionCodec.write(json, dataVersion);
            json.writeObjectFieldStart("offsetTable");
            for (Map.Entry<String, SortedMap<Integer, Long>> entry : offsets.entrySet()) {
                json.writeFieldName(entry.getKey());
                ObjectKeys.writeBareNumbers(json, entry.getValue());
            }
            json.writeEndObject();
            if (!resets.isEmpty()) {
                writeResets(json);
            }
            json.writeEndObject();
        });
    }

    private void writeResets(JsonGenerator json) throws IOException {
        json.writeObjectFieldStart(RESETS);
        for (Map.Entry<String, SortedMap<Integer, Long>> entry : resets.entrySet()) {
            json.writeObjectFieldStart(entry.getKey());
            for (Map.Entry<Integer, Long> reset : entry.getValue().entrySet()) {
                json.writeNumberField(reset.getKey().toString(), reset.getValue());
            }
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    /**
     * Decodes a body or a file. Missing fields are empty, and unknown fields are skipped.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static ConsumerOffsets decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            DataVersion[] version = {DataVersion.NONE};
            SortedMap<String, SortedMap<Integer, Long>> offsets = new TreeMap<>();
            SortedMap<String, SortedMap<Integer, Long>> resets = new TreeMap<>();
            if (json.currentToken() != JsonToken.START_OBJECT) {
                throw Json.refused(WHAT, "an object is expected");
            }
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "dataVersion" -> version[0] = DataVersionCodec.read(value);
                    case "offsetTable" ->
                        Json.object(WHAT, value, (key, map) -> offsets.put(key, ObjectKeys.readBareNumbers(WHAT, map)));
                    case RESETS ->
                        Json.object(WHAT, value, (key, map) -> resets.put(key, ObjectKeys.readBareNumbers(WHAT, map)));
                    default -> value.skipChildren();
                }
            });
            return new ConsumerOffsets(version[0], offsets, resets);
        });
    }
}
