package io.pharos.remoting;

import io.netty.channel.Channel;
import io.pharos.base.internal.TokenBucket;
import io.pharos.protocol.frame.MalformedFrame;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection from being read, and its requests from being served, while a condition holds. Owned by the
 * connection's event loop.
 */
final class ReadPause {
    private static final Logger LOG = LoggerFactory.getLogger(ReadPause.class);
    private static final long POLL_MILLIS = 20;
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MAX_DRAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A rejection costs the event loop about 50 microseconds, so a connection can use a few percent of it. */
    private static final int REJECTIONS_PER_SECOND = 500;

    /** Copying this much to a socket takes a fraction of a millisecond. */
    private static final int MAX_RESPONSE_BYTES_PER_TURN = 128 * 1024;

    private final ConnectionHandler connection;
    private final FrameAssembler assembler;
    private final Channel channel;
    private final Shared shared;
    private final TokenBucket rejections;
    private @Nullable BooleanSupplier condition;
    private long sinceNanos;
    private boolean draining;
    private long closedNanos;

    ReadPause(ConnectionHandler connection, FrameAssembler assembler, Channel channel, Shared shared) {
        this.connection = connection;
        this.assembler = assembler;
        this.channel = channel;
        this.shared = shared;
        rejections = new TokenBucket(REJECTIONS_PER_SECOND, shared.clock().monotonicNanos());
    }

    boolean isActive() {
        return condition != null;
    }

    /** Whether the connection is closed, and the one-way requests that it has left are still being served. */
    boolean isDraining() {
        return draining;
    }

    /** Starts a pause, or replaces the condition of the current one. */
    void start(BooleanSupplier next) {
        start(next, POLL_MILLIS);
    }

    /** Whether a connection that was sent this much in one turn of the event loop must let the others go first. */
    static boolean endsTurn(int responseBytes) {
        return responseBytes >= MAX_RESPONSE_BYTES_PER_TURN;
    }

    /** Pauses until the event loop's next turn, so that a backlog's reader does not delay the other connections. */
    void yieldTurn() {
        if (!isActive()) {
            start(() -> false, 0);
        }
    }

    private void start(BooleanSupplier next, long firstPollMillis) {
        boolean wasActive = isActive();
        condition = next;
        if (!wasActive) {
            sinceNanos = shared.clock().monotonicNanos();
            if (channel.isActive()) {
                connection.updateAutoRead();
            }
            pollIn(firstPollMillis);
        }
    }

    /** Counts a rejection, and starts the shortest pause if there are too many. */
    void rejected() {
        if (!rejections.take(shared.clock().monotonicNanos()) && !isActive()) {
            start(() -> false);
        }
    }

    /** The sender of a one-way request may close at once, and cannot know that the request still waits. */
    void drainAfterClose() {
        draining = true;
        closedNanos = shared.clock().monotonicNanos();
    }

    private void pollIn(long millis) {
        var unused = channel.eventLoop().schedule(this::poll, millis, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        long now = shared.clock().monotonicNanos();
        connection.markActiveWhilePaused(now);
        if (draining && (!assembler.holdsBytes() || now - closedNanos >= MAX_DRAIN_NANOS)) {
            endDraining();
        } else if (condition != null && now - sinceNanos < MAX_NANOS && condition.getAsBoolean()) {
            pollIn(POLL_MILLIS);
        } else if (draining) {
            drain();
        } else if (channel.isActive()) {
            condition = null;
            connection.pauseEnded();
        }
    }

    private void drain() {
        condition = null;
        try {
            assembler.resume(connection);
        } catch (MalformedFrame malformed) {
            assembler.release();
        }
        if (!isActive()) {
            endDraining();
        }
    }

    private void endDraining() {
        if (assembler.holdsBytes() && shared.logLimiter().allows()) {
            LOG.warn(
                    "one-way requests of a closed connection lost, it was over its quota peer=[{}]", connection.peer());
        }
        assembler.release();
    }
}
