package io.pharos.http;

import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.internal.PortGuard;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One request of a connection, from its first byte until its response is written. It belongs to the event loop. */
final class HttpExchange {
    private static final byte[] NO_BYTES = {};

    /** The rest of a refused request is read up to this size, so that its connection stays usable. */
    private static final int MAX_SKIPPED_BYTES = 64 << 10;

    private final HttpApi api;
    private final RequestMemory memory;
    private HttpHeaders headers = EmptyHttpHeaders.INSTANCE;
    private @Nullable RequestPath target;
    private @Nullable HttpCaller caller;
    private @Nullable Response refusal;
    private boolean hasHead;
    private boolean keepsAlive;
    private boolean omitsBody;
    private long statedBytes;
    private byte[] body = NO_BYTES;
    private int size;

    HttpExchange(HttpApi api, RequestMemory memory) {
        this.api = api;
        this.memory = memory;
    }

    RequestMemory memory() {
        return memory;
    }

    boolean hasHead() {
        return hasHead;
    }

    /** Whether the client wants to use the connection again. */
    boolean keepsAlive() {
        return keepsAlive;
    }

    /** Throws if the request is refused, and the response must not wait for its body. */
    void readHead(HttpRequest head, PortGuard.Peer peer, Entrance entrance) {
        hasHead = true;
        checkDecoded(head);
        if (head.protocolVersion().majorVersion() != 1) {
            throw ProblemCode.INVALID_REQUEST.because("this port speaks HTTP/1.1; gRPC has another port");
        }
        String coding = String.join(",", head.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING));
        if (!coding.isEmpty() && !coding.equalsIgnoreCase("chunked")) {
            throw ProblemCode.INVALID_REQUEST.because("the only Transfer-Encoding is chunked");
        }
        keepsAlive = HttpUtil.isKeepAlive(head);
        omitsBody = head.method().equals(HttpMethod.HEAD);
        statedBytes = coding.isEmpty() ? HttpUtil.getContentLength(head, 0L) : Integer.MAX_VALUE;
        try {
            RequestPath named = RequestPath.parse(head.uri());
            target = named;
            HttpCaller admitted = api.admit(head, named.operation(), peer);
            api.checkSize(named.operation(), coding.isEmpty() ? statedBytes : 0);
            caller = admitted;
            headers = head.headers();
            if (!named.operation().isPublic()) {
                entrance.called(admitted, headers.get(HttpHeaderNames.HOST, ""));
            }
        } catch (RuntimeException refused) {
            if (statedBytes > MAX_SKIPPED_BYTES || HttpUtil.is100ContinueExpected(head)) {
                throw refused;
            }
            refusal = refusalFor(refused);
        }
    }

    /** Memory grows with the bytes that have arrived, never by a stated length. Throws if the request is refused. */
    void readContent(HttpContent content) {
        checkDecoded(content);
        int added = content.content().readableBytes();
        if (refusal != null || added == 0) {
            return;
        }
        long needed = (long) size + added;
        api.checkSize(Objects.requireNonNull(target).operation(), needed);
        if (needed > body.length) {
            int capacity = (int) Math.max(needed, Math.min(statedBytes, 2L * body.length));
            memory.require((long) capacity - body.length);
            body = Arrays.copyOf(body, capacity);
        }
        content.content().readBytes(body, size, added);
        size += added;
    }

    private static void checkDecoded(HttpObject part) {
        Throwable cause = part.decoderResult().cause();
        if (cause instanceof TooLongFrameException) {
            throw ProblemCode.HEADERS_TOO_LARGE.because(String.valueOf(cause.getMessage()));
        }
        if (cause != null) {
            throw ProblemCode.INVALID_REQUEST.because(
                    "the request is not valid HTTP: " + Quoted.bounded(String.valueOf(cause.getMessage())));
        }
    }

    /** Serves the request once it is complete. Never fails. */
    CompletableFuture<Response> serve() {
        if (refusal != null) {
            return CompletableFuture.completedFuture(refusal);
        }
        CompletableFuture<Response> response = api.serve(
                Objects.requireNonNull(target),
                headers,
                ByteBuffer.wrap(body, 0, size),
                Objects.requireNonNull(caller),
                memory);
        // A receive may wait for a minute, and has released their memory.
        headers = EmptyHttpHeaders.INSTANCE;
        body = NO_BYTES;
        return response;
    }

    Response refusalFor(Throwable failure) {
        return api.refusal(operation(), failure);
    }

    private @Nullable Operation operation() {
        return target == null ? null : target.operation();
    }

    /** Counts the response in the metrics, and its bytes instead of the request's. */
    FullHttpResponse encode(Response response) {
        api.count(operation(), response);
        body = NO_BYTES;
        memory.releaseBuffers();
        boolean unused = memory.add(response.body().capacity());
        return response.encode(operation(), omitsBody);
    }

    /** The client cannot get the response. A receive ends, and gives its messages back. */
    void abort() {
        if (caller != null) {
            caller.abort();
        }
    }

    /** Nothing works on the request any more. */
    void end() {
        memory.release();
        if (caller != null) {
            caller.close();
        }
    }
}
