package io.pharos.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;

/** Forwards one request for each connection. Each request first fails in every way that a worker must survive. */
final class FlakyBalancer implements AutoCloseable {
    private static final List<String> FAILURES = List.of(
            "",
            response(429, "{\"status\":429,\"code\":\"too_many_requests\"}"),
            response(503, "{\"status\":503,\"code\":\"unavailable\"}"),
            response(502, "<html>Bad Gateway</html>"),
            response(504, "<html>Gateway Timeout</html>"));

    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final int brokerPort;

    FlakyBalancer(int brokerPort) throws IOException {
        this.brokerPort = brokerPort;
        new Thread(this::serve, "flaky-balancer").start();
    }

    private static String response(int status, String body) {
        return "HTTP/1.1 " + status + " Failed\r\nRetry-After: 1\r\nContent-Length: " + body.length() + "\r\n\r\n"
                + body;
    }

    int port() {
        return listener.getLocalPort();
    }

    private void serve() {
        for (int attempt = 0; !listener.isClosed(); attempt = (attempt + 1) % (FAILURES.size() + 2)) {
            try (RawClient client = new RawClient(listener.accept())) {
                client.socket()
                        .getOutputStream()
                        .write(respond(client.read(), attempt).getBytes(UTF_8));
            } catch (IOException failure) {
                if (!listener.isClosed()) {
                    throw new UncheckedIOException(failure);
                }
            }
        }
    }

    private String respond(String request, int attempt) throws IOException {
        if (attempt < FAILURES.size()) {
            return FAILURES.get(attempt);
        }
        boolean isTruncated = attempt == FAILURES.size();
        if (isTruncated && request.contains("/receive ")) {
            // Its messages would stay invisible.
            return "";
        }
        String response = RawClient.exchange(brokerPort, request);
        if (!isTruncated && request.contains("/ack ")) {
            // As if the retries had outlasted the invisible time.
            return response(409, "{\"status\":409,\"code\":\"receipt_expired\"}");
        }
        return isTruncated && response.startsWith("HTTP/1.1 200")
                ? response.substring(0, response.length() - 2)
                : response;
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
