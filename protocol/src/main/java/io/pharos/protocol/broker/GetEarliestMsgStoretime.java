package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_EARLIEST_MSG_STORETIME (32): the store time of the oldest message in a queue.
 *
 * <p>Responses: 0 with an {@link Answer}. Source: Apache RocketMQ's {@code GetEarliestMsgStoretimeRequestHeader}.
 *
 * @param topic not blank
 * @param queueId 0 or more
 */
public record GetEarliestMsgStoretime(
        String topic, @Field(min = 0) int queueId) implements HeaderRequest {
    public static final RequestSpec<GetEarliestMsgStoretime> SPEC =
            HeaderMapper.spec(32, "GET_EARLIEST_MSG_STORETIME", GetEarliestMsgStoretime.class);

    /**
     * Fields of the response.
     *
     * @param timestamp wall-clock milliseconds; -1 when the queue has no message
     */
    public record Answer(long timestamp) implements HeaderFields {}
}
