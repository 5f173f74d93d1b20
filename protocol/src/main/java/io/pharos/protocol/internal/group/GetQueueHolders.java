package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * GET_QUEUE_HOLDERS (31283): the consumers that hold a group's queues, by pull or by pop. An extension.
 *
 * <p>Responses: 0 with a JSON array of {@link Held} queues; 3 from Apache RocketMQ.
 */
public record GetQueueHolders(@Field("consumerGroup") String group) implements HeaderRequest {
    public static final RequestSpec<GetQueueHolders> SPEC =
            HeaderMapper.spec(31_283, "GET_QUEUE_HOLDERS", GetQueueHolders.class);

    /** The most consumers that are named for one queue. */
    public static final int MAX_CONSUMERS = 10;

    /**
     * A queue that consumers hold.
     *
     * @param consumers client ids, or addresses for those that name none; those with unacknowledged messages come first
     */
    public record Held(String topic, int queueId, boolean byPop, List<String> consumers) {}

    public static byte[] encode(List<Held> queues) {
        return JsonMapper.STRICT.encode(queues);
    }

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} if the body is malformed. */
    public static List<Held> decodeHeld(ByteBuffer body) {
        return JsonMapper.STRICT.decodeList("queue holders", body, Held.class);
    }
}
