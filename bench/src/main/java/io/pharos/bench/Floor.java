package io.pharos.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The least that a broker must do: a process that reads a socket and appends what it reads to a file. */
public final class Floor {
    /** What Apache RocketMQ's record format adds to a body, with a short topic name and a unique key. */
    private static final int RECORD_OVERHEAD_BYTES = 144;

    private static final int CHUNK_BYTES = 256 << 10;

    private Floor() {}

    /** Takes a port to connect to, and a file. Responds with one byte when the stream has ended. */
    public static void main(String[] arguments) throws IOException {
        InetSocketAddress source =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
        try (SocketChannel socket = SocketChannel.open(source);
                FileChannel file = FileChannel.open(Path.of(arguments[1]), StandardOpenOption.WRITE)) {
            ByteBuffer buffer = ByteBuffer.allocateDirect(CHUNK_BYTES);
            while (socket.read(buffer.clear()) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    file.write(buffer);
                }
            }
            socket.write(ByteBuffer.allocate(1));
        }
    }

    /** Streams the bytes that a broker would store for some messages, and returns the messages per second. */
    static double rate(int messages, int bodyBytes) throws IOException {
        Path file = Files.createTempFile("bench-floor-", "");
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            Process process = new ProcessBuilder(
                            ClientBenchmark.JAVA,
                            "-cp",
                            System.getProperty("java.class.path"),
                            Floor.class.getName(),
                            Integer.toString(server.socket().getLocalPort()),
                            file.toString())
                    .inheritIO()
                    .start();
            try (SocketChannel socket = server.accept()) {
                ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
                long start = System.nanoTime();
                for (long left = (long) messages * (bodyBytes + RECORD_OVERHEAD_BYTES); left > 0; ) {
                    left -= socket.write(chunk.clear().limit((int) Math.min(CHUNK_BYTES, left)));
                }
                if (socket.shutdownOutput().read(chunk.clear()) != 1) {
                    throw new IOException("the floor's process failed");
                }
                return messages * 1e9 / (System.nanoTime() - start);
            } finally {
                process.onExit().join();
            }
        } finally {
            Files.delete(file);
        }
    }
}
