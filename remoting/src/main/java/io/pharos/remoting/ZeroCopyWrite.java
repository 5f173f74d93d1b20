package io.pharos.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.pharos.protocol.frame.LentBody;
import java.nio.ByteBuffer;

/**
 * Writes zero-copy bodies to the socket. Large parts are written in place, and small ones are copied into the batch.
 */
final class ZeroCopyWrite {
    /** From this size on, copying a body costs more than writing it as a separate buffer; measured. */
    private static final int MIN_BODY_BYTES = 16 * 1024;

    /** The parts must also have this average size, because the operating system handles each one separately. */
    private static final int MIN_AVERAGE_PART_BYTES = 8 * 1024;

    private ZeroCopyWrite() {}

    /** Netty copies a body with a part on the heap in any case. Our own copy counts toward the limits on output. */
    static boolean isWorthwhile(LentBody lent) {
        return lent.bytes() >= MIN_BODY_BYTES
                && lent.bytes() >= (long) MIN_AVERAGE_PART_BYTES * lent.parts().size()
                && lent.parts().stream().allMatch(ByteBuffer::isDirect);
    }

    /** Copies the body after its head, and releases it. */
    static void copy(LentBody lent, ByteBuf out) {
        try {
            if (lent.bytes() >= MIN_BODY_BYTES && lent.bytes() > out.writableBytes()) {
                // Netty would round the capacity up to a power of two.
                out.capacity(out.writerIndex() + lent.bytes());
            }
            out.ensureWritable(lent.bytes());
            for (ByteBuffer part : lent.parts()) {
                out.writeBytes(part.duplicate());
            }
        } finally {
            lent.release();
        }
    }

    /** Writes the body in place, after the earlier output. Releases it when the write has completed or failed. */
    static void write(ChannelHandlerContext ctx, LentBody lent, OutboundMonitor monitor) {
        // Read-only, so that no outbound handler can write into it.
        ByteBuffer[] parts = new ByteBuffer[lent.parts().size()];
        for (int i = 0; i < parts.length; i++) {
            parts[i] = lent.parts().get(i).asReadOnlyBuffer();
        }
        ByteBuf body = Unpooled.wrappedBuffer(parts);
        monitor.addZeroCopyBytes(lent.bytes());
        ctx.write(body).addListener(done -> {
            monitor.addZeroCopyBytes(-lent.bytes());
            lent.release();
        });
    }
}
