package io.pharos.protocol.extension;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * LIFT_FENCE (31002): lifts one write fence. Other fences on the same topic stay in effect. An extension.
 *
 * <p>Responses: 0 with the fields of {@link SetFence.Answer} when the decision is on disk and in the routes.
 *
 * @param cluster of the broker; null for any
 * @param brokerName null for a topic everywhere
 * @param topic null for all topics of the broker
 * @param reason null or empty for none; at most {@link FenceDecision#MAX_REASON} characters
 */
public record LiftFence(
        @Nullable String cluster,
        @Nullable String brokerName,
        @Nullable String topic,
        @Nullable String reason) implements HeaderRequest {
    public static final RequestSpec<LiftFence> SPEC = HeaderMapper.spec(31_002, "LIFT_FENCE", LiftFence.class);
}
