package io.pharos.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.cli.Environment;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.ServerProcess;
import io.pharos.base.Clock;
import io.pharos.console.Console;
import io.pharos.console.ConsoleConfig;
import io.pharos.console.auth.Logins;
import io.pharos.console.auth.UsersFile;
import io.pharos.console.demo.DemoShop;
import io.pharos.remoting.TlsClientConfig;
import io.pharos.remoting.internal.TlsFiles;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestCertificate;
import io.pharos.testkit.TestPorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag(Tags.INTEGRATION)
class ConsoleCommandTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void demoMovesItsConsoleShowsALateOrderAndLeavesNoData() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String log = serveAndQuery(
                    "standalone --demo --port 0 --broker-port " + TestPorts.reserve()
                            + " --set brokerName=broker-a --set metricsPort=-1 --set nameserver.metricsPort=-1"
                            + " --set tls.server.mode=enforcing --console-listen " + taken.getLocalPort(),
                    this::followTheTour);

            assertThat(log)
                    .contains("console port " + taken.getLocalPort() + " is not available")
                    .doesNotContain("listener failed", "pharos: broker stopped");
            assertThat(Path.of(printed("data", log))).doesNotExist();
        }
    }

    private void followTheTour(String banner) {
        assertThat(Path.of(printed("data", banner))).isNotEmptyDirectory();
        Map<String, String> expected = Map.of(
                "why order-1004 is late", "order-1004",
                "dead letters", "order-1002",
                "a slow group", "shop-orders",
                "retries, and a canary", "billing-canary .* open");
        List<MatchResult> tour = Pattern.compile("(?m)^  pharos (.*?) +# (.*)")
                .matcher(banner)
                .results()
                .toList();
        assertThat(tour).hasSameSizeAs(expected.keySet());
        for (MatchResult step : tour) {
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
                output.getBuffer().setLength(0);
                assertThat(run("", step.group(1) + " --tls-insecure"))
                        .as("%s", output)
                        .isZero();
                assertThat(output.toString()).containsPattern(expected.get(step.group(2)));
            });
        }
        try (PharosAdmin admin = PharosAdmin.builder(printed("name server", banner))
                .tls(TlsClientConfig.trustingAnybody())
                .connect()) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(admin.groups().blockedKeys(DemoShop.SHIPPING))
                            .anyMatch(key -> key.key().equals(DemoShop.LATE_ORDER) && key.waiting() == 1));
            assertThat(admin.groups()
                            .deadLetters(DemoShop.SHIPPING)
                            .withCause("42 kg")
                            .list(1))
                    .hasSize(1);
        }
    }

    @Test
    void servesTheGivenCluster() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.startBroker("broker-a");

            assertThat(serveAndQuery("console --listen 0 -n " + cluster.addresses(), log -> {}))
                    .doesNotContain("WARN", "Javalin");
        }
    }

    @Test
    void httpsFollowsItsCertificateFiles() throws Exception {
        TestCertificate own = TestCertificate.create(directory, "localhost");
        ConsoleConfig config = new ConsoleConfig(
                new AdminConfig(List.of("127.0.0.1:" + TestPorts.reserve()), TIMEOUT, null, null),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                Set.of(),
                TIMEOUT,
                new TlsFiles.Source(own.certificate(), own.key(), null, null));
        try (Console console = Console.bind(config, Clock.system())) {
            console.start();
            assertThat(statusTrusting(own.certificate(), console)).isEqualTo(200);
            Path old = Files.copy(own.certificate(), directory.resolve("old.pem"));

            TestCertificate.create(directory, "localhost");

            assertThat(statusTrusting(own.certificate(), console)).isEqualTo(200);
            assertThatThrownBy(() -> statusTrusting(old, console)).isInstanceOf(SSLException.class);
        }
    }

    private static int statusTrusting(Path certificate, Console console) throws IOException {
        JdkSslContext tls = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(certificate.toFile())
                .build();
        HttpsURLConnection page = (HttpsURLConnection) URI.create(console.url().replace("127.0.0.1", "localhost"))
                .toURL()
                .openConnection();
        page.setSSLSocketFactory(tls.context().getSocketFactory());
        return page.getResponseCode();
    }

    @ParameterizedTest
    @CsvSource({
        "console --listen 0.0.0.0:0, 1, requires a login",
        "console --listen 0 --users missing, 1, users file missing: it does not exist",
        "console --listen 99999, 2, must be PORT or ADDRESS:PORT",
        "console --https-key missing, 2, give both",
        "console --listen 0 --https-cert missing --https-key missing, 1, the certificate for HTTPS cannot be used",
        "console --host http://a, 2, must be a DNS name",
        "console --path-prefix http://mq/pharos, 2, must be a path such as /pharos",
        "console --path-prefix /topics/, 2, the console itself uses /topics",
        "console add-user ann --users missing, 2, at least 8 characters",
        "standalone --demo --data mine, 1, leave out --data",
        "standalone --demo -c broker.conf --replicas 3, 1, leave out --configFile and --replicas",
        "standalone --demo --set storePathCommitLog=mine, 1, leave out --set storePathCommitLog",
        "standalone --console-listen x, 1, must be PORT or ADDRESS:PORT"
    })
    void badOptionsNameTheCause(String line, int code, String cause) {
        assertThat(run("short", line)).isEqualTo(code);
        assertThat(output.toString()).contains(cause);
    }

    @Test
    void addUserStoresAHashThatOnlyTheOwnerCanRead() throws IOException {
        Path file = directory.resolve("users");

        assertThat(run("a long password\n", "console add-user ann --role operator --users " + file))
                .isZero();

        assertThat(Files.readString(file))
                .startsWith("ann:operator:pbkdf2-sha256$")
                .doesNotContain("password");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, 2", "UTF-16LE, 1"})
    void byteOrderMarkIsNoPartOfAPassword(Charset encoding, int marks) throws Exception {
        Path file = directory.resolve("users");
        String input = "\uFEFF".repeat(marks) + "上海 password\r\n";

        assertThat(run(input.getBytes(encoding), "console add-user ann --users " + file))
                .isZero();

        assertThat(new Logins(UsersFile.open(file), null, Clock.system()).login("ann", "上海 password", "here"))
                .isPresent();
    }

    @Test
    void passwordInAnotherEncodingIsRefused() {
        byte[] input = "pässword-1\n".getBytes(ISO_8859_1);

        assertThat(run(input, "console add-user ann --users " + directory.resolve("users")))
                .isEqualTo(2);
        assertThat(output.toString()).contains("is not UTF-8");
    }

    private int run(String input, String line) {
        return run(input.getBytes(UTF_8), line);
    }

    private int run(byte[] input, String line) {
        Environment environment = new Environment(Map.of(), new ByteArrayInputStream(input), false, false);
        return Cli.run(environment, new PrintWriter(output, true), new PrintWriter(output, true), line.split(" ", -1));
    }

    /** Runs a command in its own process until the console at the printed URL reports the broker. Returns its output. */
    private String serveAndQuery(String line, Consumer<String> whileRunning) throws Exception {
        Path log = directory.resolve("output.log");
        Process process = ServerProcess.startLogged(log, Main.class.getName(), line.split(" ", -1));
        try {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(Files.readString(log)).contains("Ctrl-C stops."));
            String url = printed("console", Files.readString(log));
            await().atMost(TIMEOUT).untilAsserted(() -> {
                try (InputStream in = URI.create(url + "/api/cluster").toURL().openStream()) {
                    assertThat(new String(in.readAllBytes(), UTF_8)).contains("\"broker-a\"", "\"failures\":[]");
                }
            });
            whileRunning.accept(Files.readString(log));
            process.destroy();
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            return Files.readString(log);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static String printed(String label, String banner) {
        return Pattern.compile("(?m)^" + label + " +(\\S+)")
                .matcher(banner)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
