package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mapping.Field;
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
public record ResetOffsets(@Field("offsetTable") SortedMap<MessageQueue, Long> offsets) {

    public ResetOffsets {
        offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
    }

    public byte[] encode() {
        return ApacheJson.MAPPER.encode(this);
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static ResetOffsets decode(ByteBuffer body) {
        return ApacheJson.decodeWithQueueKeys("reset offsets", body, ResetOffsets.class);
    }
}
