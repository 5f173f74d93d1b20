package io.pharos.remoting;

import io.netty.buffer.ByteBuf;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.MalformedFrame;
import io.pharos.protocol.frame.SerializeType;
import java.nio.ByteBuffer;

/**
 * Adapts {@link FrameCodec} to network buffers. Thread-safe.
 *
 * @param type the header format to write; both formats are read
 */
record FrameFormat(SerializeType type) {

    /** Reads a frame from the byte after its length field to the buffer's limit; the body is a view of it. */
    Command decode(ByteBuffer frame) throws MalformedFrame {
        return FrameCodec.decode(frame);
    }

    /** Appends a whole frame, its length field included. */
    void encode(Command command, ByteBuf out) {
        byte[] head = FrameCodec.encodeHead(command, type);
        ByteBuffer body = command.body();
        out.ensureWritable(head.length + body.remaining());
        out.writeBytes(head);
        if (body.hasRemaining()) {
            out.writeBytes(body.duplicate());
        }
    }

    /** Appends the part of a frame that precedes a body of the given size. */
    void encodeHead(Command command, int bodyBytes, ByteBuf out) {
        out.writeBytes(FrameCodec.encodeHead(command, bodyBytes, type));
    }
}
