package io.pharos.remoting;

import io.netty.buffer.ByteBuf;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Reply;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An accepted request that awaits its response. It retains the body's buffer as long as the handler may read it. */
final class RequestRun implements Consumer<Reply> {
    private final ConnectionHandler handler;
    private final ChannelConnection connection;
    private final @Nullable ByteBuf body;
    private final int code;
    private final int opaque;
    private final boolean oneWay;
    private final boolean ignoresResponseCode;
    private final long startNanos;
    private final int weight;
    private final int bodyBytes;
    private final boolean mayWait;

    /**
     * Creates the state of an accepted request.
     *
     * @param weight the bytes that it counts for until it has its response
     * @param mayWait whether it counts in the {@link QueuedRequests} too
     */
    RequestRun(
            ConnectionHandler handler,
            ChannelConnection connection,
            @Nullable ByteBuf body,
            Command command,
            long startNanos,
            int weight,
            boolean mayWait) {
        this.handler = handler;
        this.connection = connection;
        this.body = body;
        this.code = command.code();
        this.opaque = command.opaque();
        this.oneWay = command.isOneWay();
        this.ignoresResponseCode = command.language() == Language.GO && code == SendBack.SPEC.code();
        this.startNanos = startNanos;
        this.weight = weight;
        this.bodyBytes = command.body().remaining();
        this.mayWait = mayWait;
    }

    @Override
    public void accept(Reply reply) {
        try {
            handler.onResponse(this, reply);
        } finally {
            if (body != null) {
                body.release();
            }
        }
    }

    ChannelConnection connection() {
        return connection;
    }

    int code() {
        return code;
    }

    int opaque() {
        return opaque;
    }

    boolean isOneWay() {
        return oneWay;
    }

    /**
     * Whether the peer would mistake this failure for success. Apache's Go client 2.1.2 commits past a failed message
     * after any response to its send-back. It keeps the message only if the request times out.
     */
    boolean mustWithhold(Reply reply) {
        return ignoresResponseCode && reply.code() != Reply.OK.code();
    }

    long startNanos() {
        return startNanos;
    }

    int weight() {
        return weight;
    }

    /** What counts for back-pressure. Headers do not, or long polls with large subscriptions would block sends. */
    int bodyBytes() {
        return bodyBytes;
    }

    boolean mayWait() {
        return mayWait;
    }
}
