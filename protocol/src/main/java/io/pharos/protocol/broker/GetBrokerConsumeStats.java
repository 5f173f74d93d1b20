package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_BROKER_CONSUME_STATS (317): the consumer progress of all groups.
 *
 * <p>Responses: 0 with {@link BrokerConsumeStats} in the body. Source: Apache RocketMQ's
 * {@code GetConsumeStatsInBrokerHeader}.
 *
 * @param isOrder whether to include only ordered topics
 */
public record GetBrokerConsumeStats(boolean isOrder) implements HeaderRequest {
    public static final RequestSpec<GetBrokerConsumeStats> SPEC =
            HeaderMapper.spec(317, "GET_BROKER_CONSUME_STATS", GetBrokerConsumeStats.class);
}
