package io.pharos.protocol.frame;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A zero-copy body. Its owner keeps the memory unchanged until the body is released. The code that sends or drops the
 * reply must release it. Not thread-safe, but it may be handed to another thread.
 */
public final class LentBody {
    private final List<ByteBuffer> parts;
    private final int bytes;
    private @Nullable Runnable owner;

    /**
     * Wraps borrowed memory.
     *
     * @param parts the buffers in order, each from position to limit
     * @param owner called once, on release
     */
    public LentBody(List<ByteBuffer> parts, Runnable owner) {
        this.parts = List.copyOf(parts);
        int total = 0;
        for (ByteBuffer part : parts) {
            total += part.remaining();
        }
        this.bytes = total;
        this.owner = owner;
    }

    /** The buffers in order, each from position to limit. They must not be read after {@link #release()}. */
    public List<ByteBuffer> parts() {
        return parts;
    }

    /** The total size of all parts. */
    public int bytes() {
        return bytes;
    }

    /** Releases the memory. Idempotent. */
    public void release() {
        Runnable lender = owner;
        owner = null;
        if (lender != null) {
            lender.run();
        }
    }
}
