package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * GET_STALLS (31280): the queues in which a group's running consumers make no progress. An extension.
 *
 * <p>Responses: 0 with a JSON array of {@link Stall}s.
 */
public record GetStalls(@Field("consumerGroup") String group) implements HeaderRequest {
    public static final RequestSpec<GetStalls> SPEC = HeaderMapper.spec(31_280, "GET_STALLS", GetStalls.class);

    /**
     * A queue without progress.
     *
     * @param problem continues the words "the queue was"
     */
    public record Stall(String topic, int queueId, String problem, String remedy) {}

    public static byte[] encode(List<Stall> stalls) {
        return JsonMapper.STRICT.encode(stalls);
    }

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} if the body is malformed. */
    public static List<Stall> decodeStalls(ByteBuffer body) {
        return JsonMapper.STRICT.decodeList("stalls", body, Stall.class);
    }
}
