package io.pharos.protocol.extension;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * TRACE_MESSAGE (31131): what a broker knows about the messages with an id or key. An extension.
 *
 * <p>Response: 0 with a JSON array of {@link TraceEvent}, which is empty if there is no such message.
 *
 * <p>Any replica responds. Code 17 means that the broker lacks the topic, and 604 that it has no key index.
 *
 * @param isId whether {@code key} is a unique key or an offset id; otherwise it is one of the message's keys
 */
public record TraceMessage(String topic, String key, boolean isId) implements HeaderRequest {
    public static final RequestSpec<TraceMessage> SPEC = HeaderMapper.spec(31_131, "TRACE_MESSAGE", TraceMessage.class);
}
