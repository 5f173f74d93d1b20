package io.pharos.grpc;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.remoting.BindFailed;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a broker's gRPC port. The port is bound at once, and the gRPC libraries load in the background; early clients wait
 * in the accept queue. This class must not load any of them itself.
 */
public final class GrpcPort {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcPort.class);

    private GrpcPort() {}

    /**
     * Serves gRPC until the broker stops.
     *
     * @param port 0 for any free one
     * @throws IOException if it cannot be bound
     */
    public static void open(BrokerCore broker, int port) throws IOException {
        open(broker, port, broker.memory());
    }

    static void open(BrokerCore broker, int port, MemoryBudget memory) throws IOException {
        BrokerConfig config = broker.config();
        String address = config.get(ServerKeys.BIND_ADDRESS);
        ServerSocketChannel socket = ServerSocketChannel.open();
        try {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            socket.bind(new InetSocketAddress(address, port), config.whole(ServerKeys.BACKLOG));
        } catch (IOException failure) {
            socket.close();
            throw new BindFailed(address, port, new BindFailed.Setting("bindAddress", "grpcServerPort", ""), failure);
        }
        int bound = socket.socket().getLocalPort();
        // A failure is reported to each TLS client.
        CompletableFuture<?> certificate = broker.portGuard().prepareTls().handle((context, failure) -> true);
        CompletableFuture<Runnable> stop = CompletableFuture.supplyAsync(
                        () -> serve(broker, socket, memory), task -> new Thread(task, "grpc-start").start())
                .exceptionally(failure -> {
                    LOG.error("gRPC server not started port=[{}]", bound, failure);
                    close(socket);
                    broker.serveGrpc(0, CompletableFuture.completedFuture(null), () -> {});
                    return () -> {};
                });
        broker.serveGrpc(
                bound,
                CompletableFuture.allOf(stop, certificate),
                () -> stop.join().run());
    }

    private static Runnable serve(BrokerCore broker, ServerSocketChannel socket, MemoryBudget memory) {
        try {
            return new GrpcServer(broker, socket, memory)::close;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void close(ServerSocketChannel socket) {
        try {
            socket.close();
        } catch (IOException failure) {
            LOG.warn("gRPC port not closed reason=[{}]", failure.getMessage());
        }
    }
}
