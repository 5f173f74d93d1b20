package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_TOPICS_BY_CLUSTER (224): returns the topics of a cluster.
 *
 * <p>Responses: 0 with a topic list as the body, or 1 when that is disabled. Source: Apache RocketMQ's
 * {@code GetTopicsByClusterRequestHeader}.
 *
 * @param cluster not blank
 */
public record GetTopicsByCluster(String cluster) implements HeaderRequest {
    public static final RequestSpec<GetTopicsByCluster> SPEC =
            HeaderMapper.spec(224, "GET_TOPICS_BY_CLUSTER", GetTopicsByCluster.class);
}
