package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * NOTIFY_CONSUMER_IDS_CHANGED (40), one-way, from the broker: a member joined or left one of the client's groups, so
 * the client rebalances. Source: Apache RocketMQ's {@code NotifyConsumerIdsChangedRequestHeader}.
 *
 * @param consumerGroup not blank
 */
public record NotifyConsumerIdsChanged(String consumerGroup) implements HeaderRequest {
    public static final RequestSpec<NotifyConsumerIdsChanged> SPEC =
            HeaderMapper.spec(40, "NOTIFY_CONSUMER_IDS_CHANGED", NotifyConsumerIdsChanged.class);
}
