package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;

/**
 * UPDATE_AND_CREATE_SUBSCRIPTIONGROUP (200): creates a subscription group or changes its settings.
 *
 * <p>Responses: 0; 29 naming the invalid setting. Source: Apache RocketMQ's {@code AdminBrokerProcessor}.
 *
 * @param group its attributes are changes; see {@link GroupConfig}
 */
public record CreateGroup(GroupConfig group) implements Request {
    public static final RequestSpec<CreateGroup> SPEC =
            new RequestSpec<>(200, "UPDATE_AND_CREATE_SUBSCRIPTIONGROUP", CreateGroup::decode);

    private static CreateGroup decode(Command command) {
        return new CreateGroup(GroupConfig.decode(command.body()));
    }

    @Override
    public RequestSpec<CreateGroup> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(group.encode());
    }
}
