package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The delivery progress of each delay level: the content of {@code delayOffset.json}, and the response to
 * GET_ALL_DELAY_OFFSET (45). Immutable. Source: Apache RocketMQ's {@code DelayOffsetSerializeWrapper}.
 *
 * @param dataVersion changes with the offsets; {@link DataVersion#NONE} if absent
 * @param offsets of the next message, by level
 */
public record DelayOffsets(DataVersion dataVersion, SortedMap<Integer, Long> offsets) {
    private static final String WHAT = "delay offsets";

    public DelayOffsets {
        offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeFieldName("dataVersion");
            DataVersionCodec.write(json, dataVersion);
            json.writeFieldName("offsetTable");
            ObjectKeys.writeBareNumbers(json, offsets);
            json.writeEndObject();
        });
    }

    /**
     * Decodes a body or a file. Missing fields are empty, and unknown fields are skipped.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static DelayOffsets decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            DataVersion[] version = {DataVersion.NONE};
            SortedMap<Integer, Long> offsets = new TreeMap<>();
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "dataVersion" -> version[0] = DataVersionCodec.read(value);
                    case "offsetTable" -> offsets.putAll(ObjectKeys.readBareNumbers(WHAT, value));
                    default -> value.skipChildren();
                }
            });
            return new DelayOffsets(version[0], offsets);
        });
    }
}
