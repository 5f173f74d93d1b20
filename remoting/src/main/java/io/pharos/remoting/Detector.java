package io.pharos.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.access.AddressList;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Inspects the first bytes of a connection for an optional PROXY header, then for TLS or plaintext, and then removes
 * itself from the pipeline. No frame starts like a PROXY header or a TLS record, because its first byte is the high
 * byte of a length below 256 MiB.
 *
 * <p>It decides as soon as the received bytes allow, whereas Apache RocketMQ waits for twelve bytes.
 */
final class Detector extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Detector.class);
    private static final byte[] PROXY_V1 = "PROXY ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PROXY_V2 = {0x0D, 0x0A, 0x0D, 0x0A, 0x00, 0x0D, 0x0A, 0x51, 0x55, 0x49, 0x54, 0x0A};
    private static final int TLS_HANDSHAKE = 0x16;

    private final ProxyListener connection;
    private final Shared shared;
    private final Setup setup;
    private final ConnectionAdmission.Ticket ticket;
    private @Nullable ByteBuf first;
    private boolean proxyDone;
    private boolean refused;

    /**
     * The server settings that detection uses.
     *
     * @param proxies the addresses whose PROXY headers are trusted; null to trust all
     * @param tlsContext the current context; incomplete while a self-signed certificate is being generated
     */
    record Setup(
            @Nullable AddressList proxies,
            TlsMode mode,
            Supplier<CompletableFuture<SslContext>> tlsContext,
            @Nullable String applicationProtocol) {
        Setup with(String protocol) {
            return new Setup(proxies, mode, tlsContext, protocol);
        }
    }

    Detector(ProxyListener connection, Shared shared, Setup setup, ConnectionAdmission.Ticket ticket) {
        this.connection = connection;
        this.shared = shared;
        this.setup = setup;
        this.ticket = ticket;
    }

    /** Receives the source from a PROXY protocol header. */
    interface ProxyListener {
        void onProxySource(String peer);

        void onProxyWithoutSource();
    }

    private enum Match {
        YES,
        NO,
        INCOMPLETE
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HAProxyMessage header) {
            try {
                readProxyHeader(ctx, header);
            } finally {
                header.release();
            }
            return;
        }
        ByteBuf bytes = (ByteBuf) message;
        if (refused) {
            // Discard the bytes that arrived in the same read as the header.
            bytes.release();
            return;
        }
        if (first != null) {
            bytes = first.writeBytes(bytes);
            ((ByteBuf) message).release();
            first = null;
        }
        if (!bytes.isReadable()) {
            bytes.release();
        } else if (!proxyDone && matchesProxy(bytes) == Match.INCOMPLETE) {
            keep(ctx, bytes);
        } else if (!proxyDone && matchesProxy(bytes) == Match.YES) {
            proxyDone = true;
            if (!isTrusted(ctx.channel().remoteAddress())) {
                bytes.release();
                refuse(ctx, RemotingObserver.Refusal.PROXY, "proxy header from an address that is not in proxyAllow");
                return;
            }
            ctx.pipeline().addBefore(ctx.name(), null, new HAProxyMessageDecoder());
            // From the head, so that the new decoder sees the bytes.
            ctx.pipeline().fireChannelRead(bytes);
        } else {
            decide(ctx, bytes);
        }
    }

    private boolean isTrusted(SocketAddress proxy) {
        return setup.proxies() == null
                || (proxy instanceof InetSocketAddress inet
                        && inet.getAddress() != null
                        && setup.proxies().contains(inet.getAddress()));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (first != null) {
            first.release();
            first = null;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        handlerRemoved(ctx);
        ctx.fireChannelInactive();
    }

    private void keep(ChannelHandlerContext ctx, ByteBuf bytes) {
        first = ctx.alloc().buffer(64).writeBytes(bytes);
        bytes.release();
    }

    private static Match matchesProxy(ByteBuf bytes) {
        byte start = bytes.getByte(bytes.readerIndex());
        if (start == PROXY_V1[0]) {
            return matches(bytes, PROXY_V1);
        }
        return start == PROXY_V2[0] ? matches(bytes, PROXY_V2) : Match.NO;
    }

    private static Match matches(ByteBuf bytes, byte[] signature) {
        int known = Math.min(bytes.readableBytes(), signature.length);
        for (int i = 0; i < known; i++) {
            if (bytes.getByte(bytes.readerIndex() + i) != signature[i]) {
                return Match.NO;
            }
        }
        return known == signature.length ? Match.YES : Match.INCOMPLETE;
    }

    private void readProxyHeader(ChannelHandlerContext ctx, HAProxyMessage message) {
        String address = message.sourceAddress();
        if (address == null || message.sourcePort() == 0) {
            // LOCAL or UNKNOWN: the proxy acts on its own behalf, as for a health check, or hides the source.
            connection.onProxyWithoutSource();
            return;
        }
        String source = Quoted.bounded(address);
        connection.onProxySource(source + ":" + message.sourcePort());
        if (!ticket.countForProxySource(source)) {
            refuse(ctx, RemotingObserver.Refusal.TOO_MANY_FROM_PEER, "too many connections from the announced peer");
        }
    }

    private void decide(ChannelHandlerContext ctx, ByteBuf bytes) {
        boolean tls = bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE;
        if (!tls && setup.mode() == TlsMode.ENFORCING) {
            bytes.release();
            refuse(ctx, RemotingObserver.Refusal.TLS_MODE, "plaintext peer, but TLS is required");
            return;
        }
        if (!tls) {
            handOver(ctx, bytes);
        } else if (setup.mode() == TlsMode.DISABLED) {
            bytes.release();
            refuse(ctx, RemotingObserver.Refusal.TLS_MODE, "TLS peer where TLS is off");
        } else {
            keep(ctx, bytes);
            ctx.channel().config().setAutoRead(false);
            var unused = setup.tlsContext()
                    .get()
                    .whenCompleteAsync((context, failure) -> startTls(ctx, context, failure), ctx.executor());
        }
    }

    private void startTls(ChannelHandlerContext ctx, @Nullable SslContext context, @Nullable Throwable failure) {
        ByteBuf hello = first;
        if (hello == null) {
            return; // Already closed or handed over.
        }
        if (context == null) {
            refuse(ctx, RemotingObserver.Refusal.TLS_MODE, "no TLS certificate, set tls.server.certPath: " + failure);
            return;
        }
        try {
            SslHandler tls = context.newHandler(ctx.alloc());
            String protocol = setup.applicationProtocol();
            if (protocol != null) {
                tls.engine()
                        .setHandshakeApplicationProtocolSelector(
                                (engine, offered) -> offered.contains(protocol) ? protocol : null);
                logFailedHandshake(tls, ctx.channel().remoteAddress());
            }
            ctx.pipeline().addAfter(ctx.name(), null, tls);
        } catch (RuntimeException unusable) {
            ctx.fireExceptionCaught(unusable);
            return;
        }
        first = null;
        ctx.channel().config().setAutoRead(true);
        handOver(ctx, hello);
        ctx.fireChannelReadComplete();
    }

    /** For another protocol than remoting, whose connection handler logs all failures itself. */
    private void logFailedHandshake(SslHandler tls, SocketAddress peer) {
        var unused = tls.handshakeFuture().addListener(handshake -> {
            if (!handshake.isSuccess() && shared.logLimiter().allows()) {
                LOG.info(
                        "TLS handshake failed peer=[{}] reason=[{}]",
                        peer,
                        Quoted.bounded(String.valueOf(handshake.cause())));
            }
        });
    }

    private void handOver(ChannelHandlerContext ctx, ByteBuf bytes) {
        ctx.fireChannelRead(bytes);
        ctx.pipeline().remove(this);
    }

    private void refuse(ChannelHandlerContext ctx, RemotingObserver.Refusal refusal, String reason) {
        refused = true;
        shared.observer().refused(refusal);
        if (shared.logLimiter().allows()) {
            LOG.info("connection refused peer=[{}] reason=[{}]", ctx.channel().remoteAddress(), reason);
        }
        ChannelFuture unused = ctx.close();
    }
}
