package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.route.Names;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * GET_RESENT_LETTERS (31256): the dead letters of a queue that were resent ahead of the others. An extension.
 *
 * <p>Responses: 0 with their offsets, each of 8 bytes.
 */
public record GetResentLetters(
        @Field("consumerGroup") String group,
        @Field(min = 0) int queueId) implements HeaderRequest {
    public static final RequestSpec<GetResentLetters> SPEC =
            HeaderMapper.spec(31_256, "GET_RESENT_LETTERS", GetResentLetters.class);

    /** The group's dead letter topic. */
    public String topic() {
        return Names.DEAD_LETTERS + group;
    }

    public static byte[] encode(List<Long> offsets) {
        return Numbers.encode(offsets);
    }

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} if the body is malformed. */
    public static List<Long> decodeOffsets(ByteBuffer body) {
        return Numbers.decode(SPEC.name(), body, Integer.MAX_VALUE);
    }
}
