package io.pharos.remoting;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.internal.PortGuard;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on one port and serves the requests of a {@link RequestTable}. Thread-safe.
 *
 * <p>A request is decoded on the event loop of its connection, and handled there if its handler allows that. See
 * {@link #stop} for the shutdown sequence.
 */
public final class RemotingServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingServer.class);
    private static final int ACCEPTS_PER_TURN = 256;

    /** Reads of one connection before the others of its loop have their turn. */
    private static final int READS_PER_TURN = 2;

    private static final Duration LOG_PERIOD = Duration.ofSeconds(10);
    private static final int LOG_LINES = 20;
    private static final Duration LINGER = Duration.ofSeconds(1);
    private static final Duration MAX_SWEEP_PERIOD = Duration.ofSeconds(1);

    private final RemotingServerConfig config;
    private final Shared shared;
    private final InboundLimiter inbound;
    private final ConnectionAdmission admission;
    private final EventLoopGroup acceptor;
    private final EventLoopGroup group;
    private final IdentityHashMap<EventExecutor, IdleSweep> sweeps = new IdentityHashMap<>();
    private final List<Scheduler.Cancellation> tasks = new ArrayList<>();
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final AtomicBoolean draining = new AtomicBoolean();
    private final AtomicBoolean ended = new AtomicBoolean();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Accept accept;
    private final Channel listening;
    private final List<Channel> furtherListeners = new ArrayList<>();

    private RemotingServer(Builder builder) throws IOException {
        config = builder.config;
        Shared.Limits limits = new Shared.Limits(
                config.frameLimit(),
                config.maxOutstandingCalls(),
                config.maxWaitingRequests(),
                config.maxQueuedBytes(),
                config.idle(),
                true);
        shared = new Shared(
                new FrameFormat(config.serializeType()),
                new RequestDispatcher(builder.table, limiter(builder, "requests that failed")),
                List.copyOf(builder.listeners),
                builder.observer,
                builder.clock,
                builder.scheduler,
                limits,
                new ByteBudget(config.maxPartialBytes()),
                new ByteBudget(config.maxUnansweredBytes()),
                new ByteBudget(config.maxQueuedBytesInAll()),
                limiter(builder, "connections"),
                new AtomicLong(),
                new AtomicBoolean());
        inbound = new InboundLimiter(shared.partialFrames());
        admission = new ConnectionAdmission(
                config.maxConnections(), config.maxConnectionsPerPeer(), rates(builder), this::endIfEmpty);
        TlsContexts tls = TlsContexts.ofServer(config.tls(), builder.clock, builder.scheduler, tasks::add);
        TlsConfig tlsConfig = config.tls();
        accept = new Accept(
                new Detector.Setup(
                        config.proxies(), tlsConfig == null ? TlsMode.DISABLED : tlsConfig.mode(), tls::current, null),
                tls);
        Transport transport = Transport.best();
        // A dedicated thread, so that a burst of connections does not overflow the kernel's accept queue.
        acceptor = transport.newGroup(builder.name + "-accept", 1);
        group = transport.newGroup(builder.name, config.threads());
        for (EventExecutor loop : group) {
            sweeps.put(loop, new IdleSweep());
        }
        try {
            ServerBootstrap bootstrap = bootstrap(transport);
            listening = bind(bootstrap, config.listenPort(), "listenPort");
            bindFurtherPorts(bootstrap, builder);
        } catch (IOException | RuntimeException failure) {
            tasks.forEach(Scheduler.Cancellation::cancel);
            Future<?> unused = acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            Future<?> unusedToo = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            throw failure;
        }
        Duration eighth = config.idle().dividedBy(8);
        tasks.add(shared.scheduler()
                .every(eighth.compareTo(MAX_SWEEP_PERIOD) < 0 ? eighth : MAX_SWEEP_PERIOD, this::sweepIdle));
        LOG.info(
                "listening address=[{}] port=[{}] transport=[{}] threads=[{}]",
                config.bindAddress(),
                port(),
                transport,
                config.threads());
    }

    private static @Nullable PeerRates rates(Builder builder) {
        PeerRate.Limits limits = new PeerRate.Limits(
                builder.config.maxRequestsPerSecondPerPeer(), builder.config.maxBytesPerSecondPerPeer());
        return limits.isNone() ? null : new PeerRates(limits, builder.clock);
    }

    private static LogLimiter limiter(Builder builder, String what) {
        return new LogLimiter(builder.clock, what, LOG_PERIOD, LOG_LINES);
    }

    /** Returns a builder for a server. */
    public static Builder builder(RemotingServerConfig config, RequestTable table, Clock clock, Scheduler scheduler) {
        return new Builder(config, table, clock, scheduler);
    }

    /** The bound port, which is the assigned one if the configured port is 0. */
    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /** Completes when every event loop has run a task. Fails if one has terminated. */
    public CompletableFuture<Void> turn() {
        try {
            return CompletableFuture.allOf(sweeps.keySet().stream()
                    .map(loop -> CompletableFuture.runAsync(() -> {}, loop))
                    .toArray(CompletableFuture[]::new));
        } catch (RejectedExecutionException ended) {
            return CompletableFuture.failedFuture(ended);
        }
    }

    /**
     * Runs a task on one event loop after every loop has handled the input that has arrived so far. The task does not
     * run if the loops have terminated.
     */
    public void afterTurn(Runnable task) {
        Runnable caughtUp = afterAllLoops(task);
        // When a loop runs a task, it has handled the input that it polled before. It reads newer input before it next
        // runs scheduled tasks.
        sweeps.keySet().forEach(loop -> onLoop(loop, () -> schedule(loop, caughtUp)));
    }

    /** Returns a runnable that runs the task after it has been called once per event loop. */
    private Runnable afterAllLoops(Runnable task) {
        AtomicInteger loops = new AtomicInteger(sweeps.size());
        return () -> {
            if (loops.decrementAndGet() == 0) {
                task.run();
            }
        };
    }

    private static void schedule(EventExecutor loop, Runnable task) {
        Future<?> unused = loop.schedule(task, 1, TimeUnit.NANOSECONDS);
    }

    /** Connections that are open now. */
    public int connections() {
        return admission.open();
    }

    /** This server's rules for connections, for the port of another protocol. */
    public PortGuard portGuard() {
        return accept;
    }

    /**
     * Serves a request that arrived by another protocol, and counts it like any other.
     *
     * @return never fails. The caller must release a lent body
     */
    public CompletionStage<Reply> serve(Connection connection, Command request) {
        return serve(connection, request, null);
    }

    /** Serves a typed request without encoding and decoding it. It must be of the type that its spec decodes. */
    public CompletionStage<Reply> serve(Connection connection, Request request, Language language) {
        Command header = new Command(
                request.spec().code(), language, Command.VERSION, 0, 0, null, ExtFields.EMPTY, request.body());
        return serve(connection, header, request);
    }

    private CompletionStage<Reply> serve(Connection connection, Command request, @Nullable Request decoded) {
        long began = shared.clock().monotonicNanos();
        CompletableFuture<Reply> response = new CompletableFuture<>();
        shared.dispatcher().dispatch(connection, request, decoded, reply -> {
            shared.observer()
                    .answered(
                            request.code(), reply.code(), false, shared.clock().monotonicNanos() - began);
            response.complete(reply);
        });
        return response;
    }

    /** The number of peers with rate state; see {@link PeerRates}. */
    int trackedRates() {
        return admission.trackedRates();
    }

    /**
     * Stops without losing an accepted request. First the server stops accepting connections. During the grace period,
     * peers that support GO_AWAY (version above 475) get that response, and older peers are served. Then the accepted
     * requests get their responses and the connections are closed, after a {@link ShutdownFrame} where that helps.
     * Handlers and readers that take longer than {@link RemotingServerConfig#drainTime()} are disconnected.
     *
     * @param grace zero or more
     * @return completes when everything is closed and the threads have ended. Every call returns the same future
     */
    public CompletableFuture<Void> stop(Duration grace) {
        if (!stopping.compareAndSet(false, true)) {
            return stopped;
        }
        boolean immediate = grace.isZero() || grace.isNegative();
        LOG.info("stopping port=[{}] graceMillis=[{}] connections=[{}]", port(), grace.toMillis(), connections());
        // On GO_AWAY, an Apache RocketMQ client reconnects and abandons the old connection with its pending requests.
        // So send it only if there is time to respond to all of them.
        shared.goingAway().set(!immediate);
        for (Channel further : furtherListeners) {
            // All ports use the same thread, so these close first.
            ChannelFuture unused = further.close();
        }
        listening.close().addListener(closed -> {
            if (immediate) {
                drain();
            } else {
                shared.scheduler().schedule(grace, this::drain);
            }
        });
        return stopped;
    }

    /** Stops without a grace period, and waits for at most slightly longer than the drain time. */
    @Override
    public void close() {
        boolean isInGrace = stopping.get();
        CompletableFuture<Void> end = stop(Duration.ZERO);
        if (isInGrace && !end.isDone()) {
            // Wait until the port is closed, because a disconnected client reconnects at once.
            listening.closeFuture().addListener(closed -> drain());
        }
        try {
            end.get(config.drainTime().plus(LINGER).toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException slow) {
            forceClose();
            end.orTimeout(LINGER.toSeconds(), TimeUnit.SECONDS)
                    .exceptionally(gone -> null)
                    .join();
        } catch (ExecutionException failure) {
            LOG.warn("server did not stop cleanly port=[{}]", port(), failure.getCause());
        } catch (InterruptedException stop) {
            forceClose();
            Thread.currentThread().interrupt();
        }
    }

    @SuppressWarnings("deprecation") // Netty 4.1 lacks the replacements of these options.
    private ServerBootstrap bootstrap(Transport transport) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(acceptor, group)
                .channel(transport.serverChannel())
                .option(ChannelOption.SO_BACKLOG, config.backlog())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.MAX_MESSAGES_PER_READ, ACCEPTS_PER_TURN)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(
                        ChannelOption.RCVBUF_ALLOCATOR,
                        new ReadBufferAllocator(inbound).maxMessagesPerRead(READS_PER_TURN))
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(config.writeBufferLow(), config.writeBufferHigh()));
        if (config.sendBuffer() > 0) {
            bootstrap.childOption(ChannelOption.SO_SNDBUF, config.sendBuffer());
        }
        if (config.receiveBuffer() > 0) {
            bootstrap.option(ChannelOption.SO_RCVBUF, config.receiveBuffer());
            bootstrap.childOption(ChannelOption.SO_RCVBUF, config.receiveBuffer());
        }
        return bootstrap.childHandler(accept);
    }

    private Channel bind(ServerBootstrap bootstrap, int port, String key) throws BindFailed {
        ChannelFuture bound = bootstrap.bind(config.bindAddress(), port).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new BindFailed(
                    config.bindAddress(), port, new BindFailed.Setting("bindAddress", key, ""), bound.cause());
        }
        return bound.channel();
    }

    private void bindFurtherPorts(ServerBootstrap bootstrap, Builder builder) throws BindFailed {
        for (int port : builder.furtherPorts) {
            furtherListeners.add(bind(bootstrap, port, builder.furtherPortsKey));
        }
        if (builder.secondPort > 0) {
            bindSecondPort(bootstrap, builder.secondPort);
        }
    }

    private void bindSecondPort(ServerBootstrap bootstrap, int port) {
        try {
            furtherListeners.add(bind(bootstrap, port, "listenPort"));
        } catch (BindFailed taken) {
            LOG.warn(
                    "second port not bound, clients that use it cannot connect address=[{}] port=[{}] reason=[{}]",
                    config.bindAddress(),
                    port,
                    String.valueOf(taken.getCause()));
        }
    }

    /** Initializes accepted channels. */
    private final class Accept extends ChannelInitializer<Channel> implements PortGuard {
        private final Set<Long> guardedPeers = ConcurrentHashMap.newKeySet();
        private final Detector.Setup setup;
        private final TlsContexts tls;

        Accept(Detector.Setup setup, TlsContexts tls) {
            this.setup = setup;
            this.tls = tls;
        }

        @Override
        public Optional<Instant> certificateExpiry() {
            return tls.expiry();
        }

        @Override
        public CompletableFuture<?> prepareTls() {
            return tls.prepare();
        }

        @Override
        public boolean isSharable() {
            return true;
        }

        @Override
        protected void initChannel(Channel channel) {
            ConnectionAdmission.Ticket ticket = admit(channel);
            if (ticket == null) {
                return;
            }
            ConnectionHandler handler = new ConnectionHandler(shared, sweepOf(channel.eventLoop()), ticket, channel);
            handler.throttleBy(inbound, channel);
            channel.pipeline().addLast(new Detector(handler, shared, setup, ticket), handler);
        }

        @Override
        public @Nullable Peer admit(ChannelHandlerContext ctx, String applicationProtocol) {
            ConnectionAdmission.Ticket ticket = admit(ctx.channel());
            if (ticket == null) {
                return null;
            }
            GuardedPeer peer = new GuardedPeer(ctx.channel(), shared, ticket);
            guardedPeers.add(peer.id());
            var unused = ctx.channel().closeFuture().addListener(closed -> guardedPeers.remove(peer.id()));
            ctx.pipeline()
                    .addBefore(ctx.name(), null, new Detector(peer, shared, setup.with(applicationProtocol), ticket))
                    .addBefore(ctx.name(), null, peer);
            return peer;
        }

        @Override
        public boolean isOpen(long peerId) {
            return guardedPeers.contains(peerId);
        }

        private ConnectionAdmission.@Nullable Ticket admit(Channel channel) {
            ConnectionAdmission.Ticket ticket = admission.admit();
            if (ticket == null) {
                refuse(channel, RemotingObserver.Refusal.TOO_MANY);
                return null;
            }
            InetSocketAddress peer = (InetSocketAddress) channel.remoteAddress();
            if (peer == null || !ticket.countFor(peer.getAddress())) {
                ticket.release();
                refuse(channel, RemotingObserver.Refusal.TOO_MANY_FROM_PEER);
                return null;
            }
            return ticket;
        }

        @Override
        public long newConnectionId() {
            return shared.ids().incrementAndGet();
        }

        private void refuse(Channel channel, RemotingObserver.Refusal refusal) {
            shared.observer().refused(refusal);
            if (shared.logLimiter().allows()) {
                LOG.warn(
                        "connection refused peer=[{}] reason=[{}] open=[{}]",
                        channel.remoteAddress(),
                        refusal,
                        admission.open());
            }
            ChannelFuture unused = channel.close();
        }
    }

    private IdleSweep sweepOf(EventExecutor loop) {
        IdleSweep sweep = sweeps.get(loop);
        if (sweep == null) {
            throw new IllegalStateException("the event loop does not belong to this server");
        }
        return sweep;
    }

    private void sweepIdle() {
        admission.sweep();
        sweeps.forEach((loop, sweep) -> onLoop(
                loop,
                () -> sweep.sweep(shared.clock().monotonicNanos(), config.idle().toNanos())));
    }

    private void drain() {
        Runnable finished = afterAllLoops(() -> {
            draining.set(true);
            endIfEmpty();
        });
        sweeps.forEach((loop, sweep) -> onLoop(loop, () -> {
            sweep.all().forEach(ConnectionHandler::finish);
            finished.run();
        }));
        try {
            shared.scheduler().schedule(config.drainTime(), this::forceClose);
        } catch (RejectedExecutionException gone) {
            LOG.warn("slow connections are not cut off before close() port=[{}] reason=[scheduler closed]", port());
        }
    }

    private void endIfEmpty() {
        if (draining.get() && admission.open() == 0 && ended.compareAndSet(false, true)) {
            tasks.forEach(Scheduler.Cancellation::cancel);
            Future<?> unused = acceptor.shutdownGracefully(0, 2, TimeUnit.SECONDS);
            group.shutdownGracefully(0, 2, TimeUnit.SECONDS).addListener(done -> {
                LOG.info("stopped address=[{}]", listening.localAddress());
                stopped.complete(null);
            });
        }
    }

    private void forceClose() {
        sweeps.forEach((loop, sweep) ->
                onLoop(loop, () -> sweep.all().forEach(connection -> connection.close(CloseCause.LOCAL))));
    }

    private static void onLoop(EventExecutor loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException ended) {
            // The loop terminates after the last connection, so there is nothing left to do on it.
            LOG.debug("event loop has ended loop=[{}]", loop);
        }
    }

    /** Collects what a server needs. Not thread-safe. */
    public static final class Builder {
        private final RemotingServerConfig config;
        private final RequestTable table;
        private final Clock clock;
        private final Scheduler scheduler;
        private final List<ConnectionListener> listeners = new ArrayList<>();
        private RemotingObserver observer = RemotingObserver.NONE;
        private String name = "remoting";
        private int secondPort;
        private String furtherPortsKey = "";
        private Set<Integer> furtherPorts = Set.of();

        private Builder(RemotingServerConfig config, RequestTable table, Clock clock, Scheduler scheduler) {
            this.config = config;
            this.table = table;
            this.clock = clock;
            this.scheduler = scheduler;
        }

        /** Adds a listener; they are called in the order of their addition. */
        public Builder listener(ConnectionListener listener) {
            listeners.add(listener);
            return this;
        }

        /** Sets the metrics observer. By default there is none. */
        public Builder observer(RemotingObserver value) {
            observer = value;
            return this;
        }

        /** Also listens on a second port, with the same settings; 0 for none. A failure to bind it is only logged. */
        public Builder secondPort(int port) {
            secondPort = port;
            return this;
        }

        /** Also listens on these ports, with the same settings. A failure to bind one fails the start, and names the key. */
        public Builder furtherPorts(String key, Set<Integer> ports) {
            furtherPortsKey = key;
            furtherPorts = Set.copyOf(ports);
            return this;
        }

        /** Sets the prefix of the threads' names. */
        public Builder name(String value) {
            name = value;
            return this;
        }

        /**
         * Starts the server.
         *
         * @throws BindFailed if the address cannot be bound
         * @throws IOException if a TLS file cannot be read
         */
        public RemotingServer start() throws IOException {
            return new RemotingServer(this);
        }
    }
}
