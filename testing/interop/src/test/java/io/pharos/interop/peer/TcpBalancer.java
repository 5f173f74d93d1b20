package io.pharos.interop.peer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A layer 4 load balancer on loopback. It forwards each connection to the next port that accepts it. */
public final class TcpBalancer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TcpBalancer.class);

    private final ServerSocket listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger turn = new AtomicInteger();
    private final Supplier<List<Integer>> ports;

    /** Starts to accept connections. {@code ports} is asked for each of them. */
    public TcpBalancer(Supplier<List<Integer>> ports) throws IOException {
        this.ports = ports;
        threads.execute(this::accept);
    }

    public String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                threads.execute(() -> forward(client));
            }
        } catch (IOException closed) {
            LOG.debug("balancer closed", closed);
        }
    }

    private void forward(Socket client) {
        try (client;
                Socket server = connect()) {
            threads.execute(() -> copy(client, server));
            copy(server, client);
        } catch (IOException failure) {
            LOG.debug("connection not forwarded", failure);
        }
    }

    private Socket connect() throws IOException {
        List<Integer> candidates = ports.get();
        int first = turn.getAndIncrement();
        for (int i = 0; i < candidates.size(); i++) {
            try {
                return new Socket(InetAddress.getLoopbackAddress(), candidates.get((first + i) % candidates.size()));
            } catch (IOException down) {
                LOG.debug("server is down", down);
            }
        }
        throw new IOException("none of the ports " + candidates + " accepts connections");
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            LOG.debug("forwarded connection closed", closed);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }
}
