package io.pharos.remoting;

import io.netty.channel.Channel;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pauses one connection while it waits for a permit of the {@link InboundLimiter}. Confined to its event loop. */
final class InboundThrottle {
    private static final Logger LOG = LoggerFactory.getLogger(InboundThrottle.class);

    /** Longer than the 3 s send timeout of Apache RocketMQ's producers. */
    private static final long PERMIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Each time this much has arrived, the timeout starts again, so that a sender on a slow link can finish. */
    private static final int MIN_PROGRESS_BYTES = 256 * 1024;

    private final InboundLimiter limiter;
    private final ConnectionHandler connection;
    private final Channel channel;
    private final Shared shared;
    private InboundLimiter.@Nullable Permit permit;
    private long lastRequest;
    private boolean paused;
    private long progressNanos;
    private int missingAtProgress;

    InboundThrottle(InboundLimiter limiter, ConnectionHandler connection, Channel channel, Shared shared) {
        this.limiter = limiter;
        this.connection = connection;
        this.channel = channel;
        this.shared = shared;
    }

    boolean isPaused() {
        return paused;
    }

    /** Pauses reading if a large frame still lacks bytes and memory is short. */
    void afterRead(int missingBytes) {
        if (missingBytes > 0 && permit == null && limiter.isUnderPressure()) {
            long request = ++lastRequest;
            permit = new InboundLimiter.Permit(missingBytes, () -> granted(request));
            missingAtProgress = missingBytes;
            limiter.request(permit);
            setPaused(true);
        } else if (permit != null && missingAtProgress - missingBytes >= MIN_PROGRESS_BYTES) {
            missingAtProgress = missingBytes;
            progressNanos = shared.clock().monotonicNanos();
        }
    }

    /** See {@link InboundLimiter#addInProgress}. Any thread may call this. */
    void addInProgress(int bytes) {
        limiter.addInProgress(bytes);
    }

    /** Called when the frame is complete or abandoned. */
    void release() {
        if (permit != null) {
            limiter.release(permit);
            permit = null;
            setPaused(false);
        }
    }

    /** Closes a connection that keeps others waiting because its frame makes too little progress. */
    void closeIfStalled(long nowNanos) {
        if (permit != null && !paused && nowNanos - progressNanos > PERMIT_TIMEOUT_NANOS && limiter.hasWaiters()) {
            if (shared.logLimiter().allows()) {
                LOG.warn(
                        "slow sender closed, its incomplete frame blocked other connections peer=[{}]",
                        connection.peer());
            }
            connection.close(CloseCause.SLOW);
        }
    }

    private void granted(long request) {
        try {
            channel.eventLoop().execute(() -> {
                if (request == lastRequest) {
                    progressNanos = shared.clock().monotonicNanos();
                    setPaused(false);
                }
            });
        } catch (RejectedExecutionException stopped) {
            LOG.debug("reading not resumed, the event loop has stopped", stopped);
        }
    }

    private void setPaused(boolean value) {
        paused = value;
        connection.updateAutoRead();
    }
}
