package io.pharos.protocol.broker;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_MIN_OFFSET (31): the offset of the oldest message of a queue that was not deleted.
 *
 * <p>Responses: 0 with an {@link Answer}; an unknown queue has 0 and is not created. Source: Apache RocketMQ's
 * {@code GetMinOffsetRequestHeader}.
 *
 * @param topic not blank
 * @param queueId 0 or more
 */
public record GetMinOffset(String topic, @Field(min = 0) int queueId) implements HeaderRequest {
    public static final RequestSpec<GetMinOffset> SPEC = HeaderMapper.spec(31, "GET_MIN_OFFSET", GetMinOffset.class);

    /**
     * Fields of the response.
     *
     * @param offset of the oldest message; 0 or more
     */
    public record Answer(long offset) implements HeaderFields {
        /** Decodes the response header. Throws if a field is missing. */
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("GET_MIN_OFFSET response", ext, Answer.class);
        }
    }
}
