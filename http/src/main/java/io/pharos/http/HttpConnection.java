package io.pharos.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.remoting.internal.PortGuard;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of one connection, one at a time, and ends those that are too slow. A request that arrives before the
 * previous response is written gets none: the connection closes after that response, and RFC 9112 has the client send it again.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    private static final int MAX_HEADER_BYTES = 32 << 10;
    private static final int MAX_CHUNK_BYTES = 64 << 10;

    /** A short header takes many times its size on the heap. */
    private static final int HEAP_PER_HEAD_BYTE = 16;

    /** The longest pause in a request or a response. */
    private static final long STALL_NANOS = Duration.ofSeconds(30).toNanos();

    /** Beyond that, a transfer must average 16 KiB a second. */
    private static final long NANOS_PER_BYTE = Duration.ofSeconds(1).toNanos() / (16 << 10);

    /** A client that still sends would lose the response if the socket closed at once. */
    private static final long LINGER_NANOS = Duration.ofSeconds(5).toNanos();

    private final Shared shared;
    private final PortGuard.Peer peer;
    private final Channel channel;
    private final Entrance entrance;
    private volatile State state = State.IDLE;
    private volatile long deadlineNanos;
    private @Nullable HttpExchange exchange;

    /** Whether the client has sent bytes that no response will cover. */
    private boolean hasUnreadInput;

    private enum State {
        IDLE,
        READING,
        SERVING,
        WRITING,
        CLOSING
    }

    /** What the connections of a port share. */
    record Shared(BrokerCore core, HttpApi api, RequestMemory.Hosts memory, AtomicBoolean stopping) {}

    private HttpConnection(Shared shared, PortGuard.Peer peer) {
        this.shared = shared;
        this.peer = peer;
        channel = peer.channel();
        entrance = new Entrance(shared.core, peer);
        enter(State.IDLE, STALL_NANOS);
    }

    /** Sets up the pipeline of a new channel. Returns null if the broker's limits refuse it. */
    static @Nullable HttpConnection accept(Channel channel, Shared shared) {
        HttpResponseEncoder encoder = new HttpResponseEncoder();
        PortGuard.Peer peer = shared.core
                .portGuard()
                .admit(channel.pipeline().addLast(encoder).context(encoder), "http/1.1");
        if (peer == null) {
            return null;
        }
        HttpConnection connection = new HttpConnection(shared, peer);
        HttpDecoderConfig limits =
                new HttpDecoderConfig().setMaxHeaderSize(MAX_HEADER_BYTES).setMaxChunkSize(MAX_CHUNK_BYTES);
        channel.pipeline().addLast(connection.new Input(), new HttpRequestDecoder(limits), connection);
        return connection;
    }

    /** Sees the bytes before the decoder, which buffers a head until it is complete. */
    private final class Input extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            int count = bytes.readableBytes();
            HttpExchange reading = reading();
            if (reading == null) {
                bytes.release();
                return;
            }
            enter(State.READING, Math.min(deadlineNanos - now() + count * NANOS_PER_BYTE, STALL_NANOS));
            boolean hadHead = reading.hasHead();
            ctx.fireChannelRead(bytes);
            HttpExchange unfinished = state == State.READING ? exchange : null;
            if (unfinished != null && !(hadHead && unfinished.equals(reading))) {
                // A complete head has few headers, and the bytes after it count as its body.
                long heap =
                        unfinished.hasHead() ? Math.min(count, MAX_HEADER_BYTES) : (long) count * HEAP_PER_HEAD_BYTE;
                if (!unfinished.memory().add(heap)) {
                    refuse(unfinished, RequestMemory.exhausted());
                }
            }
        }
    }

    /** The request to which arriving input belongs; null if the input is dropped. */
    private @Nullable HttpExchange reading() {
        if (state == State.IDLE) {
            exchange = new HttpExchange(shared.api, new RequestMemory(shared.memory, peer.address()));
            enter(State.READING, STALL_NANOS);
        }
        hasUnreadInput |= state != State.READING;
        return state == State.READING ? exchange : null;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object part) {
        HttpExchange reading = reading();
        try {
            if (reading != null) {
                read(reading, part);
            }
        } finally {
            ReferenceCountUtil.release(part);
        }
    }

    private void read(HttpExchange reading, Object part) {
        try {
            if (part instanceof HttpRequest head) {
                reading.readHead(head, peer, entrance);
                if (HttpUtil.is100ContinueExpected(head)) {
                    var unused = channel.writeAndFlush(
                            new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
                }
            }
            if (part instanceof HttpContent content) {
                reading.readContent(content);
            }
        } catch (RuntimeException refused) {
            refuse(reading, refused);
            return;
        }
        if (part instanceof LastHttpContent) {
            state = State.SERVING;
            CompletableFuture<Void> unused = reading.serve().thenAccept(response -> {
                if (channel.eventLoop().inEventLoop()) {
                    write(reading, response);
                } else {
                    channel.eventLoop().execute(() -> write(reading, response));
                }
            });
        }
    }

    /** Responds before the request is complete. */
    private void refuse(HttpExchange reading, Throwable cause) {
        hasUnreadInput = true;
        write(reading, reading.refusalFor(cause));
    }

    private void write(HttpExchange served, Response response) {
        enter(State.WRITING, STALL_NANOS + response.body().readableBytes() * NANOS_PER_BYTE);
        boolean closes =
                hasUnreadInput || !served.keepsAlive() || entrance.isToldToReconnect() || shared.stopping.get();
        FullHttpResponse encoded = served.encode(response);
        encoded.headers()
                .add(
                        HttpHeaderNames.DATE,
                        DateFormatter.format(Date.from(
                                Instant.ofEpochMilli(shared.core.clock().wallMillis()))))
                .add(HttpHeaderNames.CONNECTION, closes ? HttpHeaderValues.CLOSE : HttpHeaderValues.KEEP_ALIVE);
        var unused = channel.writeAndFlush(encoded).addListener(written -> {
            if (!written.isSuccess()) {
                served.abort();
            }
            served.end();
            exchange = null;
            if (written.isSuccess() && hasUnreadInput) {
                linger();
            } else if (!written.isSuccess() || closes) {
                close();
            } else {
                enter(State.IDLE, TimeUnit.SECONDS.toNanos(shared.core.config().get(ServerKeys.IDLE_SECONDS)));
            }
        });
    }

    private void linger() {
        enter(State.CLOSING, LINGER_NANOS);
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        var unused = tls == null ? ((DuplexChannel) channel).shutdownOutput() : tls.closeOutbound();
    }

    private void close() {
        enter(State.CLOSING, LINGER_NANOS);
        var unused = channel.close();
    }

    private void enter(State next, long timeoutNanos) {
        deadlineNanos = now() + timeoutNanos;
        state = next;
    }

    private long now() {
        return shared.core.clock().monotonicNanos();
    }

    /** Ends the connection if its time is up, or if it is idle while the broker stops. Any thread may call it. */
    void sweep() {
        if (isDue()) {
            channel.eventLoop().execute(() -> {
                if (!isDue()) {
                    return;
                }
                if (state == State.READING && exchange != null) {
                    refuse(
                            exchange,
                            ProblemCode.REQUEST_TIMEOUT.because(
                                    "the request has paused for 30 s, or has arrived at less than 16 KiB a second"));
                } else {
                    close();
                }
            });
        }
    }

    /** The broker's own deadlines end a request that is being served. */
    private boolean isDue() {
        State current = state;
        return (current != State.SERVING && now() - deadlineNanos > 0)
                || ((current == State.IDLE || current == State.CLOSING) && shared.stopping.get());
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        HttpExchange unfinished = exchange;
        boolean wasReading = state == State.READING;
        state = State.CLOSING;
        if (unfinished != null) {
            unfinished.abort();
            if (wasReading) {
                unfinished.end();
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // A lost peer and a failed TLS handshake are ordinary events.
        if (!(cause instanceof IOException || cause instanceof DecoderException)) {
            LOG.error("HTTP connection failed peer=[{}]", peer.address(), cause);
        }
        var unused = ctx.close();
    }
}
