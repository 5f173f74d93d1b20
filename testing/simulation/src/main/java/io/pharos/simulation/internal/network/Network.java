package io.pharos.simulation.internal.network;

import io.pharos.simulation.internal.runtime.Machine;
import io.pharos.simulation.internal.runtime.Simulator;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The links between the simulated machines, and their faults. No byte reaches a real socket. */
public final class Network {
    private static final Network INSTANCE = new Network();
    private static final int FIRST_EPHEMERAL_PORT = 32_768;
    private static final int EPHEMERAL_PORTS = 28_000;
    private static final long MIN_LATENCY_NANOS = 50_000;
    private static final long MAX_LATENCY_NANOS = 500_000;

    private final Map<InetSocketAddress, ListeningChannel> listeners = new HashMap<>();
    private final Set<TcpChannel> connections = new LinkedHashSet<>();
    private final Map<Set<InetAddress>, Long> cutSinceNanos = new HashMap<>();
    private final Map<InetAddress, Long> extraLatencyNanos = new HashMap<>();
    private final List<Wire> stalled = new ArrayList<>();
    private int ports;

    private Network() {}

    /** The network of this JVM's simulator. */
    public static Network get() {
        return INSTANCE;
    }

    /** Drops all packets between two machines. As in TCP, the data arrives after {@link #heal}, or the connection fails. */
    public void cut(Machine one, Machine other) {
        if (!one.address().equals(other.address())) {
            cutSinceNanos.putIfAbsent(
                    Set.of(one.address(), other.address()), Simulator.get().nanos());
            List.copyOf(connections).forEach(TcpChannel::watchKeepAlive);
        }
    }

    /** Adds a random delay of up to the given time to each packet from or to a machine. */
    public void slowDown(Machine machine, Duration maxDelay) {
        extraLatencyNanos.put(machine.address(), maxDelay.toNanos());
    }

    /** Resets all connections of a machine, as a restarted firewall would. */
    public void reset(Machine machine) {
        for (TcpChannel channel : List.copyOf(connections)) {
            if (channel.touches(machine.address())) {
                channel.fail("Connection reset");
            }
        }
    }

    /** Ends all cuts and delays that concern a machine. */
    public void heal(Machine machine) {
        cutSinceNanos.keySet().removeIf(pair -> pair.contains(machine.address()));
        extraLatencyNanos.remove(machine.address());
        retransmit();
    }

    /** Removes all listeners, connections and link faults. */
    public void clear() {
        listeners.clear();
        connections.clear();
        cutSinceNanos.clear();
        extraLatencyNanos.clear();
        stalled.clear();
        ports = 0;
    }

    private void retransmit() {
        List<Wire> waiting = List.copyOf(stalled);
        stalled.clear();
        waiting.forEach(Wire::retransmit);
    }

    /** When the link was cut; null while it works. */
    @Nullable
    Long cutSince(InetAddress from, InetAddress to) {
        return cutSinceNanos.isEmpty() || from.equals(to) ? null : cutSinceNanos.get(Set.of(from, to));
    }

    void stall(Wire wire) {
        stalled.add(wire);
    }

    long latencyNanos(InetAddress from, InetAddress to) {
        long extra = extraLatencyNanos.isEmpty()
                ? 0
                : Math.max(extraLatencyNanos.getOrDefault(from, 0L), extraLatencyNanos.getOrDefault(to, 0L));
        return Simulator.get().random().nextLong(MIN_LATENCY_NANOS, MAX_LATENCY_NANOS + extra);
    }

    int ephemeralPort() {
        ports = (ports + 1) % EPHEMERAL_PORTS;
        return FIRST_EPHEMERAL_PORT + ports;
    }

    void listen(InetSocketAddress address, ListeningChannel channel) throws BindException {
        if (listeners.putIfAbsent(address, channel) != null) {
            throw new BindException("Address already in use");
        }
    }

    void stopListening(InetSocketAddress address, ListeningChannel channel) {
        listeners.remove(address, channel);
    }

    @Nullable
    ListeningChannel listener(InetSocketAddress address) {
        return listeners.get(address);
    }

    void opened(TcpChannel channel) {
        connections.add(channel);
    }

    void closed(TcpChannel channel) {
        connections.remove(channel);
    }
}
