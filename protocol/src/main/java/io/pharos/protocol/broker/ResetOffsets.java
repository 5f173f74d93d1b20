package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The new offsets of a topic's queues: the response to INVOKE_BROKER_TO_RESET_OFFSET (222). Immutable. Source: Apache
 * RocketMQ's {@code ResetOffsetBody}.
 *
 * @param offsets by queue
 */
public record ResetOffsets(SortedMap<MessageQueue, Long> offsets) {
    private static final String WHAT = "reset offsets";

    public ResetOffsets {
        offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeFieldName("offsetTable");
            ObjectKeys.writeNumbers(json, offsets);
            json.writeEndObject();
        });
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static ResetOffsets decode(ByteBuffer body) {
        return ObjectKeys.read(WHAT, body, json -> {
            SortedMap<MessageQueue, Long> offsets = new TreeMap<>();
            Json.object(WHAT, json, (name, value) -> {
                if (name.equals("offsetTable")) {
                    offsets.putAll(ObjectKeys.readQueues(WHAT, value, number -> Json.number(WHAT, number)));
                } else {
                    value.skipChildren();
                }
            });
            return new ResetOffsets(offsets);
        });
    }
}
