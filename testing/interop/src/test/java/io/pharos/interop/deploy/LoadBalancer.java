package io.pharos.interop.deploy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Service on loopback: forwards each connection to a random pod that is ready and not terminating. */
final class LoadBalancer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LoadBalancer.class);

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Kubelet kubelet;
    private final Node service;

    LoadBalancer(Kubelet kubelet, Node service) throws IOException {
        this.kubelet = kubelet;
        this.service = service;
    }

    /** Starts to accept connections, and returns the address. */
    String start() {
        threads.execute(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    threads.execute(() -> forward(client));
                }
            } catch (IOException closed) {
                LOG.debug("load balancer closed", closed);
            }
        });
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void forward(Socket client) {
        List<Pod> pods = new ArrayList<>(kubelet.pods(service.map("spec.selector")));
        Collections.shuffle(pods);
        try (client;
                Socket server = new Socket()) {
            Pod pod = pods.stream()
                    .filter(one -> !one.terminating && one.passes("readinessProbe"))
                    .findFirst()
                    .orElseThrow(() -> new IOException("no pod is ready"));
            server.connect(new InetSocketAddress(pod.address, pod.port(service.text("spec.ports.0.targetPort"))));
            threads.execute(() -> copy(client, server));
            copy(server, client);
        } catch (IOException failure) {
            LOG.info("connection not forwarded", failure);
        }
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
