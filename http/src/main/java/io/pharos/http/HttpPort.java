package io.pharos.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.CallBudget;
import io.pharos.remoting.BindFailed;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A broker's port for the HTTP API. Requests run on its event loops, and never block. */
public final class HttpPort {
    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);
    private static final Duration SWEEP_PERIOD = Duration.ofSeconds(1);
    private static final long STOP_SECONDS = 2;

    private final Map<Channel, HttpConnection> connections = new ConcurrentHashMap<>();
    private final EventLoopGroup loops;
    private final HttpConnection.Shared shared;
    private final Channel listening;
    private final Scheduler.Cancellation sweeping;

    private HttpPort(BrokerCore core, InetSocketAddress address, MemoryBudget memory) throws BindFailed {
        boolean epoll = Epoll.isAvailable();
        loops = new MultiThreadIoEventLoopGroup(
                core.eventLoopThreads(),
                new DefaultThreadFactory("http-api", true),
                epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        shared = new HttpConnection.Shared(
                core,
                new HttpApi(core, !address.isUnresolved() && HttpCaller.isLoopback(address), memory.heapBytes()),
                new RequestMemory.Hosts(new CallBudget(memory, core.config())),
                new AtomicBoolean());
        ChannelFuture bound = new ServerBootstrap()
                .group(loops)
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, core.config().whole(ServerKeys.BACKLOG))
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childHandler(new Accept())
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            shared.api().endWaits();
            release();
            throw new BindFailed(
                    address.getHostString(),
                    address.getPort(),
                    new BindFailed.Setting("bindAddress", BrokerKeys.HTTP_SERVER_PORT.name(), ""),
                    bound.cause());
        }
        listening = bound.channel();
        shared.api().registerMetrics();
        sweeping = core.timer().every(SWEEP_PERIOD, this::sweep);
    }

    /**
     * Serves the API on the broker's bind address until the broker stops.
     *
     * @param port 0 for any free one; see {@link BrokerCore#httpPort}
     * @throws IOException if it cannot be bound
     */
    public static void open(BrokerCore broker, int port) throws IOException {
        open(broker, broker.config().get(ServerKeys.BIND_ADDRESS), port);
    }

    /** The same on another address. */
    public static void open(BrokerCore broker, String address, int port) throws IOException {
        open(broker, new InetSocketAddress(address, port), broker.memory());
    }

    /** The limits derive from {@code memory}. */
    static void open(BrokerCore broker, InetSocketAddress address, MemoryBudget memory) throws IOException {
        HttpPort server = new HttpPort(broker, address, memory);
        int bound = ((InetSocketAddress) server.listening.localAddress()).getPort();
        broker.serveHttp(bound, server::close);
        LOG.info("serving HTTP address=[{}] port=[{}]", address.getHostString(), bound);
    }

    private final class Accept extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            HttpConnection connection = HttpConnection.accept(channel, shared);
            if (connection != null) {
                connections.put(channel, connection);
                var unused = channel.closeFuture().addListener(closed -> connections.remove(channel));
            }
        }
    }

    private void sweep() {
        connections.values().forEach(HttpConnection::sweep);
    }

    /** Lets running requests finish for a moment, and then closes all connections. */
    private void close() {
        sweeping.cancel();
        listening.close().awaitUninterruptibly();
        shared.stopping().set(true);
        shared.api().endWaits();
        sweep();
        ChannelGroup open = new DefaultChannelGroup(loops.next());
        open.addAll(connections.keySet());
        open.newCloseFuture().awaitUninterruptibly(STOP_SECONDS, TimeUnit.SECONDS);
        release();
    }

    private void release() {
        shared.api().close();
        loops.shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
