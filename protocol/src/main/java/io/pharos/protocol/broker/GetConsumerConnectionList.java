package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_CONSUMER_CONNECTION_LIST (203): the connected members of a consumer group.
 *
 * <p>Responses: 0 with {@link ConsumerConnections} as the body; 206 if there are none. Source: Apache RocketMQ's
 * {@code GetConsumerConnectionListRequestHeader}.
 *
 * @param consumerGroup not blank
 */
public record GetConsumerConnectionList(String consumerGroup) implements HeaderRequest {
    public static final RequestSpec<GetConsumerConnectionList> SPEC =
            HeaderMapper.spec(203, "GET_CONSUMER_CONNECTION_LIST", GetConsumerConnectionList.class);
}
