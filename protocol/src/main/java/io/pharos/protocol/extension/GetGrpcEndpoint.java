package io.pharos.protocol.extension;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.network.Networks;
import java.util.Objects;

/**
 * GET_GRPC_ENDPOINT (31070): asks a broker where it serves gRPC, and which messages a topic accepts there.
 *
 * <p>Responses: 0 with {@link Answer}; 3 from Apache RocketMQ.
 */
public record GetGrpcEndpoint(String topic) implements Request {
    public static final RequestSpec<GetGrpcEndpoint> SPEC = new RequestSpec<>(
            31_070,
            "GET_GRPC_ENDPOINT",
            command -> new GetGrpcEndpoint(new FieldReader("GET_GRPC_ENDPOINT", command.ext()).text("topic")));

    @Override
    public RequestSpec<GetGrpcEndpoint> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("topic", topic);
    }

    /**
     * Header of the response.
     *
     * @param port 0 if the broker does not serve gRPC
     * @param messageType the topic's attribute {@code message.type}; empty if it has none
     * @param networks its endpoints in other networks, as {@code grpcAdvertisedAddresses} lists them
     */
    public record Answer(String host, int port, String messageType, String networks) {
        public Answer(String host, int port, String messageType) {
            this(host, port, messageType, "");
        }

        public static Answer from(ExtFields ext) {
            FieldReader fields = new FieldReader("response to GET_GRPC_ENDPOINT", ext);
            return new Answer(
                    fields.text("host"),
                    fields.intOr("port", 0),
                    Objects.requireNonNullElse(fields.optionalText("messageType"), ""),
                    Objects.requireNonNullElse(fields.optionalText(Networks.ADDRESSES), ""));
        }

        public ExtFields toExt() {
            return ExtFields.builder()
                    .put("host", host)
                    .put("port", port)
                    .put("messageType", messageType)
                    .put(Networks.ADDRESSES, networks.isEmpty() ? null : networks)
                    .build();
        }
    }
}
