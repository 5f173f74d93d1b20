package io.pharos.remoting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.Errors;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures the operating system to detect a vanished peer. TCP keep-alive probes an idle connection, and the user
 * timeout (RFC 5482, Linux) closes one whose sent data stays unacknowledged.
 */
final class DeadPeerDetection {
    private static final Logger LOG = LoggerFactory.getLogger(DeadPeerDetection.class);
    private static final int KEEP_ALIVE_PROBES = 5;

    /** ENETUNREACH, ETIMEDOUT, EHOSTDOWN, EHOSTUNREACH of Linux. */
    private static final Set<Integer> PEER_LOST_ERRNOS = Set.of(101, 110, 112, 113);

    private DeadPeerDetection() {}

    /**
     * Implements {@link Connection#noticeLossWithin}, on any thread. Does nothing if the channel is closed or not a
     * socket.
     */
    static void enable(Channel channel, Duration within) {
        try {
            channel.eventLoop().execute(() -> set(channel, within));
        } catch (RejectedExecutionException stopped) {
            LOG.debug("dead peer detection not enabled, its event loop has stopped channel=[{}]", channel, stopped);
        }
    }

    private static void set(Channel channel, Duration within) {
        if (!channel.isOpen()) {
            return;
        }
        try {
            setOptions(channel, within);
        } catch (ChannelException refused) {
            // The peer may already be gone. Otherwise, liveness probes remain as the way to detect its loss.
            LOG.debug("dead peer detection not enabled channel=[{}]", channel, refused);
        }
    }

    private static void setOptions(Channel channel, Duration within) {
        int seconds = Math.toIntExact(Math.max(2, within.toSeconds()));
        int idleSeconds = seconds / 2;
        int intervalSeconds = Math.max(1, (seconds - idleSeconds) / KEEP_ALIVE_PROBES);
        if (channel instanceof EpollSocketChannel) {
            // With a user timeout, Linux uses the time and ignores the probe count.
            option(channel, EpollChannelOption.TCP_USER_TIMEOUT, Math.toIntExact(within.toMillis()));
            option(channel, EpollChannelOption.TCP_KEEPIDLE, idleSeconds);
            option(channel, EpollChannelOption.TCP_KEEPINTVL, intervalSeconds);
        } else if (channel instanceof NioSocketChannel) {
            option(channel, NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idleSeconds);
            option(channel, NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), intervalSeconds);
            option(
                    channel,
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT),
                    Math.max(1, (seconds - idleSeconds) / intervalSeconds));
        } else {
            return;
        }
        option(channel, ChannelOption.SO_KEEPALIVE, true);
    }

    private static <T> void option(Channel channel, ChannelOption<T> name, T value) {
        if (!channel.config().setOption(name, value)) {
            LOG.debug("socket option not supported option=[{}] channel=[{}]", name, channel);
        }
    }

    /** Whether the failure means that the operating system has given up on the peer. */
    static boolean isPeerLost(Throwable failure) {
        if (failure instanceof Errors.NativeIoException system) {
            return PEER_LOST_ERRNOS.contains(Math.abs(system.expectedErr()));
        }
        if (failure instanceof NoRouteToHostException) {
            return true;
        }
        // The JDK reports only the message of the operating system.
        String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return failure instanceof IOException
                && (message.contains("connection timed out")
                        || message.contains("no route to host")
                        || message.contains("network is unreachable")
                        || message.contains("host is down"));
    }
}
