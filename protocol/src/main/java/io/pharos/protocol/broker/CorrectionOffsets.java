package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The lowest offsets of the groups of a topic: the response to QUERY_CORRECTION_OFFSET (308). Immutable. Source: Apache
 * RocketMQ's {@code QueryCorrectionOffsetBody}.
 *
 * @param offsets by queue id
 */
public record CorrectionOffsets(SortedMap<Integer, Long> offsets) {
    private static final String WHAT = "correction offsets";

    public CorrectionOffsets {
        offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeFieldName("correctionOffsets");
            ObjectKeys.writeBareNumbers(json, offsets);
            json.writeEndObject();
        });
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static CorrectionOffsets decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            SortedMap<Integer, Long> offsets = new TreeMap<>();
            Json.object(WHAT, json, (name, value) -> {
                if (name.equals("correctionOffsets")) {
                    offsets.putAll(ObjectKeys.readBareNumbers(WHAT, value));
                } else {
                    value.skipChildren();
                }
            });
            return new CorrectionOffsets(offsets);
        });
    }
}
