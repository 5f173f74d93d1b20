package io.pharos.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import io.pharos.store.object.S3Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The S3 backend against a local server that misbehaves. */
class S3FaultsTest {
    private volatile HttpHandler handler;
    private HttpServer server;
    private ObjectStore store;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> handler.handle(exchange));
        server.start();
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        store = ObjectStores.open("s3://bucket/prefix", S3Settings.of(endpoint, "the-access-key", "the-secret-key"));
    }

    @AfterEach
    void stop() {
        store.close();
        server.stop(0);
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    @Test
    void aWrongClockIsNamedWithoutTheServicesText() {
        handler = exchange -> respond(
                exchange, 403, "<Error><Code>RequestTimeTooSkewed</Code><Message>the-access-key</Message></Error>");

        assertThatThrownBy(() -> store.get("key"))
                .hasMessageContaining("synchronize them with NTP")
                .hasMessageNotContaining("the-access-key")
                .hasNoCause();
    }

    @Test
    void aRefusalThatIsNotAboutCredentialsNamesItsCause() {
        Map.of("PathStyleDomainForbidden", "tieredS3VirtualHosted=true", "InvalidObjectState", "is archived")
                .forEach((code, cause) -> {
                    handler = exchange -> respond(exchange, 403, "<Error><Code>" + code + "</Code></Error>");
                    assertThatThrownBy(() -> store.get("key")).hasMessageContaining(cause);
                });
    }

    @Test
    void aLargeFileIsUploadedInPartsAndAFailedUploadIsAborted(@TempDir Path directory) throws IOException {
        List<String> requests = new CopyOnWriteArrayList<>();
        handler = exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.add((exchange.getRequestMethod() + " " + body).strip());
            respond(
                    exchange,
                    body.equals("89") ? 400 : 200,
                    "<InitiateMultipartUploadResult><UploadId>id</UploadId></InitiateMultipartUploadResult>");
        };
        Path file = Files.writeString(directory.resolve("file"), "0123456789");
        S3Settings settings =
                S3Settings.of("http://127.0.0.1:" + server.getAddress().getPort(), "access", "secret");
        try (ObjectStore small = S3ObjectStore.open("bucket", "", settings, 4)) {
            assertThatThrownBy(() -> small.put("key", file)).hasMessageContaining("HTTP 400");
        }
        assertThat(requests).containsExactly("POST", "PUT 0123", "PUT 4567", "PUT 89", "DELETE");
    }

    @Test
    void anIgnoredRangeIsAnError() {
        handler = exchange -> respond(exchange, 200, "0123456789");

        assertThatThrownBy(() -> store.get("key", 2, 3)).hasMessageContaining("not the requested range");
    }

    @Test
    void aProxysNotFoundIsNotAMissingObject() {
        handler = exchange -> respond(exchange, 404, "<html>Not found</html>");

        assertThatThrownBy(() -> store.get("key")).isExactlyInstanceOf(IOException.class);
    }

    @Test
    void uploadsHaveContentMd5AndNoTrailingChecksum() throws IOException {
        List<String> headers = new CopyOnWriteArrayList<>();
        handler = exchange -> {
            exchange.getRequestHeaders().keySet().forEach(name -> headers.add(name.toLowerCase(Locale.ROOT)));
            respond(exchange, 200, "");
        };

        store.put("key", new byte[100]);

        assertThat(headers)
                .contains("content-md5", "content-length")
                .doesNotContain("content-encoding", "transfer-encoding", "x-amz-trailer")
                .noneMatch(name -> name.contains("checksum"));
    }

    @Test
    void settingsHideTheirSecrets() {
        assertThat(S3Settings.of("http://127.0.0.1", "the-access-key", "the-secret-key")
                        .toString())
                .doesNotContain("the-access-key", "the-secret-key");
    }
}
