package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.DataVersion;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;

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
        @Field("offsetTable") SortedMap<String, SortedMap<Integer, Long>> offsets,
        @Field(value = RESETS, omitEmpty = true) SortedMap<String, SortedMap<Integer, Long>> resets) {
    private static final String WHAT = "consumer offsets";
    private static final String RESETS = "resetOffsetTable";

    /** Unlike those of the offsets, the queue ids of the resets are quoted. */
    private static final JsonMapper JSON = ApacheJson.MAPPER.writing(RESETS, JsonMapper.LENIENT::write);

    /** Makes the outer maps unmodifiable. */
    public ConsumerOffsets {
        offsets = Collections.unmodifiableSortedMap(offsets);
        resets = Collections.unmodifiableSortedMap(resets);
    }

    public byte[] encode() {
        return JSON.encode(this);
    }

    /**
     * Decodes a body or a file. Missing fields are empty, and unknown fields are skipped.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static ConsumerOffsets decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            if (json.currentToken() != JsonToken.START_OBJECT) {
                throw Json.refused(WHAT, "an object is expected");
            }
            return JSON.read(WHAT, json, ConsumerOffsets.class);
        });
    }
}
