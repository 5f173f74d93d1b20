package io.pharos.simulation.internal.network;

import io.pharos.simulation.internal.runtime.Simulator;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Queue;

/** One direction of a connection. Its packets arrive in order, and wait while the link is cut. */
final class Wire {
    private static final long MAX_RETRANSMISSION_NANOS = 1_000_000_000;

    private final Network network = Network.get();
    private final InetAddress from;
    private final InetAddress to;
    private final Queue<Packet> packets = new ArrayDeque<>();

    private record Packet(long dueNanos, Runnable arrival) {}

    Wire(InetAddress from, InetAddress to) {
        this.from = from;
        this.to = to;
    }

    void send(Runnable arrival) {
        long latency = network.latencyNanos(from, to);
        packets.add(new Packet(Simulator.get().nanos() + latency, arrival));
        if (packets.size() == 1) {
            deliverAfter(latency);
        }
    }

    void retransmit() {
        deliverAfter(Simulator.get().random().nextLong(MAX_RETRANSMISSION_NANOS));
    }

    private void deliverAfter(long delayNanos) {
        var unused = Simulator.get().schedule(delayNanos, this::deliver);
    }

    private void deliver() {
        if (network.cutSince(from, to) != null) {
            network.stall(this);
            return;
        }
        long now = Simulator.get().nanos();
        while (!packets.isEmpty() && packets.element().dueNanos() <= now) {
            // The packet stays queued meanwhile, so that a send during its arrival starts no second delivery.
            packets.element().arrival().run();
            packets.remove();
        }
        if (!packets.isEmpty()) {
            deliverAfter(packets.element().dueNanos() - now);
        }
    }
}
