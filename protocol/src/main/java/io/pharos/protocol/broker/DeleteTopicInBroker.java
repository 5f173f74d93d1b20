package io.pharos.protocol.broker;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * DELETE_TOPIC_IN_BROKER (215): deletes a topic and its data.
 *
 * <p>Responses: 0, also for a topic that does not exist; 29 for a system topic. Source: Apache RocketMQ's
 * {@code DeleteTopicRequestHeader}.
 *
 * @param topic not blank
 */
public record DeleteTopicInBroker(String topic) implements Request {
    public static final RequestSpec<DeleteTopicInBroker> SPEC =
            HeaderMapper.spec(215, "DELETE_TOPIC_IN_BROKER", DeleteTopicInBroker.class);

    @Override
    public RequestSpec<DeleteTopicInBroker> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return HeaderMapper.encode(this);
    }
}
