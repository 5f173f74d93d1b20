package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * DELETE_TOPIC_IN_NAMESRV (216): removes a topic's route.
 *
 * <p>Responses: 0, also for an unknown topic. Source: Apache RocketMQ's {@code DeleteTopicFromNamesrvRequestHeader}.
 *
 * @param topic not blank
 * @param clusterName to remove it from this cluster only; null or empty for all
 */
public record DeleteTopic(String topic, @Nullable String clusterName) implements HeaderRequest {
    public static final RequestSpec<DeleteTopic> SPEC =
            HeaderMapper.spec(216, "DELETE_TOPIC_IN_NAMESRV", DeleteTopic.class);
}
