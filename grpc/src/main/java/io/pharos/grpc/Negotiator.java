package io.pharos.grpc;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import io.pharos.remoting.internal.PortGuard;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Serves plain and TLS connections on one port, under the same rules as remoting. */
final class Negotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final long HANDSHAKE_SECONDS = 30;

    private final PortGuard guard;

    Negotiator(PortGuard guard) {
        this.guard = guard;
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of("https");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        return new Handshake(http2);
    }

    @Override
    public void close() {}

    /** Starts HTTP/2 when the first plain bytes arrive. */
    private final class Handshake extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler http2;
        private PortGuard.@Nullable Peer peer;

        Handshake(GrpcHttp2ConnectionHandler http2) {
            this.http2 = http2;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            peer = guard.admit(ctx, "h2");
            Future<?> timeout = ctx.executor()
                    .schedule(
                            () -> {
                                if (!ctx.isRemoved()) {
                                    Future<?> unused = ctx.close();
                                }
                            },
                            HANDSHAKE_SECONDS,
                            TimeUnit.SECONDS);
            Future<?> unused = ctx.channel().closeFuture().addListener(closed -> timeout.cancel(false));
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            // Neither the start of the negotiation nor the end of the TLS handshake concerns later handlers.
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            Attributes attributes = Attributes.newBuilder()
                    .set(PeerConnection.KEY, new PeerConnection(Objects.requireNonNull(peer)))
                    .build();
            ctx.channel().config().setAllocator(new FrameAllocator(ctx.alloc()));
            ctx.pipeline().addBefore(ctx.name(), null, new WriteCoalescer());
            ctx.pipeline().addAfter(ctx.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(http2));
            ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                    InternalProtocolNegotiationEvent.getDefault(), attributes));
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(bytes);
        }
    }
}
