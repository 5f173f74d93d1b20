package io.pharos.protocol.internal.pop;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * GET_BLOCKED_KEYS (31078): the keys of a group in a topic whose unacknowledged messages are oldest, and the number of clients
 * that receive its broadcast.
 *
 * <p>Responses: 0 with {@link Answer}; 3 from Apache RocketMQ.
 *
 * @param key the only one that is wanted; null for up to {@link #MAX_KEYS}
 */
public record GetBlockedKeys(
        @Field("consumerGroup") String group,
        String topic,
        @Nullable String key) implements HeaderRequest {
    public static final RequestSpec<GetBlockedKeys> SPEC =
            HeaderMapper.spec(31_078, "GET_BLOCKED_KEYS", GetBlockedKeys.class);
    public static final int MAX_KEYS = 10;

    /**
     * A key with its oldest unacknowledged message.
     *
     * @param topic stores that message, and may be a retry topic
     * @param waiting the key's messages behind it that the broker has seen
     * @param visibleAt when the message is delivered again, in milliseconds since 1970
     * @param holder see {@link GetPopConsumers#holderOf}; 0 if it is unknown
     */
    public record Key(
            String key,
            String topic,
            int queueId,
            long offset,
            String messageId,
            long storeMillis,
            int attempts,
            long visibleAt,
            int holder,
            long waiting) {}

    /**
     * The body of the response.
     *
     * @param keys oldest first
     * @param full whether further keys wait for these, because the broker has no memory to look past them
     * @param pulled whether a member pulls the topic, and so gets neither keys nor a broadcast
     */
    public record Answer(List<Key> keys, boolean full, int instances, boolean pulled) {
        public byte[] encode() {
            return JsonMapper.STRICT.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return JsonMapper.STRICT.decode("blocked keys", body, Answer.class);
        }
    }
}
