package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.nio.ByteBuffer;

/**
 * REGISTER_TOPIC_IN_NAMESRV (217): adds queues of a topic to known brokers.
 *
 * <p>Responses: 0. Source: Apache RocketMQ's {@code RegisterTopicRequestHeader}.
 *
 * @param topic not blank
 * @param body a route of which only the queues are used; shared, not copied
 */
public record RegisterTopic(String topic, ByteBuffer body) implements HeaderRequest {
    public static final RequestSpec<RegisterTopic> SPEC =
            HeaderMapper.spec(217, "REGISTER_TOPIC_IN_NAMESRV", RegisterTopic.class);
}
