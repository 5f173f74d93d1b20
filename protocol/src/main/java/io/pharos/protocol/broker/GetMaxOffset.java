package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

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
public record GetMaxOffset(String topic, int queueId, boolean committed) implements Request {
    public static final RequestSpec<GetMaxOffset> SPEC = new RequestSpec<>(30, "GET_MAX_OFFSET", GetMaxOffset::decode);

    private static GetMaxOffset decode(Command command) {
        FieldReader fields = new FieldReader("GET_MAX_OFFSET", command.ext());
        return new GetMaxOffset(
                fields.text("topic"),
                (int) fields.number("queueId", 0, Integer.MAX_VALUE),
                !Boolean.FALSE.equals(fields.optionalFlag("committed")));
    }

    @Override
    public RequestSpec<GetMaxOffset> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("queueId", queueId)
                .put("committed", committed)
                .build();
    }

    /**
     * Fields of the response.
     *
     * @param offset of the next message to be stored; 0 or more
     */
    public record Answer(long offset) {
        /** Decodes the response header. Throws if a field is missing. */
        public static Answer from(ExtFields ext) {
            return new Answer(
                    new FieldReader("GET_MAX_OFFSET response", ext).number("offset", Long.MIN_VALUE, Long.MAX_VALUE));
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.of("offset", Long.toString(offset));
        }
    }
}
