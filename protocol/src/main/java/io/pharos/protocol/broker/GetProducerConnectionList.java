package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.util.List;

/**
 * GET_PRODUCER_CONNECTION_LIST (204): the connected members of a producer group.
 *
 * <p>Responses: 0 with {@link Answer} as the body; 1 if there are none. Source: Apache RocketMQ's
 * {@code GetProducerConnectionListRequestHeader} and {@code AdminBrokerProcessor}.
 *
 * @param producerGroup not blank
 */
public record GetProducerConnectionList(String producerGroup) implements HeaderRequest {
    public static final RequestSpec<GetProducerConnectionList> SPEC =
            HeaderMapper.spec(204, "GET_PRODUCER_CONNECTION_LIST", GetProducerConnectionList.class);

    /**
     * Body of the response. Source: Apache RocketMQ's {@code ProducerConnection}; {@code findings} is an addition that
     * Apache RocketMQ's readers skip.
     *
     * @param connections of the producers
     * @param findings descriptions of problems in the group; omitted from the body if empty
     */
    public record Answer(
            @Field("connectionSet") List<ClientConnection> connections,
            @Field(omitEmpty = true) List<String> findings) {

        public Answer {
            connections = List.copyOf(connections);
            findings = List.copyOf(findings);
        }

        public byte[] encode() {
            return ApacheJson.MAPPER.encode(this);
        }
    }
}
