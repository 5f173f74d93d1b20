package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import java.nio.ByteBuffer;

/**
 * UPDATE_BROKER_CONFIG (25): changes configuration keys. Setting {@code brokerPermission} stops writes on the broker
 * itself.
 *
 * <p>Responses: 0, 16 for a key that must not change, or 1. Source: Apache RocketMQ's {@code AdminBrokerProcessor}.
 *
 * @param body lines {@code key=value} in UTF-8; shared, not copied
 */
public record UpdateBrokerConfig(ByteBuffer body) implements Request {
    public static final RequestSpec<UpdateBrokerConfig> SPEC =
            HeaderMapper.spec(25, "UPDATE_BROKER_CONFIG", UpdateBrokerConfig.class);

    @Override
    public RequestSpec<UpdateBrokerConfig> spec() {
        return SPEC;
    }
}
