package io.pharos.broker;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Forwards a loopback port like a NAT gateway, and can stall like a cut network. */
final class PortMapper implements AutoCloseable {
    static final String GATEWAY = "127.0.0.9";

    private final ServerSocket listener;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Boolean> open = CompletableFuture.completedFuture(true);

    /** Forwards to a port of 127.0.0.1, where connections arrive from {@code source}. */
    PortMapper(String host, int port, int target, String source) throws IOException {
        listener = new ServerSocket(port, 50, InetAddress.getByName(host));
        spawn(() -> {
            while (!listener.isClosed()) {
                try {
                    forward(listener.accept(), target, source);
                } catch (IOException closed) {
                    // The loop ends with the listener.
                }
            }
        });
    }

    private void forward(Socket outer, int target, String source) throws IOException {
        sockets.add(outer);
        try {
            Socket inner = new Socket("127.0.0.1", target, InetAddress.getByName(source), 0);
            sockets.add(inner);
            spawn(() -> copy(outer, inner));
            spawn(() -> copy(inner, outer));
        } catch (IOException refused) {
            outer.close();
        }
    }

    private void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16_384];
            for (int count; (count = from.getInputStream().read(buffer)) >= 0 && open.join(); ) {
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException closed) {
            // Both sockets are closed.
        }
    }

    private static void spawn(Runnable task) {
        Thread thread = new Thread(task, "port-mapper");
        thread.setDaemon(true);
        thread.start();
    }

    int port() {
        return listener.getLocalPort();
    }

    void stall() {
        open = new CompletableFuture<>();
    }

    /** Ends a stall. Without {@code deliver}, connections with waiting bytes are closed instead. */
    void resume(boolean deliver) {
        CompletableFuture<Boolean> stalled = open;
        open = CompletableFuture.completedFuture(true);
        stalled.complete(deliver);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        open.complete(false);
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
