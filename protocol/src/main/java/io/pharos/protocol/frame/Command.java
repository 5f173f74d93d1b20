package io.pharos.protocol.frame;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One frame: a request or a response. Immutable except for the position of {@link #body()}, so readers use a duplicate.
 *
 * @param code the request code or response code
 * @param language of the sender
 * @param version ordinal of the sender's release in Apache RocketMQ's version list; 0 if absent
 * @param opaque correlates a response with its request; chosen by the requester
 * @param flags bit 0 marks a response, bit 1 a one-way request
 * @param remark free text, such as the error in a response; null if absent. The binary header cannot distinguish null
 *     from empty
 * @param ext extension fields
 * @param body raw bytes from position to limit; empty if the frame has none. A received body may be a view of a network
 *     buffer, which is valid only until the response is sent. Copy it to keep it longer
 */
public record Command(
        int code,
        Language language,
        int version,
        int opaque,
        int flags,
        @Nullable String remark,
        ExtFields ext,
        ByteBuffer body) {
    /** The body of a frame that has none. */
    public static final ByteBuffer NO_BODY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /** The version that Pharos reports: that of Apache RocketMQ 5.5.0, whose behaviour it follows. */
    public static final int VERSION = 513;

    private static final int RESPONSE = 1;
    private static final int ONE_WAY = 2;

    /** Creates a request. */
    public static Command request(int code, int opaque, ExtFields ext, ByteBuffer body) {
        return new Command(code, Language.JAVA, VERSION, opaque, 0, null, ext, body);
    }

    /** Creates a one-way request, which gets no response. */
    public static Command oneWay(int code, int opaque, ExtFields ext, ByteBuffer body) {
        return new Command(code, Language.JAVA, VERSION, opaque, ONE_WAY, null, ext, body);
    }

    /** Creates a response. */
    public static Command response(int opaque, Reply reply) {
        return new Command(
                reply.code(), Language.JAVA, VERSION, opaque, RESPONSE, reply.remark(), reply.ext(), reply.body());
    }

    /**
     * Returns a command with a copy of the body, which the caller can keep. Returns this command if the body is empty.
     */
    public Command withOwnBody() {
        if (!body.hasRemaining()) {
            return this;
        }
        ByteBuffer own =
                ByteBuffer.allocate(body.remaining()).put(body.duplicate()).flip();
        return new Command(code, language, version, opaque, flags, remark, ext, own);
    }

    public boolean isResponse() {
        return (flags & RESPONSE) != 0;
    }

    public boolean isOneWay() {
        return (flags & ONE_WAY) != 0;
    }
}
