package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_MIN_OFFSET (31): the offset of the oldest message of a queue that was not deleted.
 *
 * <p>Responses: 0 with an {@link Answer}; an unknown queue has 0 and is not created. Source: Apache RocketMQ's
 * {@code GetMinOffsetRequestHeader}.
 *
 * @param topic not blank
 * @param queueId 0 or more
 */
public record GetMinOffset(String topic, int queueId) implements Request {
    public static final RequestSpec<GetMinOffset> SPEC = new RequestSpec<>(31, "GET_MIN_OFFSET", GetMinOffset::decode);

    private static GetMinOffset decode(Command command) {
        FieldReader fields = new FieldReader("GET_MIN_OFFSET", command.ext());
        return new GetMinOffset(fields.text("topic"), (int) fields.number("queueId", 0, Integer.MAX_VALUE));
    }

    @Override
    public RequestSpec<GetMinOffset> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("topic", topic).put("queueId", queueId).build();
    }

    /**
     * Fields of the response.
     *
     * @param offset of the oldest message; 0 or more
     */
    public record Answer(long offset) {
        /** Decodes the response header. Throws if a field is missing. */
        public static Answer from(ExtFields ext) {
            return new Answer(
                    new FieldReader("GET_MIN_OFFSET response", ext).number("offset", Long.MIN_VALUE, Long.MAX_VALUE));
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.of("offset", Long.toString(offset));
        }
    }
}
