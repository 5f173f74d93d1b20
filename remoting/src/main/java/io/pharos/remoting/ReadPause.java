package io.pharos.remoting;

import io.netty.channel.Channel;
import io.pharos.base.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps a connection from being read while a condition holds. Owned by the connection's event loop. */
final class ReadPause {
    private static final long POLL_MILLIS = 20;
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ConnectionHandler connection;
    private final Channel channel;
    private final Clock clock;
    private @Nullable BooleanSupplier condition;
    private long sinceNanos;

    ReadPause(ConnectionHandler connection, Channel channel, Clock clock) {
        this.connection = connection;
        this.channel = channel;
        this.clock = clock;
    }

    boolean isActive() {
        return condition != null;
    }

    /** Starts a pause, or replaces the condition of the current one. */
    void start(BooleanSupplier next) {
        boolean wasActive = isActive();
        condition = next;
        if (!wasActive) {
            sinceNanos = clock.monotonicNanos();
            connection.followReading();
            pollLater();
        }
    }

    private void pollLater() {
        var unused = channel.eventLoop().schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        if (!channel.isActive()) {
            return;
        }
        long now = clock.monotonicNanos();
        connection.silencedByUs(now);
        if (condition != null && now - sinceNanos < MAX_NANOS && condition.getAsBoolean()) {
            pollLater();
        } else {
            condition = null;
            connection.followReading();
        }
    }
}
