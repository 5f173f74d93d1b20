package io.pharos.protocol.frame;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The result of a handler. The dispatcher adds the opaque and the response bit.
 *
 * @param code see {@link ResponseCode}
 * @param remark human-readable text; null for none
 * @param ext the response header fields
 * @param body from position to limit; empty for none. It must not change after the reply is returned
 * @param lent a zero-copy body that replaces {@code body}; null for none. The receiver of the reply must release it;
 *     see {@link #owned()}
 */
public record Reply(
        int code,
        @Nullable String remark,
        ExtFields ext,
        ByteBuffer body,
        @Nullable LentBody lent) {
    /** Creates a reply that owns its body. */
    public Reply(int code, @Nullable String remark, ExtFields ext, ByteBuffer body) {
        this(code, remark, ext, body, null);
    }

    /** Success without fields or body. */
    public static final Reply OK = new Reply(ResponseCode.SUCCESS, null, ExtFields.EMPTY, Command.NO_BODY);

    /** Success with fields. */
    public static Reply ok(ExtFields ext) {
        return new Reply(ResponseCode.SUCCESS, null, ext, Command.NO_BODY);
    }

    /** Success with a body. */
    public static Reply ok(byte[] body) {
        return new Reply(ResponseCode.SUCCESS, null, ExtFields.EMPTY, ByteBuffer.wrap(body));
    }

    /** Success with fields and a body. */
    public static Reply ok(ExtFields ext, byte[] body) {
        return new Reply(ResponseCode.SUCCESS, null, ext, ByteBuffer.wrap(body));
    }

    /** Success with fields and a zero-copy body. */
    public static Reply ok(ExtFields ext, LentBody body) {
        return new Reply(ResponseCode.SUCCESS, null, ext, Command.NO_BODY, body);
    }

    /** Returns a reply that the caller can keep. A zero-copy body is copied and released. */
    public Reply owned() {
        LentBody borrowed = lent;
        if (borrowed == null) {
            return this;
        }
        ByteBuffer own = ByteBuffer.allocate(borrowed.bytes());
        borrowed.parts().forEach(part -> own.put(part.duplicate()));
        borrowed.release();
        return new Reply(code, remark, ext, own.flip());
    }

    /** An error response. */
    public static Reply failed(int code, String remark) {
        return new Reply(code, remark, ExtFields.EMPTY, Command.NO_BODY);
    }
}
