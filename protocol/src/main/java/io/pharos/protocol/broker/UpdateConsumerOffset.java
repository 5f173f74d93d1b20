package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * UPDATE_CONSUMER_OFFSET (15): commits the consumer offset of a group in a queue. Usually one-way.
 *
 * <p>Responses: 0, with a remark if the offset was ignored because a reset is pending; 1 for a stale commit; 17 and 26
 * for an unknown topic or group; 29 for an offset that is out of range. Source: Apache RocketMQ's
 * {@code UpdateConsumerOffsetRequestHeader}.
 *
 * @param consumerGroup not blank
 * @param topic not blank
 * @param queueId 0 or more
 * @param commitOffset of the next message to consume; validated by the handler, which uses a specific response code
 */
public record UpdateConsumerOffset(
        String consumerGroup, String topic, @Field(min = 0) int queueId, long commitOffset) implements HeaderRequest {
    public static final RequestSpec<UpdateConsumerOffset> SPEC =
            HeaderMapper.spec(15, "UPDATE_CONSUMER_OFFSET", UpdateConsumerOffset.class);
}
