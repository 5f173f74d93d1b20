package io.pharos.grpc;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;

/** Allocates frame headers and other tiny buffers as plain arrays, which cost less than a pool. {@link WriteCoalescer} copies them. */
final class FrameAllocator extends AbstractByteBufAllocator {
    private static final int MAX_UNPOOLED_BYTES = 256;

    /** Holds the compressed headers of a response. */
    private static final int DEFAULT_BYTES = 64;

    private final ByteBufAllocator pool;

    FrameAllocator(ByteBufAllocator pool) {
        this.pool = pool;
    }

    @Override
    public ByteBuf buffer() {
        return buffer(DEFAULT_BYTES);
    }

    @Override
    public ByteBuf buffer(int initialCapacity) {
        return buffer(initialCapacity, Integer.MAX_VALUE);
    }

    @Override
    public ByteBuf buffer(int initialCapacity, int maxCapacity) {
        return initialCapacity <= MAX_UNPOOLED_BYTES
                ? new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity)
                : pool.buffer(initialCapacity, maxCapacity);
    }

    @Override
    public CompositeByteBuf compositeBuffer(int maxComponents) {
        return pool.compositeBuffer(maxComponents);
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return pool.heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return pool.directBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return pool.isDirectBufferPooled();
    }
}
