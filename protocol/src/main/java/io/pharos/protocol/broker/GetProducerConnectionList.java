package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * GET_PRODUCER_CONNECTION_LIST (204): the connected members of a producer group.
 *
 * <p>Responses: 0 with {@link Answer} as the body; 1 if there are none. Source: Apache RocketMQ's
 * {@code GetProducerConnectionListRequestHeader} and {@code AdminBrokerProcessor}.
 *
 * @param producerGroup not blank
 */
public record GetProducerConnectionList(String producerGroup) implements Request {
    public static final RequestSpec<GetProducerConnectionList> SPEC =
            new RequestSpec<>(204, "GET_PRODUCER_CONNECTION_LIST", GetProducerConnectionList::decode);

    private static GetProducerConnectionList decode(Command command) {
        FieldReader fields = new FieldReader("GET_PRODUCER_CONNECTION_LIST", command.ext());
        return new GetProducerConnectionList(fields.text("producerGroup"));
    }

    @Override
    public RequestSpec<GetProducerConnectionList> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("producerGroup", producerGroup);
    }

    /**
     * Body of the response. Source: Apache RocketMQ's {@code ProducerConnection}; {@code findings} is an addition that
     * Apache RocketMQ's readers skip.
     *
     * @param connections of the producers
     * @param findings descriptions of problems in the group; omitted from the body if empty
     */
    public record Answer(List<ClientConnection> connections, List<String> findings) {
        private static final String WHAT = "producer connections";

        public Answer {
            connections = List.copyOf(connections);
            findings = List.copyOf(findings);
        }

        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                ClientConnection.writeAll(json, connections);
                Texts.writeFindings(json, findings);
                json.writeEndObject();
            });
        }

        public static Answer decode(ByteBuffer body) {
            return Json.read(WHAT, body, json -> {
                List<ClientConnection> connections = new ArrayList<>();
                List<String> findings = new ArrayList<>();
                Json.object(WHAT, json, (name, value) -> {
                    if (name.equals("connectionSet")) {
                        connections.addAll(ClientConnection.readAll(value));
                    } else {
                        Texts.readFindings(WHAT, name, value, findings);
                    }
                });
                return new Answer(connections, findings);
            });
        }
    }
}
