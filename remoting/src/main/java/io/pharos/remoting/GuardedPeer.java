package io.pharos.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.internal.CertificateNames;
import io.pharos.remoting.internal.PortGuard;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A connection of another protocol under the rules of a remoting server. */
final class GuardedPeer extends ChannelDuplexHandler implements PortGuard.Peer, Detector.ProxyListener {
    private final Channel channel;
    private final Shared shared;
    private final ConnectionAdmission.Ticket ticket;
    private final long id;
    private volatile String address;
    private volatile boolean proxied;
    private volatile boolean hidden;
    private volatile @Nullable Set<String> certificateNames;
    private long resumeNanos;

    GuardedPeer(Channel channel, Shared shared, ConnectionAdmission.Ticket ticket) {
        this.channel = channel;
        this.shared = shared;
        this.ticket = ticket;
        id = shared.ids().incrementAndGet();
        InetSocketAddress socket = (InetSocketAddress) channel.remoteAddress();
        address = socket.getAddress().getHostAddress() + ":" + socket.getPort();
        ChannelFuture unused = channel.closeFuture().addListener(closed -> ticket.release());
    }

    @Override
    public void onProxySource(String peer) {
        address = peer;
        proxied = true;
    }

    @Override
    public void onProxyWithoutSource() {
        hidden = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        PeerRate rate = ticket.rate();
        long now = shared.clock().monotonicNanos();
        long pauseNanos = rate != null && message instanceof ByteBuf bytes ? rate.read(bytes.readableBytes(), now) : 0;
        if (pauseNanos > 0) {
            resumeNanos = now + pauseNanos;
            if (channel.config().isAutoRead()) {
                channel.config().setAutoRead(false);
                shared.observer().readingHeldUp();
                resumeWhenDue();
            }
        }
        ctx.fireChannelRead(message);
    }

    private void resumeWhenDue() {
        long leftNanos = resumeNanos - shared.clock().monotonicNanos();
        if (leftNanos <= 0) {
            channel.config().setAutoRead(true);
        } else {
            var unused = channel.eventLoop().schedule(this::resumeWhenDue, leftNanos, TimeUnit.NANOSECONDS);
        }
    }

    /** The HTTP/2 decoder asks for more whenever automatic reading is off, which would end a pause. */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (channel.config().isAutoRead()) {
            ctx.read();
        }
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public @Nullable String proxyHost() {
        return proxied ? ChannelConnection.socketHost(channel) : null;
    }

    @Override
    public boolean comesFrom(AddressList allowed) {
        return !hidden && ChannelConnection.isListed(allowed, channel, address, proxied);
    }

    @Override
    public Set<String> certificateNames() {
        Set<String> names = certificateNames;
        if (names == null) {
            names = CertificateNames.of(channel.pipeline().get(SslHandler.class));
            certificateNames = names;
        }
        return names;
    }

    @Override
    public @Nullable String rateRefusal() {
        PeerRate rate = ticket.rate();
        if (rate == null || rate.admitsRequest(shared.clock().monotonicNanos())) {
            return null;
        }
        shared.observer().requestLimited();
        return rate.refusal().remark();
    }
}
