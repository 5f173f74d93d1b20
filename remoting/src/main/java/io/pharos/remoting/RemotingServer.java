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
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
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
 * Listens on one port and answers requests from a {@link RequestTable}. Thread-safe.
 *
 * <p>A request is decoded, and answered when its handler allows, on the event loop of its connection. See
 * {@link #stop} for how it ends.
 */
public final class RemotingServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingServer.class);
    private static final int ACCEPTS_PER_TURN = 256;

    /** Reads of one connection before the others of its loop have their turn. */
    private static final int READS_PER_TURN = 2;

    private static final Duration LOG_PERIOD = Duration.ofSeconds(10);
    private static final int LOG_LINES = 20;
    private static final Duration LINGER = Duration.ofSeconds(1);
    private static final Duration LONGEST_SWEEP_PERIOD = Duration.ofSeconds(1);

    private final RemotingServerConfig config;
    private final Shared shared;
    private final InboundLimiter inbound;
    private final Admission admission;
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
    private final @Nullable Channel listeningToo;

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
                new Dispatcher(builder.table, limiter(builder, "requests that failed")),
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
        admission = new Admission(
                config.maxConnections(), config.maxConnectionsPerPeer(), rates(builder), this::endIfEmpty);
        TlsContexts tls = TlsContexts.ofServer(config.tls(), builder.scheduler, tasks::add);
        TlsConfig tlsConfig = config.tls();
        accept = new Accept(
                new Detector.Setup(
                        config.proxies(), tlsConfig == null ? TlsMode.DISABLED : tlsConfig.mode(), tls::current, null),
                tls);
        Transport transport = Transport.best();
        // A thread of its own, so that a crowd does not wait in the system's queue, which drops what it cannot hold.
        acceptor = transport.newGroup(builder.name + "-accept", 1);
        group = transport.newGroup(builder.name, config.threads());
        for (EventExecutor loop : group) {
            sweeps.put(loop, new IdleSweep());
        }
        try {
            ServerBootstrap bootstrap = bootstrap(transport);
            listening = bind(bootstrap, config.listenPort());
            listeningToo = builder.secondPort > 0 ? bindToo(bootstrap, builder.secondPort) : null;
        } catch (IOException | RuntimeException failure) {
            tasks.forEach(Scheduler.Cancellation::cancel);
            Future<?> unused = acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            Future<?> unusedToo = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            throw failure;
        }
        Duration eighth = config.idle().dividedBy(8);
        tasks.add(shared.scheduler()
                .every(eighth.compareTo(LONGEST_SWEEP_PERIOD) < 0 ? eighth : LONGEST_SWEEP_PERIOD, this::sweepIdle));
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

    /** A server to be started. */
    public static Builder builder(RemotingServerConfig config, RequestTable table, Clock clock, Scheduler scheduler) {
        return new Builder(config, table, clock, scheduler);
    }

    /** The port that is listened on, also when the configured one is 0. */
    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /** Completes when each event loop has found time for a task; exceptionally when one has ended. */
    public CompletableFuture<Void> turn() {
        try {
            return CompletableFuture.allOf(sweeps.keySet().stream()
                    .map(loop -> CompletableFuture.runAsync(() -> {}, loop))
                    .toArray(CompletableFuture[]::new));
        } catch (RejectedExecutionException ended) {
            return CompletableFuture.failedFuture(ended);
        }
    }

    /** Runs a task once each event loop has handled what had arrived, on one of them; not at all once they end. */
    public void afterTurn(Runnable task) {
        Runnable caughtUp = onceAllHave(task);
        // A loop that finds time for a task has handled what it had found before. What came meanwhile is read
        // before the loop looks for delayed tasks again.
        sweeps.keySet().forEach(loop -> onLoop(loop, () -> schedule(loop, caughtUp)));
    }

    /** Runs a task when it has been run itself once for each event loop. */
    private Runnable onceAllHave(Runnable task) {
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

    /** The same without encoding and decoding. The request must be of the type that its spec decodes. */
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

    /** Peers whose rates are kept, see {@link PeerRates}. */
    int ratesKept() {
        return admission.ratesKept();
    }

    /**
     * Stops without losing an accepted request: no connection is accepted any more; during the grace, requests of
     * peers that know GO_AWAY (version above 475) are answered so, and those of older peers are served. Then requests
     * that were accepted are answered, and the connections are closed, after a {@link Farewell} where it helps. Handlers and readers that take longer than
     * {@link RemotingServerConfig#drainTime()} are cut off.
     *
     * @param grace zero or more
     * @return completes when all is closed and the threads have ended; the same whenever it is called again
     */
    public CompletableFuture<Void> stop(Duration grace) {
        if (!stopping.compareAndSet(false, true)) {
            return stopped;
        }
        boolean isAtOnce = grace.isZero() || grace.isNegative();
        LOG.info("stopping port=[{}] graceMillis=[{}] connections=[{}]", port(), grace.toMillis(), connections());
        // A stock client that hears GO_AWAY connects anew and forgets the old connection with all that is open there,
        // so it is said only when there is time to answer all of that.
        shared.goingAway().set(!isAtOnce);
        if (listeningToo != null) {
            // On the same thread as the other one, so before it.
            ChannelFuture unused = listeningToo.close();
        }
        listening.close().addListener(closed -> {
            if (isAtOnce) {
                drain();
            } else {
                shared.scheduler().schedule(grace, this::drain);
            }
        });
        return stopped;
    }

    /** Stops without grace and waits for the end, a little longer than the drain time at most. */
    @Override
    public void close() {
        boolean isInGrace = stopping.get();
        CompletableFuture<Void> end = stop(Duration.ZERO);
        if (isInGrace && !end.isDone()) {
            // Not before nobody gets in: a client that is sent away tries again at once.
            listening.closeFuture().addListener(closed -> drain());
        }
        try {
            end.get(config.drainTime().plus(LINGER).toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException slow) {
            cutOff();
            end.orTimeout(LINGER.toSeconds(), TimeUnit.SECONDS)
                    .exceptionally(gone -> null)
                    .join();
        } catch (ExecutionException failure) {
            LOG.warn("server did not stop cleanly port=[{}]", port(), failure.getCause());
        } catch (InterruptedException stop) {
            cutOff();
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

    private Channel bind(ServerBootstrap bootstrap, int port) throws BindFailed {
        ChannelFuture bound = bootstrap.bind(config.bindAddress(), port).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new BindFailed(
                    config.bindAddress(), port, new BindFailed.Setting("bindAddress", "listenPort", ""), bound.cause());
        }
        return bound.channel();
    }

    private @Nullable Channel bindToo(ServerBootstrap bootstrap, int port) {
        try {
            return bind(bootstrap, port);
        } catch (BindFailed taken) {
            LOG.warn(
                    "second port not listened on, clients that use it do not get here address=[{}] port=[{}] reason=[{}]",
                    config.bindAddress(),
                    port,
                    String.valueOf(taken.getCause()));
            return null;
        }
    }

    /** Sets up what was accepted. */
    private final class Accept extends ChannelInitializer<Channel> implements PortGuard {
        private final Set<Long> guardedPeers = ConcurrentHashMap.newKeySet();
        private final Detector.Setup setup;
        private final TlsContexts tls;

        Accept(Detector.Setup setup, TlsContexts tls) {
            this.setup = setup;
            this.tls = tls;
        }

        @Override
        public void prepareTls() {
            CompletableFuture<?> unused = tls.prepare();
        }

        @Override
        public boolean isSharable() {
            return true;
        }

        @Override
        protected void initChannel(Channel channel) {
            Admission.Ticket ticket = admit(channel);
            if (ticket == null) {
                return;
            }
            ConnectionHandler handler = new ConnectionHandler(shared, sweepOf(channel.eventLoop()), ticket, channel);
            handler.throttleBy(inbound, channel);
            channel.pipeline().addLast(new Detector(handler, shared, setup, ticket), handler);
        }

        @Override
        public @Nullable Peer admit(ChannelHandlerContext ctx, String applicationProtocol) {
            Admission.Ticket ticket = admit(ctx.channel());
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

        private Admission.@Nullable Ticket admit(Channel channel) {
            Admission.Ticket ticket = admission.admit();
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
            if (shared.noise().allows()) {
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
            throw new IllegalStateException("an event loop of somebody else");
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
        Runnable finished = onceAllHave(() -> {
            draining.set(true);
            endIfEmpty();
        });
        sweeps.forEach((loop, sweep) -> onLoop(loop, () -> {
            sweep.all().forEach(ConnectionHandler::finish);
            finished.run();
        }));
        try {
            shared.scheduler().schedule(config.drainTime(), this::cutOff);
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

    private void cutOff() {
        sweeps.forEach((loop, sweep) ->
                onLoop(loop, () -> sweep.all().forEach(connection -> connection.close(CloseCause.LOCAL))));
    }

    private static void onLoop(EventExecutor loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException ended) {
            // It ends with the last connection: there is nothing left to do there.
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

        /** Sets who counts; default nobody. */
        public Builder observer(RemotingObserver value) {
            observer = value;
            return this;
        }

        /** Listens on a second port too, in the same way; where that cannot be, a line in the log says so. 0 for none. */
        public Builder secondPort(int port) {
            secondPort = port;
            return this;
        }

        /** Sets the prefix of the threads' names. */
        public Builder name(String value) {
            name = value;
            return this;
        }

        /**
         * Listens.
         *
         * @throws BindFailed when the address can't be listened on
         * @throws IOException when a TLS file can't be read
         */
        public RemotingServer start() throws IOException {
            return new RemotingServer(this);
        }
    }
}
