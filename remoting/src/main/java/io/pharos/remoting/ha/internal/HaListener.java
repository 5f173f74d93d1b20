package io.pharos.remoting.ha.internal;

import io.pharos.remoting.BindFailed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts classic HA connections, and serves each on a thread of its own. */
public final class HaListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HaListener.class);
    private static final int MAX_CONNECTIONS = 64;
    private static final Duration ACCEPT_RETRY = Duration.ofMillis(100);

    private final ServerSocket server;
    private final Set<HaSocket> open = ConcurrentHashMap.newKeySet();

    /** Binds the port. */
    public HaListener(String address, int port) throws IOException {
        server = new ServerSocket();
        try {
            server.setReuseAddress(true);
            server.bind(new InetSocketAddress(address, port));
        } catch (IOException failure) {
            server.close();
            throw new BindFailed(address, port, new BindFailed.Setting("bindAddress", "haListenPort", ""), failure);
        }
    }

    /**
     * Starts to accept.
     *
     * @param handler blocks while it serves a connection, which is closed afterwards
     */
    public void start(Duration readTimeout, Consumer<HaSocket> handler) {
        spawn("ha-accept", () -> {
            while (!server.isClosed()) {
                try {
                    serve(new HaSocket(server.accept(), readTimeout), handler);
                } catch (IOException failure) {
                    LOG.debug("HA connection not accepted", failure);
                    LockSupport.parkNanos(ACCEPT_RETRY.toNanos());
                }
            }
        });
    }

    private void serve(HaSocket socket, Consumer<HaSocket> handler) {
        open.add(socket);
        if (open.size() > MAX_CONNECTIONS || server.isClosed()) {
            open.remove(socket);
            socket.close();
            return;
        }
        spawn("ha-read", () -> {
            try (socket) {
                handler.accept(socket);
            } finally {
                open.remove(socket);
            }
        });
    }

    /** Runs a task on a new daemon thread. */
    public static Thread spawn(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException failure) {
            LOG.debug("HA port not closed", failure);
        }
        open.forEach(HaSocket::close);
    }
}
