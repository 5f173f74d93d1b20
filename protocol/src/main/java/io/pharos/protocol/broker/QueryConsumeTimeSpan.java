package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * QUERY_CONSUME_TIME_SPAN (303): the time range of a topic's messages, and the delay of a group.
 *
 * <p>Responses: 0 with {@link ConsumeTimeSpans} in the body, or 17. Source: Apache RocketMQ's
 * {@code QueryConsumeTimeSpanRequestHeader}.
 *
 * @param topic not blank
 * @param group not blank
 */
public record QueryConsumeTimeSpan(String topic, String group) implements Request {
    public static final RequestSpec<QueryConsumeTimeSpan> SPEC =
            new RequestSpec<>(303, "QUERY_CONSUME_TIME_SPAN", QueryConsumeTimeSpan::decode);

    private static QueryConsumeTimeSpan decode(Command command) {
        FieldReader fields = new FieldReader("QUERY_CONSUME_TIME_SPAN", command.ext());
        return new QueryConsumeTimeSpan(fields.text("topic"), fields.text("group"));
    }

    @Override
    public RequestSpec<QueryConsumeTimeSpan> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("topic", topic).put("group", group).build();
    }
}
