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
 * The last handler of a channel: cuts frames, dispatches requests and writes answers. One object per connection; there
 * is no other handler after the first bytes of a plain peer, which keeps a connection small and a request short.
 *
 * <p>Confined to the channel's event loop, {@link #answered} and {@link #heardNanos} apart. Answers that are ready while a
 * read is worked on are sent together, see {@link Output}.
 */
final class ConnectionHandler extends ChannelInboundHandlerAdapter
        implements FrameAssembler.Sink, Detector.Announcements {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);
    private static final int LAST_VERSION_WITHOUT_GO_AWAY = 475;

    /** The part of a buffer that a body must fill to be kept in it. */
    private static final int WORTH_KEEPING = 4;

    /** Who has said nothing for longer is hardly asking in the moment in which the connection ends. */
    private static final long TALKING_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Reply GO_AWAY = Reply.failed(ResponseCode.GO_AWAY, "please go away");

    /** Not SYSTEM_BUSY, which producers of 4.9 take as final: on this one all of them try another broker. */
    private static final Reply MUCH_WAITS = Reply.failed(
            ResponseCode.SERVICE_NOT_AVAILABLE,
            "[OVERLOAD]system busy: requests that wait for their answers take up the memory that there is for them;"
                    + " try again later");

    private static final AtomicLongFieldUpdater<ConnectionHandler> HEARD =
            AtomicLongFieldUpdater.newUpdater(ConnectionHandler.class, "heardNanos");

    private final Shared shared;
    private final IdleSweep sweep;
    private final Admission.@Nullable Ticket ticket;
    private final FrameAssembler assembler;
    private final WaitingRequests waiting;
    private final Backlog backlog;
    private final Uptake uptake;
    private final Output output;

    /** Index in the sweep; -1 outside. Belongs to {@link IdleSweep}. */
    int slot = -1;

    private @Nullable ChannelHandlerContext context;
    private @Nullable ChannelConnection connection;
    private @Nullable String announcedPeer;
    private @Nullable Pace pace;

    private @Nullable ReadPause readPause;
    private @Nullable InboundThrottle throttle;
    private boolean hidesPeer;
    private int inFlight;
    private boolean reading;
    private boolean paused;
    private boolean finishing;
    private boolean finished;
    private boolean framed;
    private boolean asksInJava;
    private long activeNanos;
    private volatile long heardNanos;

    ConnectionHandler(Shared shared, IdleSweep sweep, Admission.@Nullable Ticket ticket, Channel channel) {
        this.shared = shared;
        this.sweep = sweep;
        this.ticket = ticket;
        this.assembler = new FrameAssembler(channel.alloc(), shared.limits().frameLimit(), shared.partialFrames());
        this.waiting = new WaitingRequests(shared.unanswered());
        this.uptake = new Uptake(shared.queuedAnswers());
        this.output = new Output(this, shared, uptake);
        this.backlog = new Backlog(shared.limits().maxWaitingRequests());
        this.activeNanos = shared.clock().monotonicNanos();
        this.heardNanos = activeNanos;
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
            cause = ended.endedBy(CloseCause.PEER);
            ended.end();
            for (ConnectionListener listener : shared.listeners()) {
                hear(listener, ended, cause);
            }
        }
        shared.observer().disconnected(cause);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        // TLS gives on what it has decrypted even after the close that a malformed frame brings.
        if (finished || finishing || (connection != null && !connection.isOpen())) {
            bytes.release();
            return;
        }
        open(ctx);
        if (pace != null) {
            pace.read(bytes.readableBytes());
        }
        reading = true;
        framed = false;
        try {
            assembler.add(bytes, this);
        } catch (MalformedFrame malformed) {
            malformed(malformed.getMessage());
        }
        if (throttle != null) {
            throttle.afterRead(assembler.missingBytes());
        }
        if (!framed) {
            // A part of a long frame is a sign of life too.
            HEARD.lazySet(this, shared.clock().monotonicNanos());
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        reading = false;
        output.flush(ctx);
    }

    @Override
    public boolean frame(ByteBuf owner, ByteBuffer frame) throws MalformedFrame {
        ChannelConnection from = opened();
        int size = frame.remaining();
        if (ticket == null && Farewell.is(frame)) {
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
        framed = true;
        HEARD.lazySet(this, now);
        if (command.isResponse()) {
            releasePermit();
            if (!from.completeCall(command.withOwnBody())) {
                LOG.debug("answer without a call dropped peer=[{}] opaque=[{}]", from.peer(), command.opaque());
            }
            return from.isOpen();
        }
        asksInJava = command.language() == Language.JAVA;
        // Who waits for a thread must not keep a buffer of many times its size meanwhile: thousands may wait.
        boolean mayWait = shared.dispatcher().mayWait(command.code());
        int weight = WaitingRequests.weigh(command, size, mayWait);
        boolean fits = waiting.accept(weight);
        boolean copied = fits && mayWait && command.body().remaining() < owner.capacity() / WORTH_KEEPING;
        if (copied) {
            command = command.withOwnBody();
        }
        boolean held = !copied && command.body().hasRemaining();
        RequestRun run =
                new RequestRun(this, from, held ? owner.retain() : null, command, now, fits ? weight : 0, mayWait);
        begin(run);
        if (shared.goingAway().get() && command.version() > LAST_VERSION_WITHOUT_GO_AWAY && !command.isOneWay()) {
            run.accept(GO_AWAY);
        } else if (pace != null && !shared.dispatcher().isBeyondRates(command.code()) && !pace.admits(now)) {
            run.accept(pace.refusal());
        } else if (!fits) {
            run.accept(MUCH_WAITS);
        } else {
            shared.dispatcher().dispatch(from, command, run);
        }
        if (draining) {
            return !isPausedByHandler();
        }
        if (backlog.isFull()) {
            followReading();
        }
        return !isHeldUp() && from.isOpen();
    }

    /** Takes the answer of a request, on any thread. */
    void answered(RequestRun run, Reply reply) {
        waiting.answered(run.weight());
        if (throttle != null) {
            throttle.addInProgress(-run.bodyBytes());
        }
        long took = shared.clock().monotonicNanos() - run.startNanos();
        shared.observer().answered(run.code(), reply.code(), run.isOneWay(), took);
        Command answer = run.isOneWay() ? null : Command.response(run.opaque(), reply);
        LentBody lent = reply.lent();
        if (lent != null && answer == null) {
            lent.release();
            lent = null;
        }
        if (inLoop() && reading) {
            end(run);
            if (answer != null) {
                output.add(attached(), answer, lent);
            }
        } else {
            run.connection().send(Outbound.answer(run, answer, lent));
        }
    }

    /** Writes what other threads have sent. */
    void drainOutbox(ChannelConnection from) {
        ChannelHandlerContext ctx = attached();
        boolean wasFull = backlog.isFull();
        List<CompletableFuture<Void>> notices = null;
        for (Outbound item = from.takeOutbox(); item != null; item = item.next) {
            if (item.answered != null) {
                end(item.answered);
            }
            boolean added = item.command != null && from.isOpen() && output.add(ctx, item.command, item.lent);
            if (item.written != null && added) {
                notices = notices == null ? new ArrayList<>() : notices;
                notices.add(item.written);
            } else if (!added) {
                item.fail("not sent to " + from.peer() + ": the connection is closed, or it fits no frame");
            }
        }
        if (!reading) {
            output.flush(ctx);
        }
        if (notices != null) {
            output.confirm(ctx, notices);
        }
        if (wasFull && !backlog.isFull()) {
            followReading();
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
        followReading();
        if (writable && !reading) {
            // Not from here: the flush that made room is still on the stack.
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
        if (shared.noise().allows()) {
            LOG.info("connection failed peer=[{}] reason=[{}]", peer(), Quoted.bounded(String.valueOf(cause)));
        }
        close(PeerLoss.isCauseOf(cause) ? CloseCause.LOST : CloseCause.ERROR);
    }

    /** When bytes last came, or were taken by a peer that is slow to read; by the clock's monotonic nanoseconds; any thread. */
    long heardNanos() {
        return heardNanos;
    }

    /** The source that a proxy announced; before the first request. */
    @Override
    public void announced(String peer) {
        announcedPeer = peer;
    }

    /** A proxy is between, and does not say for whom it speaks; before the first request. */
    @Override
    public void announcedNobody() {
        hidesPeer = true;
    }

    boolean hidesPeer() {
        return hidesPeer;
    }

    /** Whether a proxy says for whom it speaks. */
    boolean isAnnounced() {
        return announcedPeer != null;
    }

    /** Reads, or stops reading, as everything that may hold it up allows. */
    void followReading() {
        boolean held = isHeldUp() || isThrottled() || (pace != null && pace.holds());
        attached().channel().config().setAutoRead(finishing || !held);
    }

    /** Whether no further request is to be served now, not even one that has been read. */
    private boolean isHeldUp() {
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
        followReading();
    }

    private void begin(RequestRun run) {
        if (throttle != null) {
            throttle.addInProgress(run.bodyBytes());
            throttle.release();
        }
        inFlight++;
        if (run.mayWait()) {
            backlog.entered();
        }
    }

    private void end(RequestRun run) {
        inFlight--;
        if (run.mayWait()) {
            backlog.left();
        }
    }

    /** What goes out keeps it from being idle. */
    void written(long nowNanos) {
        activeNanos = nowNanos;
    }

    /** The peer was not read for a reason of ours: that makes it neither idle nor lost. */
    void silencedByUs(long nowNanos) {
        activeNanos = nowNanos;
        HEARD.lazySet(this, nowNanos);
    }

    /** Closes the channel for a reason, which listeners hear if they heard of the connection. */
    void close(CloseCause cause) {
        if (connection != null) {
            connection.close(cause);
        } else {
            ChannelFuture unused = attached().channel().close();
        }
    }

    /**
     * Closes it when no frame came, none was answered, and nothing of an answer got through for the idle time; or when the
     * peer takes its answers so slowly that what was lent for them is kept from its owner.
     */
    void closeIfIdle(long nowNanos, long idleNanos) {
        if (!uptake.leavesRoom(attached().channel()) || uptake.isOverdue(attached(), nowNanos, idleNanos)) {
            closeSlowReader();
            return;
        }
        if (throttle != null) {
            throttle.closeIfStalled(nowNanos);
        }
        if (uptake.goesOn(attached().channel()) || backlog.isFull() || isThrottled()) {
            // It is not read while much is queued for it, so this is the only sign of life that it can give.
            silencedByUs(nowNanos);
        }
        if (nowNanos - activeNanos >= idleNanos) {
            LOG.debug("idle connection closed peer=[{}]", peer());
            close(CloseCause.IDLE);
        }
    }

    /** Closes it because the peer does not take what is sent. */
    void closeSlowReader() {
        if (connection != null && !connection.isOpen()) {
            return;
        }
        if (shared.noise().allows()) {
            long queued = Uptake.queuedBytes(attached().channel());
            LOG.warn("slow reader closed peer=[{}] queuedBytes=[{}]", peer(), queued);
        }
        close(CloseCause.SLOW);
    }

    /** Accepts no more requests, and ends when those accepted are answered. */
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
            pace = rate == null ? null : new Pace(this, ctx.channel(), shared, rate);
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
        if (isHeldUp() || finishing || reading || !ctx.channel().isActive()) {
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
        boolean isTalking = asksInJava && shared.clock().monotonicNanos() - activeNanos < TALKING_NANOS;
        ByteBuf last = isTalking ? Farewell.frame(ctx.alloc()) : ctx.alloc().buffer(0);
        if (ctx.pipeline().get(SslHandler.class) == null && ctx.channel() instanceof DuplexChannel duplex) {
            // A close with unread requests would reset the peer, which could lose the answers that are under way:
            // say "no more", go on discarding, and let the peer close.
            ctx.writeAndFlush(last).addListener(flushed -> {
                ChannelFuture unused = duplex.shutdownOutput();
            });
        } else {
            ctx.writeAndFlush(last).addListener(ChannelFutureListener.CLOSE);
        }
    }

    private void malformed(@Nullable String reason) {
        shared.observer().malformed();
        if (shared.noise().allows()) {
            LOG.warn("malformed frame peer=[{}] reason=[{}]", peer(), Quoted.bounded(String.valueOf(reason)));
        }
        assembler.release();
        // The requests in front of it were good: they are answered.
        output.flush(attached());
        close(CloseCause.MALFORMED);
    }

    private void hear(ConnectionListener listener, ChannelConnection ended, CloseCause cause) {
        try {
            listener.closed(ended, cause);
        } catch (RuntimeException failure) {
            if (shared.noise().allows()) {
                LOG.error("connection listener failed peer=[{}]", ended.peer(), failure);
            }
        }
    }

    /** The source of the connection, or the one that a proxy announced. */
    String peer() {
        if (connection != null) {
            return connection.peer();
        }
        if (announcedPeer != null) {
            return announcedPeer;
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
