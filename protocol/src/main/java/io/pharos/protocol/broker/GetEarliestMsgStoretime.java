package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_EARLIEST_MSG_STORETIME (32): the store time of the oldest message in a queue.
 *
 * <p>Responses: 0 with an {@link Answer}. Source: Apache RocketMQ's {@code GetEarliestMsgStoretimeRequestHeader}.
 *
 * @param topic not blank
 * @param queueId 0 or more
 */
public record GetEarliestMsgStoretime(String topic, int queueId) implements Request {
    public static final RequestSpec<GetEarliestMsgStoretime> SPEC =
            new RequestSpec<>(32, "GET_EARLIEST_MSG_STORETIME", GetEarliestMsgStoretime::decode);

    private static GetEarliestMsgStoretime decode(Command command) {
        FieldReader fields = new FieldReader("GET_EARLIEST_MSG_STORETIME", command.ext());
        return new GetEarliestMsgStoretime(fields.text("topic"), (int) fields.number("queueId", 0, Integer.MAX_VALUE));
    }

    @Override
    public RequestSpec<GetEarliestMsgStoretime> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("topic", topic).put("queueId", queueId).build();
    }

    /**
     * Fields of the response.
     *
     * @param timestamp wall-clock milliseconds; -1 when the queue has no message
     */
    public record Answer(long timestamp) {
        /** Decodes the response header. Throws if a field is missing. */
        public static Answer from(ExtFields ext) {
            return new Answer(new FieldReader("GET_EARLIEST_MSG_STORETIME response", ext)
                    .number("timestamp", Long.MIN_VALUE, Long.MAX_VALUE));
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.of("timestamp", Long.toString(timestamp));
        }
    }
}
