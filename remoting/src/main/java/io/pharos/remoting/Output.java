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
 * What a connection sends: commands that are ready at the same time go into one buffer, written and flushed once. Confined
 * to the channel's event loop.
 */
final class Output {
    private static final Logger LOG = LoggerFactory.getLogger(Output.class);
    private static final int FIRST_BATCH = 1024;
    private static final int FULL_BATCH = 64 * 1024;

    private static final Reply UNWRITABLE =
            Reply.failed(ResponseCode.SYSTEM_ERROR, "the answer does not fit a frame; the server's log has the cause");

    private final ConnectionHandler handler;
    private final Shared shared;
    private final Uptake uptake;

    private @Nullable ByteBuf batch;
    private int batchHint = FIRST_BATCH;
    private boolean unflushed;

    /**
     * Has nothing to send yet.
     *
     * @param handler hears when something was written, and when the peer does not take it
     */
    Output(ConnectionHandler handler, Shared shared, Uptake uptake) {
        this.handler = handler;
        this.shared = shared;
        this.uptake = uptake;
    }

    /** Puts a command into the batch; false when it fits no frame. What was lent is let go of in any case, perhaps later. */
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
            if (LentWrite.isWorthIt(lent)) {
                write(ctx);
                LentWrite.write(ctx, lent, uptake);
            } else {
                LentWrite.copy(lent, out);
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
            if (!uptake.leavesRoom(ctx.channel())) {
                handler.closeSlowReader();
            }
        }
    }

    /** Tells those who wait for it when all that was flushed has left. */
    void confirm(ChannelHandlerContext ctx, List<CompletableFuture<Void>> notices) {
        ctx.writeAndFlush(ctx.alloc().buffer(0)).addListener(done -> {
            for (CompletableFuture<Void> notice : notices) {
                if (done.isSuccess()) {
                    notice.complete(null);
                } else {
                    notice.completeExceptionally(
                            new IOException("not sent to " + handler.peer() + ": " + done.cause(), done.cause()));
                }
            }
        });
    }

    /** Drops what was not written. */
    void end() {
        uptake.end();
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
            // What was promised an answer gets one; a call of ours fails by its timeout.
            if (shared.noise().allows()) {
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
        if (Uptake.queuedBytes(ctx.channel()) > shared.limits().maxQueuedBytes()) {
            handler.closeSlowReader();
        }
    }
}
