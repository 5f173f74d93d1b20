package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_CONSUMER_STATUS_FROM_CLIENT (221), sent by the broker: a client's offsets in a topic.
 *
 * <p>The broker also uses it as a liveness probe. The 4.9.7 and 5.5.0 clients respond in every state and log nothing.
 * For an unknown group they return code 0 and an empty table. An unknown request code would make them log an error each
 * time. Source: their {@code ClientRemotingProcessor} and {@code NettyRemotingAbstract}.
 *
 * @param topic not blank
 * @param group not blank
 */
public record GetConsumerStatus(String topic, String group) implements HeaderRequest {
    public static final RequestSpec<GetConsumerStatus> SPEC =
            HeaderMapper.spec(221, "GET_CONSUMER_STATUS_FROM_CLIENT", GetConsumerStatus.class);

    /**
     * The liveness probe. No client has a group of this name, so it only triggers a response.
     *
     * @deprecated brokers probe with {@link GetConsumerRunningInfo}
     */
    @Deprecated
    public static final GetConsumerStatus SIGN_OF_LIFE = new GetConsumerStatus("-", "-");
}
