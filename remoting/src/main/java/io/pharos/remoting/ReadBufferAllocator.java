package io.pharos.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/** Adaptive read buffers that shrink under back-pressure, because each paused connection keeps its last one. */
@SuppressWarnings("deprecation") // Netty deprecates Handle but still requires it in newHandle().
final class ReadBufferAllocator extends AdaptiveRecvByteBufAllocator {
    private static final int MIN_BYTES = 256;
    private static final int INITIAL_BYTES = 2048;
    private static final int MAX_BYTES = 256 * 1024;
    private static final int MAX_BYTES_UNDER_PRESSURE = 32 * 1024;

    private final InboundLimiter limiter;

    ReadBufferAllocator(InboundLimiter limiter) {
        super(MIN_BYTES, INITIAL_BYTES, MAX_BYTES);
        this.limiter = limiter;
    }

    @Override
    public RecvByteBufAllocator.Handle newHandle() {
        return new CappedHandle((ExtendedHandle) super.newHandle());
    }

    private final class CappedHandle extends DelegatingHandle implements ExtendedHandle {
        CappedHandle(ExtendedHandle adaptive) {
            super(adaptive);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(
                    limiter.isUnderPressure() ? Math.min(guess(), MAX_BYTES_UNDER_PRESSURE) : guess());
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier moreData) {
            return ((ExtendedHandle) delegate()).continueReading(moreData);
        }
    }
}
