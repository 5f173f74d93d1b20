package io.pharos.http;

import static io.pharos.http.TwoGroups.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guide's settings for load balancers and for KEDA, with only the addresses replaced. */
@Tag(Tags.INTEGRATION)
class BalancerTest {
    @TempDir
    private Path directory;

    private TwoGroups brokers;

    @BeforeEach
    void start() throws IOException {
        brokers = new TwoGroups(directory.resolve("cluster"));
        brokers.admin.topics().create("emails", 1);
    }

    @AfterEach
    void stop() {
        brokers.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nginx", "haproxy"})
    void balancerPassesLargeBodiesEndsAbandonedPollsAndAvoidsAStoppedBroker(String program) throws Exception {
        Prerequisites.requirePrograms("the HTTP guide's load balancers", program);
        int port = TestPorts.reserve();
        Process balancer = start(program, port);
        try {
            ApiClient api = new ApiClient("http://127.0.0.1:" + port, List.of());
            await().ignoreExceptions()
                    .until(() -> api.backlog("mailers", "emails").status() == 200);
            brokers.admin.groups().create("mailers", 0, Map.of());

            try (RawClient leaving = new RawClient(port)) {
                leaving.write(RawClient.post(
                        "/v1/groups/mailers/topics/emails/receive", "{\"waitSeconds\":60}", "Host: localhost"));
                await().until(() -> openReceives() == 1);
            }
            // Less than its wait.
            await().atMost(Duration.ofSeconds(50)).until(() -> openReceives() == 0);
            api.send("emails", "x".repeat(3 << 20)).ok();
            List<JsonNode> received = api.receive("mailers", "emails", 1);
            assertThat(field("attempt", received)).containsExactly("1");
            api.ack("mailers", "emails", field("receipt", received)).ok();

            brokers.node("b").stop();
            for (int i = 0; i < 10; i++) {
                api.send("emails", "after").ok();
            }
            assertThat(api.backlog("mailers", "emails").field("messages")).isEqualTo("10");
        } finally {
            balancer.destroyForcibly().waitFor();
        }
    }

    private double openReceives() {
        return Stream.of("a", "b")
                .mapToDouble(group -> ApiClient.metric(brokers.node(group), "pharos_http_open_receives"))
                .sum();
    }

    private Process start(String program, int port) throws IOException {
        String settings = TwoGroups.example(program)
                .replace("broker-a:8082", "127.0.0.1:" + brokers.a.port())
                .replace("broker-b:8082", "127.0.0.1:" + brokers.b.port())
                .replace("listen 8082", "listen 127.0.0.1:" + port)
                .replace("bind :8082", "bind 127.0.0.1:" + port);
        Path file = directory.resolve("balancer.conf");
        ProcessBuilder command;
        if (program.equals("nginx")) {
            String temporary = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                    .map(kind -> kind + "_temp_path " + kind + ";")
                    .collect(Collectors.joining());
            Files.writeString(
                    file,
                    "daemon off; master_process off; user %s; pid nginx.pid; events {} http { access_log off; %s %s }"
                            .formatted(System.getProperty("user.name"), temporary, settings));
            command = new ProcessBuilder("nginx", "-e", "stderr", "-p", directory.toString(), "-c", file.toString());
        } else {
            command = new ProcessBuilder(
                    "haproxy", "-db", "-f", Files.writeString(file, settings).toString());
        }
        return command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    @Test
    void autoscalerFindsItsValueAtItsUrl() throws IOException {
        brokers.b.send("emails", "x").ok();
        String trigger = TwoGroups.example("yaml");

        String response = RawClient.exchange(
                brokers.a.port(),
                "GET " + URI.create(valueOf("url", trigger)).getPath() + " HTTP/1.1\r\nHost: localhost\r\n\r\n");

        JsonNode body = Description.JSON.readTree(response.substring(response.indexOf("\r\n\r\n")));
        assertThat(body.required(valueOf("valueLocation", trigger)).numberValue())
                .isEqualTo(1);
    }

    private static String valueOf(String key, String yaml) {
        Matcher line = Pattern.compile(" " + key + ": (\\S+)").matcher(yaml);
        assertThat(line.find()).as(key).isTrue();
        return line.group(1);
    }

    @Test
    void healthPathsServeTheChecksOfCommonBalancers() throws IOException {
        // A balancer that took every broker out now would stop the clients that still work.
        brokers.cluster.stop(brokers.cluster.nameServers());

        for (String check : List.of("GET /healthz", "GET /readyz", "GET /", "HEAD /healthz", "OPTIONS /")) {
            try (RawClient client = new RawClient(brokers.a.port())) {
                assertThat(client.write(check + " HTTP/1.0\r\n\r\n").readHead())
                        .startsWith("HTTP/1.1 200")
                        .containsPattern("date: \\w{3}, \\d\\d \\w{3} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT");
            }
        }
    }
}
