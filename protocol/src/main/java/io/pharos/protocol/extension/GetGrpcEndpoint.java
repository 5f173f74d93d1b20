package io.pharos.protocol.extension;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.network.Networks;

/**
 * GET_GRPC_ENDPOINT (31070): asks a broker where it serves gRPC, and which messages a topic accepts there.
 *
 * <p>Responses: 0 with {@link Answer}; 3 from Apache RocketMQ.
 */
public record GetGrpcEndpoint(String topic) implements HeaderRequest {
    public static final RequestSpec<GetGrpcEndpoint> SPEC =
            HeaderMapper.spec(31_070, "GET_GRPC_ENDPOINT", GetGrpcEndpoint.class);

    /**
     * Header of the response.
     *
     * @param port 0 if the broker does not serve gRPC
     * @param messageType the topic's attribute {@code message.type}; empty if it has none
     * @param networks its endpoints in other networks, as {@code grpcAdvertisedAddresses} lists them
     */
    public record Answer(
            String host,
            @Field(orElse = "0") int port,
            @Field(orElse = "") String messageType,

            @Field(value = Networks.ADDRESSES, orElse = "", omitEmpty = true)
            String networks)
            implements HeaderFields {
        public Answer(String host, int port, String messageType) {
            this(host, port, messageType, "");
        }

        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("response to GET_GRPC_ENDPOINT", ext, Answer.class);
        }
    }
}
