package io.pharos.protocol.extension;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * SKIP_DELAYED_MESSAGES (31040): tells a read-only broker not to deliver the delayed messages before an offset, because
 * a drain has copied them to other brokers. An extension. Idempotent.
 *
 * <p>Responses: 0; 1 if the broker is writable; 29 for an unknown level or an offset after the end of its queue.
 *
 * @param level the delay level, from 1
 * @param offset in the level's queue; an offset that the broker has already passed changes nothing
 */
public record SkipDelayedMessages(
        @Field(min = 1) int level, @Field(min = 0) long offset) implements HeaderRequest {
    public static final RequestSpec<SkipDelayedMessages> SPEC =
            HeaderMapper.spec(31_040, "SKIP_DELAYED_MESSAGES", SkipDelayedMessages.class);
}
