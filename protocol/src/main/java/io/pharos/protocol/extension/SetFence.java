package io.pharos.protocol.extension;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * SET_FENCE (31001): stops writes to a broker, a topic on a broker, or a topic everywhere. An extension.
 *
 * <p>Responses: 0 with an {@link Answer} when the decision is on disk and in the routes.
 *
 * <p>The ext fields are {@code brokerName}, {@code cluster}, {@code topic}, {@code reason} and {@code expiresAt}, and
 * LIFT_FENCE has the first four. The broker must be registered, or be a member that is down. A fence replaces one with
 * the same key, and outlives its broker or topic. Code 1 means an invalid field, too many fences or a failed write, and
 * code 2 means busy. A rejected request changes nothing.
 *
 * @param cluster of the broker; null for the cluster in which it is registered
 * @param brokerName null for a topic everywhere
 * @param topic null for all topics of the broker
 * @param reason not blank; at most {@link FenceDecision#MAX_REASON} characters
 * @param expiresAtMillis when the fence expires, in epoch milliseconds; null for never
 */
public record SetFence(
        @Nullable String cluster,
        @Nullable String brokerName,
        @Nullable String topic,
        String reason,

        @Field(value = "expiresAt", min = 0, max = FenceDecision.MAX_MILLIS) @Nullable
        Long expiresAtMillis)
        implements HeaderRequest {
    public static final RequestSpec<SetFence> SPEC = HeaderMapper.spec(31_001, "SET_FENCE", SetFence.class);

    /**
     * Fields of the response.
     *
     * @param affected the number of route entries that it currently affects: topics of the broker, or brokers that have
     *     the topic
     */
    public record Answer(@Field(min = 0) int affected) implements HeaderFields {}
}
