package io.pharos.protocol.internal.lite;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * NOTIFY_UNSUBSCRIBE_LITE (200073), one-way from a broker: another client has taken over an exclusive subscription.
 * Source: Apache RocketMQ's {@code NotifyUnsubscribeLiteRequestHeader}.
 */
public record NotifyUnsubscribeLite(
        String clientId, @Field("consumerGroup") String group, String liteTopic) implements HeaderRequest {
    public static final RequestSpec<NotifyUnsubscribeLite> SPEC =
            HeaderMapper.spec(200_073, "NOTIFY_UNSUBSCRIBE_LITE", NotifyUnsubscribeLite.class);
}
