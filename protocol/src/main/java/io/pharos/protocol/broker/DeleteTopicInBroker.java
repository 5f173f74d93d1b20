package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * DELETE_TOPIC_IN_BROKER (215): deletes a topic and its data.
 *
 * <p>Responses: 0, also for a topic that does not exist; 29 for a system topic. Source: Apache RocketMQ's
 * {@code DeleteTopicRequestHeader}.
 *
 * @param topic not blank
 */
public record DeleteTopicInBroker(String topic) implements HeaderRequest {
    public static final RequestSpec<DeleteTopicInBroker> SPEC =
            HeaderMapper.spec(215, "DELETE_TOPIC_IN_BROKER", DeleteTopicInBroker.class);
}
