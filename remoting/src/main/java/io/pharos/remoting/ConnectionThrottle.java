package io.pharos.remoting;

import io.netty.channel.Channel;
import io.pharos.base.Scheduler;
import io.pharos.protocol.frame.Reply;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds one connection to the rate limits of its peer. Requests over the limit are rejected. Bytes over the limit pause
 * reading until the bucket has refilled, and TCP passes that back-pressure on to the peer. Each connection waits for
 * the bytes that it read itself, so the connections of one peer take turns. Confined to the connection's event loop.
 */
final class ConnectionThrottle {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionThrottle.class);
    private static final long MAX_STEP_NANOS = 500_000_000L;

    private final ConnectionHandler connection;
    private final Channel channel;
    private final Shared shared;
    private final PeerRate rate;
    private boolean paused;
    private long endNanos;

    ConnectionThrottle(ConnectionHandler connection, Channel channel, Shared shared, PeerRate rate) {
        this.connection = connection;
        this.channel = channel;
        this.shared = shared;
        this.rate = rate;
    }

    /** Whether a request may be served. A rejection is counted and logged. */
    boolean admits(long nowNanos) {
        if (rate.admitsRequest(nowNanos)) {
            return true;
        }
        shared.observer().requestLimited();
        logOverLimit(nowNanos, PeerRate.Limits.REQUESTS_KEY, rate.limits().requests());
        return false;
    }

    /** The response to a rejected request. */
    Reply refusal() {
        return rate.refusal();
    }

    /** Counts received bytes, and pauses reading if they exceed the limit. */
    void read(int bytes) {
        long now = shared.clock().monotonicNanos();
        long waitNanos = rate.read(bytes, now);
        if (waitNanos <= 0) {
            return;
        }
        endNanos = now + waitNanos;
        if (!paused) {
            paused = true;
            connection.updateAutoRead();
            scheduleResume(waitNanos);
            shared.observer().readingHeldUp();
            logOverLimit(now, PeerRate.Limits.BYTES_KEY, rate.limits().bytes());
        }
    }

    /** Whether reading is paused. */
    boolean isPaused() {
        return paused;
    }

    /** Waits in steps, because more may have been read meanwhile, and to keep the paused peer marked as active. */
    private void scheduleResume(long nanos) {
        try {
            Scheduler.Cancellation unused = shared.scheduler()
                    .schedule(Duration.ofNanos(Math.min(nanos, MAX_STEP_NANOS)), this::resumeOnEventLoop);
        } catch (RejectedExecutionException stopping) {
            LOG.debug("reading not resumed, the scheduler has stopped peer=[{}]", rate.peer(), stopping);
        }
    }

    private void resumeOnEventLoop() {
        try {
            channel.eventLoop().execute(this::resumeIfDue);
        } catch (RejectedExecutionException ended) {
            LOG.debug("reading not resumed, its event loop has ended peer=[{}]", rate.peer(), ended);
        }
    }

    private void resumeIfDue() {
        if (!channel.isActive()) {
            return;
        }
        long now = shared.clock().monotonicNanos();
        connection.markActiveWhilePaused(now);
        if (endNanos - now > 0) {
            scheduleResume(endNanos - now);
            return;
        }
        paused = false;
        connection.updateAutoRead();
    }

    private void logOverLimit(long nowNanos, String key, long limit) {
        if (rate.shouldLog(nowNanos) && shared.logLimiter().allows()) {
            LOG.warn("peer over its limit peer=[{}] key=[{}] perSecond=[{}]", rate.peer(), key, limit);
        }
    }
}
