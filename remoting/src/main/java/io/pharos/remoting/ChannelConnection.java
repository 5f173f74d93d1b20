package io.pharos.remoting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.internal.CertificateNames;
import io.pharos.remoting.internal.PausableConnection;
import io.pharos.remoting.internal.ProxyAware;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The thread-safe view of a channel. Frames from other threads are collected in a lock-free list that the event loop
 * drains at once, so that the responses of many workers share one write.
 */
final class ChannelConnection implements Connection, PausableConnection, ProxyAware {
    private static final AtomicReferenceFieldUpdater<ChannelConnection, @Nullable Outbound> OUTBOX =
            AtomicReferenceFieldUpdater.newUpdater(ChannelConnection.class, Outbound.class, "outbox");
    private static final AtomicReferenceFieldUpdater<ChannelConnection, @Nullable CloseCause> CAUSE =
            AtomicReferenceFieldUpdater.newUpdater(ChannelConnection.class, CloseCause.class, "cause");
    private static final AtomicReferenceFieldUpdater<ChannelConnection, @Nullable PendingCalls> CALLS =
            AtomicReferenceFieldUpdater.newUpdater(ChannelConnection.class, PendingCalls.class, "calls");

    private final long id;
    private final ConnectionHandler handler;
    private final ChannelHandlerContext context;
    private final String peer;
    private final Shared shared;

    private volatile @Nullable Outbound outbox;
    private volatile @Nullable CloseCause cause;
    private volatile @Nullable PendingCalls calls;
    private volatile @Nullable Set<String> certificateNames;

