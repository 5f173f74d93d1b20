package io.pharos.client.internal;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.remoting.ConnectionListener;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.TlsClientConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** How a client connects to name servers and brokers. */
public record Network(
        Duration connectTimeout,
        @Nullable TlsClientConfig tls,
        @Nullable Credential credential,
        Clock clock,
        Scheduler scheduler)
        implements Rpc.Factory {
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    @Override
    public Rpc open(String name, RequestTable handlers, Consumer<String> onDisconnect) {
        return new RemotingRpc(this, name, handlers, onDisconnect);
    }

    RemotingClient newClient(String name, RequestTable handlers, ConnectionListener listener) {
        // The producer's buffer already bounds the queued bytes.
        RemotingClientConfig config = new RemotingClientConfig(
                connectTimeout,
                1,
                MAX_RESPONSE_BYTES,
                RemotingClientConfig.DEFAULT.maxOutstandingCalls(),
                Long.MAX_VALUE,
                SerializeType.ROCKETMQ,
                tls);
        try {
            return new RemotingClient(name, config, handlers, List.of(listener), clock, scheduler);
        } catch (IOException failure) {
            throw new InvalidArgumentException(
                    "TLS cannot be set up: " + failure.getMessage() + "; check the PEM files", failure);
        }
    }
}
