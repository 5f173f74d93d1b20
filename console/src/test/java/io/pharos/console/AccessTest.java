package io.pharos.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.console.auth.UserRole;
import io.pharos.console.auth.UsersFile;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.LogLines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The console must not become a way around the servers' allow lists. */
@Tag(Tags.INTEGRATION)
class AccessTest {
    private static ConsoleFixture cluster;
    private static BrokerClient broker;
    private static Console open;
    private static Console withLogin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new ConsoleFixture(directory);
        broker = cluster.startBroker("broker-a", Map.of());
        Path users = directory.resolve("users");
        UsersFile.put(users, "olga", UserRole.OPERATOR, "olgas password");
        UsersFile.put(users, "vera", UserRole.VIEWER, "veras password");
        open = cluster.startConsole();
        withLogin = cluster.startConsole(users, Set.of("Console.example"), ConsoleFixture.TIMEOUT);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"0.0.0.0, ''", "127.0.0.1, console.example"})
    void reachableConsoleRequiresALogin(String address, String hostName) {
        ConsoleConfig config = new ConsoleConfig(
                new AdminConfig(cluster.admin.nameServers(), ConsoleFixture.TIMEOUT, null, null),
                new InetSocketAddress(address, 0),
                null,
                hostName.isEmpty() ? Set.of() : Set.of(hostName),
                ConsoleFixture.TIMEOUT);

        assertThatThrownBy(() -> Console.bind(config, Clock.system())).hasMessageContaining("requires a login");
    }

    @ParameterizedTest
    @CsvSource({
        "false, localhost:9000, 200",
        "false, [::1], 200",
        "false, other.example, 403",
        "false, 127.0.0.1.example, 403",
        "false, 192.0.2.1, 403",
        "true, 192.0.2.1:8080, 200",
        "true, console.example, 200",
        "true, other.example, 403"
    })
    void hostHeaderMustNameTheConsole(boolean login, String host, int status) throws IOException {
        // The JDK's HTTP client does not let a caller set this header.
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                URI.create((login ? withLogin : open).url()).getPort())) {
            socket.getOutputStream()
                    .write(("GET / HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n").getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 " + status);
        }
    }

    /** Otherwise two consoles behind tunnels to the same remote port would log each other's user out. */
    @Test
    void cookieIsNamedAfterThePortThatTheBrowserCalls() throws Exception {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), URI.create(withLogin.url()).getPort())) {
            String request = String.join(
                    "\r\n",
                    "DELETE /api/session HTTP/1.1",
                    "Host: localhost:81",
                    "X-Requested-With: test",
                    "Connection: close",
                    "",
                    "");
            socket.getOutputStream().write(request.getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .contains("pharos_session_81=");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Origin, http://other.example",
        "Origin, http://127.0.0.1:1",
        "Origin, null",
        "Sec-Fetch-Site, same-site",
        "X-Forwarded-For, 192.0.2.1"
    })
    void foreignRequestChangesNothing(String header, String value) throws Exception {
        HttpResponse<String> response = new ApiClient(open)
                .send("POST", "/api/topics", "{\"name\":\"foreign\"}", "X-Requested-With", "test", header, value);

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(broker.topics()).doesNotContainKey("foreign");
    }

    @Test
    void changeNeedsTheCsrfHeader() throws Exception {
        HttpResponse<String> response = new ApiClient(open).send("POST", "/api/topics", "{\"name\":\"form\"}");

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("X-Requested-With");
        assertThat(broker.topics()).doesNotContainKey("form");
    }

    @Test
    void pagesHaveAStrictPolicyAndOnlyAssetsAreServed() throws Exception {
        ApiClient client = new ApiClient(open);

        assertThat(client.send("GET", "/topics/a", "")
                        .headers()
                        .firstValue("Content-Security-Policy")
                        .orElseThrow())
                .contains("default-src 'none'", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
        assertThat(client.send("GET", "/assets/1/index.html", "").statusCode()).isEqualTo(404);
        assertThat(client.send("GET", "/assets/1/lib/preact.js", "").statusCode())
                .isEqualTo(200);
    }

    @Test
    void viewerReadsButChangesNothing() throws Exception {
        ApiClient client = new ApiClient(withLogin);
        List<String> changes = List.of(
                "POST /topics",
                "PATCH /topics/t",
                "DELETE /topics/t",
                "POST /topics/t/messages",
                "POST /groups/g/reset",
                "POST /groups/g/pause",
                "POST /groups/g/resume",
                "POST /groups/g/dead-letters/drop",
                "DELETE /groups/g",
                "POST /groups/g/dead-letters/resend",
                "POST /groups/g/open",
                "POST /groups/g/close",
                "PATCH /brokers/broker-a/config",
                "POST /brokers/broker-a/drain",
                "DELETE /brokers/broker-a/drain");
        client.expect(401, "GET", "/topics", "");
        client.expect(401, "POST", "/topics/t/tail", "");
        client.expect(401, "POST", "/topics", "{'name':'anonymous'}");
        client.expect(401, "POST", "/session", "{'name':'vera','password':'olgas password'}");

        client.expect(200, "POST", "/session", "{'name':'vera','password':'veras password'}");

        assertThat(client.get("/cluster").findValuesAsText("name")).contains("broker-a");
        for (String change : changes) {
            String[] parts = change.split(" ", 2);
            client.expect(403, parts[0], parts[1], "");
        }
        client.expect(200, "DELETE", "/session", "");
        client.expect(401, "GET", "/topics", "");
    }

    @Test
    void changesAreAuditedWithoutPasswordsOrBodies() throws Exception {
        ApiClient client = new ApiClient(withLogin);
        try (LogLines audit = new LogLines("audit")) {
            client.expect(200, "POST", "/session", "{'name':'olga','password':'olgas password'}");
            client.expect(200, "POST", "/topics", "{'name':'audited'}");
            cluster.awaitRoute("audited", 1);
            client.expect(200, "POST", "/topics/audited/messages", "{'body':'confidential'}");
            client.expect(400, "POST", "/topics", "{'name':'a] user=[vera\\n'}");

            List<String> lines = audit.of("console request");

            assertThat(lines)
                    .hasSize(4)
                    .noneMatch(line -> line.contains("olgas password") || line.contains("confidential"));
            assertThat(lines.get(1))
                    .isEqualTo("console request what=[POST /api/topics] user=[olga] peer=[127.0.0.1] status=[200]"
                            + " fields=[name=\"audited\"] result=[done on broker-a]");
            assertThat(lines.get(3)).contains("status=[400]").doesNotContain("user=[vera", "\n");
        }
    }

    @Test
    void serversStillApplyTheirAllowList(@TempDir Path directory) throws Exception {
        try (ConsoleFixture own = new ConsoleFixture(directory)) {
            BrokerClient guarded = own.startBroker("broker-a", Map.of("operatorAllow", "192.0.2.1"));

            String error = new ApiClient(own.startConsole())
                    .expect(409, "PATCH", "/brokers/broker-a/config", "{'key':'fileReservedTime','value':'1'}")
                    .get("error")
                    .asText();

            assertThat(error).contains("operatorAllow");
            assertThat(guarded.config().number("fileReservedTime")).isNotEqualTo(1);
        }
    }

    @Test
    void largeJsonIsRefusedBeforeItIsBuilt() throws Exception {
        String many = "{'name':[" + "{},".repeat(6_000) + "{}]}";

        new ApiClient(withLogin).expect(413, "POST", "/session", many);
        assertThat(new ApiClient(open).expect(400, "POST", "/topics", many).toString())
                .contains("JSON tokens");
    }

    @ParameterizedTest
    @CsvSource({"/api/session, 1", "/api/session, 100000", "/api/topics, 1", "/api/topics, 100000"})
    void unfinishedRequestsLeaveThreadsForOthers(String path, int sentBytes) throws Exception {
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 30; i++) {
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), URI.create(open.url()).getPort());
                stalled.add(socket);
                String head = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nX-Requested-With: test\r\n"
                        + "Content-Length: " + (sentBytes + 100) + "\r\n\r\n";
                socket.getOutputStream().write((head + " ".repeat(sentBytes)).getBytes(StandardCharsets.UTF_8));
            }
            // Below the idle timeout, which would free the threads.
            assertTimeoutPreemptively(
                    Duration.ofSeconds(20),
                    () -> assertThat(new ApiClient(open).send("GET", "/", "").statusCode())
                            .isEqualTo(200));
            // Their handlers hold permits and write audit lines, which the next test must not meet.
            for (Socket socket : stalled) {
                awaitEnd(socket);
            }
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    private static void awaitEnd(Socket request) throws IOException {
        try {
            request.setSoTimeout((int) ConsoleFixture.TIMEOUT.toMillis());
            request.shutdownOutput();
            request.getInputStream().readAllBytes();
        } catch (SocketException refused) {
            // The console has responded without reading the body.
        }
    }

    @Test
    void simultaneousLoginsAllSucceed() throws Exception {
        Callable<?> login = () ->
                new ApiClient(withLogin).expect(200, "POST", "/session", "{'name':'olga','password':'olgas password'}");
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<?> done :
                    Stream.generate(() -> threads.submit(login)).limit(5).toList()) {
                assertThat(done.get().toString()).contains("olga");
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