    ChannelConnection(ConnectionHandler handler, ChannelHandlerContext context, String peer, Shared shared) {
        this.id = shared.ids().incrementAndGet();
        this.handler = handler;
        this.context = context;
        this.peer = peer;
        this.shared = shared;
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public int localPort() {
        return context.channel().localAddress() instanceof InetSocketAddress own ? own.getPort() : 0;
    }

    @Override
    public String peer() {
        return peer;
    }

    @Override
    public @Nullable String proxyHost() {
        return handler.hasProxySource() ? socketHost(context.channel()) : null;
    }

    @Override
    public boolean comesFrom(AddressList allowed) {
        return !handler.hidesPeer() && isListed(allowed, context.channel(), peer, handler.hasProxySource());
    }

    static @Nullable String socketHost(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress socket && socket.getAddress() != null
                ? socket.getAddress().getHostAddress()
                : null;
    }

    /** Whether the list contains both the socket's address and the peer, which may come from a PROXY header. */
    static boolean isListed(AddressList allowed, Channel channel, String peer, boolean proxied) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress socket) || socket.getAddress() == null) {
            return false;
        }
        boolean listed = allowed.contains(peer) && allowed.contains(socket.getAddress());
        // Only a local process can have the same address as the one that it connected to.
        boolean local = !proxied
                && channel.localAddress() instanceof InetSocketAddress own
                && socket.getAddress().equals(own.getAddress());
        return listed || (local && allowed.contains(InetAddress.getLoopbackAddress()));
    }

    @Override
    public Set<String> certificateNames() {
        Set<String> known = certificateNames;
        if (known == null) {
            known = CertificateNames.of(context.pipeline().get(SslHandler.class));
            certificateNames = known;
        }
        return known;
    }

    @Override
    public long heardNanos() {
        return handler.lastSeenNanos();
    }

    @Override
    public void noticeLossWithin(Duration within) {
        DeadPeerDetection.enable(context.channel(), within);
    }

    @Override
    public void pauseReadingWhile(BooleanSupplier condition) {
        onEventLoop(() -> handler.readPause().start(condition));
    }

    @Override
    public void rejected() {
        onEventLoop(() -> handler.readPause().rejected());
    }

    @Override
    public long excessOutputBytes() {
        return context.channel().bytesBeforeWritable();
    }

    private void onEventLoop(Runnable task) {
        if (context.executor().inEventLoop()) {
            task.run();
        } else {
            context.executor().execute(task);
        }
    }

    @Override
    public boolean isOpen() {
        return cause == null && context.channel().isActive();
    }

    @Override
    public CompletableFuture<Command> call(Request request, Duration timeout) {
        PendingCalls pending = pendingCalls();
        int opaque = pending.newOpaque();
        CompletableFuture<Command> response;
        try {
            response = pending.register(opaque, timeout, shared.scheduler(), peer);
        } catch (RejectedExecutionException closed) {
            return CompletableFuture.failedFuture(new IOException("call to " + peer + " refused: closed", closed));
        }
        if (!response.isDone()) {
            send(Outbound.call(Command.request(request.spec().code(), opaque, request.toExt(), request.body())));
        }
        return response;
    }

    @Override
    public CompletableFuture<Void> notify(Request request) {
        CompletableFuture<Void> written = new CompletableFuture<>();
        int opaque = pendingCalls().newOpaque();
        send(Outbound.oneWay(Command.oneWay(request.spec().code(), opaque, request.toExt(), request.body()), written));
        return written;
    }

    @Override
    public void close() {
        close(CloseCause.LOCAL);
    }

    /** Closes the connection. Listeners receive the first cause that was given. */
    void close(CloseCause reason) {
        if (CAUSE.compareAndSet(this, null, reason)) {
            ChannelFuture unused = context.channel().close();
        }
    }

    /** Returns the close cause, and sets it to {@code otherwise} if there is none yet. */
    CloseCause closeCauseOr(CloseCause otherwise) {
        CAUSE.compareAndSet(this, null, otherwise);
        CloseCause first = cause;
        return first != null ? first : otherwise;
    }

    /** Queues an item for the event loop. Never blocks, and keeps the order of each thread's calls. */
    void send(Outbound item) {
        Outbound before;
        do {
            before = outbox;
            if (before == Outbound.CLOSED) {
                item.fail("connection to " + peer + " is closed");
                return;
            }
            item.next = before;
        } while (!OUTBOX.compareAndSet(this, before, item));
        if (before == null) {
            wake();
        }
    }

    /** Takes all queued items, oldest first. Returns null if there are none. */
    @Nullable
    Outbound takeOutbox() {
        Outbound last;
        do {
            last = outbox;
            if (last == null || last == Outbound.CLOSED) {
                return null;
            }
        } while (!OUTBOX.compareAndSet(this, last, null));
        return Outbound.inOrder(last);
    }

    /** Fails all queued items and pending calls, and rejects later ones. Called once, when the channel has closed. */
    void end() {
        Channel channel = context.channel();
        String reason = "connection to " + peer + " closed: " + closeCauseOr(CloseCause.PEER) + handshakeFailure();
        Outbound last = OUTBOX.getAndSet(this, Outbound.CLOSED);
        for (Outbound item = last; item != null; item = item.next) {
            item.fail(reason);
        }
        PendingCalls pending = calls;
        if (pending != null) {
            pending.end(new IOException(reason));
        }
        if (channel.isOpen()) {
            ChannelFuture unused = channel.close();
        }
    }

    /** Completes the call that waits for this response. */
    boolean completeCall(Command response) {
        PendingCalls pending = calls;
        return pending != null && pending.complete(response);
    }

    @Override
    public String toString() {
        return "connection[" + id + " " + peer + "]";
    }

    /** Empty unless the TLS handshake has failed, as for an untrusted certificate or a wrong host name. */
    private String handshakeFailure() {
        SslHandler tls = context.pipeline().get(SslHandler.class);
        return tls != null && tls.handshakeFuture().cause() instanceof SSLException failure
                ? ", TLS handshake failed: " + Quoted.bounded(String.valueOf(failure.getMessage()))
                : "";
    }

    private void wake() {
        try {
            context.channel().eventLoop().execute(() -> handler.drainOutbox(this));
        } catch (RejectedExecutionException stopped) {
            end();
        }
    }

    private PendingCalls pendingCalls() {
        PendingCalls present = calls;
        if (present == null) {
            CALLS.compareAndSet(this, null, new PendingCalls(shared.limits().maxOutstandingCalls()));
            present = calls;
        }
        if (present == null) {
            throw new IllegalStateException("calls vanished");
        }
        // A connection that ended before its first call must fail that call.
        if (outbox == Outbound.CLOSED) {
            present.end(new IOException("connection to " + peer + " is closed"));
        }
        return present;
    }
}
