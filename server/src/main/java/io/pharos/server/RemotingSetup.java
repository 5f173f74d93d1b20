package io.pharos.server;

import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.RemotingServerConfig;
import io.pharos.remoting.TlsClientAuth;
import io.pharos.remoting.TlsClientConfig;
import io.pharos.remoting.TlsConfig;
import io.pharos.remoting.TlsMode;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Creates the transport settings from the configuration. */
public final class RemotingSetup {
    private RemotingSetup() {}

    /** The server's address and limits. */
    public static RemotingServerConfig of(Settings config) {
        RemotingServerConfig.Builder setup = RemotingServerConfig.builder()
                .bindAddress(config.get(ServerKeys.BIND_ADDRESS))
                .listenPort(config.whole(ServerKeys.LISTEN_PORT))
                .eventLoopThreads(config.whole(ServerKeys.EVENT_LOOP_THREADS))
                .idle(Duration.ofSeconds(config.get(ServerKeys.IDLE_SECONDS)))
                .maxConnections(config.whole(ServerKeys.MAX_CONNECTIONS))
                .maxConnectionsPerPeer(config.whole(ServerKeys.MAX_PER_PEER))
                .maxRequestsPerSecondPerPeer(config.whole(ServerKeys.MAX_REQUESTS_PER_PEER))
                .maxBytesPerSecondPerPeer(config.get(ServerKeys.MAX_BYTES_PER_PEER))
                .backlog(config.whole(ServerKeys.BACKLOG))
                .sendBuffer(config.whole(ServerKeys.SEND_BUFFER))
                .receiveBuffer(config.whole(ServerKeys.RECEIVE_BUFFER))
                .frameLimit(config.whole(ServerKeys.FRAME_LIMIT))
                .proxies(config.addresses(ServerKeys.PROXY_ALLOW))
                .tls(tls(config));
        int low = config.whole(ServerKeys.LOW_WATER_MARK);
        int high = config.whole(ServerKeys.HIGH_WATER_MARK);
        if (low > 0 && high > 0) {
            setup.writeBuffer(low, high);
        }
        return setup.build();
    }

    /** The settings of the client for the server's outgoing requests. */
    public static RemotingClientConfig ofClient(Settings config) {
        if (!config.get(ServerKeys.TLS_ENABLE)) {
            return RemotingClientConfig.DEFAULT;
        }
        return RemotingClientConfig.DEFAULT.withTls(new TlsClientConfig(
                config.get(ServerKeys.TLS_AUTH_SERVER),
                path(config, ServerKeys.TLS_CLIENT_TRUST),
                path(config, ServerKeys.TLS_CLIENT_CERTIFICATE),
                path(config, ServerKeys.TLS_CLIENT_KEY),
                emptyToNull(config.get(ServerKeys.TLS_CLIENT_PASSWORD)),
                list(config.get(ServerKeys.TLS_PROTOCOLS)),
                list(config.get(ServerKeys.TLS_CIPHERS)),
                config.get(ServerKeys.TLS_VERIFY_HOST_NAME)));
    }

    private static TlsConfig tls(Settings config) {
        return new TlsConfig(
                TlsMode.valueOf(upper(config.get(ServerKeys.TLS_MODE))),
                path(config, ServerKeys.TLS_CERTIFICATE),
                path(config, ServerKeys.TLS_KEY),
                emptyToNull(config.get(ServerKeys.TLS_PASSWORD)),
                TlsClientAuth.valueOf(upper(config.get(ServerKeys.TLS_CLIENT_AUTH))),
                config.get(ServerKeys.TLS_AUTH_CLIENT) ? path(config, ServerKeys.TLS_TRUST) : null,
                list(config.get(ServerKeys.TLS_PROTOCOLS)),
                list(config.get(ServerKeys.TLS_CIPHERS)));
    }

    private static String upper(String text) {
        return text.toUpperCase(Locale.ROOT);
    }

    private static @Nullable Path path(Settings config, ConfigKey<String> key) {
        String text = config.get(key);
        return text.isEmpty() ? null : Path.of(text);
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private static List<String> list(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
