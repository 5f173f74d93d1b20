package io.pharos.simulation.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.pharos.simulation.cluster.Site;
import io.pharos.simulation.internal.runtime.SimulatedProcess;
import io.pharos.simulation.internal.runtime.Simulator;
import io.pharos.simulation.scenario.Names;
import io.pharos.testcluster.ServerNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Calls the HTTP API as a load balancer would: it stays with a broker until a call fails there. A secret in plain text is accepted
 * only from loopback, so each connection is made on the broker's machine, as by a proxy that ends TLS there.
 */
final class HttpCalls {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LOGIN = Base64.getEncoder()
            .encodeToString((Names.APPLICATION_USER + ":" + Names.APPLICATION_USER + "-secret").getBytes(UTF_8));
    private static final long TIMEOUT_MILLIS = 12_000;

    private final Client client;
    private int next = ThreadLocalRandom.current().nextInt(100);

    record Response(int status, JsonNode body) {}

    HttpCalls(Client client) {
        this.client = client;
    }

    /** Tries each broker once, until one responds with another status than 503. */
    Response post(String path, Object body) throws IOException {
        List<ServerNode<?>> brokers = client.site.servers().stream()
                .filter(node -> Site.groupOf(node) != null)
                .toList();
        IOException last = null;
        int first = next;
        for (int attempt = 0; attempt < brokers.size(); attempt++) {
            next = first + attempt;
            try {
                Response response = post(brokers.get(next % brokers.size()), path, JSON.writeValueAsString(body));
                if (response.status() != 503) {
                    return response;
                }
                last = new IOException(response.body().path("detail").asText());
            } catch (CompletionException failure) {
                last = new IOException(failure.getCause());
            }
        }
        throw last;
    }

    private static Response post(ServerNode<?> broker, String path, String body) {
        SimulatedProcess proxy = new SimulatedProcess(Site.host(broker).machine(), "proxy");
        Simulator.get().currentProcess().own(proxy::kill, () -> !proxy.isKilled());
        String request = String.join(
                "\r\n",
                "POST /v1/" + path + " HTTP/1.1",
                "Host: localhost",
                "Authorization: Basic " + LOGIN,
                "Content-Length: " + body.length(),
                "Connection: close",
                "",
                body);
        try {
            return proxy.submit("main", () -> parse(exchange(request))).join();
        } finally {
            proxy.kill();
        }
    }

    private static Response parse(String response) throws IOException {
        String[] parts = response.split("\r\n\r\n", 2);
        if (parts.length < 2) {
            throw new IOException("the connection was closed without a response");
        }
        return new Response(Integer.parseInt(parts[0].split(" ", 3)[1]), JSON.readTree(parts[1]));
    }

    /** The simulated network has no blocking channels, and the JDK's HTTP client has a real thread. */
    private static String exchange(String request) throws IOException {
        try (Selector selector = Selector.open();
                SocketChannel channel = SocketChannel.open()) {
            channel.configureBlocking(false);
            SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT);
            channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), Site.HTTP_PORT));
            while (!channel.finishConnect()) {
                await(selector);
            }
            channel.write(UTF_8.encode(request));
            key.interestOps(SelectionKey.OP_READ);
            ByteBuffer response = ByteBuffer.allocate(16 * 1024);
            while (channel.read(response) >= 0) {
                await(selector);
            }
            return UTF_8.decode(response.flip()).toString();
        }
    }

    private static void await(Selector selector) throws IOException {
        selector.selectedKeys().clear();
        if (selector.select(TIMEOUT_MILLIS) == 0) {
            throw new SocketTimeoutException("no response");
        }
    }
}
