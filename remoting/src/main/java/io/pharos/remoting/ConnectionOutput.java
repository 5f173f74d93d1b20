package io.pharos.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The output of a connection. Commands that are ready at the same time share one buffer, which is written and flushed
 * once. Confined to the channel's event loop.
 */
final class ConnectionOutput {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionOutput.class);
    private static final int FIRST_BATCH = 1024;
    private static final int FULL_BATCH = 64 * 1024;

    private static final Reply UNWRITABLE = Reply.failed(
            ResponseCode.SYSTEM_ERROR, "the response does not fit a frame; the server's log has the cause");

    private final ConnectionHandler handler;
    private final Shared shared;
    private final OutboundMonitor monitor;

    private @Nullable ByteBuf batch;
    private int batchHint = FIRST_BATCH;
    private boolean unflushed;

    /**
     * Creates an empty output.
     *
     * @param handler is notified of each write, and of a peer that does not read
     */
    ConnectionOutput(ConnectionHandler handler, Shared shared, OutboundMonitor monitor) {
        this.handler = handler;
        this.shared = shared;
        this.monitor = monitor;
    }

    /**
     * Adds a command to the batch. Returns false if it does not fit into a frame. A zero-copy body is always released,
     * possibly later.
     */
    boolean add(ChannelHandlerContext ctx, Command command, @Nullable LentBody lent) {
        ByteBuf out = batch;
        if (out == null) {
            // Growing the buffer for a large body would copy it.
            int body = command.body().remaining();
            out = ctx.alloc().directBuffer(body < batchHint ? batchHint : body + FIRST_BATCH);
            batch = out;
        }
        boolean fits = true;
        if (lent == null) {
            fits = encode(command, out);
        } else {
            shared.format().encodeHead(command, lent.bytes(), out);
            if (ZeroCopyWrite.isWorthwhile(lent)) {
                write(ctx);
                ZeroCopyWrite.write(ctx, lent, monitor);
            } else {
                ZeroCopyWrite.copy(lent, out);
            }
        }
        if (batch != null && out.readableBytes() >= FULL_BATCH) {
            write(ctx);
        }
        if (batch == null && !ctx.channel().isWritable()) {
            flush(ctx);
        }
        return fits;
    }

    /** Writes and flushes what is in the batch, and flushes full batches that were written before. */
    void flush(ChannelHandlerContext ctx) {
        write(ctx);
        if (unflushed) {
            unflushed = false;
            ctx.flush();
            if (!monitor.reserveQueuedBytes(ctx.channel())) {
                handler.closeSlowReader();
            }
        }
    }

    /** Completes the futures once all flushed output has been written to the socket. */
    void confirm(ChannelHandlerContext ctx, List<CompletableFuture<Void>> futures) {
        ctx.writeAndFlush(ctx.alloc().buffer(0)).addListener(done -> {
            for (CompletableFuture<Void> future : futures) {
                if (done.isSuccess()) {
                    future.complete(null);
                } else {
                    future.completeExceptionally(
                            new IOException("not sent to " + handler.peer() + ": " + done.cause(), done.cause()));
                }
            }
        });
    }

    /** Drops what was not written. */
    void end() {
        monitor.end();
        if (batch != null) {
            batch.release();
            batch = null;
        }
    }

    private boolean encode(Command command, ByteBuf out) {
        int start = out.writerIndex();
        try {
            shared.format().encode(command, out);
            return true;
        } catch (IllegalArgumentException tooLong) {
            // Every request must get a response. An outgoing call fails by its timeout.
            if (shared.logLimiter().allows()) {
                LOG.error("command can't be written peer=[{}] code=[{}]", handler.peer(), command.code(), tooLong);
            }
            out.writerIndex(start);
            if (command.isResponse()) {
                shared.format().encode(Command.response(command.opaque(), UNWRITABLE), out);
            }
            return false;
        }
    }

    private void write(ChannelHandlerContext ctx) {
        ByteBuf out = batch;
        if (out == null) {
            return;
        }
        batch = null;
        int size = out.readableBytes();
        batchHint = Math.min(FULL_BATCH, Math.max(FIRST_BATCH, Integer.highestOneBit(size) << 1));
        handler.written(shared.clock().monotonicNanos());
        unflushed = true;
        ChannelFuture unused = ctx.write(out, ctx.voidPromise());
        if (OutboundMonitor.queuedBytes(ctx.channel()) > shared.limits().maxQueuedBytes()) {
            handler.closeSlowReader();
        }
    }
}
