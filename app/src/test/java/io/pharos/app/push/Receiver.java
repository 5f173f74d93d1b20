package io.pharos.app.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An endpoint that records its requests. */
final class Receiver implements AutoCloseable {
    static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

    /** In the order of their arrival. */
    final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    private final Queue<Request> accepted = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    record Request(String body, Headers headers, HttpExchange exchange) {
        int attempt() {
            return Integer.parseInt(headers.getFirst("Pharos-Attempt"));
        }
    }

    interface Handler {
        int statusOf(Request request) throws IOException, InterruptedException;
    }

    Receiver(Handler handler) throws IOException {
        this(0, handler);
    }

    Receiver(int port, Handler handler) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                Request request = new Request(body, exchange.getRequestHeaders(), exchange);
                requests.add(request);
                int status = handler.statusOf(request);
                if (status / 100 == 2) {
                    accepted.add(request);
                }
                exchange.sendResponseHeaders(status, -1);
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/hook";
    }

    List<Request> accepted() {
        return List.copyOf(accepted);
    }

    /** The accepted bodies in the order of their first acceptance. */
    List<String> bodies() {
        return accepted.stream().map(Request::body).distinct().toList();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
