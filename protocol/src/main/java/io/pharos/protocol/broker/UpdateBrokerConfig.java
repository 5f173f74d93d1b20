package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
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
            new RequestSpec<>(25, "UPDATE_BROKER_CONFIG", UpdateBrokerConfig::decode);

    private static UpdateBrokerConfig decode(Command command) {
        return new UpdateBrokerConfig(command.body());
    }

    @Override
    public RequestSpec<UpdateBrokerConfig> spec() {
        return SPEC;
    }
}
