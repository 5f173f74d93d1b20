package io.pharos.protocol.broker;

import io.pharos.protocol.internal.mapping.Field;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The lowest offsets of the groups of a topic: the response to QUERY_CORRECTION_OFFSET (308). Immutable. Source: Apache
 * RocketMQ's {@code QueryCorrectionOffsetBody}.
 *
 * @param offsets by queue id
 */
public record CorrectionOffsets(@Field("correctionOffsets") SortedMap<Integer, Long> offsets) {

    public CorrectionOffsets {
        offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
    }

    public byte[] encode() {
        return ApacheJson.MAPPER.encode(this);
    }
}
