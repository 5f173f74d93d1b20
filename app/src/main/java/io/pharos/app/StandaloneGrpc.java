package io.pharos.app;

import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.grpc.GrpcPort;
import io.pharos.protocol.extension.GetGrpcEndpoint;
import java.io.IOException;

/** Serves gRPC on the default port, unless that is taken or the configuration says otherwise. */
final class StandaloneGrpc {
    static final int DEFAULT_PORT = 8081;

    private StandaloneGrpc() {}

    /** Returns the endpoint, or why there is none. */
    static String open(Broker broker, int defaultPort) {
        BrokerCore core = broker.core();
        if (!core.config().isSet(BrokerKeys.GRPC_SERVER_PORT)) {
            try {
                GrpcPort.open(core, defaultPort);
            } catch (IOException taken) {
                return "off (port " + defaultPort + " is taken; choose another with --set grpcServerPort=PORT)";
            }
        }
        GetGrpcEndpoint.Answer endpoint = core.grpcEndpoint("");
        return endpoint.port() == 0 ? "off" : endpoint.host() + ":" + endpoint.port();
    }
}
