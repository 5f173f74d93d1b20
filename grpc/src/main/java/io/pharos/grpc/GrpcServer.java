package io.pharos.grpc;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.CallBudget;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC server of one broker. Calls run on its event loops and never block. */
final class GrpcServer {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcServer.class);

    /** A push consumer of a FIFO group keeps one call open for each queue. */
    private static final int MAX_CALLS_PER_CONNECTION = 4_096;

    private static final int FLOW_CONTROL_WINDOW = 4 << 20;
    private static final int INFLATE_QUEUE = 1_000;
    private static final long PING_AFTER_SECONDS = 20;
    private static final long PING_TIMEOUT_SECONDS = 20;
    private static final long MIN_CLIENT_PING_SECONDS = 5;
    private static final long STOP_SECONDS = 2;

    /** gRPC logs a stack trace for each misbehaving peer. The reference keeps the level from being garbage collected. */
    private static final java.util.logging.Logger GRPC_LOG = java.util.logging.Logger.getLogger("io.grpc");

    /** Without it, protobuf prepares a warning for each parsed message. {@link RequestParser} deals with its cause. */
    private static final String ACCEPT_OLD_GENERATED_CODE = "com.google.protobuf.use_unsafe_pre22_gencode";

    private final EventLoopGroup loops;
    private final WorkerPool inflating = new WorkerPool("grpc-inflate", 1, INFLATE_QUEUE);
    private final ClientSessions sessions;
    private final MessagingApi api;
    private final Server server;

    /** A listening socket that is bound already. */
    private static final class BoundChannel extends NioServerSocketChannel {
        private volatile boolean started;

        BoundChannel(ServerSocketChannel socket) {
            super(socket);
        }

        @Override
        protected void doBind(SocketAddress address) {
            started = true;
        }

        @Override
        public boolean isActive() {
            return started && super.isActive();
        }
    }

    /** The limits derive from {@code memory}. */
    GrpcServer(BrokerCore core, ServerSocketChannel socket, MemoryBudget memory) throws IOException {
        GRPC_LOG.setLevel(Level.SEVERE);
        System.setProperty(ACCEPT_OLD_GENERATED_CODE, "true");
        BrokerConfig config = core.config();
        loops = new MultiThreadIoEventLoopGroup(
                core.eventLoopThreads(), new DefaultThreadFactory("grpc", true), NioIoHandler.newFactory());
        int maxRequestBytes = config.whole(ServerKeys.FRAME_LIMIT);
        Brokers brokers =
                new Brokers(core, "gRPC", config.get(BrokerKeys.GRPC_ROUTE_MODE).equals("PROXY"));
        sessions = new ClientSessions(core, brokers, memory.heapBytes());
        api = new MessagingApi(core, brokers, sessions, inflating, memory.heapBytes());
        Duration idle = Duration.ofSeconds(config.get(ServerKeys.IDLE_SECONDS));
        server = NettyServerBuilder.forAddress(socket.getLocalAddress())
                .channelFactory(() -> new BoundChannel(socket))
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .protocolNegotiator(new Negotiator(core.portGuard()))
                .directExecutor()
                .maxInboundMessageSize(maxRequestBytes)
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .flowControlWindow(FLOW_CONTROL_WINDOW)
                .keepAliveTime(PING_AFTER_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(MIN_CLIENT_PING_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .maxConnectionIdle(idle.toSeconds(), TimeUnit.SECONDS)
                .addStreamTracerFactory(CallMemory.within(new CallBudget(memory, config)))
                .addService(api.definition())
                .build();
        try {
            server.start();
        } catch (IOException | RuntimeException failure) {
            close();
            throw failure;
        }
        LOG.info("serving gRPC port=[{}]", server.getPort());
    }

    /** Lets running calls finish for a moment, then closes all connections. */
    void close() {
        server.shutdown();
        api.close();
        sessions.close();
        try {
            if (!server.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                server.shutdownNow();
            }
        } catch (InterruptedException interrupted) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        inflating.close();
        loops.shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
