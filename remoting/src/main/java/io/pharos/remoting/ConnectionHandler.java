package io.pharos.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import io.netty.handler.ssl.SslHandler;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.MalformedFrame;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last handler of a channel: it decodes frames, dispatches requests and writes responses. There is one per
 * connection. After the first bytes of a plaintext peer it is the only handler, which saves memory per connection and
 * time per request.
 *
 * <p>Confined to the channel's event loop, except for {@link #onResponse} and {@link #lastSeenNanos}. Responses that
 * become ready during a read are sent together; see {@link ConnectionOutput}.
 */
final class ConnectionHandler extends ChannelInboundHandlerAdapter
        implements FrameAssembler.Sink, Detector.ProxyListener {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);
    private static final int LAST_VERSION_WITHOUT_GO_AWAY = 475;

    /** A body is copied out of its buffer if it fills less than one part in this many. */
    private static final int MAX_BUFFER_TO_BODY_RATIO = 4;

    /** A peer that has been quiet for longer is unlikely to be sending a request just as the connection closes. */
    private static final long RECENT_ACTIVITY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Reply GO_AWAY = Reply.failed(ResponseCode.GO_AWAY, "please go away");

    /** Not SYSTEM_BUSY, which 4.9 producers treat as final. With this code, all producers try another broker. */
    private static final Reply OVERLOADED = Reply.failed(
            ResponseCode.SERVICE_NOT_AVAILABLE,
            "[OVERLOAD]system busy: requests that wait for their answers take up the memory that there is for them;"
                    + " try again later");

    private static final AtomicLongFieldUpdater<ConnectionHandler> LAST_SEEN =
            AtomicLongFieldUpdater.newUpdater(ConnectionHandler.class, "lastSeenNanos");

    private final Shared shared;
    private final IdleSweep sweep;
    private final ConnectionAdmission.@Nullable Ticket ticket;
    private final FrameAssembler assembler;
    private final WaitingRequests waiting;
    private final QueuedRequests backlog;
    private final OutboundMonitor outboundMonitor;
    private final ConnectionOutput output;

    /** The index in the idle sweep, or -1. Owned by {@link IdleSweep}. */
    int slot = -1;

    private @Nullable ChannelHandlerContext context;
    private @Nullable ChannelConnection connection;
    private @Nullable String proxySource;
    private @Nullable ConnectionThrottle rateThrottle;

    private @Nullable ReadPause readPause;
    private @Nullable InboundThrottle throttle;
    private boolean hidesPeer;
    private int inFlight;
    private int turnBytes;
    private boolean reading;
    private boolean paused;
    private boolean finishing;
    private boolean finished;
    private boolean frameReceived;
    private boolean isJavaPeer;
    private long activeNanos;
    private volatile long lastSeenNanos;

    ConnectionHandler(Shared shared, IdleSweep sweep, ConnectionAdmission.@Nullable Ticket ticket, Channel channel) {
        this.shared = shared;
        this.sweep = sweep;
        this.ticket = ticket;
        this.assembler = new FrameAssembler(channel.alloc(), shared.limits().frameLimit(), shared.partialFrames());
        this.waiting = new WaitingRequests(shared.pendingRequests());
        this.outboundMonitor = new OutboundMonitor(shared.queuedResponses());
        this.output = new ConnectionOutput(this, shared, outboundMonitor);
        this.backlog = new QueuedRequests(shared.limits().maxWaitingRequests());
        this.activeNanos = shared.clock().monotonicNanos();
        this.lastSeenNanos = activeNanos;
    }

    /** Enables back-pressure for large frames. Call before the first read. */
    void throttleBy(InboundLimiter limiter, Channel channel) {
        throttle = new InboundThrottle(limiter, this, channel, shared);
    }

    private void releasePermit() {
        if (throttle != null) {
            throttle.release();
        }
    }

    private boolean isThrottled() {
        return throttle != null && throttle.isPaused();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        sweep.add(this);
        shared.observer().connected();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        sweep.remove(this);
        if (ticket != null) {
            ticket.release();
        }
        if (isPausedByHandler()) {
            readPause().drainAfterClose();
        } else {
            assembler.release();
        }
        releasePermit();
        output.end();
        ChannelConnection ended = connection;
        CloseCause cause = CloseCause.PEER;
        if (ended != null) {
            cause = ended.closeCauseOr(CloseCause.PEER);
            ended.end();
            for (ConnectionListener listener : shared.listeners()) {
                notifyClosed(listener, ended, cause);
            }
        }
        shared.observer().disconnected(cause);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        // TLS passes on decrypted bytes even after a malformed frame has closed the connection.
        if (finished || finishing || (connection != null && !connection.isOpen())) {
            bytes.release();
            return;
        }
        open(ctx);
        if (rateThrottle != null) {
            rateThrottle.read(bytes.readableBytes());
        }
        reading = true;
        frameReceived = false;
        try {
            assembler.add(bytes, this);
        } catch (MalformedFrame malformed) {
            malformed(malformed.getMessage());
        }
        if (throttle != null) {
            throttle.afterRead(assembler.missingBytes());
        }
        if (!frameReceived) {
            // Part of a long frame also counts as activity.
            LAST_SEEN.lazySet(this, shared.clock().monotonicNanos());
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        reading = false;
        turnBytes = 0;
        output.flush(ctx);
    }

    @Override
    public boolean frame(ByteBuf owner, ByteBuffer frame) throws MalformedFrame {
        ChannelConnection from = opened();
        int size = frame.remaining();
        if (ticket == null && ShutdownFrame.is(frame)) {
            from.close(CloseCause.PEER);
            return false;
        }
        Command command = shared.format().decode(frame);
        boolean draining = readPause != null && readPause.isDraining();
        if (draining && (command.isResponse() || !command.isOneWay())) {
            return true;
        }
        long now = shared.clock().monotonicNanos();
        activeNanos = now;
        frameReceived = true;
        LAST_SEEN.lazySet(this, now);
        if (command.isResponse()) {
            releasePermit();
            if (!from.completeCall(command.withOwnBody())) {
                LOG.debug(
                        "response without a pending call dropped peer=[{}] opaque=[{}]", from.peer(), command.opaque());
            }
            return from.isOpen();
        }
        isJavaPeer = command.language() == Language.JAVA;
        // A request that waits for a thread must not retain a buffer many times its size: thousands may wait.
        boolean mayWait = shared.dispatcher().mayWait(command.code());
        int weight = WaitingRequests.weigh(command, size, mayWait);
        boolean fits = waiting.accept(weight);
        boolean copied = fits && mayWait && command.body().remaining() < owner.capacity() / MAX_BUFFER_TO_BODY_RATIO;
        if (copied) {
            command = command.withOwnBody();
        }
        boolean held = !copied && command.body().hasRemaining();
        RequestRun run =
                new RequestRun(this, from, held ? owner.retain() : null, command, now, fits ? weight : 0, mayWait);
        begin(run);
        if (shared.goingAway().get() && command.version() > LAST_VERSION_WITHOUT_GO_AWAY && !command.isOneWay()) {
            run.accept(GO_AWAY);
        } else if (rateThrottle != null
                && !shared.dispatcher().isExemptFromRateLimit(command.code())
                && !rateThrottle.admits(now)) {
            run.accept(rateThrottle.refusal());
        } else if (!fits) {
            run.accept(OVERLOADED);
        } else {
            shared.dispatcher().dispatch(from, command, run);
        }
        if (draining) {
            return !isPausedByHandler();
        }
        if (ReadPause.endsTurn(turnBytes)) {
            readPause().yieldTurn();
        }
        if (backlog.isFull()) {
            updateAutoRead();
        }
        return !isServingPaused() && from.isOpen();
    }

    /** Receives the response to a request, on any thread. */
    void onResponse(RequestRun run, Reply reply) {
        waiting.release(run.weight());
        if (throttle != null) {
            throttle.addInProgress(-run.bodyBytes());
        }
        long elapsedNanos = shared.clock().monotonicNanos() - run.startNanos();
        shared.observer().answered(run.code(), reply.code(), run.isOneWay(), elapsedNanos);
        boolean withheld = run.mustWithhold(reply);
        if (withheld && shared.logLimiter().allows()) {
            LOG.warn(
                    "send-back failed, response withheld so that the consumer retries peer=[{}] code=[{}] reason=[{}]",
                    run.connection().peer(),
                    reply.code(),
                    Quoted.bounded(String.valueOf(reply.remark())));
        }
        Command response = run.isOneWay() || withheld ? null : Command.response(run.opaque(), reply);
        LentBody lent = reply.lent();
        if (lent != null && response == null) {
            lent.release();
            lent = null;
        }
        if (inLoop() && reading) {
            end(run);
            if (response != null) {
                turnBytes += lent == null ? response.body().remaining() : lent.bytes();
                output.add(attached(), response, lent);
            }
        } else {
            run.connection().send(Outbound.response(run, response, lent));
        }
    }

    /** Writes what other threads have sent. */
    void drainOutbox(ChannelConnection from) {
        ChannelHandlerContext ctx = attached();
        boolean wasFull = backlog.isFull();
        List<CompletableFuture<Void>> oneWayWrites = null;
        for (Outbound item = from.takeOutbox(); item != null; item = item.next) {
            if (item.request != null) {
                end(item.request);
            }
            boolean added = item.command != null && from.isOpen() && output.add(ctx, item.command, item.lent);
            if (item.written != null && added) {
                oneWayWrites = oneWayWrites == null ? new ArrayList<>() : oneWayWrites;
                oneWayWrites.add(item.written);
            } else if (!added) {
                item.fail("not sent to " + from.peer() + ": the connection is closed, or it fits no frame");
            }
        }
        if (!reading) {
            output.flush(ctx);
        }
        if (oneWayWrites != null) {
            output.confirm(ctx, oneWayWrites);
        }
        if (wasFull && !backlog.isFull()) {
            updateAutoRead();
            resume(ctx);
        }
        if (finishing && inFlight == 0) {
            endOutput();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (finishing || !shared.limits().pausesSlowReaders()) {
            return;
        }
        boolean writable = ctx.channel().isWritable();
        paused = !writable;
        updateAutoRead();
        if (writable && !reading) {
            // Defer this, because the flush that freed the space is still on the stack.
            ctx.channel().eventLoop().execute(() -> resume(ctx));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof HAProxyProtocolException) {
            malformed(String.valueOf(cause.getMessage()));
            return;
        }
        if (connection != null && !connection.isOpen()) {
            return;
        }
        if (shared.logLimiter().allows()) {
            LOG.info("connection failed peer=[{}] reason=[{}]", peer(), Quoted.bounded(String.valueOf(cause)));
        }
        close(DeadPeerDetection.isPeerLost(cause) ? CloseCause.LOST : CloseCause.ERROR);
    }

    /**
     * When bytes last arrived, or a slow reader last made progress, in monotonic nanoseconds. Any thread may call this.
     */
    long lastSeenNanos() {
        return lastSeenNanos;
    }

    /** Sets the source from a PROXY header. Called before the first request. */
    @Override
    public void onProxySource(String peer) {
        proxySource = peer;
    }

    /** Records a PROXY header without a source. Called before the first request. */
    @Override
    public void onProxyWithoutSource() {
        hidesPeer = true;
    }

    boolean hidesPeer() {
        return hidesPeer;
    }

    /** Whether a PROXY header has named the source. */
    boolean hasProxySource() {
        return proxySource != null;
    }

    /** Enables or disables reading according to all pause conditions. */
    void updateAutoRead() {
        boolean held = isServingPaused() || isThrottled() || (rateThrottle != null && rateThrottle.isPaused());
        attached().channel().config().setAutoRead(finishing || !held);
    }

    /** Whether serving is paused, even for requests that were already read. */
    private boolean isServingPaused() {
        return paused || backlog.isFull() || isPausedByHandler();
    }

    private boolean isPausedByHandler() {
        return readPause != null && readPause.isActive();
    }

    ReadPause readPause() {
        if (readPause == null) {
            readPause = new ReadPause(this, assembler, attached().channel(), shared);
        }
        return readPause;
    }

    /** Serves the requests that a {@link ReadPause} has held, and reads again unless one of them starts another. */
    void pauseEnded() {
        resume(attached());
        updateAutoRead();
    }

    private void begin(RequestRun run) {
        if (throttle != null) {
            throttle.addInProgress(run.bodyBytes());
            throttle.release();
        }
        inFlight++;
        if (run.mayWait()) {
            backlog.add();
        }
    }

    private void end(RequestRun run) {
        inFlight--;
        if (run.mayWait()) {
            backlog.remove();
        }
    }

    /** Records outbound activity, which keeps the connection from being idle. */
    void written(long nowNanos) {
        activeNanos = nowNanos;
    }

    /** Records that this server paused reading, so that the peer counts as neither idle nor lost. */
    void markActiveWhilePaused(long nowNanos) {
        activeNanos = nowNanos;
        LAST_SEEN.lazySet(this, nowNanos);
    }

    /** Closes the channel. Listeners receive the cause if they were notified of the connection. */
    void close(CloseCause cause) {
        if (connection != null) {
            connection.close(cause);
        } else {
            ChannelFuture unused = attached().channel().close();
        }
    }

    /**
     * Closes the connection if no frame arrived, no response was written and no output progressed within the idle time.
     * Also closes it if the peer reads so slowly that it keeps zero-copy bodies from being released.
     */
    void closeIfIdle(long nowNanos, long idleNanos) {
        if (!outboundMonitor.reserveQueuedBytes(attached().channel())
                || outboundMonitor.isOverdue(attached(), nowNanos, idleNanos)) {
            closeSlowReader();
            return;
        }
        if (throttle != null) {
            throttle.closeIfStalled(nowNanos);
        }
        if (outboundMonitor.madeProgress(attached().channel()) || backlog.isFull() || isThrottled()) {
            // Reading is paused while much output is queued, so this is the only activity that the peer can show.
            markActiveWhilePaused(nowNanos);
        }
        if (nowNanos - activeNanos >= idleNanos) {
            LOG.debug("idle connection closed peer=[{}]", peer());
            close(CloseCause.IDLE);
        }
    }

    /** Closes the connection because the peer does not read its output. */
    void closeSlowReader() {
        if (connection != null && !connection.isOpen()) {
            return;
        }
        if (shared.logLimiter().allows()) {
            long queued = OutboundMonitor.queuedBytes(attached().channel());
            LOG.warn("slow reader closed peer=[{}] queuedBytes=[{}]", peer(), queued);
        }
        close(CloseCause.SLOW);
    }

    /** Stops accepting requests, and closes once all accepted ones have their responses. */
    void finish() {
        if (finishing) {
            return;
        }
        finishing = true;
        assembler.release();
        releasePermit();
        ChannelHandlerContext ctx = attached();
        ctx.channel().config().setAutoRead(true);
        output.flush(ctx);
        if (inFlight == 0) {
            endOutput();
        }
    }

    private void open(ChannelHandlerContext ctx) {
        if (connection == null) {
            ChannelConnection fresh = new ChannelConnection(this, ctx, peer(), shared);
            connection = fresh;
            PeerRate rate = ticket == null ? null : ticket.rate();
            rateThrottle = rate == null ? null : new ConnectionThrottle(this, ctx.channel(), shared, rate);
            for (ConnectionListener listener : shared.listeners()) {
                listener.opened(fresh);
            }
        }
    }

    /** The connection of a client's channel, which is open before anything is read. */
    ChannelConnection openNow() {
        open(attached());
        return opened();
    }

    private void resume(ChannelHandlerContext ctx) {
        if (isServingPaused() || finishing || reading || !ctx.channel().isActive()) {
            return;
        }
        reading = true;
        try {
            assembler.resume(this);
        } catch (MalformedFrame malformed) {
            malformed(malformed.getMessage());
        }
        channelReadComplete(ctx);
    }

    private void endOutput() {
        if (finished) {
            return;
        }
        finished = true;
        ChannelHandlerContext ctx = attached();
        boolean recentlyActive = isJavaPeer && shared.clock().monotonicNanos() - activeNanos < RECENT_ACTIVITY_NANOS;
        ByteBuf last =
                recentlyActive ? ShutdownFrame.frame(ctx.alloc()) : ctx.alloc().buffer(0);
        if (ctx.pipeline().get(SslHandler.class) == null && ctx.channel() instanceof DuplexChannel duplex) {
            // Closing with unread requests would send a reset, and the peer could lose responses that are in flight. So
            // shut down the output, keep discarding input, and let the peer close.
            ctx.writeAndFlush(last).addListener(flushed -> {
                ChannelFuture unused = duplex.shutdownOutput();
            });
        } else {
            ctx.writeAndFlush(last).addListener(ChannelFutureListener.CLOSE);
        }
    }

    private void malformed(@Nullable String reason) {
        shared.observer().malformed();
        if (shared.logLimiter().allows()) {
            LOG.warn("malformed frame peer=[{}] reason=[{}]", peer(), Quoted.bounded(String.valueOf(reason)));
        }
        assembler.release();
        // The requests before the malformed frame were valid, so send their responses.
        output.flush(attached());
        close(CloseCause.MALFORMED);
    }

    private void notifyClosed(ConnectionListener listener, ChannelConnection ended, CloseCause cause) {
        try {
            listener.closed(ended, cause);
        } catch (RuntimeException failure) {
            if (shared.logLimiter().allows()) {
                LOG.error("connection listener failed peer=[{}]", ended.peer(), failure);
            }
        }
    }

    /** The remote address, or the source in the PROXY header. */
    String peer() {
        if (connection != null) {
            return connection.peer();
        }
        if (proxySource != null) {
            return proxySource;
        }
        SocketAddress address = attached().channel().remoteAddress();
        return address instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
                : String.valueOf(address);
    }

    private boolean inLoop() {
        return attached().channel().eventLoop().inEventLoop();
    }

    private ChannelConnection opened() {
        if (connection == null) {
            throw new IllegalStateException("the connection is not open yet");
        }
        return connection;
    }

    private ChannelHandlerContext attached() {
        if (context == null) {
            throw new IllegalStateException("the handler has no channel yet");
        }
        return context;
    }
}
