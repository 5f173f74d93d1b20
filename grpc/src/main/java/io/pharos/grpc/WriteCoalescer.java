package io.pharos.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Joins the small writes between two flushes. HTTP/2 writes six buffers for the response to one acknowledgement, and the
 * socket handles each buffer separately. A write still succeeds only when its bytes have been written.
 */
final class WriteCoalescer extends ChannelOutboundHandlerAdapter {
    private static final int MAX_COPIED_BYTES = 2_048;

    /** Flow control does not see the bytes that wait here. */
    private static final int MAX_PENDING_BYTES = 16_384;

    private List<Write> pending = new ArrayList<>();
    private int pendingBytes;

    private record Write(ByteBuf bytes, ChannelPromise promise) {}

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes && bytes.readableBytes() <= MAX_COPIED_BYTES) {
            pending.add(new Write(bytes, promise));
            pendingBytes += bytes.readableBytes();
            if (pendingBytes >= MAX_PENDING_BYTES) {
                writePending(ctx);
            }
        } else {
            writePending(ctx);
            var unused = ctx.write(message, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        writePending(ctx);
        ctx.flush();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        writePending(ctx);
        var unused = ctx.close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        writePending(ctx);
    }

    private void writePending(ChannelHandlerContext ctx) {
        if (pending.isEmpty()) {
            return;
        }
        ByteBuf joined = ctx.alloc().ioBuffer(pendingBytes);
        List<ChannelPromise> promises = new ArrayList<>(pending.size());
        byte[] copy = new byte[pendingBytes];
        int at = 0;
        for (Write write : pending) {
            int length = write.bytes.readableBytes();
            write.bytes.getBytes(write.bytes.readerIndex(), copy, at, length).release();
            at += length;
            promises.add(write.promise);
        }
        pending = new ArrayList<>();
        pendingBytes = 0;
        var unused = ctx.write(joined.writeBytes(copy)).addListener(written -> complete(promises, written.cause()));
    }

    private static void complete(List<ChannelPromise> promises, @Nullable Throwable failure) {
        for (ChannelPromise promise : promises) {
            if (failure == null) {
                promise.trySuccess();
            } else {
                promise.tryFailure(failure);
            }
        }
    }
}
