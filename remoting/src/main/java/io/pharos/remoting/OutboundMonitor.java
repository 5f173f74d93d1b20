package io.pharos.remoting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how fast a peer reads its queued output. It is checked when output stays queued after a flush, and
 * periodically. Confined to the channel's event loop.
 */
final class OutboundMonitor {
    /** Queued output must be read within the idle time, plus one second for each such number of bytes. */
    private static final long MIN_BYTES_PER_SECOND = 64 * 1024;

    private final ByteBudget budget;

    /** The bytes of {@link #budget} that are reserved for this peer. */
    private long reservedBytes;

    /** Queued bytes of zero-copy bodies, such as messages in the commit log. */
    private long zeroCopyBytes;

    /** The head of the queue at the last check, or null, and how many of its bytes had been written. */
    private @Nullable Object lastHead;

    private long lastHeadProgress;

    /** Completes when the output that was queued at an earlier check has been written; null if there was none. */
    private @Nullable ChannelFuture drained;

    private long dueNanos;

    /**
     * Creates a monitor.
     *
     * @param budget the budget for the queued output of all peers
     */
    OutboundMonitor(ByteBudget budget) {
        this.budget = budget;
    }

    static long queuedBytes(Channel channel) {
        ChannelOutboundBuffer queue = channel.unsafe().outboundBuffer();
        return queue == null ? 0 : queue.totalPendingWriteBytes();
    }

    /** Counts queued zero-copy bytes, which use no buffer memory. The argument is negative once they are written. */
    void addZeroCopyBytes(long bytes) {
        zeroCopyBytes += bytes;
    }

    /**
     * Reserves budget for the output above the high-water mark. Returns false if this peer would hold more than remains
     * free for others. It costs almost nothing for a peer that reads its responses.
     */
    boolean reserveQueuedBytes(Channel channel) {
        long queued = queuedBytes(channel);
        long excess = queued == 0 ? 0 : Math.max(0, ownBytes(channel, queued) - highWaterMark(channel));
        if (excess > reservedBytes && !budget.reserveFairly(reservedBytes, excess - reservedBytes)) {
            return false;
        }
        if (excess < reservedBytes) {
            budget.release(reservedBytes - excess);
        }
        reservedBytes = excess;
        return true;
    }

    /** Releases this peer's share of the budget. */
    void end() {
        budget.release(reservedBytes);
        reservedBytes = 0;
    }

    /** TLS copies zero-copy bodies, so they count there. */
    private long ownBytes(Channel channel, long queued) {
        return channel.pipeline().get(SslHandler.class) == null ? queued - zeroCopyBytes : queued;
    }

    private static long highWaterMark(Channel channel) {
        return channel.config().getWriteBufferHighWaterMark();
    }

    /** Whether output that was queued at the last check has progressed since. */
    @SuppressWarnings("ReferenceEquality")
    boolean madeProgress(Channel channel) {
        ChannelOutboundBuffer queue = channel.unsafe().outboundBuffer();
        Object first = queue == null ? null : queue.current();
        long sent = queue == null || first == null ? 0 : queue.currentProgress();
        boolean progressed = lastHead != null && (first != lastHead || sent != lastHeadProgress);
        lastHead = first;
        lastHeadProgress = sent;
        return progressed;
    }

    /**
     * Whether output is still queued after its deadline. Later output has its own deadline. Without this, a peer that
     * reads a little now and then could keep zero-copy bodies from being released indefinitely.
     */
    boolean isOverdue(ChannelHandlerContext ctx, long nowNanos, long idleNanos) {
        if (drained != null && !drained.isDone()) {
            return nowNanos - dueNanos >= 0;
        }
        long queued = queuedBytes(ctx.channel());
        drained = queued == 0 ? null : ctx.writeAndFlush(ctx.alloc().buffer(0));
        dueNanos = nowNanos + idleNanos + TimeUnit.SECONDS.toNanos(queued) / MIN_BYTES_PER_SECOND;
        return false;
    }
}
