package io.pharos.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Ports for servers that cannot bind port 0, without a race between picking and binding.
 *
 * <p>They lie below the ephemeral range, so no outgoing connection takes one. They come in blocks of four: a broker's
 * VIP port, a marker, its port and its HA port. This JVM listens on the marker until the test class ends, which keeps other tests,
 * in any process, out of the block. The port 10,000 higher, the default for metrics, is reserved with it.
 */
public final class TestPorts {
    private static final int LOWEST = 12_000;
    private static final int BLOCK = 4;
    private static final int BLOCKS = 1_900;
    private static final int METRICS_DISTANCE = 10_000;
    private static final int ATTEMPTS = 1_000;
    private static final Queue<ServerSocket> MARKERS = new ConcurrentLinkedQueue<>();

    private TestPorts() {}

    /** A free port that stays reserved for this test class, over server restarts too. */
    public static int reserve() {
        IOException last = new IOException("no attempt");
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int port = LOWEST + BLOCK * ThreadLocalRandom.current().nextInt(BLOCKS) + 2;
            try {
                MARKERS.add(listen(port - 1));
                for (int needed : List.of(port - 2, port, port + 1, port + METRICS_DISTANCE)) {
                    listen(needed).close();
                }
                return port;
            } catch (IOException taken) {
                last = taken;
            }
        }
        throw new UncheckedIOException("no free block of ports from " + LOWEST, last);
    }

    static int reservations() {
        return MARKERS.size();
    }

    /** Ends all reservations of this JVM. A class that starts thousands of servers calls it once they have all stopped. */
    public static void releaseAll() {
        for (ServerSocket marker = MARKERS.poll(); marker != null; marker = MARKERS.poll()) {
            try {
                marker.close();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot release a port", e);
            }
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
