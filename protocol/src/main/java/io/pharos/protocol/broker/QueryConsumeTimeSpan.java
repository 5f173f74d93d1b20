package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * QUERY_CONSUME_TIME_SPAN (303): the time range of a topic's messages, and the delay of a group.
 *
 * <p>Responses: 0 with {@link ConsumeTimeSpans} in the body, or 17. Source: Apache RocketMQ's
 * {@code QueryConsumeTimeSpanRequestHeader}.
 *
 * @param topic not blank
 * @param group not blank
 */
public record QueryConsumeTimeSpan(String topic, String group) implements HeaderRequest {
    public static final RequestSpec<QueryConsumeTimeSpan> SPEC =
            HeaderMapper.spec(303, "QUERY_CONSUME_TIME_SPAN", QueryConsumeTimeSpan.class);
}
