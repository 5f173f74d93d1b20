package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_CONSUMER_STATUS_FROM_CLIENT (221), sent by the broker: a client's offsets in a topic.
 *
 * @param topic not blank
 * @param group not blank
 */
public record GetConsumerStatus(String topic, String group) implements HeaderRequest {
    public static final RequestSpec<GetConsumerStatus> SPEC =
            HeaderMapper.spec(221, "GET_CONSUMER_STATUS_FROM_CLIENT", GetConsumerStatus.class);
}
