package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * VIEW_MESSAGE_BY_ID (33): the message at an offset of the commit log, which its id names.
 *
 * <p>Responses: 0 with the record; 1 when there is none. Source: Apache RocketMQ's {@code ViewMessageRequestHeader} and
 * {@code QueryMessageProcessor}.
 *
 * @param topic of the message as the sender knows it; null from clients of 4.x, which do not send it
 * @param offset in the commit log
 */
public record ViewMessageById(@Nullable String topic, long offset) implements HeaderRequest {
    public static final RequestSpec<ViewMessageById> SPEC =
            HeaderMapper.spec(33, "VIEW_MESSAGE_BY_ID", ViewMessageById.class);
}
