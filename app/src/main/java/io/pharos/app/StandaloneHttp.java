package io.pharos.app;

import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.http.HttpPort;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;

/** Serves the HTTP API on the default port, unless that is taken or the configuration says otherwise. */
final class StandaloneHttp {
    static final int DEFAULT_PORT = 8082;

    /** Whatever {@code --bind} says, so that no upgrade opens a port to the network. */
    private static final String LOOPBACK = "127.0.0.1";

    private StandaloneHttp() {}

    /** Returns the URL, or why there is none. The console binds its port later, and keeps it. */
    static String open(Broker broker, int defaultPort, int consolePort) {
        BrokerCore core = broker.core();
        if (core.config().isSet(BrokerKeys.HTTP_SERVER_PORT)) {
            return core.httpPort() == 0 ? "off" : url(core.config().get(BrokerKeys.BROKER_IP1), core);
        }
        String taken = "off (port " + defaultPort + " is taken; choose another with --set httpServerPort=PORT)";
        if (consolePort > 0 && consolePort == defaultPort) {
            return taken;
        }
        try {
            HttpPort.open(core, LOOPBACK, defaultPort);
            return url(LOOPBACK, core);
        } catch (IOException unbound) {
            return taken;
        }
    }

    private static String url(String host, BrokerCore core) {
        boolean needsTls = core.config().get(ServerKeys.TLS_MODE).equals("enforcing");
        return (needsTls ? "https://" : "http://") + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + core.httpPort();
    }
}
