package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_CONSUMER_CONNECTION_LIST (203): the connected members of a consumer group.
 *
 * <p>Responses: 0 with {@link ConsumerConnections} as the body; 206 if there are none. Source: Apache RocketMQ's
 * {@code GetConsumerConnectionListRequestHeader}.
 *
 * @param consumerGroup not blank
 */
public record GetConsumerConnectionList(String consumerGroup) implements Request {
    public static final RequestSpec<GetConsumerConnectionList> SPEC =
            new RequestSpec<>(203, "GET_CONSUMER_CONNECTION_LIST", GetConsumerConnectionList::decode);

    private static GetConsumerConnectionList decode(Command command) {
        FieldReader fields = new FieldReader("GET_CONSUMER_CONNECTION_LIST", command.ext());
        return new GetConsumerConnectionList(fields.text("consumerGroup"));
    }

    @Override
    public RequestSpec<GetConsumerConnectionList> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("consumerGroup", consumerGroup);
    }
}
