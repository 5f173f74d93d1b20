package io.pharos.interop.deploy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Stands in for cluster DNS. Like CoreDNS with kubeadm's settings, it caches addresses and missing names for 30 s. */
final class ClusterDns implements AutoCloseable {
    private static final Duration CACHE = Duration.ofSeconds(30);
    private static final int HEADER_BYTES = 12;
    private static final short TYPE_A = 1;
    private static final int RESPONSE = 0x8580;
    private static final int NO_SUCH_NAME = 3;

    private final DatagramSocket socket;
    private final Map<String, Cached> cache = new HashMap<>();
    private volatile Map<String, List<String>> records = Map.of();

    private record Cached(List<String> addresses, long sinceNanos) {}

    ClusterDns(String address) throws IOException {
        socket = new DatagramSocket(new InetSocketAddress(address, 53));
        Thread thread = new Thread(this::serve, "cluster-dns");
        thread.setDaemon(true);
        thread.start();
    }

    /** Replaces all records, which map names to IPv4 addresses. */
    void publish(Map<String, List<String>> next) {
        records = next;
    }

    private void serve() {
        while (!socket.isClosed()) {
            DatagramPacket packet = new DatagramPacket(new byte[512], 512);
            try {
                socket.receive(packet);
                packet.setLength(respond(ByteBuffer.wrap(packet.getData())));
                socket.send(packet);
            } catch (IOException ignored) {
                // The socket is closed, or the pod is gone.
            }
        }
    }

    /** Turns a query into its response, and returns the length. */
    private int respond(ByteBuffer message) throws IOException {
        message.position(HEADER_BYTES);
        StringJoiner name = new StringJoiner(".");
        for (int length = message.get(); length > 0; length = message.get()) {
            byte[] label = new byte[length];
            message.get(label);
            name.add(new String(label, US_ASCII));
        }
        short type = message.getShort();
        short internet = message.getShort();
        List<String> addresses = lookUp(name.toString());
        List<String> answers = type == TYPE_A ? addresses : List.of();
        message.putShort(2, (short) (RESPONSE | (addresses.isEmpty() ? NO_SUCH_NAME : 0)))
                .putShort(6, (short) answers.size())
                .putInt(8, 0);
        for (String address : answers) {
            message.putShort((short) (0xC000 | HEADER_BYTES)).putShort(TYPE_A).putShort(internet);
            message.putInt((int) CACHE.toSeconds()).putShort((short) 4);
            message.put(InetAddress.getByName(address).getAddress());
        }
        return message.position();
    }

    private List<String> lookUp(String name) {
        long now = System.nanoTime();
        return cache.compute(
                        name,
                        (same, known) -> known != null && now - known.sinceNanos < CACHE.toNanos()
                                ? known
                                : new Cached(records.getOrDefault(name, List.of()), now))
                .addresses;
    }

    @Override
    public void close() {
        socket.close();
    }
}
