package io.pharos.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.TestCertificate;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hc.core5.ssl.SSLContexts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final ManualClock clock = new ManualClock();
    private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
    private final AtomicInteger requests = new AtomicInteger();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private int start(HttpServer server, HttpHandler handler) {
        server.createContext("/", exchange -> {
            requests.incrementAndGet();
            handler.handle(exchange);
        });
        server.start();
        opened.add(() -> server.stop(0));
        return server.getAddress().getPort();
    }

    private Endpoint endpoint(String url, Certificate... authorities) {
        Endpoint endpoint = new Endpoint(Targets.of(url, authorities), clock);
        opened.add(0, endpoint);
        return endpoint;
    }

    private Endpoint serve(HttpHandler handler) throws IOException {
        return endpoint(
                "http://127.0.0.1:" + start(HttpServer.create(ANY_PORT, 0), handler) + "/hook/a-token-in-the-path");
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        exchange.getRequestBody().readAllBytes();
        exchange.sendResponseHeaders(status, text.isEmpty() ? -1 : text.getBytes(UTF_8).length);
        exchange.getResponseBody().write(text.getBytes(UTF_8));
        exchange.close();
    }

    private static Outcome post(Endpoint endpoint) {
        return endpoint.post(new byte[1], headers -> {});
    }

    /** Lets the timeout pass once the server has the request. */
    private Outcome postUntilTimeout(Endpoint endpoint, int bytes) {
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(
                () -> endpoint.post(new byte[bytes], headers -> {}), task -> new Thread(task).start());
        await().until(() -> requests.get() == 1);
        endpoint.abortOverdue();
        assertThat(outcome).isNotDone();
        clock.advance(Duration.ofMinutes(5));
        endpoint.abortOverdue();
        return outcome.join();
    }

    @ParameterizedTest
    @CsvSource({
        "200,DELIVERED",
        "204,DELIVERED",
        "400,REJECTED",
        "401,REJECTED",
        "500,REJECTED",
        "429,THROTTLED",
        "502,UNAVAILABLE",
        "503,UNAVAILABLE",
        "504,UNAVAILABLE"
    })
    void statusDecidesAndTheConnectionIsUsedAgain(int status, Outcome.Kind kind) throws IOException {
        Set<InetSocketAddress> peers = ConcurrentHashMap.newKeySet();
        Endpoint endpoint = serve(exchange -> {
            peers.add(exchange.getRemoteAddress());
            respond(exchange, status, status == 204 ? "" : "text");
        });

        assertThat(List.of(post(endpoint), post(endpoint))).allMatch(outcome -> outcome.kind() == kind);
        assertThat(requests).hasValue(2);
        assertThat(peers).hasSize(1);
    }

    @Test
    void redirectIsNotFollowed() throws IOException {
        Endpoint endpoint = serve(exchange -> {
            exchange.getResponseHeaders().add("Location", "/other");
            respond(exchange, 307, "");
        });

        assertThat(post(endpoint).cause()).isEqualTo("HTTP 307: redirects are not followed; correct the URL");
        assertThat(requests).hasValue(1);
    }

    @Test
    void causeIsOneShortLineWithoutTokens() throws IOException {
        Endpoint endpoint = serve(exchange -> respond(
                exchange, 404, "no " + exchange.getRequestURI() + "\r\n\033" + Targets.TOKEN + "x".repeat(9_000)));

        assertThat(post(endpoint).cause())
                .startsWith("HTTP 404: no /hook/*** ***xxx")
                .hasSizeLessThan(220);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"7|PT7S", "999999999999|PT1H", "Thu, 01 Jan 1970 00:02:00 GMT|PT2M", "soon|", "-1|"})
    void retryAfterIsSecondsOrADate(String header, Duration expected) throws IOException {
        clock.jumpWallTo(0);
        Endpoint endpoint = serve(exchange -> {
            exchange.getResponseHeaders().add("Retry-After", header);
            respond(exchange, 429, "");
        });

        assertThat(post(endpoint).retryAfter()).isEqualTo(expected);
    }

    @Test
    void endlessResponseIsCutOffAndItsStatusCounts() throws IOException {
        Endpoint endpoint = serve(exchange -> {
            exchange.sendResponseHeaders(requests.get() == 1 ? 200 : 500, 0);
            while (true) {
                exchange.getResponseBody().write("more".repeat(1_000).getBytes(UTF_8));
            }
        });

        assertThat(post(endpoint)).isEqualTo(Outcome.DELIVERED);
        assertThat(post(endpoint).cause()).startsWith("HTTP 500: moremore");
    }

    /** The larger body fills the sockets' buffers, and blocks the write. */
    @ParameterizedTest
    @ValueSource(ints = {1, 32 << 20})
    void requestThatHangsEndsAtItsTimeout(int bytes) throws IOException {
        Outcome outcome = postUntilTimeout(serve(exchange -> {}), bytes);

        assertThat(outcome)
                .isEqualTo(new Outcome(Outcome.Kind.UNAVAILABLE, "no response: timed out after 300000 ms", null));
    }

    @Test
    void closedPortIsUnreachable() {
        assertThat(post(endpoint("http://127.0.0.1:" + TestPorts.reserve())).kind())
                .isEqualTo(Outcome.Kind.UNREACHABLE);
    }

    @Test
    void httpsNeedsATrustedCertificateAndItsBlockedWriteEndsToo(@TempDir Path directory) throws Exception {
        TestCertificate identity = TestCertificate.create(directory, "localhost");
        Certificate certificate;
        try (InputStream in = Files.newInputStream(identity.certificate())) {
            certificate = CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
        KeyStore keys = KeyStore.getInstance("JKS");
        keys.load(null, null);
        keys.setKeyEntry("server", identity.pair().getPrivate(), new char[0], new Certificate[] {certificate});
        HttpsServer server = HttpsServer.create(ANY_PORT, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(
                SSLContexts.custom().loadKeyMaterial(keys, new char[0]).build()));
        String url = "https://localhost:"
                + start(server, exchange -> {
                    if (requests.get() > 1) {
                        respond(exchange, 204, "");
                    }
                });

        assertThat(post(endpoint(url)).kind()).isEqualTo(Outcome.Kind.UNREACHABLE);
        assertThat(postUntilTimeout(endpoint(url, certificate), 32 << 20).kind())
                .isEqualTo(Outcome.Kind.UNAVAILABLE);
        assertThat(post(endpoint(url, certificate))).isEqualTo(Outcome.DELIVERED);
    }
}
