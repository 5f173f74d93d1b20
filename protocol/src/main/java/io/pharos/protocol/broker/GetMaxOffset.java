package io.pharos.protocol.broker;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_MAX_OFFSET (30): the offset that the next message of a queue will have.
 *
 * <p>Responses: 0 with an {@link Answer}; an unknown queue has 0. Source: Apache RocketMQ's
 * {@code GetMaxOffsetRequestHeader}.
 *
 * @param topic not blank
 * @param queueId 0 or more
 * @param committed whether to count only messages that consumers can see; true if absent
 */
public record GetMaxOffset(
        String topic,
        @Field(min = 0) int queueId,
        @Field(orElse = "true") boolean committed) implements HeaderRequest {
    public static final RequestSpec<GetMaxOffset> SPEC = HeaderMapper.spec(30, "GET_MAX_OFFSET", GetMaxOffset.class);

    /**
     * Fields of the response.
     *
     * @param offset of the next message to be stored; 0 or more
     */
    public record Answer(long offset) implements HeaderFields {
        /** Decodes the response header. Throws if a field is missing. */
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("GET_MAX_OFFSET response", ext, Answer.class);
        }
    }
}
