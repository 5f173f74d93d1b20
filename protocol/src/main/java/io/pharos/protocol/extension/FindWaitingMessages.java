package io.pharos.protocol.extension;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * FIND_WAITING_MESSAGES (31132): the delayed, timed and half messages of a topic that have an id or key and still wait.
 * An extension.
 *
 * <p>Response: 0 with their records.
 *
 * <p>Any replica responds. Code 17 means that the broker lacks the topic, and 604 that it has no key index.
 *
 * @param isId whether {@code key} is a unique key or an offset id; otherwise it is one of the message's keys
 */
public record FindWaitingMessages(String topic, String key, boolean isId) implements HeaderRequest {
    public static final RequestSpec<FindWaitingMessages> SPEC =
            HeaderMapper.spec(31_132, "FIND_WAITING_MESSAGES", FindWaitingMessages.class);
}
