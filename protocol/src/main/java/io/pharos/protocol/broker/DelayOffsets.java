package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.route.DataVersion;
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
public record DelayOffsets(
        DataVersion dataVersion, @Field("offsetTable") SortedMap<Integer, Long> offsets) {

    public DelayOffsets {
        offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
    }

    public byte[] encode() {
        return ApacheJson.MAPPER.encode(this);
    }

    /**
     * Decodes a body or a file. Missing fields are empty, and unknown fields are skipped.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static DelayOffsets decode(ByteBuffer body) {
        return ApacheJson.MAPPER.decode("delay offsets", body, DelayOffsets.class);
    }
}
