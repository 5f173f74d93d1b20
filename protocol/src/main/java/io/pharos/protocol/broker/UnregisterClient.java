package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * UNREGISTER_CLIENT (35): a client leaves a group, or one of each kind.
 *
 * <p>Responses: 0 always. Source: Apache RocketMQ's {@code UnregisterClientRequestHeader}.
 *
 * @param clientId not blank
 * @param producerGroup null for none
 * @param consumerGroup null for none
 */
public record UnregisterClient(
        @Field("clientID") String clientId,
        @Nullable String producerGroup,
        @Nullable String consumerGroup) implements HeaderRequest {
    public static final RequestSpec<UnregisterClient> SPEC =
            HeaderMapper.spec(35, "UNREGISTER_CLIENT", UnregisterClient.class);
}
