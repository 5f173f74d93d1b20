package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_SUBSCRIPTIONGROUP_CONFIG (352): the settings of a subscription group.
 *
 * <p>Responses: 0 with a {@link GroupConfig} as the body; 26. Source: Apache RocketMQ's
 * {@code GetSubscriptionGroupConfigRequestHeader}.
 *
 * @param group not blank
 */
public record GetGroupConfig(String group) implements HeaderRequest {
    public static final RequestSpec<GetGroupConfig> SPEC =
            HeaderMapper.spec(352, "GET_SUBSCRIPTIONGROUP_CONFIG", GetGroupConfig.class);
}
