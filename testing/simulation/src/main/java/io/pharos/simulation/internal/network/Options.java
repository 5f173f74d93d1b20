package io.pharos.simulation.internal.network;

import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/** The options of a socket. Only those of keep-alive have an effect. */
final class Options {
    private final Map<SocketOption<?>, Object> values = new HashMap<>();

    static Set<SocketOption<?>> supported() {
        return Set.of(
                StandardSocketOptions.SO_KEEPALIVE,
                StandardSocketOptions.SO_REUSEADDR,
                StandardSocketOptions.TCP_NODELAY,
                ExtendedSocketOptions.TCP_KEEPIDLE,
                ExtendedSocketOptions.TCP_KEEPINTERVAL,
                ExtendedSocketOptions.TCP_KEEPCOUNT);
    }

    <T> void set(SocketOption<T> option, T value) {
        values.put(option, value);
    }

    <T> @Nullable T get(SocketOption<T> option) {
        return option.type().cast(values.get(option));
    }

    /** After how long a connection with an unreachable peer fails; 0 if it does not. */
    long deadPeerNanos() {
        return values.get(ExtendedSocketOptions.TCP_KEEPIDLE) instanceof Integer idle
                        && values.get(ExtendedSocketOptions.TCP_KEEPINTERVAL) instanceof Integer interval
                        && values.get(ExtendedSocketOptions.TCP_KEEPCOUNT) instanceof Integer count
                ? TimeUnit.SECONDS.toNanos(idle + (long) interval * count)
                : 0;
    }
}
