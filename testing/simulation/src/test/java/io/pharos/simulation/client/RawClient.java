package io.pharos.simulation.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.testcluster.Users;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Sends single requests as one user, with no retry and no cache. */
final class RawClient implements AutoCloseable {
    private final AdminClient connections;

    RawClient(List<String> nameServers, String user, Duration timeout) {
        connections =
                new AdminClient(new AdminConfig(nameServers, timeout, null, Users.credential(user)), Clock.system());
    }

    /** From the first name server that has one. */
    Optional<TopicRoute> route(String topic) {
        // The client would mark a bare query as that of a tool.
        Request request = Networks.withField(new GetRouteInfo(topic, true, false, null), "sdk", "other");
        return connections.nameServers().stream()
                .flatMap(server ->
                        AdminClient.attempt(server, address -> connections.read(address, request, RouteCodec::decode))
                                .value()
                                .stream())
                .findFirst();
    }

    /** Throws {@link AdminException} unless the broker has stored the message. */
    void send(String address, String group, String topic, int queueId, String properties, String body) {
        connections.call(
                address,
                new SendMessage(
                        SendMessage.Form.SHORT,
                        group,
                        topic,
                        "TBW102",
                        4,
                        queueId,
                        0,
                        System.currentTimeMillis(),
                        0,
                        properties,
                        0,
                        false,
                        null,
                        false,
                        ByteBuffer.wrap(body.getBytes(UTF_8))));
    }

    @Override
    public void close() {
        connections.close();
    }
}
