package io.pharos.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;

/**
 * The last frame that a stopping server sends to Java peers that may be sending a request just then.
 *
 * <p>A request that an Apache RocketMQ client writes to a closing connection is lost, and the client waits for the
 * response until the whole send times out. 4.9.7 fails no pending request when the server closes a connection, and
 * 5.5.0 fails none if another of its threads notices the close first. Both fail all pending requests at once when they
 * close the connection themselves, and producers then try another broker. They close it on a frame that they cannot
 * decode, so this frame claims a header longer than itself. Their log shows {@code decode exception} and
 * {@code bad header length: 1500}, the code of GO_AWAY. Source: {@code NettyDecoder}, {@code NettyRemotingClient} and
 * its {@code NettyConnectManageHandler}, 4.9.7 and 5.5.0.
 *
 * <pre>
 * 00 00 00 04   length of what follows
 * 00 00 05 dc   JSON header of 1,500 bytes, which are not there
 * </pre>
 */
final class ShutdownFrame {
    private static final int LENGTH = 4;
    private static final int HEADER = 1500;

    private ShutdownFrame() {}

    static ByteBuf frame(ByteBufAllocator allocator) {
        return allocator.buffer(2 * LENGTH).writeInt(LENGTH).writeInt(HEADER);
    }

    /** Whether a frame, given without its length field, is this frame. */
    static boolean is(ByteBuffer frame) {
        return frame.remaining() == LENGTH && frame.getInt(frame.position()) == HEADER;
    }
}
