package io.pharos.bench.replication;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Stands before a broker's port, and delays the connections that come from the processes of the other region. All processes
 * share one address, so it finds a connection's process in {@code /proc}.
 */
final class RegionRelay implements AutoCloseable {
    private static final int CHUNK_BYTES = 256 * 1024;

    /** Bounds the bytes in flight, as a TCP window of 16 MiB would. */
    private static final int MAX_BYTES = 16 << 20;

    private static final int LOCAL_ADDRESS = 1;
    private static final int INODE = 9;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final long delayNanos;
    private final Supplier<List<Long>> farProcesses;

    @SuppressWarnings("ArrayRecordComponent") // A chunk is never compared.
    private record Chunk(byte[] bytes, long dueNanos) {}

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    RegionRelay(Duration roundTrip, Supplier<List<Long>> farProcesses) throws IOException {
        delayNanos = roundTrip.toNanos() / 2;
        this.farProcesses = farProcesses;
    }

    int port() {
        return listener.getLocalPort();
    }

    void forwardTo(int port) {
        spawn(() -> {
            while (!listener.isClosed()) {
                Socket caller = listener.accept();
                spawn(() -> connect(caller, port), caller);
            }
        });
    }

    private void connect(Socket caller, int port) throws IOException {
        boolean isFar = comesFromAfar(caller.getPort());
        Socket broker = new Socket(InetAddress.getLoopbackAddress(), port);
        caller.setTcpNoDelay(true);
        broker.setTcpNoDelay(true);
        spawn(() -> copy(broker, caller, isFar), caller, broker);
        try (broker) {
            copy(caller, broker, isFar);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private void copy(Socket from, Socket to, boolean isFar) throws IOException, InterruptedException {
        BlockingQueue<Chunk> inFlight = new LinkedBlockingQueue<>();
        Semaphore window = new Semaphore(MAX_BYTES);
        if (isFar) {
            spawn(() -> deliver(inFlight, window, to), from, to);
        }
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            for (int read = from.getInputStream().read(buffer);
                    read >= 0;
                    read = from.getInputStream().read(buffer)) {
                if (isFar) {
                    window.acquire(read);
                    inFlight.add(new Chunk(Arrays.copyOf(buffer, read), System.nanoTime() + delayNanos));
                } else {
                    to.getOutputStream().write(buffer, 0, read);
                }
            }
        } finally {
            inFlight.add(new Chunk(new byte[0], 0));
        }
    }

    private static void deliver(BlockingQueue<Chunk> inFlight, Semaphore window, Socket to)
            throws IOException, InterruptedException {
        for (Chunk chunk = inFlight.take(); chunk.bytes.length > 0; chunk = inFlight.take()) {
            TimeUnit.NANOSECONDS.sleep(chunk.dueNanos - System.nanoTime());
            to.getOutputStream().write(chunk.bytes);
            window.release(chunk.bytes.length);
        }
    }

    private boolean comesFromAfar(int port) throws IOException {
        Set<String> sockets = new HashSet<>();
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            for (String line : Files.exists(Path.of(table)) ? Files.readAllLines(Path.of(table)) : List.<String>of()) {
                String[] fields = line.strip().split("\\s+", -1);
                if (fields[LOCAL_ADDRESS].endsWith(":%04X".formatted(port))) {
                    sockets.add("socket:[" + fields[INODE] + "]");
                }
            }
        }
        return farProcesses.get().stream().anyMatch(pid -> owns(pid, sockets));
    }

    private static boolean owns(long pid, Set<String> sockets) {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return descriptors.anyMatch(descriptor -> sockets.contains(targetOf(descriptor)));
        } catch (IOException ended) {
            return false;
        }
    }

    private static String targetOf(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closed) {
            return "";
        }
    }

    /** Runs work on a thread of its own, and closes sockets when it ends. */
    private static void spawn(Work work, Socket... sockets) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException | InterruptedException ended) {
                        // The broker at one end has closed the connection, or was killed.
                    } finally {
                        Stream.of(sockets).forEach(RegionRelay::closeQuietly);
                    }
                },
                "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException closed) {
            // Nothing is left to release.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
